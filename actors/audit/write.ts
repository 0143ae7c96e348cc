/**
 * Writes the audit log, in the same commit as the change. Each scope that may see an entry gets a row of ids. Its
 * actor and changes are stored once, and an entry about an endpoint is indexed. `actors/accounts/audit/` reads them.
 */
import { type EndpointId, type Ids, parseId, type PartnerId, type TenantId } from "../../lib/ids.ts";
import type { CommitDeps } from "../../lib/store/commit/committer.ts";
import { setRow, type Write } from "../../lib/store/kv.ts";
import type { Actor, FieldChange } from "../../lib/store/rows/audit.ts";
import { type AuditRow, controlKeys } from "../../lib/store/rows/control.ts";
import { scopeOfEndpoint } from "../../lib/store/rows/endpoints.ts";
import { actorOf, type By, markerWrites } from "./actor.ts";

/** What a change needs that commits its entry in the audit log. */
export interface AuditedDeps extends CommitDeps {
  ids: Ids;
}

export interface AuditEntry {
  /** `webhook.created`, `key.revoked`, … */
  action: string;
  /** `service`: nobody asked for it. */
  by: By | "service";
  tenant: TenantId | null;
  partner: PartnerId | null;
  /** The id of what was changed. */
  subject: string;
  /** From `changesOf`. */
  changes?: FieldChange[] | undefined;
  before?: AuditRow["before"];
}

/** The subject of such an entry is a name that anybody may choose, and so may look like an id. */
export const isAboutType = ({ action }: Pick<AuditRow, "action">): boolean =>
  action.startsWith("event_type.");

export const endpointOfEntry = (row: AuditRow): EndpointId | null =>
  isAboutType(row) ? null : parseId("endpoint", row.subject);

/** What the platform still knows of an actor after the tenant is deleted: nothing that the tenant has named. */
function withoutCustomer(actor: Actor): Actor {
  const { type, id, level, link_created_by: creator } = actor;
  if (type === "portal") return { type, ...creator && { link_created_by: withoutCustomer(creator) } };
  return level === "tenant" || level === "identity" ? { type, id } : actor;
}

export function auditWrites(d: { now(): number; ids: Ids }, entry: AuditEntry): Write[] {
  const { action, by, tenant, partner, subject, changes = [], before } = entry;
  const id = d.ids.next("audit"), actor: Actor = by === "service" ? { type: by } : actorOf(by);
  const key_id = by === "service" ? null : by?.id ?? null;
  const row: AuditRow = { id, at: d.now(), action, key_id, tenant_id: tenant, partner_id: partner, subject };
  const own = scopeOfEndpoint(row), endpoint = endpointOfEntry(row);
  const writes: Write[] = [setRow(controlKeys.audit(own, id), { ...row, ...before && { before } })];
  if (own.level !== "platform") {
    const lasting = tenant === null ? row : { ...row, actor: withoutCustomer(actor) };
    writes.push(setRow(controlKeys.audit({ level: "platform" }, id), lasting));
  }
  if (tenant !== null && partner !== null) {
    writes.push(setRow(controlKeys.audit({ level: "partner", partner }, id), row));
  }
  if (by !== null || changes.length > 0) {
    writes.push(setRow(controlKeys.auditDetail(own, id), { actor, changes }));
  }
  if (endpoint !== null) writes.push(setRow(controlKeys.auditIndex(own, endpoint, id), true));
  if (by !== "service") writes.push(...markerWrites(by, { action, subject, at: row.at }));
  return writes;
}

/** The id of the entry that `auditWrites` has returned. Null: there are no writes. */
export const auditIdOf = ([first]: readonly Write[]): AuditRow["id"] | null =>
  first?.op === "set" ? (first.value as AuditRow).id : null;
