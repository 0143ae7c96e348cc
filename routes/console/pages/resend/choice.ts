/** Which events a dialog selects: read from its form or from a link, and written as the API's request. */
import { hash } from "node:crypto";
import { DAY_MS, HOUR_MS } from "../../../../lib/limits.ts";
import { iso } from "../../../server/schemas.ts";
import { fromInputTime, toInputTime } from "../../format.ts";

/** The values of the fields. `range` is "", "custom", a key of `RANGES`, or the time at which it begins. */
export type Choice = Record<"status" | "range" | "since" | "until" | "type" | "types" | "event_ids", string>;

export const RANGES: ReadonlyMap<string, { text: string; ms: number }> = new Map([
  ["1h", { text: "Last hour", ms: HOUR_MS }],
  ["24h", { text: "Last 24 hours", ms: DAY_MS }],
  ["7d", { text: "Last 7 days", ms: 7 * DAY_MS }],
]);

export function choiceOf(fields: URLSearchParams): Choice {
  const field = (name: string): string => fields.get(name)?.trim() ?? "";
  const since = field("since"), until = field("until"), types = field("types");
  const event_ids = field("event_ids");
  const isLinkToOneType = !fields.has("type") && listed(types)?.length === 1;
  return {
    status: field("status") || (event_ids ? "all" : "undelivered"),
    range: fields.get("range") ?? (since || until ? "custom" : ""),
    ...{ since, until, event_ids },
    ...isLinkToOneType ? { type: types, types: "" } : { type: field("type"), types },
  };
}

/** The API refuses a list long before this length. */
const MAX_LISTED = 1_001;

export function listed(text: string): string[] | undefined {
  const items = text.split(/[\s,]+/, MAX_LISTED).filter((item) => item !== "");
  return items.length === 0 ? undefined : items;
}

/**
 * @param countedAt Unix ms. A relative range is measured from it.
 * @param isClosed events that occurred after the count are left out
 */
export function filterOf(choice: Choice, countedAt: number, isClosed: boolean): Record<string, unknown> {
  const { range } = choice, span = RANGES.get(range), isCustom = range === "custom";
  return {
    types: listed(`${choice.type} ${choice.types}`),
    since: span ? iso(countedAt - span.ms) : fromInputTime(isCustom ? choice.since : range),
    until: isCustom && fromInputTime(choice.until) || (isClosed ? iso(countedAt + 1) : undefined),
  };
}

/** Tells whether a form still selects what was counted. A browser reformats times and line breaks. */
export function digestOf(choice: Choice): string {
  const shown = { ...choice, since: toInputTime(choice.since), until: toInputTime(choice.until) };
  return hash("sha256", JSON.stringify(Object.values(shown).map(listed)), "base64url");
}
