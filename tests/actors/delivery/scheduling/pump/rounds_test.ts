/** The pump's rounds: when it reads the shards and the endpoints' queues, and what it reports of its work. */
import assert from "node:assert/strict";
import type { EndpointId, JobId } from "../../../../../lib/ids.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../../lib/limits.ts";
import { jobKeys } from "../../../../../lib/store/rows/jobs.ts";
import { type Bench, early, job, withPump } from "./pump_world.ts";

/** What the pump reads because of `cause`, in order. `all` is one read over every job and wake-up. */
async function readsOf(b: Bench, cause: () => unknown): Promise<string[]> {
  const reads: string[] = [];
  b.kv.beforeRead = ([family, part]) => {
    if (family === "job_wake") reads.push("wake-ups");
    else reads.push(part === undefined ? "all" : typeof part === "number" ? "shard" : "queue");
  };
  await cause();
  await b.settle();
  b.kv.beforeRead = null;
  return reads;
}

Deno.test(
  "pump: a start on an idle store costs one read, and the next look comes a minute later",
  withPump(async (b) => {
    assert.deepEqual(await readsOf(b, () => b.pump.start()), ["all"]);
    assert.deepEqual(await readsOf(b, () => b.pump.glance()), []);
    assert.deepEqual(await readsOf(b, () => b.pass(MINUTE_MS - 1)), []);
    assert.deepEqual(await readsOf(b, () => b.pass(1)), ["wake-ups", "shard"]);
  }),
);

Deno.test(
  "K1: the pump looks again at once when the clock has stepped",
  withPump(async (b) => {
    await readsOf(b, () => b.pump.start());
    assert.deepEqual(await readsOf(b, () => b.pump.resetTimer()), ["wake-ups", "shard"]);
  }),
);

Deno.test(
  "pump: a new event costs no read of the queues",
  withPump(async (b) => {
    for (const look of [() => b.pump.start(), () => b.pump.poke()]) {
      await readsOf(b, look);
      assert.deepEqual(await readsOf(b, () => b.pump.pokeShards()), ["shard"]);
    }
  }),
);

Deno.test(
  "F1: shards and queues take turns at being first",
  withPump(async (b) => {
    await b.put("later", b.time.now + HOUR_MS);
    assert.deepEqual(await readsOf(b, () => b.pump.start()), ["all", "shard", "wake-ups"]);
    for (let i = 0; i < 2; i++) {
      assert.deepEqual(await readsOf(b, () => b.pump.poke()), ["wake-ups", "shard"]);
      assert.deepEqual(await readsOf(b, () => b.pump.poke()), ["shard", "wake-ups"]);
    }
  }),
);

Deno.test(
  "F1: the queues have one turn for each page of a backlog, however often the pump is poked",
  withPump(async (b) => {
    await readsOf(b, () => b.pump.start());
    await b.putMany(65, (i) => [`a${i}`, b.time.now]);
    assert.deepEqual(await readsOf(b, () => b.pump.pokeShards()), ["shard", "wake-ups", "shard"]);
    await readsOf(b, () => b.pump.poke());
    await b.put("b", b.time.now);
    b.at.admit = () => (b.pump.poke(), "start");
    assert.deepEqual(await readsOf(b, () => b.pump.poke()), ["wake-ups", "shard", "shard", "wake-ups"]);
  }),
);

Deno.test(
  "pump: a stop in the middle of a round leaves the other shards and the queues unread",
  withPump(async (b) => {
    await b.put("a", b.time.now);
    b.at.admit = () => (void b.pump.stop(), "start");
    assert.deepEqual(await readsOf(b, () => b.pump.start()), ["all", "shard"]);
  }, { shards: 2 }),
);

Deno.test(
  "U1: an endpoint with room gets its deferred jobs at once, and those of format 7 when they are due",
  withPump(async (b) => {
    const id = "whk_1" as EndpointId, due = b.time.now + HOUR_MS;
    await b.putJob({ ...early(id), throws: 1 }, due, "J1");
    const queued = jobKeys.queued(`${id}/deferred`, due, "J2" as JobId);
    await b.kv.atomic().set(queued, { ...early(id), throws: 2 }).commit();
    await readsOf(b, () => b.pump.start());
    assert.deepEqual(b.taken, []);
    await readsOf(b, () => b.pump.hasRoom(id));
    assert.deepEqual(b.taken.map(({ job }) => job.throws), [2]);
    b.time.now = due;
    await readsOf(b, () => b.pump.poke());
    assert.ok(b.taken.some(({ job }) => job.throws === 1));
  }),
);

