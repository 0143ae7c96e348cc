/** Checks of the clock: its steps, its distance from the database's, and times in the store that lie in the future. */
import { ulidTime } from "../../lib/ids.ts";
import { iso } from "../../lib/instants.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import type { ClockStatus } from "../../lib/store/clock/guarded_clock.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { OpenedStore } from "../../lib/store/open_store.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { jobKeys } from "../../lib/store/rows/jobs.ts";
import { failed, type Finding, ok, warning } from "./finding.ts";

const CLOCK_SLACK_MS = 2 * SECOND_MS;
const SET_CLOCKS =
  "Set the clock by NTP on every machine of the service. Receivers refuse signatures over 5 minutes off.";
const UNITS: readonly [ms: number, name: string][] = [
  [DAY_MS, "days"],
  [HOUR_MS, "hours"],
  [MINUTE_MS, "minutes"],
];

function lengthOf(ms: number): string {
  const [size, name] = UNITS.find(([size]) => Math.abs(ms) >= 2 * size) ?? [SECOND_MS, "s"];
  return `${Math.round(Math.abs(ms) / size)} ${name}`;
}

export async function checkClock(
  kv: Kv,
  now: () => number,
  { time, guardedClock }: Partial<Pick<OpenedStore, "time" | "guardedClock">>,
): Promise<Finding[]> {
  const steps = guardedClock === undefined ? [] : checkSteps(guardedClock.status());
  const offset = await checkOffset(kv, now, time?.aheadMs() ?? 0);
  if (offset !== null) return [offset, ...steps];
  return steps.length > 0 ? steps : [ok("clock", `${iso(now())}, nothing in the store is ahead of it`)];
}

function checkSteps({ step, holdoverMs, horizonLagMs }: ClockStatus): Finding[] {
  if (step === null || step.downtime && horizonLagMs < DAY_MS) return [];
  const lag = horizonLagMs > HOUR_MS ? `; deletions are ${lengthOf(horizonLagMs)} behind it` : "";
  if (step.downtime) {
    return [warning(
      "clock",
      `no service ran for ${lengthOf(step.ms)} until ${
        iso(step.at)
      }, or the clock stepped forward by that much${lag}`,
      "If that date is wrong, set the clock by NTP. If it is right, a running service catches up within a day.",
    )];
  }
  const found = `the clock stepped ${step.ms > 0 ? "forward" : "back"} by ${lengthOf(step.ms)} at ${
    iso(step.at)
  }`;
  const fix = "Check the date and NTP on the machines of the service and its database. No restart is needed.";
  return holdoverMs > 0
    ? [failed("clock", `${found}; the service keeps its own time for up to 15 minutes`, fix)]
    : [warning("clock", found + lag, fix)];
}

/** @param aheadMs how far this machine's clock is ahead of the database's */
async function checkOffset(kv: Kv, now: () => number, aheadMs: number): Promise<Finding | null> {
  if (aheadMs !== 0) {
    const side = aheadMs > 0 ? "ahead of" : "behind";
    return failed("clock", `this machine's clock is ${lengthOf(aheadMs)} ${side} the database's`, SET_CLOCKS);
  }
  for await (const { value } of kv.list({ prefix: jobKeys.heartbeats() })) {
    const ms = value.at - now();
    if (ms <= CLOCK_SLACK_MS) continue;
    return failed(
      "clock",
      `an instance's heartbeat is ${lengthOf(ms)} ahead of this machine's clock`,
      SET_CLOCKS,
    );
  }
  for await (const { key } of kv.list({ prefix: eventKeys.events() }, { limit: 1, reverse: true })) {
    const ms = ulidTime(key[1] as string) - now();
    if (ms <= CLOCK_SLACK_MS) continue;
    return warning(
      "clock",
      `the newest event is ${lengthOf(ms)} ahead of this machine's clock`,
      "If this clock is right, the event was accepted while a clock was ahead. It keeps its date, and is delivered.",
    );
  }
  return null;
}
