/**
 * The audit trail: who changed what, written in the same commit as the change. Rows hold ids and names
 * of actions, never content.
 */
import type { Id, IdKind, Ids, PartnerId, TenantId } from "../../lib/ids.ts";
import type { Key } from "../../lib/store/key.ts";
import { getAll, getValues, type Kv, setRow, type Write } from "../../lib/store/kv.ts";
import { type Listing, listRows } from "../../lib/store/listing.ts";
import { type AuditRow, controlKeys, type KeyRow } from "../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { type PartnerRow, type Scope, tenantKeys, type TenantRow } from "../../lib/store/rows/tenants.ts";
import { isCustomer, isShownTo, type Viewer } from "../event_types/labels.ts";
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

export const listAudit = (kv: Kv, scope: Scope): Listing<AuditRow> =>
  listRows(kv, controlKeys.auditOf(scope));

/** The ids of the entries that name a type which a feature flag hides from the key. */
export async function aboutHiddenTypes(kv: Kv, key: Viewer, entries: AuditRow[]): Promise<Set<string>> {
  if (!isCustomer(key)) return new Set();
  const ofTypes = entries.filter(({ action }) => action.startsWith("event_type."));
  const types = await getAll(kv, ofTypes.map(({ subject }) => eventKeys.eventType(key.tenant_id!, subject)));
  return new Set(ofTypes.filter((_, i) => !isShownTo(key, types[i]!.value ?? {})).map(({ id }) => id));
}

/** The current rows of what entries name, as far as they exist. @param idsOf the ids of one kind in the entries */
export async function readAudited(
  kv: Kv,
  idsOf: <K extends IdKind>(kind: K) => Id<K>[],
): Promise<{ keys: KeyRow[]; tenants: TenantRow[]; partners: PartnerRow[]; endpoints: EndpointRow[] }> {
  const read = async <T>(wanted: Key<T>[]): Promise<T[]> =>
    (await getValues(kv, wanted)).filter((row) => row !== null);
  const [lookups, tenants, partners, endpoints] = await Promise.all([
    read(idsOf("key").map(controlKeys.apiKeyById)),
    read(idsOf("tenant").map(tenantKeys.tenant)),
    read(idsOf("partner").map(tenantKeys.partner)),
    read(idsOf("endpoint").map(endpointKeys.endpoint)),
  ]);
  return { keys: await read(lookups.map(controlKeys.apiKey)), tenants, partners, endpoints };
}
