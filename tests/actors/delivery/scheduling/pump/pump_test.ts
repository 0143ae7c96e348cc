/** The pump over a real KV and committer: what it claims, what it leaves, and when it looks again (J3). */
import assert from "node:assert/strict";
import type { EndpointId, EventId, EventKey, JobId } from "../../../../../lib/ids.ts";
import { type DeliverJob, type Job, jobKeys } from "../../../../../lib/store/rows/jobs.ts";
import { MINUTE_MS, SECOND_MS, VISIBILITY_MS } from "../../../../../lib/limits.ts";
import { type Bench, job, withPump } from "./pump_world.ts";
import { turn, within } from "../../../../support/within.ts";

Deno.test(
  "J3: due rows are claimed in due order: a claim moves the row's due time ahead and tells its new key",
  withPump(async (b) => {
    const now = b.time.now;
    await b.put("second", now);
    await b.put("first", now - 5);
    await b.put("later", now + 1);
    b.pump.start();
    await b.settle();
    assert.deepEqual(b.names(), ["first", "second"]);
    assert.deepEqual(
      (await b.rows()).sort((x, y) => x[1] - y[1]),
      [["later", now + 1, undefined], ["first", now + VISIBILITY_MS, "me"], [
        "second",
        now + VISIBILITY_MS,
        "me",
      ]],
    );
    for (const claim of b.taken) {
      const { value, versionstamp } = await b.kv.get<Job>(claim.key);
      assert.deepEqual([claim.job, claim.versionstamp, claim.until], [
        value,
        versionstamp,
        now + VISIBILITY_MS,
      ]);
    }
    assert.deepEqual([b.refused, b.failed], [[], []]);
  }),
);

Deno.test(
  "pump: it sleeps until the next row is due, to the millisecond, with one timer",
  withPump(async (b) => {
    await b.put("a", b.time.now + 5_000);
    await b.put("b", b.time.now + 7_000);
    b.pump.start();
    await b.settle();
    assert.equal(b.pending(), 1);
    const looked = b.kv.reads;
    await b.pass(4_999);
    assert.equal(b.kv.reads, looked, "nothing to look for until then");
    assert.deepEqual(b.names(), []);
    await b.pass(1);
    assert.deepEqual(b.names(), ["a"]);
    assert.equal(b.pending(), 1);
    await b.pass(2_000);
    assert.deepEqual(b.names(), ["a", "b"]);
  }),
);

Deno.test(
  "pump: with nothing to do it looks once a minute",
  withPump(async (b) => {
    b.pump.start();
    await b.settle();
    const looked = b.kv.reads;
    await b.put("by another isolate", b.time.now);
    await b.pass(MINUTE_MS - 1);
    assert.equal(b.kv.reads, looked);
    await b.pass(1);
    assert.deepEqual(b.names(), ["by another isolate"]);
  }),
);

Deno.test(
  "pump: an earlier due time moves the alarm, a later one does not, and one that has passed rings at once",
  withPump(async (b) => {
    b.pump.start();
    await b.settle();
    const looked = () => b.kv.reads / 2; // the shard and the wake-ups
    const before = looked();
    b.pump.noteDue(b.time.now + 9_000);
    b.pump.noteDue(b.time.now + 4_000);
    b.pump.noteDue(b.time.now + 8_000);
    assert.equal(b.pending(), 1);
    await b.pass(3_999);
    assert.equal(looked(), before);
    await b.pass(1);
    assert.equal(looked(), before + 1);
    await b.pass(20_000);
    assert.equal(looked(), before + 1, "the alarms it replaced do not ring");
    b.pump.noteDue(b.time.now - 1_000);
    await b.pass(0);
    assert.equal(looked(), before + 2);
  }),
);

Deno.test(
  "pump: with no room it stops at the first row that has none, leaves it where it is, and a poke goes on",
  withPump(async (b) => {
    for (const name of ["a", "b", "c"]) await b.put(name, b.time.now);
    let room = 1;
    b.at.admit = () => room-- > 0 ? "start" : "full";
    b.pump.start();
    await b.settle();
    assert.deepEqual([b.names(), b.asked], [["a"], ["a", "b"]]);
    assert.deepEqual((await b.rows()).filter(([name]) => name !== "a"), [
      ["b", b.time.now, undefined],
      ["c", b.time.now, undefined],
    ]);
    const looked = b.kv.reads;
    await b.pass(10_000);
    assert.equal(b.kv.reads, looked, "no turning in circles while there is none");
    room = 5;
    b.pump.poke();
    await b.settle();
    assert.deepEqual(b.names(), ["a", "b", "c"]);
    assert.deepEqual(b.refused, []);
  }),
);

