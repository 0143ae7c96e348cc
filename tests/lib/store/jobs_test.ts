/** Job rows: where they go, how they are claimed, and which doorbell rings for them (J3, P1). */
import assert from "node:assert/strict";
import {
  deliverWrites,
  dueOf,
  firstDue,
  hasJobs,
  headOfShard,
  type Jobs,
  makeJobs,
} from "../../../lib/store/jobs/jobs.ts";
import type { Write } from "../../../lib/store/kv.ts";
import { type DeliverJob, type FanoutJob, jobKeys } from "../../../lib/store/rows/jobs.ts";
import type { EndpointId, EventId, EventKey, JobId } from "../../../lib/ids.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS, VISIBILITY_MS } from "../../../lib/limits.ts";
import { fc, runs } from "../../support/runs.ts";

const NOW = 1_800_000_000_123;
const fanout: FanoutJob = { v: 1, kind: "fanout", events: ["E" as EventKey] };
const deliver = (endpoint: string): DeliverJob => ({
  v: 1,
  kind: "deliver",
  endpoint: endpoint as EndpointId,
  items: [{
    event: "E" as EventKey,
    id: "evt_E" as EventId,
    type: "a.b",
    attempt: 1,
    first: 1,
    replay: false,
  }],
});

function jobsOf(options: Partial<Parameters<typeof makeJobs>[0]> = {}) {
  const clock = { now: NOW };
  let n = 0;
  const ulid = () => `ULID-${n++}`;
  const jobs = makeJobs({
    now: () => clock.now,
    ulid,
    instance: "me",
    shards: 8,
    doorbell: true,
    ...options,
  });
  return { jobs, clock };
}
const bellsIn = (writes: Write[]) => writes.flatMap((write) => write.op === "enqueue" ? [write] : []);
const rowsIn = (writes: Write[]) => writes.flatMap((write) => write.op === "set" ? [write] : []);

Deno.test("J3: a claim is the row under a later due time with its claimer's name; a released row has no name", () => {
  const { jobs } = jobsOf({ doorbell: false });
  const claimed = jobs.writeClaimed(fanout);
  assert.equal(claimed.row.due, NOW + VISIBILITY_MS);
  assert.deepEqual(claimed.row.job, { ...fanout, by: "me" });
  assert.deepEqual(claimed.writes, [{ op: "set", key: claimed.row.key, value: claimed.row.job }]);
  assert.equal(dueOf(claimed.row.key), claimed.row.due);
  const untouched: FanoutJob = { ...fanout, untouched: true };
  assert.deepEqual(jobs.write(untouched, NOW).row.job, untouched, "as the job says");
  assert.deepEqual(jobs.writeClaimed(untouched).row.job, { ...fanout, by: "me" }, "had by somebody now");
  const free = jobs.write({ ...claimed.row.job, throws: 2 }, NOW + 5);
  assert.deepEqual(free.row.job, { ...fanout, throws: 2 });
  assert.equal(dueOf(free.row.key), NOW + 5);
  assert.deepEqual([jobs.instance, jobs.shards], ["me", 8]);
});

Deno.test("jobs: all of an endpoint share a shard whatever their ids, Fanout jobs spread, and every shard is used", () => {
  const { jobs } = jobsOf();
  const shardOf = (key: Deno.KvKey) => key[1] as number;
  const counts = Array(8).fill(0);
  for (let i = 0; i < 800; i++) {
    const endpoint = `whk_${i}`;
    const shards = [1, 2, 3].map(() => shardOf(jobs.writeClaimed(deliver(endpoint)).row.key));
    assert.equal(new Set(shards).size, 1);
    counts[shards[0]!]++;
  }
  // FNV-1a: 100 each, none far from it.
  assert.ok(counts.every((count) => count > 60 && count < 140), counts.join());
  const spread = Array.from({ length: 200 }, () => shardOf(jobs.write(fanout, NOW).row.key));
  assert.equal(new Set(spread).size, 8);
  const fnv = (text: string) => {
    const step = (hash: bigint, char: string) =>
      ((hash ^ BigInt(char.charCodeAt(0))) * 16_777_619n) % (1n << 32n);
    return Number([...text].reduce(step, 2_166_136_261n) % 8n);
  };
  for (const at of ["whk_1", "whk_2", "whk_\u00e9", "whk_01K7"]) {
    assert.equal(shardOf(jobs.writeClaimed(deliver(at)).row.key), fnv(at), at);
  }
});

