/** The store of the tests over the network: Deno's own client against its faults, its counts and its trace. */
import assert from "node:assert/strict";
import { eventually, within } from "../within.ts";
import type { Fault } from "./faults.ts";
import { type Call, inARow } from "./ledger.ts";
import { startKvConnect } from "./server.ts";

/** What a client sees of one write, and what the store has done by then. */
const FAULTS: [what: string, fault: Fault, sees: unknown, calls: number, value: unknown][] = [
  [
    "an answer lost before the write: the client sends it again, and it is written once",
    { on: "write", when: "before", count: 1 },
    true,
    2,
    1,
  ],
  [
    "an answer lost after the write: the client sends it again, and the copy fails the check",
    { on: "write", when: "after", count: 1 },
    false,
    2,
    1,
  ],
  ["a fault of reads hits no write", { on: "read", when: "before", count: 1 }, true, 1, 1],
  ["a fault with a share of 0 hits no call", { on: "any", when: "before", share: 0 }, true, 1, 1],
  [
    "a used-up quota is an error, and nothing is written",
    { on: "write", when: "before", answer: 429 },
    /status=429/,
    1,
    null,
  ],
];

for (const [what, fault, sees, calls, value] of FAULTS) {
  Deno.test(`kv connect: ${what}`, async () => {
    await using store = startKvConnect();
    using kv = await Deno.openKv(store.url);
    store.conditions.fault = fault;
    const commit = kv.atomic().check({ key: ["a"], versionstamp: null }).set(["a"], 1).commit();
    if (sees instanceof RegExp) await assert.rejects(commit, sees);
    else assert.equal((await within("the commit ends", commit)).ok, sees);
    assert.equal(store.ledger.calls.write, calls);
    store.conditions.fault = null;
    assert.equal((await kv.get(["a"])).value, value);
  });
}

Deno.test("kv connect: a call that gets no answer ends with the store, not before", async () => {
  const store = startKvConnect();
  using kv = await Deno.openKv(store.url);
  store.conditions.fault = { on: "write", when: "after", answer: "never", count: 1 };
  let stopping = false;
  const call = kv.set(["a"], 1).then(() => "answered", () => stopping ? "ended" : "refused");
  await eventually("it is written", async () => (await kv.get(["a"])).value === 1);
  stopping = true;
  await store.stop();
  assert.equal(await within("the call ends", call), "ended");
});

Deno.test("kv connect: a store that is away, and then is back", async () => {
  await using store = startKvConnect();
  using kv = await Deno.openKv(store.url);
  await kv.set(["a"], 1);
  store.conditions.down = true;
  let back = false;
  const read = kv.get(["a"]).then(({ value }) => (assert.equal(back, true), value));
  await eventually("a call is refused", () => store.ledger.calls.faults > 0);
  back = true;
  store.conditions.down = false;
  assert.equal(await within("the client's next try is answered", read), 1);
});

Deno.test("kv connect: counts units by the first part of a key, and keeps every call", async () => {
  await using store = startKvConnect();
  using kv = await Deno.openKv(store.url);
  await kv.atomic().set(["ev", 1], new Uint8Array(1_500)).delete(["job", 1]).commit();
  await kv.getMany([["ev", 1], ["job", 1]]);
  await kv.atomic().check({ key: ["ev", 1], versionstamp: null }).set(["ev", 1], 2).commit();
  const { calls, families, trace } = store.reset();
  assert.deepEqual(calls, { read: 1, write: 2, conflicts: 1, refused: 0, faults: 0 });
  assert.deepEqual(families, {
    ev: { reads: 1, readUnits: 1, writes: 1, writeUnits: 2 },
    job: { reads: 1, readUnits: 1, writes: 1, writeUnits: 1 },
  });
  assert.deepEqual(trace.map(({ keys, failed }) => [keys.join(), failed]), [
    ["set ev,delete job", undefined],
    ["read ev,read job", undefined],
    ["check ev,set ev", "check"],
  ]);
  assert.deepEqual(store.ledger.trace, []);
});

Deno.test("kv connect: latency shows in the trace, and calls side by side count once", async () => {
  await using store = startKvConnect();
  using kv = await Deno.openKv(store.url);
  store.conditions.latencyMs = 100;
  store.gate = async () => void await eventually("three have come", () => store.ledger.trace.length >= 3);
  await Promise.all([kv.get(["a"]), kv.get(["b"]), kv.get(["c"])]);
  await kv.get(["d"]);
  const { trace } = store.ledger;
  assert.ok(trace.every(({ from, to }) => to - from >= 90), JSON.stringify(trace));
  assert.equal(inARow(trace), 2);
  const call = (from: number, to: number): Call => ({ from, to, call: "read", keys: [] });
  assert.equal(inARow([call(0, 10), call(1, 3), call(3, 4), call(5, 12)]), 3);
  assert.equal(inARow([]), 0);
});
