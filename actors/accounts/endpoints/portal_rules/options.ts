/**
 * Portal options: the features and destination kinds that customers do not get. The platform sets them, and a partner
 * may set its own. They have their own row, so replacing or removing the branding leaves them as they are.
 */
import { ApiError } from "../../../../lib/errors.ts";
import type { PartnerId, TenantId } from "../../../../lib/ids.ts";
import { change } from "../../../../lib/store/commit/change.ts";
import { getValues, type Kv, setRow, type Write } from "../../../../lib/store/kv.ts";
import { consoleKeys, type PortalOptionsRow } from "../../../../lib/store/rows/console.ts";
import type { KeyRow } from "../../../../lib/store/rows/control.ts";
import { tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import { type AuditedDeps, auditWrites } from "../../../audit/write.ts";
import { portalOptionChanges } from "../../model/audit_fields.ts";

export interface PortalOptions extends PortalOptionsRow {
  set_by: "partner" | "platform" | null;
}

/** The options for a partner's customers, or with null for the platform's. By default everything is offered. */
export async function portalOptionsOf(kv: Kv, partner: PartnerId | null): Promise<PortalOptions> {
  const owners = ["platform" as const, ...partner === null ? [] : [partner]];
  const [platform, own] = await getValues(kv, owners.map(consoleKeys.portalOptions));
  if (own) return { ...own, set_by: "partner" };
  if (platform) return { ...platform, set_by: "platform" };
  return { disabled_features: [], disabled_kinds: [], set_by: null };
}

export async function portalOptionsOfTenant(kv: Kv, tenant: TenantId): Promise<PortalOptions> {
  const { value } = await kv.get(tenantKeys.tenant(tenant));
  return await portalOptionsOf(kv, value?.partner_id ?? null);
}

/** An absent list stays, also one that a partner has had from the platform. Null empties it. */
export type OptionsChange = { [List in keyof PortalOptionsRow]?: PortalOptionsRow[List] | null | undefined };

function changed(old: PortalOptionsRow, change: OptionsChange): PortalOptionsRow {
  const { disabled_features = old.disabled_features, disabled_kinds = old.disabled_kinds } = change;
  return { disabled_features: disabled_features ?? [], disabled_kinds: disabled_kinds ?? [] };
}

/** @param given null removes the options */
export async function setPortalOptions(
  d: AuditedDeps,
  partner: PartnerId | null,
  given: OptionsChange | null,
  by: KeyRow,
): Promise<void> {
  const subject = partner ?? "platform", key = consoleKeys.portalOptions(subject);
  const action = given === null ? "portal_options.removed" : "portal_options.set";
  await change(d.committer, key.join(" "), async () => {
    const old = await d.kv.get(key);
    const next = given && changed(old.value ?? await portalOptionsOf(d.kv, partner), given);
    const changes = portalOptionChanges(old.value, next);
    const writes: Write[] = [
      next === null ? { op: "delete", key } : setRow(key, next),
      ...auditWrites(d, { action, by, tenant: null, partner, subject, changes }),
    ];
    return { unit: { checks: [old], writes }, result: undefined };
  });
}

/** @param label of a feature or a destination kind */
export const notOffered = (label: string): ApiError =>
  new ApiError(
    "scope_denied",
    `Cannot use “${label}”: this portal does not offer it.`,
    "Ask the application's support if you need it.",
  );