Deno.test("doorbell: one a second-bucket within two minutes, a minute-bucket beyond, the next second for now, never before it is due", async () => {
  const due = fc.oneof(fc.integer({ min: -10, max: 130_000 }), fc.integer({ min: 0, max: 86_400_000 }));
  await fc.assert(
    fc.property(fc.array(due, { maxLength: 30 }), (delays) => {
      const { jobs } = jobsOf();
      const rung = new Set<number>();
      for (const delay of delays) {
        const { writes, row } = jobs.write(deliver("whk_1"), NOW + delay, true);
        const bells = bellsIn(writes);
        assert.deepEqual(rowsIn(writes), [{ op: "set", key: row.key, value: row.job }]);
        const size = delay <= 2 * MINUTE_MS ? SECOND_MS : MINUTE_MS;
        const at = Math.max(row.due, NOW + 1), bucket = Math.floor((at + size - 1) / size) * size;
        if (rung.has(bucket)) {
          assert.equal(bells.length, 0);
          continue;
        }
        rung.add(bucket);
        assert.deepEqual(bells, [{
          op: "enqueue",
          value: { v: 1, kind: "doorbell", due: bucket },
          delay: bucket - NOW,
        }]);
        assert.ok(bucket >= at && bucket - at < size);
      }
    }),
    runs(300),
  );
});

Deno.test("doorbell: exactly two minutes is still a second-bucket, and no platform without queues is rung", () => {
  const { jobs } = jobsOf();
  assert.equal(bellsIn(jobs.write(fanout, NOW + 2 * MINUTE_MS).writes)[0]!.delay, 2 * MINUTE_MS + 877);
  assert.equal(bellsIn(jobs.write(fanout, NOW + 2 * MINUTE_MS + 1_000).writes)[0]!.delay % 1_000, 877);
  assert.equal(bellsIn(jobsOf({ doorbell: false }).jobs.write(fanout, NOW + 5_000).writes).length, 0);
});

Deno.test("doorbell: what is due now rings with the next second, however soon that is", () => {
  const { jobs, clock } = jobsOf();
  const delayAt = (now: number) => {
    clock.now = now;
    return bellsIn(jobs.write(fanout, now).writes)[0]?.delay;
  };
  const second = Math.ceil(NOW / SECOND_MS) * SECOND_MS;
  assert.equal(delayAt(second - 1), 1);
  assert.equal(delayAt(second), SECOND_MS);
});

Deno.test("doorbell: what was not written after all rings again, and only what it rang itself is taken back", () => {
  const { jobs } = jobsOf();
  const first = jobs.write(fanout, NOW + 5_000);
  const second = jobs.write(fanout, NOW + 5_000);
  assert.deepEqual([bellsIn(first.writes).length, bellsIn(second.writes).length], [1, 0]);
  second.undo();
  assert.equal(bellsIn(jobs.write(fanout, NOW + 5_000).writes).length, 0);
  first.undo();
  assert.equal(bellsIn(jobs.write(fanout, NOW + 5_000).writes).length, 1);
  jobs.write(fanout, NOW).undo();
});

Deno.test("doorbell: buckets that have passed are forgotten, those to come are not", () => {
  const { jobs, clock } = jobsOf();
  for (let i = 1; i <= 4_097; i++) jobs.write(fanout, NOW + i * MINUTE_MS);
  assert.equal(bellsIn(jobs.write(fanout, NOW + MINUTE_MS).writes).length, 0);
  clock.now = NOW + 4_000 * MINUTE_MS;
  jobs.write(fanout, clock.now + 200 * MINUTE_MS); // a new bucket beside 4,097: the old ones go
  assert.equal(bellsIn(jobs.write(fanout, NOW + 4_050 * MINUTE_MS).writes).length, 0, "still to come");
  clock.now = NOW;
  assert.equal(bellsIn(jobs.write(fanout, NOW + MINUTE_MS).writes).length, 1, "forgotten");
});

Deno.test("jobs: the head of a shard is its earliest rows in due order, of that shard alone, as many as asked for", async () => {
  const kv = await Deno.openKv(":memory:");
  try {
    const id = (n: number) => `J${n}` as Parameters<typeof jobKeys.job>[2];
    for (const [n, due] of [30, 10, 20].entries()) {
      await kv.set(jobKeys.job(1, due, id(n)), fanout);
      await kv.set(jobKeys.job(2, due - 5, id(n)), fanout);
    }
    const dues = async (limit: number) => (await headOfShard(kv, 1, limit)).map((row) => dueOf(row.key));
    assert.deepEqual(await dues(10), [10, 20, 30]);
    assert.deepEqual(await dues(2), [10, 20]);
    assert.deepEqual((await headOfShard(kv, 1, 1))[0]!.value, fanout);
    const later = await headOfShard(kv, 1, 10, jobKeys.job(1, 20, id(2)));
    assert.deepEqual(later.map((row) => dueOf(row.key)), [20, 30], "from a key on");
  } finally {
    kv.close();
  }
});

