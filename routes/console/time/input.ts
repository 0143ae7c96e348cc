/** Times in forms. A `datetime-local` field has no zone: it shows the viewer's wall clock. */
import { type ParsedTime, parseTime, sameDayEnds } from "../../../lib/time_input.ts";
import { viewerZone } from "./viewer_zone.ts";
import { instantOf, wallClock, type Zone, zoneNamed } from "./zone.ts";

/** The hidden field that names the zone in which a form was filled in. */
export const ZONE_FIELD = "tz";

/** A time without an offset is on the zone's wall clock. A bare date is 00:00 UTC, as in the API. */
export function parseInputTime(
  text: string,
  zone: Zone = viewerZone(),
  pass: "first" | "second" = "first",
): ParsedTime {
  const wall = parseTime(text, "utc");
  return "ms" in wall && "problem" in parseTime(text) ? { ms: instantOf(wall.ms, zone, pass) } : wall;
}

/**
 * `2026-10-09T12:00` → `2026-10-09T10:00:00.000Z` in Berlin. Undefined when nothing was given. Other text stays as it
 * is, and the API refuses it.
 */
export function fromInputTime(text: string | null): string | undefined {
  if (!text) return undefined;
  const time = parseInputTime(text);
  return "ms" in time ? new Date(time.ms).toISOString() : text;
}

/** A time of a link, such as a bare date, in the only form that a `datetime-local` field shows. */
export function toInputTime(text: string): string {
  const time = parseInputTime(text);
  return "ms" in time ? wallClock(time.ms, viewerZone()).toISOString().replace(/(:00)?\.\d+Z$/, "") : text;
}

/** A range includes both passes of a repeated hour. */
const RANGE_FIELDS = { since: "first", after: "first", until: "second", before: "second" } as const;

/**
 * Replaces the wall-clock times of a sent form with instants, by the zone that it names. So a filter's URL selects the
 * same rows for a colleague in another zone. The same bare date at both ends of a range selects that day.
 */
export function resolveTimeFields(fields: URLSearchParams): void {
  for (const [name, end] of sameDayEnds((name) => fields.get(name))) fields.set(name, end);
  const zone = zoneNamed(fields.get(ZONE_FIELD) ?? "");
  if (zone === null) return;
  for (const [name, pass] of Object.entries(RANGE_FIELDS)) {
    const time = parseInputTime(fields.get(name) ?? "", zone, pass);
    if ("ms" in time) fields.set(name, new Date(time.ms).toISOString());
  }
}
