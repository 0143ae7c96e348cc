/** How times, spans and numbers read on a page. Pure: `now` is a parameter. Times are UTC and say so. */
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { parseTime } from "../../lib/time_input.ts";

/** `2026-10-09 12:00:05` */
export const stamp = (ms: number): string => new Date(ms).toISOString().slice(0, 19).replace("T", " ");

/** `12:00` */
export const clock = (ms: number): string => new Date(ms).toISOString().slice(11, 16);

/** `12:00` within half a day, else `9 Oct 12:00`, and with the year when it is another one. */
export function moment(ms: number, now: number): string {
  if (Math.abs(now - ms) < DAY_MS / 2) return clock(ms);
  const at = new Date(ms), year = at.getUTCFullYear();
  const day = `${at.getUTCDate()} ${MONTHS[at.getUTCMonth()]}`;
  return `${day}${year === new Date(now).getUTCFullYear() ? "" : ` ${year}`} ${clock(ms)}`;
}
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

const whole = new Intl.NumberFormat("en");
export const count = (n: number): string => whole.format(n);

/** `1 event`, `2 events` */
export const plural = (n: number, one: string, many = `${one}s`): string =>
  `${count(n)} ${n === 1 ? one : many}`;

/** A span in its largest sensible unit: `85 ms`, `1.2 s`, `4 min`, `3 h`, `2 days`. */
export function span(ms: number): string {
  if (ms < SECOND_MS) return `${Math.round(ms)} ms`;
  if (ms < 10 * SECOND_MS) return `${(ms / SECOND_MS).toFixed(1)} s`;
  if (ms < MINUTE_MS) return `${Math.round(ms / SECOND_MS)} s`;
  if (ms < HOUR_MS) return `${Math.round(ms / MINUTE_MS)} min`;
  if (ms < 2 * DAY_MS) return `${Math.round(ms / HOUR_MS)} h`;
  return `${Math.round(ms / DAY_MS)} days`;
}

/** `3 min ago`, `in 2 h`, `just now`. */
export function relative(ms: number, now: number): string {
  const away = ms - now;
  if (Math.abs(away) < SECOND_MS) return "just now";
  const far = Math.abs(away) < MINUTE_MS
    ? `${Math.round(Math.abs(away) / SECOND_MS)} s`
    : span(Math.abs(away));
  return away < 0 ? `${far} ago` : `in ${far}`;
}

/** A share in per cent. It is never "100 %" when something failed. */
export function share(part: number, total: number): string {
  if (total === 0) return "none";
  const percent = 100 * part / total;
  if (part < total && percent > 99.9) return "> 99.9 %";
  if (part > 0 && percent < 0.1) return "< 0.1 %";
  return `${Number.isInteger(percent) ? percent : percent.toFixed(1)} %`;
}

/** `2026-10-09T12:00`: the value of a `datetime-local` field, in UTC. */
export const inputTime = (ms: number): string => new Date(ms).toISOString().slice(0, 16);

/**
 * `2026-10-09T12:00` → `2026-10-09T12:00:00.000Z`. Undefined when nothing was given. Other text stays as it
 * is, and the API refuses it.
 */
export function fromInputTime(text: string | null): string | undefined {
  if (!text) return undefined;
  const time = parseTime(text, "utc");
  return "ms" in time ? new Date(time.ms).toISOString() : text;
}

/** A time of a link, such as a bare date, in the only form that a `datetime-local` field shows. */
export function toInputTime(text: string): string {
  const time = parseTime(text, "utc");
  return "ms" in time ? new Date(time.ms).toISOString().replace(/(:00)?\.\d+Z$/, "") : text;
}

/** `a\u202eb`: shows the characters that would reorder the text around them. In a JSON string the value stays the same. */
export const escapeBidi = (text: string): string =>
  text.replace(/\p{Bidi_Control}/gu, (mark) => `\\u${mark.charCodeAt(0).toString(16).padStart(4, "0")}`);