Deno.test("jobs: a look begins where the last one found a row; a row before it is found within a minute, or at once when the clock went back", async () => {
  const kv = await Deno.openKv(":memory:");
  try {
    const { jobs, clock } = jobsOf({ shards: 1 });
    const id = (n: number) => `J${n}` as Parameters<typeof jobKeys.job>[2];
    const dues = async () => (await jobs.head(kv, 0, 10)).map((row) => dueOf(row.key) - NOW);
    const put = (after: number, n: number) => kv.set(jobKeys.job(0, NOW + after, id(n)), fanout);
    await put(-HOUR_MS, 1);
    await put(0, 2);
    assert.deepEqual(await dues(), [-HOUR_MS, 0]);
    await kv.delete(jobKeys.job(0, NOW - HOUR_MS, id(1)));
    assert.deepEqual(await dues(), [0]);
    await put(-HOUR_MS - 1, 3);
    await put(-5 * SECOND_MS, 4);
    assert.deepEqual(await dues(), [-5 * SECOND_MS, 0], "what a slow commit wrote is seen at once");
    clock.now += MINUTE_MS;
    assert.deepEqual(await dues(), [-HOUR_MS - 1, -5 * SECOND_MS, 0]);
    await kv.delete(jobKeys.job(0, NOW - HOUR_MS - 1, id(3)));
    assert.deepEqual(await dues(), [-5 * SECOND_MS, 0]);
    await put(-HOUR_MS, 5);
    assert.deepEqual(await dues(), [-5 * SECOND_MS, 0]);
    clock.now -= HOUR_MS;
    assert.deepEqual(await dues(), [-HOUR_MS, -5 * SECOND_MS, 0]);
  } finally {
    kv.close();
  }
});

Deno.test("jobs: a row that becomes visible ten seconds after it was due is seen at once, a later one within a minute", async () => {
  const kv = await Deno.openKv(":memory:");
  try {
    const { jobs, clock } = jobsOf({ shards: 1 });
    const id = (n: number) => `J${n}` as Parameters<typeof jobKeys.job>[2];
    const dues = async () => (await jobs.head(kv, 0, 10)).map((row) => dueOf(row.key) - NOW);
    await kv.set(jobKeys.job(0, 0, id(0)), fanout);
    assert.deepEqual(await dues(), [-NOW], "the first look misses nothing");
    assert.deepEqual(await dues(), [-NOW], "nor does the next");
    await kv.delete(jobKeys.job(0, 0, id(0)));
    assert.deepEqual(await dues(), []);
    await kv.set(jobKeys.job(0, NOW - 10 * SECOND_MS, id(1)), fanout);
    await kv.set(jobKeys.job(0, NOW - 10 * SECOND_MS - 1, id(2)), fanout);
    assert.deepEqual(await dues(), [-10 * SECOND_MS]);
    clock.now += MINUTE_MS;
    assert.deepEqual(await dues(), [-10 * SECOND_MS - 1, -10 * SECOND_MS]);
  } finally {
    kv.close();
  }
});

const wakeupsIn = (writes: Write[]) => rowsIn(writes).filter(({ key }) => key[0] === "job_wake");

Deno.test("J4: an unclaimed Deliver job goes to its queue with a wake-up, unless its commit surely has one", () => {
  const placeOf = ({ row, writes }: ReturnType<Jobs["write"]>) => [row.key[1], wakeupsIn(writes).length];
  const { jobs } = jobsOf({ shards: 1 });
  assert.deepEqual(placeOf(jobs.write(deliver("whk_1"), NOW)), ["whk_1/first", 1]);
  assert.deepEqual(placeOf(jobs.write(deliver("whk_1"), NOW, true)), ["whk_1/first", 0]);
  assert.deepEqual(placeOf(jobs.writeClaimed(deliver("whk_1"))), [0, 0]);
  assert.deepEqual(placeOf(jobs.write(fanout, NOW)), [0, 0]);
});

Deno.test("J4: a wake-up is a new row, due with its job, but neither in the past nor over a minute ahead", () => {
  const id = "whk_1" as EndpointId, lastWholeSecond = MINUTE_MS - NOW % SECOND_MS;
  for (const [jobMs, wakeupMs] of [[-HOUR_MS, 0], [5, 5], [HOUR_MS, lastWholeSecond]] as const) {
    const key = jobKeys.wakeup(NOW + wakeupMs, id, "ULID-0");
    assert.deepEqual(jobsOf().jobs.wakeup(id, NOW + jobMs), { op: "set", key, value: true, fresh: true });
  }
});

Deno.test("jobs: many deliveries are split into rows of 20, which share one wake-up", () => {
  const { jobs } = jobsOf({}), one = deliver("whk_1");
  const items = Array.from({ length: 40 }, (_, attempt) => ({ ...one.items[0]!, attempt }));
  assert.deepEqual(
    rowsIn(deliverWrites(jobs, { endpoint: one.endpoint, items }, NOW)).map(({ value }) => value),
    [{ ...one, items: items.slice(0, 20) }, true, { ...one, items: items.slice(20) }],
  );
});

Deno.test("jobs: whether work exists, and when the first is due, depends on every shard and on the wake-ups", async () => {
  using kv = await Deno.openKv(":memory:");
  const state = async () => [await hasJobs(kv), await firstDue(kv, 2)];
  const wakeup = jobKeys.mergedWakeup(20, "whk_1" as EndpointId);
  assert.deepEqual(await state(), [false, Infinity]);
  await kv.set(wakeup, true);
  assert.deepEqual(await state(), [true, 20]);
  await kv.set(jobKeys.job(1, 10, "J" as JobId), fanout);
  assert.deepEqual(await state(), [true, 10]);
  await kv.delete(wakeup);
  assert.deepEqual(await state(), [true, 10]);
});
