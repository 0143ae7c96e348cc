/**
 * The conformance suite of the store port: every store answers as Deno KV in memory does. Those behind a URL are
 * reached over the real protocol. A new driver is added in `kv_conformance_test.ts`, or in
 * `kv_conformance_system_test.ts` if it needs more than Deno.
 */
import assert from "node:assert/strict";
import { openStore } from "../../runtimes/deno/store/storage.ts";
import { within } from "../support/within.ts";
import type { Atomic, Kv } from "../../lib/store/kv.ts";
import type { OpenedStore } from "../../lib/store/open_store.ts";
import { startKvConnect } from "../support/kv_connect/server.ts";
import { apply, op, outcome, ranks } from "./kv_operations.ts";
import { fc } from "../support/runs.ts";

/** A store under test. All that may differ between stores is a field. */
export interface Subject {
  name: string;
  /** How many lists of operations are drawn for it. */
  runs: number;
  /** What one commit takes. A driver may need a part of it for itself. */
  takes: { checks: number; mutations: number };
  queue: boolean;
  /** Its driver keeps rows of its own in the store, and answers a list of no rows without asking. */
  remote?: true;
  /** Why it cannot run here. */
  ignore?: string | null;
  /** An empty store. `file` is free; it and what `after` is given go after the test. */
  open(file: string, after: AsyncDisposableStack): Promise<Pick<OpenedStore, "kv">>;
}

export const overUrl = (engine: "memory" | "official"): Subject["open"] => (_, after) =>
  openStore(after.use(startKvConnect({ engine })).url);

type Case = (open: () => ReturnType<Subject["open"]>, subject: Subject) => Promise<void>;
const CASES = new Map<string, Case>();
const each = (what: string, test: Case) => CASES.set(what, test);

/** Registers every test of the suite for a store. */
export function testConformance(subject: Subject): void {
  const why = subject.ignore ?? null;
  for (const [what, test] of CASES) {
    Deno.test(
      `store: ${subject.name} ${what}${why === null ? "" : ` (${why})`}`,
      { ignore: why !== null },
      async () => {
        await using after = new AsyncDisposableStack();
        const folder = await Deno.makeTempDir();
        after.defer(() => Deno.remove(folder, { recursive: true }));
        let opened = 0;
        await test(() => subject.open(`${folder}/${opened++}.db`, after), subject);
      },
    );
  }
}

each("answers as Deno KV does, operation by operation", async (open, { runs, remote }) => {
  const under = remote ? ["rows of the test"] : [];
  await fc.assert(
    fc.asyncProperty(fc.array(op, { minLength: 5, maxLength: 30 }), async (ops) => {
      using real = await Deno.openKv(":memory:");
      const { kv } = await open(), rank = ranks(), realRank = ranks();
      try {
        for (const one of ops) {
          assert.deepEqual(
            await apply(kv, rank, one, under),
            await apply(real, realRank, one, under),
            JSON.stringify(one, (_, v) => typeof v === "bigint" ? `${v}n` : v),
          );
        }
      } finally {
        kv.close();
      }
    }),
    { numRuns: runs },
  );
});

each("lists rows whose keys begin alike once each, page by page", async (open) => {
  const { kv } = await open();
  const rows: Deno.KvKey[] = [["a"], ["a", new Uint8Array()], ["a", "b"], ["a", "b", 1]];
  for (const key of rows) await kv.atomic().set(key, 1).commit();
  for (const selector of [{ start: ["a"], end: ["a", "c"] }, { start: ["a"], end: ["b"] }]) {
    for (const [reverse, expected] of [[false, rows], [true, rows.toReversed()]] as const) {
      // One more than there are: a page that is read again would show, and not go on for ever.
      const listed = kv.list(selector, { batchSize: 1, limit: rows.length + 1, reverse });
      assert.deepEqual((await Array.fromAsync(listed)).map(({ key }) => key), expected);
    }
  }
  kv.close();
});

each("lists nothing from a key whose text goes on with NUL after the prefix's", async (open) => {
  const { kv } = await open();
  for (const key of [["a", "b"], ["a\0"], ["a\0", "b"]]) await kv.atomic().set(key, 1).commit();
  for (const start of [["a\0"], ["a\0", ""]]) {
    for (const reverse of [false, true]) {
      assert.deepEqual(await Array.fromAsync(kv.list({ prefix: ["a"], start }, { reverse })), []);
    }
  }
  kv.close();
});

