/**
 * The audit trail: who changed what, written in the same commit as the change. Rows hold ids and names
 * of actions, never content.
 */
import type { Ids, PartnerId, TenantId } from "../../lib/ids.ts";
import { setRow, type Write } from "../../lib/store/kv.ts";
import { type AuditRow, controlKeys } from "../../lib/store/rows/control.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";
import type { Principal } from "./principal.ts";

/** Who acts: a key or the relay, or null for a command on the machine itself. */
export type By = Pick<Principal, "id"> | null;

export interface AuditEntry {
  /** `webhook.created`, `key.revoked`, … */
  action: string;
  by: By;
  tenant: TenantId | null;
  partner: PartnerId | null;
  /** The id of what was changed. */
  subject: string;
  before?: AuditRow["before"];
}

/** One row for each scope that may see it: the tenant's, its partner's and the platform's. */
export function auditWrites(d: { now(): number; ids: Ids }, entry: AuditEntry): Write[] {
  const { action, tenant, partner, subject } = entry;
  const id = d.ids.next("audit");
  const value: AuditRow = {
    id,
    at: d.now(),
    action,
    key_id: entry.by?.id ?? null,
    tenant_id: tenant,
    partner_id: partner,
    subject,
    ...entry.before && { before: entry.before },
  };
  const scopes: Scope[] = [{ level: "platform" }];
  if (tenant !== null) scopes.push({ level: "tenant", tenant });
  if (partner !== null) scopes.push({ level: "partner", partner });
  return scopes.map((scope) => (setRow(controlKeys.audit(scope, id), value)));
}