Deno.test(
  "F1: rows that are passed over stay where they are, and hide nobody's behind them, however many they are",
  withPump(async (b) => {
    const now = b.time.now;
    await b.putMany(1_200, (i) => [`busy${i}`, now - 2_000 + i]);
    await b.put("free", now);
    b.at.admit = (name) => name.startsWith("free") ? "start" : "pass";
    b.pump.start();
    await b.settle();
    assert.deepEqual(b.names(), ["free"]);
    const asked = b.asked.length;
    await b.put("free, too", now);
    b.pump.poke();
    await b.settle();
    assert.deepEqual(b.names(), ["free", "free, too"]);
    assert.ok(b.asked.length - asked < 1_000, "not all of it is read each time");
    // Who had no room before is found, too: all of it is looked through again after a while.
    b.at.admit = (name) => name.startsWith("free") || name === "busy700" ? "start" : "pass";
    await b.pass(SECOND_MS);
    assert.ok(b.names().includes("busy700"));
    b.at.admit = () => "start";
    b.pump.poke();
    await b.settle();
    assert.equal(new Set(b.names()).size, 1_202);
  }),
);

/** 1,200 rows that are passed over, `apart` ms from each other. The last one is due `apart` ms before the clock. */
const passedOver = async (b: Bench, apart: number) => {
  const now = b.time.now;
  await b.putMany(1_200, (i) => [`busy${i}`, now - (1_200 - i) * apart]);
  b.at.admit = (name) => name.startsWith("busy") ? "pass" : "start";
};

Deno.test(
  "F1: what is passed over is read once; then only its head and the last 2 s are, where new rows come",
  withPump(async (b) => {
    await passedOver(b, 25);
    await b.put("not due", b.time.now + MINUTE_MS);
    b.pump.start();
    await b.settle();
    assert.equal(b.asked.length, 1_200 + 2 * 64, "three pages behind the head, which is read with each");
    await b.put("free", b.time.now - 1_999); // its commit took that long
    b.pump.poke();
    await b.settle();
    assert.deepEqual(b.names(), ["free"]);
    assert.equal(b.asked.length, 1_200 + 2 * 64 + 64 + 80 + 1);
    assert.deepEqual(b.failed, []);
  }),
);

Deno.test(
  "F1: all that is passed over is looked through again after 250 ms and ten times what the last look took",
  withPump(async (b) => {
    await passedOver(b, 1);
    b.kv.beforeRead = ([, shard]) => void (b.time.now += shard === 0 ? 10 : 0);
    b.pump.start();
    await b.settle();
    b.kv.beforeRead = null;
    b.at.admit = (name) => name === "busy700" ? "start" : "pass";
    // From the first page behind the head to the last one there are four reads. The last one itself took 10 ms.
    await b.pass(250 + 10 * 40 - 10 - 1);
    assert.deepEqual(b.names(), []);
    await b.pass(1);
    assert.deepEqual(b.names(), ["busy700"]);
  }),
);

Deno.test(
  "F1: when there is no room at all behind what is passed over, the next look begins anew",
  withPump(async (b) => {
    await passedOver(b, 1);
    await b.put("free", b.time.now);
    b.at.admit = (name) => name === "free" ? "full" : "pass";
    b.pump.start();
    await b.settle();
    b.at.admit = (name) => name === "busy700" ? "start" : "pass";
    b.pump.poke();
    await b.settle();
    assert.deepEqual(b.names(), ["busy700"]);
  }),
);

Deno.test(
  "pump: a glance looks only when the last look is more than 5 s ago, or seems to come",
  withPump(async (b) => {
    b.pump.start();
    await b.settle();
    const looks = async () => {
      const before = b.kv.reads;
      b.pump.glance();
      await b.settle();
      return (b.kv.reads - before) / 2; // the shard and the wake-ups
    };
    await b.pass(5_000);
    assert.equal(await looks(), 0);
    await b.pass(1);
    assert.equal(await looks(), 1);
    assert.equal(await looks(), 0);
    b.time.now -= MINUTE_MS;
    assert.equal(await looks(), 1);
  }),
);

