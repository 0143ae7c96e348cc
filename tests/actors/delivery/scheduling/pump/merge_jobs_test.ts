/** Which job rows are merged, and what the merged job holds. */
import assert from "node:assert/strict";
import { groupMergeable, mergeJobs } from "../../../../../actors/delivery/scheduling/merge_jobs.ts";
import type { DeliverJob, FanoutJob, Job } from "../../../../../lib/store/rows/jobs.ts";

const MAX_ROWS = 3;
const fanout = (events: number, fields = {}) =>
  ({ v: 1, kind: "fanout", whose: "a", events: Array(events).fill("E"), ...fields }) as FanoutJob;
const deliver = (items: number, fields = {}) =>
  ({ v: 1, kind: "deliver", endpoint: "whk_1", items: Array(items).fill({}), ...fields }) as DeliverJob;

function merged(jobs: Job[]): Job[] {
  const moves = jobs.map((value) => ({ row: { key: [], versionstamp: "0", value } }));
  return groupMergeable(moves, MAX_ROWS).map(mergeJobs);
}

Deno.test("merged jobs: up to 250 events, 20 deliveries, and as many rows as a commit can check", () => {
  assert.deepEqual(merged([fanout(200), fanout(50), fanout(1)]), [fanout(250), fanout(1)]);
  assert.deepEqual(merged([deliver(8), deliver(12), deliver(1)]), [deliver(20), deliver(1)]);
  assert.deepEqual(merged(Array(MAX_ROWS + 1).fill(fanout(1))), [fanout(MAX_ROWS), fanout(1)]);
});

Deno.test("merged jobs: a job of another owner or state, one that threw and a part of a split job stay apart", () => {
  for (const other of [{ whose: "b" }, { untouched: true }, { throws: 1 }, { deliveries: 5 }]) {
    assert.deepEqual(merged([fanout(1), fanout(1, other), fanout(1)]), [fanout(2), fanout(1, other)]);
  }
  for (const other of [{ endpoint: "whk_2" }, { cancelled: true }, { throws: 1 }]) {
    assert.deepEqual(merged([deliver(1), deliver(1, other), deliver(1)]), [deliver(2), deliver(1, other)]);
  }
});
