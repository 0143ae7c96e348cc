/**
 * The tenants that the service has, by the names that an application may know them by. A partner key sees no other
 * tenants, so its dry run cannot foresee `imported_with_another_key`.
 */
import { ulidOfSvixId } from "../../lib/svix/ids.ts";
import { slugOf } from "../../actors/accounts/tenants/tenancy.ts";
import { type Api, type Json, segment } from "../api.ts";
import { Refused } from "../command.ts";

export class Tenants {
  readonly #byName = new Map<string, Json>();
  readonly #ofPartners = new Map<string, Json>();
  readonly #slugs: Set<string>;
  readonly #ids: Set<string>;
  /** Imported tenants that this Svix lacks: deleted there, or imported from another one. Set by `compareWith`. */
  missing: readonly Json[] = [];

  /** @param own those among which a new tenant's names must be unique */
  constructor(readonly all: readonly Json[], readonly own: readonly Json[]) {
    this.#ids = new Set(all.map(({ id }) => id));
    this.#slugs = new Set(own.map(({ slug }) => slug));
    for (const tenant of new Set(all).difference(new Set(own))) {
      if (tenant.external_id && tenant.svix_id === null) this.#ofPartners.set(tenant.external_id, tenant);
    }
    for (const tenant of own) {
      for (const name of [tenant.external_id, tenant.svix_id]) if (name) this.#byName.set(name, tenant);
    }
  }

  /** One request for each 100 tenants, instead of one for each application. */
  static async read(api: Api): Promise<Tenants> {
    const all = await api.list("/v1/tenants", {}, Infinity), partner = await partnerOfKey(api, all);
    return new Tenants(all, all.filter(({ partner_id }) => partner_id === partner));
  }

  /** @param apps all that Svix has */
  compareWith(apps: readonly Json[]): void {
    const inSvix = new Set(apps.map(({ id }) => id));
    this.missing = this.own.filter(({ svix_id }) => svix_id !== null && !inSvix.has(svix_id));
  }

  /** A partner's tenant that is one of these applications, while this key has no copy. Only a platform key sees it. */
  importedElsewhere(apps: readonly Json[]): Json | undefined {
    const lacking = new Set(apps.map(({ id }) => id).filter((id) => this.named(id) === undefined));
    return this.all.find(({ svix_id }) => lacking.has(svix_id));
  }

  /** A partner's tenant with this uid that was not imported. Only a platform key sees it. */
  namedElsewhere(uid: string | undefined): Json | undefined {
    return this.#ofPartners.get(uid ?? "");
  }

  /** By `external_id` or `svix_id`. */
  named(name: string | null | undefined): Json | undefined {
    return this.#byName.get(name ?? "");
  }

  /** Whether this is the id under which the service's own `/api/v1` shows one of them. */
  includes(appId: string): boolean {
    return this.#ids.has(`ten_${ulidOfSvixId("app", appId)}`);
  }

  /** The slug that `/api/v1` would give a new tenant. */
  claimSlug(name: string, appId: string): string {
    const plain = slugOf(name);
    const slug = this.#slugs.has(plain) ? `${plain.replace(/-+$/, "")}-${slugOf(appId.slice(-8))}` : plain;
    this.#slugs.add(slug);
    return slug;
  }
}

export const importedWithAnotherKey = (appId: string, partner?: string): Refused =>
  new Refused(
    "imported_with_another_key",
    `Cannot import: ${appId} was imported before with ${
      partner ? `a key of the partner ${partner}` : "another key"
    }.`,
    "Run the import with that key. For a second copy pass --separate: Svix's tokens cannot tell the two apart.",
  );

/** Null for a platform key. It lists the partners' tenants too, but does not find them by name. */
async function partnerOfKey(api: Api, tenants: readonly Json[]): Promise<string | null> {
  const named = tenants.find(({ svix_id, external_id }) => svix_id ?? external_id);
  if (named === undefined || tenants.some(({ partner_id }) => partner_id === null)) return null;
  try {
    return (await api.call("GET", `/v1/tenants/${segment(named.svix_id ?? named.external_id)}`)).partner_id;
  } catch (error) {
    if (error instanceof Refused && error.code === "tenant_not_found") return null;
    throw error;
  }
}
