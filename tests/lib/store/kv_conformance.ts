/**
 * The conformance suite of the store port: every store answers as Deno KV in memory does. Those behind a URL are
 * reached over the real protocol. A new driver is added in `kv_conformance_test.ts`, or in
 * `kv_conformance_system_test.ts` if it needs more than Deno. Node's are in `node/conformance_node_test.ts`.
 */
import assert from "node:assert/strict";
import { after as afterAll, test } from "node:test";
import { inFolder } from "../../support/folder.ts";
import { within } from "../../support/within.ts";
import type { OpenedStore } from "../../../lib/store/open_store.ts";
import { askDenoKv, stopOracle } from "./conformance/oracle.ts";
import {
  checks,
  EMBEDDED_REFUSALS,
  LOCAL_REFUSALS,
  mutations,
  outcomesOf,
  QUEUE_REFUSALS,
  REFUSALS,
} from "./conformance/refusals.ts";
import { apply, op, ranks } from "./kv_operations.ts";
import { fc } from "../../support/runs.ts";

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
  /** It is Deno KV, or keeps its file format. */
  embedded?: true;
  /** Its commits return what `Atomic.peek` asks for. */
  peeks?: true;
  /** Why it cannot run here. */
  ignore?: string | null;
  /** An empty store. `file` is free; it and what `after` is given go after the test. */
  open(file: string, after: AsyncDisposableStack): Promise<Pick<OpenedStore, "kv">>;
}

afterAll(stopOracle);

type Case = (open: () => ReturnType<Subject["open"]>, subject: Subject) => Promise<void>;
const CASES = new Map<string, Case>();
const each = (what: string, run: Case) => CASES.set(what, run);

/** Registers every test of the suite for a store. */
export function testConformance(subject: Subject): void {
  const why = subject.ignore ?? null;
  for (const [what, run] of CASES) {
    const name = `store: ${subject.name} ${what}${why === null ? "" : ` (${why})`}`;
    test(name, { skip: why !== null }, () =>
      inFolder(async (folder) => {
        await using after = new AsyncDisposableStack();
        let opened = 0;
        await run(() => subject.open(`${folder}/${opened++}.db`, after), subject);
      }));
  }
}

each("peeks at a row's version before the commit, or not at all", async (open, { peeks }) => {
  const { kv } = await open();
  try {
    for (const key of [["ev", "peeked"], ["job", "peeked"]]) { // two tables on PostgreSQL
      let before: string | null = null;
      for (const value of [1, 2, 3]) {
        const operation = kv.atomic().set(key, value);
        operation.peek?.(key);
        const result = await operation.commit();
        assert.ok(result.ok);
        assert.equal(result.peeked, peeks ? before : undefined);
        before = result.versionstamp;
      }
    }
  } finally {
    kv.close();
  }
});

each("answers as Deno KV does, operation by operation", async (open, { runs, remote }) => {
  const under = remote ? ["rows of the test"] : [];
  await fc.assert(
    fc.property(fc.array(op, { minLength: 5, maxLength: 30 }), async (ops) => {
      const expected = await askDenoKv("operations", ops, under);
      const { kv } = await open(), rank = ranks();
      try {
        for (const [i, one] of ops.entries()) {
          assert.deepEqual(
            await apply(kv, rank, one, under),
            expected[i],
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

each("refuses what Deno KV refuses, in its words", async (open, { queue, remote, embedded }) => {
  const { kv } = await open();
  const names = [
    ...REFUSALS,
    ...queue ? QUEUE_REFUSALS : [],
    ...remote ? [] : LOCAL_REFUSALS,
    ...embedded ? EMBEDDED_REFUSALS : [],
  ].map(([name]) => name);
  assert.deepEqual(await outcomesOf(kv, names), await askDenoKv("refusals", names));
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
