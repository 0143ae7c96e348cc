/** How times, spans and numbers read on a page. `now` is a parameter. Times are in the viewer's zone. */
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { viewerZone } from "./time/viewer_zone.ts";
import { wallClock } from "./time/zone.ts";

export { fromInputTime, toInputTime } from "./time/input.ts";

const wall = (ms: number): Date => wallClock(ms, viewerZone());

/** `UTC`, `EST`, `GMT+5:30`: the viewer's zone at that time. */
export const zoneLabel = (ms: number): string => viewerZone().labelAt(ms);

/** `Europe/Berlin`, for the label of a field or a column. */
export const zoneName = (): string => viewerZone().name;

/** `2026-10-09 12:00:05` */
export const stamp = (ms: number): string => wall(ms).toISOString().slice(0, 19).replace("T", " ");

/** `12:00` */
export const clock = (ms: number): string => wall(ms).toISOString().slice(11, 16);

/** `12:00` within half a day, else `9 Oct 12:00`, and with the year when it is another one. */
export function moment(ms: number, now: number): string {
  if (Math.abs(now - ms) < DAY_MS / 2) return clock(ms);
  const year = wall(ms).getUTCFullYear();
  return `${dayAndMonth(ms)}${year === wall(now).getUTCFullYear() ? "" : ` ${year}`} ${clock(ms)}`;
}

/** `12:00 EST` */
export const zonedMoment = (ms: number, now: number): string => `${moment(ms, now)} ${zoneLabel(ms)}`;

/** `9 Oct` */
export const dayAndMonth = (ms: number): string =>
  `${wall(ms).getUTCDate()} ${MONTHS[wall(ms).getUTCMonth()]}`;
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

export const count = (n: number): string => n.toLocaleString("en");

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

export const spanOrDash = (ms: number | null): string => ms === null ? "–" : span(ms);

/** A share in per cent. It is never "100 %" when something failed. */
export function share(part: number, total: number): string {
  if (total === 0) return "none";
  const percent = 100 * part / total;
  if (part < total && percent > 99.9) return "> 99.9 %";
  if (part > 0 && percent < 0.1) return "< 0.1 %";
  return `${Number.isInteger(percent) ? percent : percent.toFixed(1)} %`;
}

/** `a\u202eb`: shows the characters that would reorder the text around them. In a JSON string the value stays the same. */
export const escapeBidi = (text: string): string =>
  text.replace(/\p{Bidi_Control}/gu, (mark) => `\\u${mark.charCodeAt(0).toString(16).padStart(4, "0")}`);
