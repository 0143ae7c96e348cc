/** One step of a catch-up: stop it, feed the next retries, or end it. */
import { COMMIT_SLACK_MS, MAX_DEADLINE_MS } from "../../../lib/limits.ts";
import { catchUpKeys, type CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { longestAttemptMs } from "../attempts/attempt_rules.ts";
import type { Directory } from "../endpoints/directory.ts";
import { healthy } from "../endpoints/health.ts";
import { throttledUntil } from "../endpoints/throttle.ts";
import { heldBy } from "../model/target.ts";
import type { Feeder } from "./feeder.ts";
import {
  endedInFailure,
  failuresLeft,
  failuresSinceStart,
  leaveOut,
  remove,
  setState,
  stop,
  type TransitionDeps,
} from "./transitions.ts";

export interface StepDeps extends TransitionDeps {
  directory: Pick<Directory, "refresh" | "endpoint">;
}

export type Step =
  /** `moved`: go on at once. `over`: nothing is to do now. */
  | { kind: "moved" | "over" }
  /** For attempts. `attempted`: some have ended since the last step. */
  | { kind: "waits"; attempted: boolean }
  /** It waits for a later success than this one. */
  | { kind: "stopped"; lastSuccessAt: number | null }
  /** Fill the feeder's queue. */
  | { kind: "scan"; row: CatchUpRow; versionstamp: string }
  /** Nothing is to do before `at`, Unix ms. */
  | { kind: "later"; at: number };

/** @param foundNothingAt the version of the catch-up's row for which the scan just before has found nothing */
export async function step(feeder: Feeder, foundNothingAt: string | null, d: StepDeps): Promise<Step> {
  const { endpoint } = feeder;
  const attempted = await feeder.collect(); // before the health, which then tells of these attempts
  const [stored, { value: storedHealth }] = await Promise.all([
    d.kv.get(catchUpKeys.run(endpoint)),
    d.kv.get(endpointKeys.health(endpoint)),
  ]);
  const { value: row, key, versionstamp } = stored, health = storedHealth ?? healthy;
  if (row === null || row.state === "stopped") return { kind: "over" };
  const run = { ...stored, value: row };
  await d.directory.refresh();
  const target = await d.directory.endpoint(endpoint), now = d.now();
  const isOff = target?.row.catch_up === false && row.cause === "recovery";
  if (target === null || target.row.deleted_at !== null || isOff) return await moved(remove(run, d));
  const failing =
    target.row.degraded?.types.filter((type) => type !== row.tested && !row.except?.includes(type)) ?? [];
  if (row.cause === "recovery" && !row.change && failing.length > 0) {
    return await moved(leaveOut(run, failing, d));
  }
  const failures = failuresSinceStart(row, health), left = failuresLeft(row, health);
  const failsAgain = left <= 0 && (feeder.queue.length > 0 || !feeder.isIdle);
  if (row.state === "running" && (!target.row.enabled || failsAgain)) return await stopped();
  if (heldBy(target) !== null) return { kind: "over" };
  // An attempt that was in flight when the catch-up began may fail after its last scan.
  const settledAt = row.until + longestAttemptMs(target.row) + COMMIT_SLACK_MS;
  const isSettling = row.state === "settling" && settledAt - now <= MAX_DEADLINE_MS + COMMIT_SLACK_MS;
  const at = Math.max(row.not_before, throttledUntil(target.row, now) ?? 0, isSettling ? settledAt : 0);
  if (at > now) return { kind: "later", at };

  if (feeder.queue.length > 0) {
    if (row.state === "settling") return await moved(setState(run, "running", d));
    if (failures > 1) feeder.turn(health.failing_since);
    const room = feeder.room(target.row.max_per_second, failures > 0 ? left : Infinity);
    if (room > 0) return await moved(feeder.feed(row, { key, versionstamp }, room));
  }
  if (!feeder.isIdle) return { kind: "waits", attempted };
  if (foundNothingAt !== versionstamp) return { kind: "scan", row, versionstamp: versionstamp! };
  if (row.state === "settling") return await moved(remove(run, d));
  if (!endedInFailure(row, health)) return await moved(setState(run, "settling", d));
  return await stopped();

  async function stopped(): Promise<Step> {
    await stop(run, health, d);
    return { kind: "stopped", lastSuccessAt: health.last_success_at };
  }
}

const moved = (work: Promise<void>): Promise<Step> => work.then(() => ({ kind: "moved" }));
