/** What the operator lets customers use. Pages hide the rest, and the API refuses it. Operators are offered everything. */
import type { PortalFeature } from "../../lib/portal_features.ts";
import type { KindName } from "../../lib/destinations/kinds.ts";
import type { ConsoleContext, ConsoleRow, Visitor } from "./table.ts";

export const offers = ({ visitor }: { visitor: Visitor }, feature?: PortalFeature | null): boolean =>
  !feature || !visitor.options?.disabled_features.includes(feature);

export const offersKind = ({ visitor }: { visitor: Visitor }, kind: KindName): boolean =>
  !visitor.options?.disabled_kinds.includes(kind);

/** Rows that respond 403 in a portal without the feature. */
export const ofFeature = (feature: PortalFeature, rows: readonly ConsoleRow[]): ConsoleRow[] =>
  rows.map((row) => ({ ...row, feature }));

/** Whether pages point to a feature. Only an operator can add the mail server that e-mail alerts need. */
export const advertises = (
  c: Pick<ConsoleContext, "visitor" | "services">,
  feature: PortalFeature,
): boolean =>
  offers(c, feature) && !(feature === "email_alerts" && c.visitor.portal && c.services.alerts === null);