Deno.test(
  "pump: work that needs jobs runs once, at once within two minutes of a job, or else with the next job",
  withPump(async (b) => {
    const ran: string[] = [], ask = (name: string) => b.pump.whenJobsExist(() => void ran.push(name));
    ask("replaced");
    ask("waits");
    await readsOf(b, () => b.pump.start());
    await readsOf(b, () => b.pump.poke());
    assert.deepEqual([ran, b.pump.sawJobAt], [[], -Infinity]);
    await b.put("later", b.time.now + HOUR_MS);
    await readsOf(b, () => b.pump.poke());
    assert.deepEqual(ran, ["waits"]);
    b.pump.sawJob();
    b.time.now += 2 * MINUTE_MS;
    ask("at once");
    b.time.now += 1;
    ask("too late");
    assert.deepEqual(ran, ["waits", "at once"]);
  }),
);

Deno.test(
  "V1: a pump whose reads fail for two minutes is stuck, until a round succeeds",
  withPump(async (b) => {
    const status = () => b.background.status().map(({ state, stuckMs }) => [state, stuckMs]);
    b.kv.beforeRead = () => Promise.reject(new Error("the store is gone"));
    b.pump.start();
    await b.settle();
    for (let minute = 0; minute < 2; minute++) {
      b.time.jump(b.time.now + MINUTE_MS);
      await b.settle();
    }
    assert.deepEqual(status(), [["idle", 2 * MINUTE_MS]]);
    b.kv.beforeRead = null;
    await b.pass(SECOND_MS);
    assert.deepEqual(status(), [["idle", null]]);
  }),
);

Deno.test(
  "pump: a tenant's events do not overtake one that was passed over, and events of no tenant hold up nothing",
  withPump(async (b) => {
    const rows = { a1: "a", a2: "a", b1: "b", none1: undefined, none2: undefined };
    for (const [name, whose] of Object.entries(rows)) {
      await b.putJob({ ...job(name), whose }, b.time.now, name);
    }
    b.at.admit = (name) => name === "a1" || name === "none1" ? "pass" : "start";
    assert.deepEqual(await readsOf(b, () => b.pump.start()), ["all", "shard", "wake-ups"]);
    assert.deepEqual(b.names(), ["b1", "none2"]);
  }),
);

Deno.test(
  "pump: a refused claim is not tried again at once, even if the pump was poked meanwhile",
  withPump(async (b) => {
    await b.put("a", b.time.now);
    b.kv.beforeCommit = () => {
      b.kv.beforeCommit = null;
      b.pump.poke();
      throw new Error("the store is gone");
    };
    assert.deepEqual(await readsOf(b, () => b.pump.start()), ["all", "shard", "wake-ups"]);
  }),
);

for (const [rows, isLost, reads] of [[1, true, 1], [2, false, 1], [2, true, 2]] as const) {
  Deno.test(
    `pump: only a lost claim of several rows costs another look (rows: ${rows}, lost: ${isLost})`,
    withPump(async (b) => {
      for (let i = 0; i < rows; i++) await b.putJob(job("a"), b.time.now, `J${i}`);
      b.kv.beforeCommit = async () => {
        b.kv.beforeCommit = null;
        if (isLost) await b.kv.atomic().delete(jobKeys.job(0, b.time.now, "J0" as JobId)).commit();
      };
      assert.equal((await readsOf(b, () => b.pump.start())).filter((read) => read === "shard").length, reads);
    }),
  );
}

Deno.test(
  "F1: the look behind a page with a passed-over row offers none of that page's rows again",
  withPump(async (b) => {
    await b.putMany(65, (i) => [`a${i}`, b.time.now - 100 + i]);
    // The claims stay open until the last row has been offered, so their rows can still be read.
    const lastOffered = Promise.withResolvers<void>();
    b.kv.beforeCommit = () => lastOffered.promise;
    b.at.admit = (name) => {
      if (name === "a64") lastOffered.resolve();
      return name === "a0" ? "pass" : "start";
    };
    await readsOf(b, () => b.pump.start());
    assert.deepEqual([b.asked.length, b.taken.length], [65, 64]);
  }),
);

Deno.test(
  "pump: while a shard holds only rows that are not due, a look reads a short page",
  withPump(async (b) => {
    const limits = [], { head } = b.jobs;
    b.jobs.head = (kv, shard, limit) => (limits.push(limit), head(kv, shard, limit));
    const look = async () => (b.pump.start(), await b.settle(), limits.splice(0));
    await b.putMany(4, (i) => [`a${i}`, b.time.now + 1]);
    assert.deepEqual([await look(), await look()], [[64], [64]]);
    await b.put("b", b.time.now + 1);
    assert.deepEqual([await look(), await look()], [[64], [4]]);
    await b.putMany(5, (i) => [`due${i}`, b.time.now]);
    assert.deepEqual([await look(), b.taken.length, await look()], [[4, 64], 5, [64]]);
  }),
);