const many = (n: number, add: (atomic: Atomic, i: number) => void) => (kv: Kv) => {
  const atomic = kv.atomic();
  for (let i = 0; i < n; i++) add(atomic, i);
  return atomic.commit().then(({ ok }) => ok);
};
const checks = (n: number) => many(n, (atomic, i) => atomic.check({ key: ["c", i], versionstamp: null }));
const mutations = (n: number) => many(n, (atomic, i) => atomic.set(["m", i], 1));
const row = (value: unknown) => (kv: Kv) => kv.atomic().set(["a"], value).commit().then(({ ok }) => ok);

const REFUSALS: [string, (kv: Kv) => unknown][] = [
  ["65,536 B", row(new Uint8Array(65_536))],
  ["65,537 B", row(new Uint8Array(65_537))],
  ["text of 65,530", row("x".repeat(65_530))],
  ["text of 65,531", row("x".repeat(65_531))],
  ["a function", row(() => 1)],
  ["an empty key", (kv) => kv.atomic().set([], 1).commit().then(({ ok }) => ok)],
  ["a read of an empty key", (kv) => kv.get([]).then(({ value }) => value)],
  ["a key of 2,048 B", (kv) => kv.atomic().set(["x".repeat(2_046)], 1).commit().then(({ ok }) => ok)],
  ["a key of 2,049 B", (kv) => kv.atomic().set(["x".repeat(2_047)], 1).commit().then(({ ok }) => ok)],
  ["a read of a key of 2,050 B", (kv) => kv.get(["x".repeat(2_048)]).then(({ value }) => value)],
  ["1,001 mutations", mutations(1_001)],
  ["101 checks", checks(101)],
  ["a check of nonsense", (kv) => kv.atomic().check({ key: ["c"], versionstamp: "z" }).commit()],
  ["780,000 B", many(12, (atomic, i) => atomic.set(["m", i], new Uint8Array(65_000)))],
  ["845,000 B", many(13, (atomic, i) => atomic.set(["m", i], new Uint8Array(65_000)))],
  ["keys of 81,400 B", many(41, (atomic, i) => atomic.set(["x".repeat(1_980) + i], 1))],
  ["keys of 83,400 B", many(42, (atomic, i) => atomic.set(["x".repeat(1_980) + i], 1))],
  ["11 keys", (kv) => kv.getMany(Array.from({ length: 11 }, (_, i) => ["m", i]))],
  ["an expiry before now", (kv) => kv.atomic().set(["e"], 1, { expireIn: -1 }).commit()],
  ["an end before its start", (kv) => kv.list({ start: ["b"], end: ["a"] }).next()],
  ["no writes", (kv) => kv.atomic().commit().then(({ ok }) => ok)],
];
const LOCAL_REFUSALS: typeof REFUSALS = [
  ["a limit of 0", (kv) => kv.list({ prefix: ["a"] }, { limit: 0 }).next()],
];
const QUEUE_REFUSALS: typeof REFUSALS = [
  ["a delay before now", (kv) => kv.atomic().enqueue(1, { delay: -1 }).commit()],
  ["a delay over 30 days", (kv) => kv.atomic().enqueue(1, { delay: 30 * 86_400_000 + 1 }).commit()],
  ["a message of 70,000 B", (kv) => kv.atomic().enqueue("x".repeat(70_000)).commit()],
];

each("refuses what Deno KV refuses, in its words", async (open, { queue, remote }) => {
  using real = await Deno.openKv(":memory:");
  const { kv } = await open();
  const refusals = [...REFUSALS, ...queue ? QUEUE_REFUSALS : [], ...remote ? [] : LOCAL_REFUSALS];
  for (const [what, run] of refusals) {
    assert.deepEqual(await outcome(() => run(kv)), await outcome(() => run(real)), what);
  }
  kv.close();
  await assert.rejects(kv.get(["a"]), { name: "BadResource" });
});

each("takes as much in a commit as the table says, and throws for one more", async (open, { takes }) => {
  const { kv } = await open();
  for (const [most, commit] of [[takes.checks, checks], [takes.mutations, mutations]] as const) {
    assert.equal(await commit(most)(kv), true);
    await assert.rejects(commit(most + 1)(kv));
  }
  kv.close();
});

each("hands a queued message to a listener, if it has a queue", async (open, { queue }) => {
  const { kv } = await open();
  if (queue) {
    const heard = Promise.withResolvers<unknown>();
    const ended = kv.listenQueue((message) => heard.resolve(message));
    await kv.atomic().set(["a"], 1).enqueue({ bell: 1 }, { delay: 0 }).commit();
    assert.deepEqual(await within("the listener hears", heard.promise), { bell: 1 });
    assert.equal((await kv.get(["a"])).value, 1);
    kv.close();
    await ended;
  } else {
    await assert.rejects(kv.atomic().enqueue({ bell: 1 }).commit());
    kv.close();
  }
});
