/**
 * A retry schedule as people write and read it. Pure.
 *
 *   30, 5m, 1h30m    [30, 300, 5400]
 *   none             []
 */
import {
  COUNT_RULE,
  DAY_S,
  DELAY_RULE,
  HOUR_S,
  isDelay,
  MAX_RETRIES,
  MAX_SCHEDULE_S,
  MINUTE_S,
  type RetrySchedule,
  SPAN_RULE,
  spanOf,
} from "./schedule.ts";

const NONE = "none";
const FORM_RULE = `must be delays separated by commas, such as 30s,5m,2h, or "${NONE}" for a single attempt`;
/** Longer text is no delay, and is neither matched nor quoted (L1). */
const MAX_DELAY_CHARS = 24;

const UNITS: Readonly<Record<string, number>> = { s: 1, m: MINUTE_S, h: HOUR_S, d: DAY_S };
/** A number with its unit, at the place where the last one ended. */
const PART = /(\d+(?:\.\d+)?)\s?(s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:(?:ou)?rs?)?|d(?:ays?)?)/giy;

/** Seconds from `90`, `90s`, `1.5 min` or `1m30s`. Null: it is no duration. */
export function parseDuration(text: string): number | null {
  if (text.length > MAX_DELAY_CHARS) return null;
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
  const parts = [...text.matchAll(PART)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== text) return null;
  const seconds = parts.reduce(
    (sum, [, count, unit]) => sum + Number(count) * UNITS[unit![0]!.toLowerCase()]!,
    0,
  );
  return Math.round(seconds * 1e6) / 1e6; // 1.1 * 3600 is not whole in binary
}

/** Also takes a JSON array, as Helm writes a list, and a final comma. `problem` follows the name of the setting. */
export function parseSchedule(text: string): { schedule: number[] } | { problem: string } {
  const trimmed = text.trim(), isArray = trimmed.startsWith("[") && trimmed.endsWith("]");
  const list = isArray ? trimmed.slice(1, -1).trim() : trimmed;
  if (list.toLowerCase() === NONE || isArray && list === "") return { schedule: [] };
  const items = list.replace(/,$/, "").split(",", MAX_RETRIES + 1).map((item) =>
    item.trim().replace(/^"(.*)"$/, "$1")
  );
  if (items.length > MAX_RETRIES) return { problem: COUNT_RULE };
  const schedule: number[] = [];
  for (const [i, item] of items.entries()) {
    const seconds = parseDuration(item);
    if (seconds === null) {
      const quoted = item.length > MAX_DELAY_CHARS
        ? "too long"
        : item === ""
        ? "empty"
        : JSON.stringify(item);
      return { problem: `${FORM_RULE} (delay ${i + 1} is ${quoted})` };
    }
    if (!isDelay(seconds)) {
      const wayOut = seconds === 0 && items.length === 1 ? `; write "${NONE}" for a single attempt` : "";
      return { problem: `has the delay ${item}, but each ${DELAY_RULE}${wayOut}` };
    }
    schedule.push(seconds);
  }
  return spanOf(schedule) > MAX_SCHEDULE_S ? { problem: SPAN_RULE } : { schedule };
}

/** `45s`, `5m`, `1h30m` */
function formatDuration(seconds: number): string {
  const parts = {
    h: Math.floor(seconds / HOUR_S),
    m: Math.floor(seconds % HOUR_S / MINUTE_S),
    s: seconds % MINUTE_S,
  };
  return Object.entries(parts).map(([unit, count]) => count === 0 ? "" : count + unit).join("") || "0s";
}

/** The text that `parseSchedule` reads back. */
export const formatSchedule = (schedule: RetrySchedule): string =>
  schedule.map(formatDuration).join(", ") || NONE;

/** `40 seconds`, `2 hours`, `about 3 days` */
export function describeSpan(seconds: number): string {
  const units = [["day", DAY_S], ["hour", HOUR_S], ["minute", MINUTE_S]] as const;
  const [name, size] = units.find(([, size]) => seconds >= 2 * size || seconds === size) ?? ["second", 1];
  const count = Math.round(seconds / size);
  return `${count * size === seconds ? "" : "about "}${count} ${name}${count === 1 ? "" : "s"}`;
}

/** `13 attempts over about 3 days` */
export const summarizeSchedule = (schedule: RetrySchedule): string =>
  schedule.length === 0
    ? "1 attempt, no retry"
    : `${schedule.length + 1} attempts over ${describeSpan(spanOf(schedule))}`;

/** `3 attempts over about 6 minutes: retries after 30s, 5m` */
export const describeSchedule = (schedule: RetrySchedule): string =>
  summarizeSchedule(schedule) + (schedule.length === 0 ? "" : `: retries after ${formatSchedule(schedule)}`);
