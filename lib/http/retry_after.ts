/**
 * Parses `Retry-After`: the two forms of RFC 9110 §10.2.3, and those that receivers send by mistake. Pure.
 *
 *   a delay:   60    1.5    60s    500 ms    1m30s
 *   a time:    Thu, 01 Oct 2026 12:01:00 GMT    2026-10-01T12:01:00Z    1790856060    1790856060000
 */
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../limits.ts";

export const MAX_RETRY_AFTER_MS = 24 * HOUR_MS;
/** A number this close to the present, as seconds or milliseconds since 1970, is a time. As a delay it is decades. */
const UNIX_TIME_RANGE_MS = 366 * DAY_MS;
/** September 2001. Less is a delay, even for a receiver whose clock says 1970. */
const MIN_UNIX_TIME = 1e9;

const UNITS: readonly [name: RegExp, ms: number][] = [
  [/^(ms|millisecond)s?$/, 1],
  [/^(s|secs?|seconds?)$/, SECOND_MS],
  [/^(m|mins?|minutes?)$/, MINUTE_MS],
  [/^(h|hours?)$/, HOUR_MS],
];
const ISO_DATE = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(?:Z|UTC|([+-]\d\d):?(\d\d)?)?$/i;

/**
 * The wait in ms, at most 24 h. Null: the header is absent, unreadable or not in the future.
 * @param date the response's `Date` header. A time is measured against it, because both come from the receiver's clock.
 * @param now Unix ms, for a response without a readable `date`
 */
export function parseRetryAfter(value: string | null, now: number, date = ""): number | null {
  const text = value?.trim();
  if (!text) return null;
  const ms = waitOf(text, parseDate(date.trim()) || now);
  return ms > 0 ? Math.min(ms, MAX_RETRY_AFTER_MS) : null;
}

/** NaN: unreadable. A delay is rounded up to whole seconds. */
function waitOf(text: string, now: number): number {
  if (!/^\d+(\.\d+)?$/.test(text)) {
    return Math.ceil(parseDuration(text) / SECOND_MS) * SECOND_MS || parseDate(text) - now;
  }
  const number = Number(text);
  const time = number < MIN_UNIX_TIME
    ? undefined
    : [number * SECOND_MS, number].find((ms) => Math.abs(ms - now) < UNIX_TIME_RANGE_MS);
  return time === undefined ? Math.ceil(number) * SECOND_MS : Math.ceil(time - now);
}

/** Numbers with units, in ms, or NaN. */
function parseDuration(text: string): number {
  let total = 0, length = 0;
  for (const [part, number, unit] of text.toLowerCase().matchAll(/(\d+(?:\.\d+)?) ?([a-z]+) ?/gy)) {
    total += Number(number) * (UNITS.find(([name]) => name.test(unit!))?.[1] ?? NaN);
    length += part.length;
  }
  return length === text.length ? total : NaN;
}

/** An HTTP date (RFC 9110 §5.6.7) or an ISO 8601 one in Unix ms, or NaN. One that names no zone is UTC. */
function parseDate(text: string): number {
  const iso = ISO_DATE.exec(text);
  if (iso !== null) return Date.parse(`${iso[1]}T${iso[2]}${iso[3] ?? "+00"}:${iso[4] ?? "00"}`);
  if (!/^[A-Z][a-z]{2,8},? .*\d\d:\d\d:\d\d/.test(text)) return NaN;
  return Date.parse(/ \d{4}$/.test(text) ? `${text} GMT` : text);
}