Deno.test(
  "pump: a row without room of its own moves to when there may be some, unclaimed, and comes back then",
  withPump(async (b) => {
    const now = b.time.now;
    await b.put("busy", now);
    await b.put("free", now);
    b.at.admit = (name) => name === "busy" && b.time.now < now + 3_000 ? { later: now + 3_000 } : "start";
    b.pump.start();
    await b.settle();
    assert.deepEqual(b.names(), ["free"]);
    assert.deepEqual((await b.rows()).find(([name]) => name === "busy"), ["busy", now + 3_000, undefined]);
    await b.pass(2_999);
    assert.deepEqual(b.names(), ["free"]);
    await b.pass(1);
    assert.deepEqual(b.names(), ["free", "busy"]);
  }),
);

Deno.test(
  "J3: a row that another isolate claimed first is skipped, its room given back, and no fault reported",
  withPump(async (b) => {
    await b.put("gone", b.time.now);
    await b.put("ours", b.time.now);
    b.kv.beforeCommit = async () => {
      b.kv.beforeCommit = null;
      await b.kv.atomic().set(jobKeys.job(0, b.time.now, "J-gone" as JobId), job("gone")).commit();
    };
    b.pump.start();
    await b.settle();
    assert.deepEqual([b.names(), b.refused, b.failed], [["ours"], ["gone"], []]);
    assert.equal((await b.rows()).filter(([name]) => name === "gone").length, 1, "claimed by nobody");
  }),
);

Deno.test(
  "doorbell: a claim that was lost takes its doorbell back, one that was made keeps it",
  withPump(async (b) => {
    const due = b.time.now + VISIBILITY_MS;
    const rings = () => b.jobs.write(job("x"), due).writes.some((write) => write.op === "enqueue");
    await b.put("lost", b.time.now);
    b.kv.beforeCommit = async () => {
      b.kv.beforeCommit = null;
      await b.kv.atomic().delete(jobKeys.job(0, b.time.now, "J-lost" as JobId)).commit();
    };
    b.pump.start();
    await b.settle();
    assert.deepEqual(b.refused, ["lost"]);
    const undone = b.jobs.write(job("x"), due);
    assert.ok(undone.writes.some((write) => write.op === "enqueue"), "taken back");
    undone.undo();
    await b.put("made", b.time.now);
    b.pump.poke();
    await b.settle();
    assert.deepEqual(b.names(), ["made"]);
    assert.equal(rings(), false, "it has rung");
  }, { doorbell: true }),
);

for (const when of ["before", "after"] as const) {
  Deno.test(
    `J1: a claim whose commit fails ${when} it is made gives its room back, is reported, and the row comes again`,
    withPump(async (b) => {
      await b.put("a", b.time.now);
      const fails = () => {
        throw new Error("the store is gone");
      };
      if (when === "before") b.kv.beforeCommit = fails;
      else b.kv.afterCommit = fails;
      b.pump.start();
      await b.settle();
      assert.deepEqual([b.names(), b.refused, b.failed], [[], ["a"], ["claim"]]);
      const bell = b.jobs.write(job("x"), b.time.now + VISIBILITY_MS);
      assert.ok(bell.writes.some((write) => write.op === "enqueue"), "its doorbell was taken back");
      bell.undo();
      const tries = b.kv.commits;
      await b.pass(SECOND_MS - 1);
      assert.equal(b.kv.commits, tries, "not at once: the store may be down");
      b.kv.beforeCommit = b.kv.afterCommit = null;
      await b.pass(1);
      // What was written all the same comes back when its claim runs out.
      assert.deepEqual(b.names(), when === "before" ? ["a"] : []);
      await b.pass(VISIBILITY_MS);
      assert.deepEqual(b.names(), ["a"].concat(when === "before" ? ["a"] : []));
    }, { doorbell: true }),
  );

  Deno.test(
    `pump: moving a row to a later time that fails ${when} it is made is reported and tried again a second later`,
    withPump(async (b) => {
      await b.put("a", b.time.now);
      const later = b.time.now + 30_000;
      b.at.admit = () => b.time.now < later ? { later } : "start";
      const fails = () => {
        throw new Error("the store is gone");
      };
      if (when === "before") b.kv.beforeCommit = fails;
      else b.kv.afterCommit = fails;
      b.pump.start();
      await b.settle();
      assert.deepEqual([b.names(), b.refused, b.failed], [[], [], ["claim"]]);
      b.kv.beforeCommit = b.kv.afterCommit = null;
      const tries = b.kv.commits;
      await b.pass(SECOND_MS - 1);
      assert.equal(b.kv.commits, tries);
      const rings = b.jobs.write(job("x"), later);
      assert.ok(rings.writes.some((write) => write.op === "enqueue"), "its doorbell was taken back");
      rings.undo();
      await b.pass(29_001);
      assert.deepEqual(b.names(), ["a"]);
    }, { doorbell: true }),
  );
}

