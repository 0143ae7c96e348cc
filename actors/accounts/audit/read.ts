/** Reads the audit log. */
import type { Id, IdKind } from "../../../lib/ids.ts";
import type { Key } from "../../../lib/store/key.ts";
import { getAll, getValues, type Kv } from "../../../lib/store/kv.ts";
import { type Listing, listRows } from "../../../lib/store/listing.ts";
import { type AuditRow, controlKeys, type KeyRow } from "../../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { type PartnerRow, type Scope, tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { isCustomer, isShownTo, type Viewer } from "../../event_types/labels.ts";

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
