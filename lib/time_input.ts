/**
 * Reads a time that a person or a program wrote, for the API, the console and the command line. It takes RFC 3339 and
 * what common tools print instead: `2026-10-09`, `2026-10-09 12:00+01`, `2026-10-09t12:00:00.123456z`.
 */

import { parseISO } from "date-fns/parseISO";

/** Unix ms, or why the text is no time. A problem follows the field's name. */
export type ParsedTime = { ms: number } | { problem: string };

/** What a time without a zone means. A bare date is always 00:00 UTC. */
export type DefaultZone = "utc" | "local" | "refuse";

export const TIME_RULE =
  "must be an RFC 3339 time such as 2026-10-09T12:00:00Z, or a date such as 2026-10-09";

const DATE = String.raw`\d{4}-\d\d-\d\d`;
/** A space stands for the `+` that a query string has lost. */
const ZONE = String.raw` ?(Z|UTC|GMT)| ?([-+ ](?:[01]\d|2[0-3])(?::?\d\d)?)`;
/** `parseISO` reads more: it takes `20` for a century, and a zone that it does not know for UTC. */
const TIME = new RegExp(
  String.raw`^(${DATE})(?:[T ](\d\d:\d\d(?::\d\d)?)(?:(?<=:\d\d:\d\d)[.,](\d{1,3})\d*)?(?:${ZONE})?)?$`,
  "i",
);
const BARE_DATE = new RegExp(`^${DATE}$`);
/** It stands for "no end", and RFC 3339 cannot write the day after it. */
const LAST_DATE = "9999-12-31";

/** Digits after the millisecond are dropped. */
export function parseTime(given: string, defaultZone: DefaultZone = "refuse"): ParsedTime {
  const [, date, clock, fraction = "", utc, offset] = TIME.exec(given.trim()) ?? [];
  if (date === undefined) return { problem: TIME_RULE };
  const isUtc = clock === undefined || utc !== undefined || defaultZone === "utc";
  const zone = offset?.replace(" ", "+") ?? (isUtc ? "Z" : "");
  const ms = parseISO(`${date}T${clock ?? "00:00"}${zone}`).getTime() + Number(fraction.padEnd(3, "0"));
  if (Number.isNaN(ms)) {
    return { problem: "is a day or a time that does not exist: the order is year-month-day" };
  }
  return zone === "" && defaultZone === "refuse"
    ? { problem: "has no time zone: add Z for UTC, or an offset such as +01:00" }
    : { ms };
}

/** The end of a range as people mean it: a bare date includes that day. Any other text stays as it is. */
export const throughDay = (text: string): string =>
  BARE_DATE.test(text.trim()) && "ms" in parseTime(text) && text.trim() !== LAST_DATE
    ? `${text.trim()}T24:00Z`
    : text;

/**
 * A range excludes its end, but the same date at both ends can only mean that day.
 * @returns the query parameters that end such a range, each with the value to use
 */
export function sameDayEnds(
  get: (name: string) => string | null | undefined,
): [name: string, value: string][] {
  return ([["since", "until"], ["after", "before"]] as const).flatMap(([from, to]) => {
    const end = get(to);
    return end && end === get(from) ? [[to, throughDay(end)]] : [];
  });
}