Deno.test(
  "pump: a row that another isolate was faster to move is left to it, and its doorbell taken back",
  withPump(async (b) => {
    await b.put("a", b.time.now);
    const later = b.time.now + 30_000;
    b.at.admit = () => ({ later });
    b.kv.beforeCommit = async () => {
      b.kv.beforeCommit = null;
      await b.kv.atomic().delete(jobKeys.job(0, b.time.now, "J-a" as JobId)).commit();
    };
    b.pump.start();
    await b.settle();
    assert.deepEqual([await b.rows(), b.failed], [[], []]);
    assert.ok(b.jobs.write(job("x"), later).writes.some((write) => write.op === "enqueue"));
  }, { doorbell: true }),
);

for (const what of ["claimed", "moved"] as const) {
  Deno.test(
    `pump: a row that another isolate ${what} first holds up none of those behind it, page for page`,
    withPump(async (b) => {
      const name = (i: number) => `a${String(i).padStart(3, "0")}`;
      await b.putMany(150, (i) => [name(i), b.time.now - 1_000 + i]);
      if (what === "moved") b.at.admit = (one) => one === name(0) ? { later: b.time.now + 1 } : "start";
      b.kv.beforeCommit = async () => {
        b.kv.beforeCommit = null;
        await b.kv.atomic().delete(jobKeys.job(0, b.time.now - 1_000, `J-${name(0)}` as JobId)).commit();
      };
      b.pump.start();
      await b.settle();
      assert.deepEqual(b.names().length, 149);
      assert.deepEqual(b.failed, []);
    }),
  );
}

Deno.test(
  "pump: the first claim of a Fanout row says that nobody had it before, and later claims do not",
  withPump(async (b) => {
    await b.putJob({ ...job("new"), untouched: true }, b.time.now - 3, "J-new");
    await b.putJob(job("old"), b.time.now - 2, "J-old");
    b.pump.start();
    await b.settle();
    assert.deepEqual(b.names(), ["new", "old"]);
    assert.deepEqual(b.taken.map((claim) => claim.untouched), [true, undefined]);
    assert.ok((await b.stored()).every(({ job }) => !("untouched" in job)));
  }),
);

Deno.test(
  "D4: a store that answers no reads is reported and looked at again a second later",
  withPump(async (b) => {
    await b.put("a", b.time.now);
    b.kv.beforeRead = () => {
      throw new Error("the store is gone");
    };
    b.pump.start();
    await b.settle();
    assert.deepEqual(b.failed, ["pump"]);
    b.kv.beforeRead = null;
    await b.pass(SECOND_MS - 1);
    assert.deepEqual(b.names(), []);
    await b.pass(1);
    assert.deepEqual([b.names(), b.failed], [["a"], ["pump"]]);
  }),
);

Deno.test(
  "pump: stop waits for a claim under way also when the next shard cannot be read",
  withPump(async (b) => {
    await b.put("a", b.time.now, 0);
    const gate = Promise.withResolvers<void>(), claiming = Promise.withResolvers<void>();
    const unread = Promise.withResolvers<void>();
    b.kv.beforeCommit = () => (claiming.resolve(), gate.promise);
    b.kv.beforeRead = ([, shard]) => {
      if (shard !== 1) return;
      unread.resolve();
      throw new Error("this shard is gone");
    };
    b.pump.start();
    await within("a claim and a failed read", Promise.all([claiming.promise, unread.promise]));
    let stopped = false;
    const stop = b.pump.stop().then(() => void (stopped = true));
    await turn();
    assert.equal(stopped, false);
    gate.resolve();
    await stop;
    assert.deepEqual([b.names(), b.failed], [["a"], ["pump"]]);
  }, { shards: 2 }),
);

