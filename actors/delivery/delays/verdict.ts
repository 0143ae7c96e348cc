/** Decides whether an endpoint's delay begins, changes or ends, and whether its customer is told. Pure. */
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { Delay } from "../../../lib/store/rows/delays.ts";
import type { EndpointStatus } from "../endpoints/status.ts";
import { advances, isBehindSchedule, LATE_AFTER_MS, type Lateness, type WaitFacts } from "./lateness.ts";

/** A delay that begins within the first time after another one ends only after the second without a late event. */
const REPEATS_WITHIN_MS = 15 * MINUTE_MS, HOLD_DOWN_MS = 10 * MINUTE_MS;
/** A cause stands for this long before another replaces it, and before a customer hears of it. */
const CONFIRMED_MS = MINUTE_MS / 2;

export interface Situation extends WaitFacts {
  /** What the endpoint's status would be without a delay. */
  status: EndpointStatus;
  late: Lateness | null;
  /** Somebody has skipped or cancelled its events, so no hold-down applies. */
  isCured: boolean;
  /** When this instance started, Unix ms. */
  startedAt: number;
}

/** A running service finds a delay at this age at the latest. */
const NOTICED_WITHIN_MS = LATE_AFTER_MS + 1.5 * MINUTE_MS;

/** A backlog that piled up while the service did not send is still the service's fault while the receiver works it off. */
function isLeftByService({ row, startedAt }: Situation, { cause, oldest: [oldest] }: Lateness): boolean {
  if (cause !== "slow" && cause !== "rate_limited") return false;
  if (row.delayed !== undefined) return row.delayed.cause === "service" && oldest! < row.delayed.at;
  return Math.max(oldest!, row.updated_at) + NOTICED_WITHIN_MS < startedAt;
}

/** Undefined: the endpoint has no delay. */
export function judgeDelay(situation: Situation): Delay | undefined {
  const { row, status, late, isCured, at } = situation, { delayed: open } = row;
  if (status === "deleted" || status === "disabled") return undefined;
  // Those who were told of the delay hear of its end when events are delivered again.
  if (status === "paused") return open?.announced && open;
  const isOutage = status === "failing" || status === "recovering";
  if (late === null) {
    if (!open?.repeated || isCured || open.cause === "outage") return undefined;
    const calm_since = open.calm_since ?? at;
    return at - calm_since < HOLD_DOWN_MS ? { ...open, calm_since } : undefined;
  }
  const isOurs = late.cause === "service" || !isOutage && isLeftByService(situation, late);
  const cause = isOurs ? "service" : isOutage ? "outage" : late.cause;
  const found: Delay = {
    cause,
    since: late.oldest[0]!,
    at,
    ...cause === "blocked" && { blocker: late.item.event },
  };
  if (open === undefined) {
    // What waited for a pause or a correction is often gone within seconds of the change.
    if (cause === "slow" && at - row.updated_at < CONFIRMED_MS) return undefined;
    const isRepeated = at - (row.on_time_since ?? 0) < REPEATS_WITHIN_MS;
    return { ...found, ...isRepeated && { repeated: true } };
  }
  const { calm_since, blocker, ...rest } = open;
  // The failures of a blocking event can look like an outage until another owner's event succeeds.
  const isSame = cause === open.cause && found.blocker === blocker ||
    cause === "outage" && open.cause !== "service";
  const stays = isSame || open.cause !== "outage" && cause !== "blocked" && at - open.at < CONFIRMED_MS;
  return stays && calm_since === undefined ? open : { ...rest, ...found, since: open.since };
}

/** Whether the late events have stopped advancing for a cause that lies with the receiver. */
export function isStalled(delay: Delay, situation: Situation): boolean {
  const { late, health, status, at } = situation;
  if (late?.cause !== delay.cause || status === "failing" || at - delay.at < CONFIRMED_MS) return false;
  if (delay.cause === "throttled") return !advances(situation);
  // A receiver whose retries are overdue, or that has not been asked since its last success, may be willing.
  if (delay.cause === "service" || isBehindSchedule(situation)) return false;
  if (delay.cause === "blocked") return delay.blocker === late.item.event;
  return !advances(situation) && (health?.last_failure_at ?? 0) > (health?.last_success_at ?? 0);
}
