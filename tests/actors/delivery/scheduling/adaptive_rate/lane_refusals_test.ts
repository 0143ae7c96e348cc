/** What a lane tells its adaptive rate about a delivery, by example. */
import assert from "node:assert/strict";
import {
  factsOf,
  LaneRefusals,
} from "../../../../../actors/delivery/scheduling/adaptive_rate/lane_refusals.ts";
import { isOverfull, newLane } from "../../../../../actors/delivery/scheduling/lane.ts";
import { makeIds } from "../../../../../lib/ids.ts";

const NOW = 100_000, CLOCKS = { now: () => NOW, clock: () => NOW };
const event = makeIds(() => 1_000, () => 0.5).ulid();
const retryAfter = (kind) => ({
  event,
  attempt: 2,
  first: 1,
  backoff: { kind, failed_at: 2_000, due: 32_000 },
});

Deno.test("rate: the event of a ban can prove a limit, and one that the handler has failed cannot", () => {
  const kinds = ["refused", "unreachable", "unavailable", "error"];
  const refusedAt = kinds.map((kind) => factsOf(retryAfter(kind), CLOCKS).refusedAt);
  assert.deepEqual(refusedAt, [2_000, 2_000, 2_000, -Infinity]);
});

Deno.test("rate: after a block, a long pause has no bursts of overdue retries", () => {
  const standingIn = (followsBlock) => {
    const refusals = new LaneRefusals(0, CLOCKS), item = retryAfter("refused");
    const longPause = { state: "paused", refusalsInRow: 9, isBlocked: () => true, sinceAskedMs: () => 0 };
    refusals.rate = { ...longPause, followsBlock, isOfRun: () => false };
    refusals.refused({ delivery: { item } });
    return refusals.standingOf(item);
  };
  assert.deepEqual([standingIn(false), standingIn(true)], ["overdue", "scheduled"]);
});

Deno.test("J3: a paced lane gives back a delivery that questions have passed over for half of its lease", () => {
  const isOverfullWith = (leaseMs) => {
    const lane = { ...newLane("whk_1", 16), refusals: new LaneRefusals(0, CLOCKS) };
    lane.refusals.rate = { state: "paced", gapMs: 1_000, isBlocked: () => false, waitMs: () => 0 };
    lane.queues.add(
      { item: { event, attempt: 1, first: 1 }, event: null, claim: { until: NOW + leaseMs } },
      NOW,
    );
    return isOverfull(lane, { ...CLOCKS, leads: () => true });
  };
  assert.deepEqual([isOverfullWith(31_000), isOverfullWith(29_000)], [false, true]);
});
