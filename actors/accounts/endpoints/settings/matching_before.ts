/** What the audit row of an edit keeps of the endpoint, so that a repair can tell which earlier events it matched. */
import type { MatchingBefore } from "../../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";

const otherRulesOf = ({ filter, channels, identity_ids }: EndpointRow): string =>
  JSON.stringify([filter ?? null, channels?.toSorted() ?? null, identity_ids?.toSorted() ?? null]);

export const matchingBefore = (old: EndpointRow, row: EndpointRow): MatchingBefore => ({
  enabled: old.enabled,
  updated_at: old.updated_at,
  ...old.events.join() !== row.events.join() && { events: old.events },
  ...otherRulesOf(old) !== otherRulesOf(row) && { other_rules: true },
});
