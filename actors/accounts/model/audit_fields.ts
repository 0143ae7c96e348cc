/** The changes of tenants, partners, keys, types and settings, with the fields whose values may be recorded. */
import { ulidOfEventId } from "../../../lib/ids.ts";
import type { StoredType } from "../../../lib/store/events/type_row.ts";
import type { FieldChange } from "../../../lib/store/rows/audit.ts";
import type { SignInRow } from "../../../lib/store/rows/console.ts";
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
export const preferenceChanges = withPublic("kind", "mode");

const typeFields = (type: StoredType | null): object | null => {
  if (type === null) return null;
  const { description, group, feature_flags, archived, deprecated } = type;
  const texts = Object.entries({
    schema: type.schemaText,
    example: type.exampleText,
    schemas: type.schemasText,
  })
    .filter(([, text]) => text !== "null" && text !== "{}");
  return {
    description: description || null,
    group,
    feature_flags,
    archived,
    deprecated,
    ...Object.fromEntries(texts),
  };
};

/** Schemas and examples are large, and an example may be a real payload. They are compared as text, and not recorded. */
export const typeChanges = (old: StoredType | null, next: StoredType | null): FieldChange[] =>
  changesOf(typeFields(old), typeFields(next), ["description", "group", "feature_flags"]);

/** Of a sign-in that was ended. Nothing else keeps that person's name. */
export const signInChanges = ({ person }: SignInRow): FieldChange[] =>
  changesOf({ name: person?.name, email: person?.email }, null, ["name", "email"]);

export interface AuditedSelection {
  event_ids?: readonly string[] | undefined;
  types?: readonly string[] | undefined;
  status?: string | undefined;
  since?: number | undefined;
  until?: number | undefined;
}

/** Which events somebody resent, cancelled or skipped. A producer's own ids may be personal data, and are left out. */
export function selectionChanges(
  { event_ids, types, status, since, until }: AuditedSelection,
): FieldChange[] {
  const timeOf = (ms: number | undefined): string | null => new Date(ms ?? NaN).toJSON();
  const ids = event_ids?.filter(ulidOfEventId) ?? [];
  // One value would be cut after 30 ids, and repeating the action after a restore needs them all.
  const parts = Object.groupBy(ids, (_, i) => i < 25 ? "event_ids" : `event_ids.${Math.floor(i / 25) + 1}`);
  const fields = {
    ...parts,
    types,
    status,
    since: timeOf(since),
    until: timeOf(until),
  };
  return changesOf(null, fields, Object.keys(fields));
}
