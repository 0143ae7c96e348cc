/** Converts between instants and the wall clock of an IANA time zone. Pure; instants are Unix ms. */
import { DAY_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { QUARTER_MS } from "../../../lib/store/rows/console.ts";

export interface Zone {
  /** `Europe/Berlin` */
  readonly name: string;
  /** Wall clock minus UTC at an instant, in ms. */
  offsetAt(ms: number): number;
  /** `EST`, `GMT+5:30`. It tells the two passes of a repeated hour apart. */
  labelAt(ms: number): string;
}

export const UTC: Zone = { name: "UTC", offsetAt: () => 0, labelAt: () => "UTC" };

const ZONE_NAME = /^[A-Za-z][\w+/-]{0,63}$/;
const MAX_CACHED_ZONES = 100, MAX_CACHED_INSTANTS = 1_000;

const zones = new Map<string, Zone | null>();

/** Null: there is no such zone. */
export function zoneNamed(name: string): Zone | null {
  if (name === UTC.name) return UTC;
  if (!ZONE_NAME.test(name)) return null;
  if (!zones.has(name)) {
    if (zones.size === MAX_CACHED_ZONES) zones.clear();
    zones.set(name, createZone(name));
  }
  return zones.get(name) ?? null;
}

function createZone(timeZone: string): Zone | null {
  try {
    return { name: timeZone, offsetAt: offsets(timeZone), labelAt: zoneTexts(timeZone, "short") };
  } catch (thrown) {
    if (thrown instanceof RangeError) return null;
    throw thrown;
  }
}

function offsets(timeZone: string): Zone["offsetAt"] {
  const textAt = zoneTexts(timeZone, "longOffset");
  return (ms) => {
    const [, sign, hours = 0, minutes = 0] = /([-+])(\d\d):(\d\d)/.exec(textAt(ms)) ?? [];
    return (sign === "-" ? -1 : 1) * (60 * Number(hours) + Number(minutes)) * MINUTE_MS;
  };
}

function zoneTexts(timeZone: string, timeZoneName: "short" | "longOffset"): (ms: number) => string {
  const format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName });
  const known = new Map<number, string>();
  return (ms) => {
    const quarter = Math.floor(ms / QUARTER_MS) * QUARTER_MS;
    if (!known.has(quarter)) {
      if (known.size === MAX_CACHED_INSTANTS) known.clear();
      known.set(quarter, format.formatToParts(quarter).find(({ type }) => type === "timeZoneName")!.value);
    }
    return known.get(quarter)!;
  };
}

/** The wall clock at an instant, as a `Date` whose UTC fields show it. */
export const wallClock = (ms: number, zone: Zone): Date => new Date(ms + zone.offsetAt(ms));

/**
 * The instant at which the wall clock shows `wall`. A time that the clock skips counts on from before the change: 02:30
 * becomes 03:30.
 * @param pass which one is meant of a time that the clock shows twice
 */
export function instantOf(wall: number, zone: Zone, pass: "first" | "second" = "first"): number {
  const candidates = [wall - zone.offsetAt(wall - DAY_MS), wall - zone.offsetAt(wall + DAY_MS)];
  const real = candidates.filter((ms) => ms + zone.offsetAt(ms) === wall);
  return real.at(pass === "first" ? 0 : -1) ?? candidates[0]!;
}
