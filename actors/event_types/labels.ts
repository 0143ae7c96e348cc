/** What a type says of itself beside its schema: archived, deprecated, group, feature flags. And who is shown it. Pure. */
import { parseId } from "../../lib/ids.ts";
import type { TypeSummary } from "../../lib/store/events/type_row.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";

export const MAX_FEATURE_FLAGS = 32, MAX_LABEL_CHARS = 256;
/** Of a group's name and of a feature flag. */
export const LABEL: RegExp = /^[A-Za-z0-9._-]+$/;

/** In a change, an absent field stays as it is. */
export interface TypeLabels {
  archived?: boolean | undefined;
  deprecated?: boolean | undefined;
  group?: string | null | undefined;
  feature_flags?: readonly string[] | null | undefined;
}

type StoredLabels = Pick<TypeSummary, keyof TypeLabels>;

/** The labels after a change, as a row holds them: one at its default is left out. */
export function labelsOf(change: TypeLabels, before: StoredLabels = {}): StoredLabels {
  const {
    archived = before.archived,
    deprecated = before.deprecated,
    group = before.group,
    feature_flags = before.feature_flags,
  } = change;
  return {
    ...archived && { archived },
    ...deprecated && { deprecated },
    ...group && { group },
    ...feature_flags?.length && { feature_flags: [...new Set(feature_flags)] },
  };
}

/** A key, a portal session or a token. `feature_flags` are those that it was granted. */
export type Viewer = Pick<KeyRow, "id" | "tenant_id" | "permissions" | "feature_flags">;

/** A portal session, or a tenant's key that cannot send events. */
export const isCustomer = (viewer: Viewer): boolean =>
  parseId("portalLink", viewer.id) !== null ||
  viewer.tenant_id !== null &&
    !viewer.permissions.some((one) => one === "events:send" || one === "events:write");

/** A type with feature flags is shown to the application itself, and to a customer who has one of them. */
export function isShownTo(viewer: Viewer, { feature_flags }: StoredLabels): boolean {
  if (feature_flags === undefined) return true;
  return !isCustomer(viewer) || feature_flags.some((flag) => viewer.feature_flags?.includes(flag));
}

/** Whether a type is offered to anybody: neither archived nor behind a feature flag. */
export const isPublic = (type: StoredLabels): boolean => !type.archived && type.feature_flags === undefined;
