/** Keys of every level, and the tenants and partners they belong to. */
import { EVENT_SOURCES, type Id, type OwnedThing, type OwnerKind, type PartnerId } from "../../lib/ids.ts";
import type { KeyLevel, KeyRow } from "../../lib/store/rows/control.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";

export const PARTNERS = ["ptn_1", "ptn_2"] as PartnerId[];
/** A tenant of each partner, and one of nobody. */
export const TENANTS = [["ten_1", PARTNERS[0]], ["ten_2", PARTNERS[1]], ["ten_3", null]].map((
  [id, partner_id],
) => ({ id, partner_id }) as TenantRow);

/** The kind of owner that goes by each kind of id. */
export const KIND_OF = Object.fromEntries(
  Object.entries(EVENT_SOURCES).filter(([, thing]) => thing !== null).map(([kind, thing]) => [thing, kind]),
) as Record<OwnedThing, OwnerKind>;

export const keyRow = (level: KeyLevel, fields: Partial<KeyRow> = {}): KeyRow => ({
  id: "key_1" as Id<"key">,
  hash: "",
  name: "",
  level,
  partner_id: null,
  tenant_id: null,
  identity_id: null,
  permissions: [],
  expires_at: null,
  revoked_at: null,
  created_at: 0,
  ...fields,
});

/** Every key there may be, but for those of identities. */
export const WIDE_KEYS: KeyRow[] = [
  keyRow("platform"),
  ...PARTNERS.map((partner_id) => keyRow("partner", { partner_id })),
  ...TENANTS.map(({ id }) => keyRow("tenant", { tenant_id: id })),
];

/** Whether a key's level and ids cover a tenant. This is the rule of each level, written down once more. */
export const covers = (key: KeyRow, tenant: TenantRow): boolean =>
  ({
    platform: true,
    partner: tenant.partner_id === key.partner_id,
    tenant: tenant.id === key.tenant_id,
    identity: tenant.id === key.tenant_id,
  })[key.level];
