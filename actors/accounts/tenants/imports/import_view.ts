/**
 * How a platform-level caller of `/api/v1` sees the applications that were imported with partners' keys.
 *
 * It finds each one by its id. A uid is different: a partner chooses its own, and could draw another customer's
 * messages to itself. So only an organization's token follows uids, and only into the environments that are its own.
 * Where a name could mean two applications, the request fails.
 */
import { type ApiError, invalidRequest } from "../../../../lib/errors.ts";
import type { ExternalId, PartnerId, TenantId } from "../../../../lib/ids.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import type { KeyRow } from "../../../../lib/store/rows/control.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../../lib/store/rows/tenants.ts";
import {
  type Environments,
  isApplication,
  isSvixAppId,
  type Namespace,
  namespaceOf,
  tenantsNamed,
} from "./environments.ts";

export interface Organization {
  id: string;
  /** The organization of the token with this digest. Null: that token was not signed with our secret. */
  verify(tokenDigest: string): string | null;
}

/** The key of one request. The view is never stored. */
export type KeyWithView = KeyRow & { importView?: ImportView };
export const importViewOf = (key: KeyWithView | undefined): ImportView | undefined => key?.importView;

/** In one error message. */
const MAX_NAMED_TENANTS = 5;
let views = 0;

export class ImportView {
  /** Keeps its results apart from those of other views in a cache. */
  readonly serial: number = ++views;
  /** The partners whose applications and event types are the caller's own. */
  readonly partners: readonly PartnerId[];
  /** The partner of the applications and event types that the caller creates. Null: the platform. */
  readonly home: PartnerId | null;
  /** The namespaces that other organizations have imported into. */
  readonly foreign: ReadonlySet<Namespace>;
  readonly #searched: readonly Namespace[];
  /** Whether it is known which import is the caller's, so that other partners' uids mean other customers. */
  readonly #knowsItsImport: boolean;

  /** @param organization null for an API key */
  constructor(
    { all, isPlatformFirst, soleNamespace }: Environments,
    readonly organization: Organization | null,
  ) {
    const importers = all.map(({ tokenDigest }) => tokenDigest && organization?.verify(tokenDigest) || null);
    const namespaces = all.map(({ namespace }) => namespace);
    const importedBy = (id: string | null): Namespace[] => namespaces.filter((_, i) => importers[i] === id);
    const proven = organization === null ? [] : importedBy(organization.id), unproven = importedBy(null);
    // Without proof a token adopts the partners' imports, unless it may have served the platform before them.
    const adopted = organization === null || isPlatformFirst ? [] : unproven;
    const own = proven.length > 0 ? proven : adopted;
    this.partners = own.filter((namespace): namespace is PartnerId => namespace !== "platform");
    // Any partner can claim an import. Without proof it gets new applications only if nobody else has tenants.
    this.home = own.length === 1 && (proven.length > 0 || own[0] === soleNamespace)
      ? this.partners[0] ?? null
      : null;
    this.foreign = new Set(
      proven.length > 0 ? namespaces.filter((one, i) => importers[i] && !own.includes(one)) : [],
    );
    this.#searched = [...new Set<Namespace>(["platform", ...namespaces]).difference(this.foreign)];
    this.#knowsItsImport = organization === null ? namespaces.includes("platform") : proven.length > 0;
  }

  /** The tenant with this uid or imported id. @throws ApiError 400 when it is not clear which one is meant */
  async find(kv: Kv, name: ExternalId): Promise<TenantId | null> {
    const found = await tenantsNamed(kv, this.#searched, name);
    const own = found.filter(({ partner_id }) => partner_id === null || this.partners.includes(partner_id));
    const meant = own.length === 0 && isSvixAppId(name)
      ? found.filter(({ svix_id }) => svix_id === name)
      : own;
    if (meant.length > 1) throw ambiguous(meant);
    const [tenant] = meant, others = found.filter((one) => one !== tenant && isApplication(one));
    if (others.length === 0 || this.#knowsItsImport) return tenant?.id ?? null;
    if (tenant === undefined) throw ofAnotherKey(others);
    // An API key keeps a tenant that is older than the import. A token of Svix may well mean the imported one.
    const isDoubtful = this.organization !== null || others.some(({ id }) => id < tenant.id);
    if (isDoubtful && await isEmptyTwin(kv, tenant)) throw ambiguous([tenant, ...others]);
    return tenant.id;
  }
}

/** Such a tenant may be older than the import, or stem from a release that did not refuse twins. */
async function isEmptyTwin(kv: Kv, { id, svix_id }: TenantRow): Promise<boolean> {
  const prefix = endpointKeys.endpointsOfScope({ level: "tenant", tenant: id });
  return svix_id === undefined && (await Array.fromAsync(kv.list({ prefix }, { limit: 1 }))).length === 0;
}

const listed = (tenants: readonly TenantRow[]): string =>
  tenants.slice(0, MAX_NAMED_TENANTS).map((tenant) => `${tenant.id} (${namespaceOf(tenant)})`).join(", ");

/** Never a 409: for a message that means that it was accepted before. */
const ambiguous = (tenants: readonly TenantRow[]): ApiError =>
  invalidRequest(
    [{
      path: "tenant_id",
      message: `is ambiguous, because several applications have this name: ${listed(tenants)}`,
    }],
    "Use one of these ids or a key of its partner, or delete the application that is not needed.",
  );

const ofAnotherKey = (tenants: readonly TenantRow[]): ApiError =>
  invalidRequest(
    [{
      path: "tenant_id",
      message: `names an application that was imported from Svix with another key: ${listed(tenants)}`,
    }],
    "Use its id, a key of that partner, or the organization's token that the import was given.",
  );
