/** What a key sees of audit rows. The API, the export and the pages all come through here. */
import { parseId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { FieldChange } from "../../../lib/store/rows/audit.ts";
import type { AuditRow, KeyRow } from "../../../lib/store/rows/control.ts";
import { type ActorShown, showActor } from "../../audit/actor.ts";
import { withoutValues } from "../../audit/changes.ts";
import { isCustomer } from "../../event_types/labels.ts";
import { holds, isOfPortal } from "../model/reach.ts";
import { userOfSessionId } from "../portal/user.ts";
import { aboutHiddenTypes, readDetails } from "./read.ts";

export interface AuditView extends Omit<AuditRow, "actor" | "before"> {
  actor: ActorShown;
  changes: FieldChange[];
  /** An update that is known to have changed nothing. */
  unchanged?: true;
}

/** Values are for those who may read the thing itself. Others learn only which fields have changed. */
function seesValues(key: KeyRow, action: string): boolean {
  switch (action.split(".")[0]) {
    case "webhook":
      return holds(key, "webhooks:read");
    case "alert_recipient": // The address may be an operator's.
      return key.level === "platform" && holds(key, "webhooks:read");
    case "event_type": // A feature flag may have hidden the type at that time.
      return holds(key, "events:read") && !isCustomer(key);
    case "tenant":
    case "notification_preference":
      return holds(key, "tenants:read");
    case "key": // A key may be named after an operator.
      return key.level === "platform" || holds(key, "keys:manage");
    case "partner":
    case "branding":
    case "portal_options":
    case "portal_link":
      return true;
    default:
      return key.level === "platform";
  }
}

/** For `showActor`. An endpoint's history needs only webhooks:read, which does not tell who the team is. */
export const actorViewer = (key: KeyRow): KeyRow | null =>
  holds(key, "audit:read") || isOfPortal(key) ? key : null;

/** @param rows of a scope that the key reaches */
export async function showAudit(kv: Kv, key: KeyRow, rows: AuditRow[]): Promise<AuditView[]> {
  const [details, hidden] = await Promise.all([readDetails(kv, rows), aboutHiddenTypes(kv, key, rows)]);
  return rows.map(({ id, at, action, key_id, tenant_id, partner_id, subject }, i) => {
    const { actor, changes: known } = details[i]!, changes = known ?? [];
    return {
      id,
      at,
      action,
      key_id,
      tenant_id,
      partner_id,
      subject: hidden.has(id) ? "(hidden)" : subject,
      actor: showActor(actor, actorViewer(key)),
      changes: seesValues(key, action) ? changes : changes.map(withoutValues),
      ...known?.length === 0 && /^(webhook|tenant)\.updated$/.test(action) && { unchanged: true as const },
    };
  });
}

/**
 * Whether an id, an address or whole words of a name are those of the actor, or of the creator of its link. Only what is shown is
 * compared, so the filter cannot probe for a hidden name.
 */
export function isByActor({ key_id, actor }: AuditView, wanted: string): boolean {
  const creator = actor.link_created_by;
  // The application can give its user any id, also an operator's.
  if (parseId("person", wanted) ?? parseId("key", wanted)) return key_id === wanted || creator?.id === wanted;
  return key_id === wanted || actor.id === wanted || actor.id === userOfSessionId(wanted) ||
    [actor.name, actor.email, creator?.name, creator?.email].some((text) =>
      text && ` ${text} `.toLowerCase().includes(` ${wanted} `.toLowerCase())
    );
}

/** These are stored as `webhook.updated`, which programs filter by. The filter by action also finds them by their change. */
export const STATE_ACTIONS: ReadonlyMap<string, [field: string, value: boolean]> = new Map([
  ["webhook.enabled", ["enabled", true]],
  ["webhook.disabled", ["enabled", false]],
  ["webhook.paused", ["paused", true]],
  ["webhook.resumed", ["paused", false]],
]);

export function hasAction({ action, changes }: AuditView, wanted: string): boolean {
  const [field, value] = action === "webhook.updated" && STATE_ACTIONS.get(wanted) || [];
  return action === wanted || changes.some((change) => change.field === field && change.new === value);
}
