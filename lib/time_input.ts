/**
 * Reads a time that a person or a program wrote, for the API, the console and the command line. It takes RFC 3339 and
 * what common tools print instead: `2026-10-09`, `2026-10-09 12:00+01`, `2026-10-09t12:00:00.123456z`.
 */

/** Unix ms, or why the text is no time. A problem follows the field's name. */
export type ParsedTime = { ms: number } | { problem: string };

/** What a time without a zone means. A bare date is always 00:00 UTC. */
export type DefaultZone = "utc" | "local" | "refuse";

export const TIME_RULE =
  "must be an RFC 3339 time such as 2026-10-09T12:00:00Z, or a date such as 2026-10-09";

const MAX_TIME_CHARS = 64;
const DATE = String.raw`(\d{4})-(\d\d)-(\d\d)`;
const CLOCK = String.raw`(\d\d):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?`;
/** A space stands for the `+` that a query string has lost. */
const ZONE = String.raw` ?(Z|UTC|GMT)| ?([-+ ])(\d\d)(?::?(\d\d))?`;
const TIME = new RegExp(`^${DATE}(?:[T ]${CLOCK}(?:${ZONE})?)?$`, "i");
const BARE_DATE = new RegExp(`^${DATE}$`);
/** It stands for "no end", and RFC 3339 cannot write the day after it. */
const LAST_DATE = "9999-12-31";
const MONTHS = "January February March April May June July August September October November December".split(
  " ",
);

/** Digits after the millisecond are dropped. */
export function parseTime(given: string, defaultZone: DefaultZone = "refuse"): ParsedTime {
  const text = given.trim(), found = text.length > MAX_TIME_CHARS ? null : TIME.exec(text);
  if (found === null) return { problem: formProblem(text.slice(0, MAX_TIME_CHARS)) };
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = found.slice(1, 7).map((n) =>
    Number(n ?? 0)
  );
  const [fraction = "", utc, sign, zoneHours = "0", zoneMinutes = "0"] = found.slice(7);
  const ms = Number(fraction.slice(0, 3).padEnd(3, "0"));
  const problem = dateProblem(year, month, day) ?? clockProblem(hour, minute, second, ms);
  if (problem !== null) return { problem };
  if (Number(zoneHours) > 23 || Number(zoneMinutes) > 59) {
    return { problem: `has the offset ${zoneHours}:${zoneMinutes.padStart(2, "0")}, which does not exist` };
  }
  const zone = found[4] === undefined || utc !== undefined || sign !== undefined ? "utc" : defaultZone;
  if (zone === "refuse") return { problem: "has no time zone: add Z for UTC, or an offset such as +01:00" };
  if (zone === "local") return { ms: new Date(year, month - 1, day, hour, minute, second, ms).getTime() };
  const offset = (sign === "-" ? -1 : 1) * (Number(zoneHours) * 60 + Number(zoneMinutes));
  return { ms: utcDate(year, month, day).setUTCHours(hour, minute - offset, second, ms) };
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

/** `Date.UTC` would read the year 26 as 1926. */
const utcDate = (year: number, month: number, day: number): Date =>
  new Date(new Date(0).setUTCFullYear(year, month - 1, day));

function dateProblem(year: number, month: number, day: number): string | null {
  if (month < 1 || month > 12) return `has month ${month}, which does not exist: the order is year-month-day`;
  const days = utcDate(year, month + 1, 0).getUTCDate(), name = MONTHS[month - 1];
  return day >= 1 && day <= days
    ? null
    : `is ${day} ${name}, which does not exist: ${name} ${year} has ${days} days`;
}

/** 24:00 is the end of the day, and second 60 a leap second. */
function clockProblem(hour: number, minute: number, second: number, ms: number): string | null {
  if (hour > 24 || hour === 24 && minute + second + ms > 0) {
    return `has hour ${hour}, but a day ends at 24:00`;
  }
  if (minute > 59) return `has minute ${minute}, which does not exist`;
  return second > (minute === 59 ? 60 : 59) ? `has second ${second}, which does not exist` : null;
}

function formProblem(text: string): string {
  const date = /^(\d\d?)[./-] ?(\d\d?)[./-] ?(\d{4}|\d\d)(?!\d)/.exec(text);
  if (date !== null) {
    const [first, second] = [date[1]!.padStart(2, "0"), date[2]!.padStart(2, "0")], year = date[3]!;
    const readings = [[second, first], [first, second]]
      .filter(([month, day]) => year.length === 4 && dateProblem(+year, +month!, +day!) === null)
      .map(([month, day]) => `${year}-${month}-${day}`);
    const meant = [...new Set(readings)].join(" or ");
    return `must be written year-month-day${meant === "" ? ", such as 2026-10-09" : `: ${meant}`}`;
  }
  return /^\d{9,}(\.\d+)?$/.test(text) ? `looks like Unix time, but ${TIME_RULE}` : TIME_RULE;
}
