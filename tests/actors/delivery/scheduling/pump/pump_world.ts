/** A pump over a real KV, committer and job rows, with the clock and the room in the test's hands. */
import assert from "node:assert/strict";
import { LEAST_CHECKS_PER_COMMIT } from "../../../../../lib/store/kv.ts";
import { testRunner } from "../../../../support/background.ts";
import { makeCommitter } from "../../../../../lib/store/commit/committer.ts";
import { type Claim, dueOf, type JobsDeps, makeJobs } from "../../../../../lib/store/jobs/jobs.ts";
import { type Admission, Pump } from "../../../../../actors/delivery/scheduling/pump/pump.ts";
import type { EndpointId, EventKey, JobId } from "../../../../../lib/ids.ts";
import { type DeliverJob, type FanoutJob, type Job, jobKeys } from "../../../../../lib/store/rows/jobs.ts";
import { ManualTime } from "../../../../support/manual_time.ts";
import { watch } from "../../../../support/watched_kv.ts";
import { rest } from "../../../../support/within.ts";
import { openMemoryStore } from "../../../../support/memory_store.ts";

/** Each is of a tenant of its own, so that none is claimed with another. */
export const job = (name: string): FanoutJob => ({
  v: 1,
  kind: "fanout",
  events: [name as EventKey],
  whose: name,
});

/** A row that waits for room alone. */
export const early = (endpoint: string): DeliverJob => ({
  v: 1,
  kind: "deliver",
  endpoint: endpoint as EndpointId,
  items: [],
  early: true,
});

const nameOf = (one: Job): string => one.kind === "fanout" ? String(one.events[0]) : one.endpoint;

/** Far more than any test needs. */
const MAX_READS = 200;

export type Bench = Awaited<ReturnType<typeof bench>>;

async function bench(store: Deno.Kv, options: Partial<JobsDeps> = {}) {
  const time = new ManualTime(), { timers, pending } = time.group(), kv = watch(store);
  let n = 0;
  const ulid = () => `${String(n++).padStart(6, "0")}`;
  const jobs = makeJobs({
    now: () => time.now,
    ulid,
    instance: "me",
    shards: 1,
    doorbell: false,
    ...options,
  });
  const committer = makeCommitter(kv, { maxInFlight: 1 });
  const asked: string[] = [],
    taken: Claim[] = [],
    refused: string[] = [],
    failed: string[] = [],
    putOff: string[] = [];
  const at = {
    admit: (_: string): Admission | "start" => "start",
    taken: (_: string): void => {},
  };
  const admit = (one: Job): Admission => {
    const name = nameOf(one), admission = at.admit(name);
    asked.push(name);
    return admission === "start" ? () => void refused.push(name) : admission;
  };
  const background = testRunner(timers, () => time.now);
  const pump = new Pump({
    instances: () => 1,
    questionPosition: () => null,
    background,
    kv,
    committer,
    jobs,
    now: () => time.now,
    timers,
    life: () => 0,
    checksPerCommit: LEAST_CHECKS_PER_COMMIT,
    admit,
    admitQueued: (one) => {
      const admission = admit(one);
      assert.ok(typeof admission !== "object", "a queued job is never moved");
      return admission;
    },
    hasMemory: () => true,
    take: (claim) => (taken.push(claim), at.taken(nameOf(claim.job))),
    stored: (endpoint) => void putOff.push(endpoint),
    failed: (what) => void failed.push(what),
  });
  return {
    time,
    kv,
    jobs,
    pump,
    background,
    pending,
    asked,
    taken,
    refused,
    failed,
    /** Endpoints whose rows were moved for want of room. */
    putOff,
    at,
    names: () => taken.map((claim) => nameOf(claim.job)),
    put: (name: string, due: number, shard = 0) =>
      store.set(jobKeys.job(shard, due, `J-${name}` as JobId), job(name)),
    /** Puts many rows into shard 0, in few commits. */
    async putMany(count: number, rowAt: (i: number) => [name: string, due: number]) {
      for (let from = 0; from < count; from += 500) {
        const commit = store.atomic();
        for (let i = from; i < Math.min(count, from + 500); i++) {
          const [name, due] = rowAt(i);
          commit.set(jobKeys.job(0, due, `J-${name}` as JobId), job(name));
        }
        await commit.commit();
      }
    },
    putJob: (one: Job, due: number, id: string) => store.set(jobKeys.job(0, due, id as JobId), one),
    stored: async () => {
      const rows: { due: number; job: Job }[] = [];
      for await (const { key, value } of store.list<Job>({ prefix: jobKeys.jobs() })) {
        rows.push({ due: dueOf(key), job: value });
      }
      return rows;
    },
    rows: async () => {
      const rows: [name: string, due: number, by: string | undefined][] = [];
      for await (const { key, value } of store.list<Job>({ prefix: jobKeys.jobs() })) {
        rows.push([nameOf(value), dueOf(key), value.by]);
      }
      return rows;
    },
    async settle() {
      await rest(() => kv.busy > 0 && kv.reads < MAX_READS);
      if (kv.reads < MAX_READS) return;
      void pump.stop();
      assert.fail("the pump is in a busy loop");
    },
    async pass(ms: number) {
      const end = time.now + ms;
      await this.settle();
      while (time.step(end)) await this.settle();
      time.now = end;
      await this.settle();
    },
  };
}

/** Runs a body over a bench of its own; the pump is stopped at the end and leaves no timer. */
export const withPump = (body: (b: Bench) => Promise<void>, options = {}) => async () => {
  const store = await openMemoryStore();
  try {
    const b = await bench(store, options);
    await body(b);
    await b.pump.stop();
    assert.equal(b.pending(), 0, "a stopped pump leaves no timer");
  } finally {
    store.close();
  }
};
