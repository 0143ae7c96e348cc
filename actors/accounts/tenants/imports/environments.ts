/**
 * Imported environments. An import from Svix puts its applications into the namespace of its key: a partner's, or the
 * platform's. No row records that. It is read from the tenants, so it also holds for the imports of earlier releases.
 */
import { mapInBatches } from "../../../../lib/batches.ts";
import type { ExternalId, PartnerId } from "../../../../lib/ids.ts";
import { Cache } from "../../../../lib/runtime/cache.ts";
import { getValues, type Kv } from "../../../../lib/store/kv.ts";
import { scopeNamed, tenantKeys, type TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { TENANT_CACHE_MS } from "../../../outbox/owner.ts";
import { scanTenants } from "../scan.ts";

/** Among whose tenants a name is unique. */
export type Namespace = PartnerId | "platform";

export interface Environment {
  namespace: Namespace;
  /** Of the organization's token that the import read Svix with (`lib/svix/tokens.ts`). Not verified. */
  tokenDigest: string | undefined;
}

export interface Environments {
  all: readonly Environment[];
  /** Whether the platform had an application before any partner did. */
  isPlatformFirst: boolean;
  /** The namespace of all the oldest tenants. Null: they are in several. */
  soleNamespace: Namespace | null;
}

/** Of a namespace's names that begin like an id of Svix. */
const SAMPLED_NAMES = 10;
const PARTNERS_AT_ONCE = 10;
/** The first application is looked for among so many of the oldest tenants. */
const OLDEST_TENANTS = 100;
/** A scan reads once for each partner, so with many partners it is repeated less often. */
const KEPT_MS_PER_PARTNER = 100;

export const namespaceOf = ({ partner_id }: Pick<TenantRow, "partner_id">): Namespace =>
  partner_id ?? "platform";

/** Whether the tenant was imported, or has the policy that `/api/v1` gives. */
export const isApplication = ({ svix_id, policy }: TenantRow): boolean =>
  svix_id !== undefined || policy.endpoint_defaults?.svix_headers === true;

/** Svix's ids are random, so nobody has one by chance or takes one in advance. */
export const isSvixAppId = (name: string): boolean => /^app_[0-9A-Za-z]{27}$/.test(name);

export const partnerIds = (kv: Kv): Promise<PartnerId[]> =>
  Array.fromAsync(kv.list({ prefix: tenantKeys.partners() }), ({ value }) => value.id);

/** The tenants that have this `external_id` or `svix_id` in any of the namespaces. */
export async function tenantsNamed(
  kv: Kv,
  namespaces: readonly Namespace[],
  name: ExternalId,
): Promise<TenantRow[]> {
  const ids = await getValues(kv, namespaces.map((one) => tenantKeys.tenantExternal(scopeNamed(one), name)));
  const tenants = await getValues(kv, ids.filter((id) => id !== null).map(tenantKeys.tenant));
  return tenants.filter((tenant) => tenant !== null);
}

/** Null: nothing was imported into the namespace. */
export async function environmentOf(kv: Kv, namespace: Namespace): Promise<Environment | null> {
  const at = (name: string) => tenantKeys.tenantExternal(scopeNamed(namespace), name as ExternalId);
  const names = kv.list({ start: at("app_0"), end: at("app_~") }, { limit: SAMPLED_NAMES });
  const tenants = await getValues(kv, await Array.fromAsync(names, ({ value }) => tenantKeys.tenant(value)));
  const hasImport = (): boolean => tenants.some((tenant) => tenant?.svix_id !== undefined);
  // Uids such as `app_1` can fill the sample.
  if (!hasImport() && tenants.length === SAMPLED_NAMES) {
    tenants.push(...(await oldestTenants(kv, namespace)).filter((one) => namespaceOf(one) === namespace));
  }
  if (!hasImport()) return null;
  return { namespace, tokenDigest: tenants.find((tenant) => tenant?.svix_token_digest)?.svix_token_digest };
}

/** Another instance's import shows here after a few seconds. Until then `twins.ts` refuses its names. */
export class EnvironmentCache {
  #cache: Cache<"all", Environments | null>;

  constructor(readonly d: { kv: Kv; now(): number }) {
    this.#cache = new Cache(d.now, TENANT_CACHE_MS);
  }

  /** Null: no partner has an import. */
  read(): Promise<Environments | null> {
    return this.#cache.get("all", () => this.#scan());
  }

  forget(): void {
    this.#cache.clear();
  }

  async #scan(): Promise<Environments | null> {
    const { kv, now } = this.d, partners = await partnerIds(kv);
    const keptMs = KEPT_MS_PER_PARTNER * partners.length;
    if (keptMs > this.#cache.ttlMs) this.#cache = new Cache(now, keptMs);
    const found = await mapInBatches(partners, PARTNERS_AT_ONCE, (id) => environmentOf(kv, id));
    const all = found.filter((environment) => environment !== null);
    if (all.length === 0) return null;
    const own = await environmentOf(kv, "platform");
    return { all: own === null ? all : [...all, own], ...await readOldest(kv) };
  }
}

async function readOldest(kv: Kv): Promise<Omit<Environments, "all">> {
  const oldest = await oldestTenants(kv, "platform"),
    [first = null, second] = new Set(oldest.map(namespaceOf));
  return {
    isPlatformFirst: oldest.find(isApplication)?.partner_id === null,
    soleNamespace: second ? null : first,
  };
}

/** Those of the platform include its partners' tenants. */
export async function oldestTenants(kv: Kv, namespace: Namespace): Promise<TenantRow[]> {
  const tenants: TenantRow[] = [];
  for await (const tenant of scanTenants(kv, scopeNamed(namespace), null, false)) {
    if (tenants.push(tenant) === OLDEST_TENANTS) break;
  }
  return tenants;
}
