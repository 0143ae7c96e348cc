/** The changes of tenants, partners, keys and the portal's settings, with the fields whose values may be recorded. */
import type { FieldChange } from "../../../lib/store/rows/audit.ts";
import { changesOf } from "../../audit/changes.ts";

/** What the audit row says itself, or what changes with every write. */
const BOOKKEEPING = [
  "id",
  "tenant_id",
  "partner_id",
  "created_at",
  "created_by",
  "updated_at",
  "policy_version",
  "hash",
];

/** A stored row's fields as the API has them. */
const fieldsOf = (row: object | null): object | null =>
  row && Object.fromEntries(
    Object.entries(row).filter(([name]) => !BOOKKEEPING.includes(name))
      .map(([name, value]) => [name, name.endsWith("_at") && value ? new Date(value).toISOString() : value]),
  );

type RowChanges = (old: object | null, next: object | null) => FieldChange[];

const withPublic = (...fields: string[]): RowChanges => (old, next) =>
  changesOf(fieldsOf(old), fieldsOf(next), fields);

export const tenantChanges = withPublic("name", "slug", "external_id", "svix_id", "metadata.*", "policy.*");
export const partnerChanges = withPublic("name", "status");
export const keyChanges = withPublic(
  "name",
  "level",
  "role",
  "identity_id",
  "permissions",
  "expires_at",
  "revoked_at",
  "replaced_by",
);
export const brandingChanges = withPublic("name", "color", "back_url", "support", "embed_origins");
export const portalOptionChanges = withPublic("disabled_features", "disabled_kinds");