Deno.test(
  "pump: a backlog longer than a page is taken whole; after each page the other shards have their turn",
  withPump(async (b) => {
    await b.putMany(600, (i) => [`a${String(i).padStart(3, "0")}`, b.time.now - 1_000 + i]);
    await b.put("other", b.time.now, 1);
    b.pump.start();
    await b.pass(0);
    assert.equal(b.taken.length, 601);
    assert.equal(b.names().indexOf("other"), 64);
    assert.equal(new Set(b.names()).size, 601);
  }, { shards: 2 }),
);

/** Rows with so many events each, of one tenant. */
const ofTenant = (whose: string, ...events: number[]): Job[] =>
  events.map((count, row) => ({
    v: 1,
    kind: "fanout",
    events: Array.from({ length: count }, (_, i) => `${whose}${row}.${i}` as EventKey),
    whose,
    untouched: true,
  }));
const eventsIn = (one: Job): number => one.kind === "fanout" ? one.events.length : 0;

for (const shards of [1, 2]) {
  Deno.test(
    `pump: events of one tenant are claimed together, up to 250 and what threw alone, ${
      shards === 1 ? "where they lie side by side" : "but not where others lie between"
    }`,
    withPump(async (b) => {
      const [first, ...more] = ofTenant("a", 100, 100, 50, 1);
      const rows = [first!, ...ofTenant("b", 7), ...more, { ...more[0]!, throws: 1 }];
      for (const [i, one] of rows.entries()) await b.putJob(one, b.time.now - 100 + i, `J${i}`);
      b.pump.start();
      await b.settle();
      const claimed = b.taken.map(({ job, untouched }) => [eventsIn(job), untouched]);
      assert.deepEqual(
        claimed,
        (shards === 1 ? [250, 7, 1, 100] : [100, 7, 100, 50, 1, 100]).map((count) => [count, true]),
      );
      assert.deepEqual(
        (await b.stored()).map(({ job }) => eventsIn(job)).sort((x, y) => x - y),
        claimed.map(([count]) => count as number).sort((x, y) => x - y),
        "no row of before is left",
      );
    }, { shards }),
  );
}

Deno.test(
  "pump: of rows that are claimed together, one that another isolate was faster to take keeps no other",
  withPump(async (b) => {
    const rows = ofTenant("a", 1, 2), due = b.time.now - 10;
    for (const [i, one] of rows.entries()) await b.putJob(one, due + i, `J${i}`);
    b.kv.beforeCommit = async () => {
      b.kv.beforeCommit = null;
      await b.kv.atomic().delete(jobKeys.job(0, due + 1, "J1" as JobId)).commit();
    };
    b.pump.start();
    await b.settle();
    assert.deepEqual(b.taken.map(({ job }) => eventsIn(job)), [1]);
    assert.deepEqual(
      [b.refused.length, b.failed],
      [2, []],
      "both gave their room back, and one took it again",
    );
    assert.equal(b.kv.enqueued.length, 1, "the claim that was made has its doorbell");
  }, { doorbell: true }),
);

Deno.test(
  "pump: rows of one endpoint that are moved go on as one, up to 20 items; what threw stays alone",
  withPump(async (b) => {
    const now = b.time.now, order: string[] = [];
    const deliver = (endpoint: string, items: number, throws?: number): Job => ({
      v: 1,
      kind: "deliver",
      endpoint: endpoint as EndpointId,
      items: Array.from({ length: items }, (_, i) => {
        const event = `${endpoint}${order.push(endpoint)}.${i}` as EventKey;
        return { event, id: `evt_${event}` as EventId, type: "t", attempt: 1, first: 1, replay: false };
      }),
      ...throws === undefined ? {} : { throws },
    });
    const jobs = [
      deliver("a", 8),
      deliver("b", 1),
      deliver("a", 12),
      deliver("a", 1),
      deliver("a", 2, 1),
      job("f"),
      deliver("a", 3),
      job("g"),
    ];
    for (const [i, one] of jobs.entries()) await b.putJob(one, now - 100 + i, `J${i}`);
    let asked = 0;
    b.at.admit = () => ({ later: now + 60_000 + asked++ });
    b.pump.start();
    await b.settle();
    const itemsOf = (...from: number[]) => from.flatMap((i) => (jobs[i] as DeliverJob).items);
    const stored = (await b.stored()).map(({ due, job }) => ({ due: due - now - 60_000, job }));
    assert.deepEqual(stored.sort((a, b) => a.due - b.due), [
      { due: 1, job: { ...jobs[1], early: true } },
      { due: 2, job: { ...jobs[0], items: itemsOf(0, 2), early: true } },
      { due: 4, job: { ...jobs[4], early: true } },
      { due: 5, job: jobs[5] },
      { due: 6, job: { ...jobs[3], items: itemsOf(3, 6), early: true } },
      { due: 7, job: jobs[7] },
    ]);
    assert.deepEqual(b.putOff.sort(), ["a", "a", "a", "b"]);
  }),
);

