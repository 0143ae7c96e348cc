/** Reads the audit log as it is stored. `show.ts` decides what a key sees of it. */
import { type EndpointId, type Id, type IdKind, parseId } from "../../../lib/ids.ts";
import type { Key } from "../../../lib/store/key.ts";
import { getAll, getValues, type Kv } from "../../../lib/store/kv.ts";
import { type Listing, listRows, resolved } from "../../../lib/store/listing.ts";
import type { Actor, AuditDetail } from "../../../lib/store/rows/audit.ts";
import { type AuditRow, controlKeys, type KeyRow } from "../../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import {
  type PartnerRow,
  type Scope,
  scopeName,
  tenantKeys,
  type TenantRow,
} from "../../../lib/store/rows/tenants.ts";
import { actorOf } from "../../audit/actor.ts";
import { isAboutType } from "../../audit/write.ts";
import { isCustomer, isShownTo, type Viewer } from "../../event_types/labels.ts";
import { tenantOf } from "../tenants/tenancy.ts";
import { sourceKeys, type SourceRow } from "../../../lib/store/rows/sources.ts";

export interface AuditReadDeps {
  kv: Kv;
}

/** The rows of a scope. With `endpoint` it has at least that endpoint's rows, and the caller drops any others. */
export async function listAudit(
  { kv }: AuditReadDeps,
  scope: Scope,
  endpoint?: EndpointId,
): Promise<Listing<AuditRow | null>> {
  if (endpoint === undefined) return listRows(kv, controlKeys.auditOf(scope));
  const { value: row } = await kv.get(endpointKeys.endpoint(endpoint)),
    tenant = await tenantOf(kv, row?.tenant_id);
  const isWithin = row !== null && (row.tenant_id === null || tenant !== null) &&
    ["platform", row.tenant_id, row.partner_id, tenant?.partner_id].includes(scopeName(scope));
  const own = isWithin ? scopeOfEndpoint(row) : scope;
  // Without the endpoint's row its scope is unknown, unless the caller has named a tenant.
  if (!isWithin && scope.level !== "tenant") return listRows(kv, controlKeys.auditOf(own));
  return resolved(
    listRows(kv, controlKeys.auditIndexOf(own, endpoint)),
    (entries) => getValues(kv, entries.map(({ id }) => controlKeys.audit(own, id as Id<"audit">))),
  );
}

/**
 * The actor and changes of each row. Earlier releases stored none, so such a row gets its key's current name
 * and null changes.
 */
export async function readDetails(
  kv: Kv,
  rows: readonly AuditRow[],
): Promise<{ actor: Actor; changes: AuditDetail["changes"] | null }[]> {
  const details = await getValues(
    kv,
    rows.map((row) => controlKeys.auditDetail(scopeOfEndpoint(row), row.id)),
  );
  const unnamed = [...new Set(rows.filter((row, i) => !details[i] && !row.actor).map((row) => row.key_id))];
  const { keys } = await readAudited(kv, (kind) => unnamed.flatMap((id) => parseId(kind, id) ?? []));
  const actorOfId = (id: string | null): Actor =>
    actorOf(id === null ? null : keys.find((key) => key.id === id) ?? { id });
  return rows.map((row, i) => details[i] ?? { actor: row.actor ?? actorOfId(row.key_id), changes: null });
}

/** The ids of the entries that name a type which a feature flag hides from the key. */
export async function aboutHiddenTypes(kv: Kv, key: Viewer, entries: AuditRow[]): Promise<Set<string>> {
  if (!isCustomer(key)) return new Set();
  const ofTypes = entries.filter(isAboutType);
  const types = await getAll(kv, ofTypes.map(({ subject }) => eventKeys.eventType(key.tenant_id!, subject)));
  return new Set(ofTypes.filter((_, i) => !isShownTo(key, types[i]!.value ?? {})).map(({ id }) => id));
}

/** The current rows of what entries name, as far as they exist. @param idsOf the ids of one kind in the entries */
export async function readAudited(
  kv: Kv,
  idsOf: <K extends IdKind>(kind: K) => Id<K>[],
): Promise<
  {
    keys: KeyRow[];
    tenants: TenantRow[];
    partners: PartnerRow[];
    endpoints: EndpointRow[];
    sources: SourceRow[];
  }
> {
  const read = async <T>(wanted: Key<T>[]): Promise<T[]> =>
    (await getValues(kv, wanted)).filter((row) => row !== null);
  const [lookups, tenants, partners, endpoints, sources] = await Promise.all([
    read(idsOf("key").map(controlKeys.apiKeyById)),
    read(idsOf("tenant").map(tenantKeys.tenant)),
    read(idsOf("partner").map(tenantKeys.partner)),
    read(idsOf("endpoint").map(endpointKeys.endpoint)),
    read(idsOf("source").map(sourceKeys.source)),
  ]);
  return { keys: await read(lookups.map(controlKeys.apiKey)), tenants, partners, endpoints, sources };
}