Deno.test(
  "pump: each look starts with another shard, so that none is starved of room",
  withPump(async (b) => {
    const firsts: string[] = [];
    for (let round = 0; round < 4; round++) {
      for (const shard of [0, 1, 2]) await b.put(`${round} of ${shard}`, b.time.now, shard);
      const before = b.asked.length;
      if (round === 0) b.pump.start();
      else b.pump.poke();
      await b.settle();
      firsts.push(b.asked[before]!);
      assert.equal(b.asked.length, before + 3, "every shard once");
    }
    assert.deepEqual(firsts, ["0 of 0", "1 of 1", "2 of 2", "3 of 0"]);
  }, { shards: 3 }),
);

Deno.test(
  "pump: the earliest due time of all shards is when it looks again",
  withPump(async (b) => {
    await b.put("soon", b.time.now + 2_000, 0);
    await b.put("late", b.time.now + 50_000, 1);
    b.pump.start();
    await b.settle();
    await b.pass(2_000);
    assert.deepEqual(b.names(), ["soon"]);
    await b.pass(48_000);
    assert.deepEqual(b.names(), ["soon", "late"]);
  }, { shards: 2 }),
);

Deno.test(
  "pump: a poke while it looks makes it look once more, not side by side",
  withPump(async (b) => {
    await b.put("a", b.time.now);
    b.at.taken = (name) => {
      if (name !== "a") return;
      void b.put("b", b.time.now).then(() => {
        b.pump.poke();
        b.pump.poke();
      });
    };
    b.pump.start();
    b.pump.poke();
    await b.settle();
    assert.deepEqual(b.names(), ["a", "b"]);
    assert.equal(b.asked.length, 2, "each row was asked for once");
  }),
);

Deno.test(
  "pump: stop waits for the claims under way, claims nothing more, and a start goes on",
  withPump(async (b) => {
    const gate = Promise.withResolvers<void>();
    await b.put("a", b.time.now, 0);
    await b.put("b", b.time.now, 1);
    const claiming = Promise.withResolvers<void>(), looked = Promise.withResolvers<void>();
    b.kv.beforeCommit = () => (claiming.resolve(), gate.promise);
    b.kv.beforeRead = ([, shard]) => void (shard === 1 && looked.resolve());
    b.pump.start();
    await within("a claim and a look at the other shard", Promise.all([claiming.promise, looked.promise]));
    b.kv.beforeRead = null;
    let stopped = false;
    const stop = b.pump.stop().then(() => void (stopped = true));
    await turn();
    assert.equal(stopped, false);
    gate.resolve();
    await stop;
    assert.deepEqual(b.names(), ["a", "b"]);
    await b.put("c", b.time.now, 0);
    b.pump.poke();
    b.pump.noteDue(b.time.now);
    await b.pass(10 * MINUTE_MS);
    assert.deepEqual([b.names(), b.pending()], [["a", "b"], 0]);
    b.pump.start();
    await b.settle();
    assert.ok(b.names().includes("c"));
  }, { shards: 2 }),
);

Deno.test(
  "pump: started again, it sleeps until the next row is due as it did before",
  withPump(async (b) => {
    b.pump.start();
    await b.settle();
    await b.pump.stop();
    await b.put("a", b.time.now + 90_000);
    b.pump.start();
    await b.settle();
    assert.equal(b.pending(), 1);
    await b.pass(90_000);
    assert.deepEqual(b.names(), ["a"]);
  }),
);

Deno.test(
  "pump: it does nothing before it is started",
  withPump(async (b) => {
    await b.put("a", b.time.now);
    b.pump.poke();
    b.pump.noteDue(b.time.now);
    await b.pass(MINUTE_MS);
    assert.deepEqual([b.names(), b.kv.reads, b.pending()], [[], 0, 0]);
  }),
);
