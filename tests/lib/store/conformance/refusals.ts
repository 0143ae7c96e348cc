/** Calls at and beyond the limits of Deno KV. */
import type { Atomic, Kv } from "../../../../lib/store/kv.ts";
import { outcome } from "../kv_operations.ts";

const many = (n: number, add: (atomic: Atomic, i: number) => void) => (kv: Kv) => {
  const atomic = kv.atomic();
  for (let i = 0; i < n; i++) add(atomic, i);
  return atomic.commit().then(({ ok }) => ok);
};
export const checks = (n: number) =>
  many(n, (atomic, i) => atomic.check({ key: ["c", i], versionstamp: null }));
export const mutations = (n: number) => many(n, (atomic, i) => atomic.set(["m", i], 1));
const row = (value: unknown) => (kv: Kv) => kv.atomic().set(["a"], value).commit().then(({ ok }) => ok);

export const REFUSALS: [string, (kv: Kv) => unknown][] = [
  ["65,536 B", row(new Uint8Array(65_536))],
  ["65,537 B", row(new Uint8Array(65_537))],
  ["text of 65,530", row("x".repeat(65_530))],
  ["text of 65,531", row("x".repeat(65_531))],
  ["a function", row(Math.abs)],
  ["an empty key", (kv) => kv.atomic().set([], 1).commit().then(({ ok }) => ok)],
  ["a read of an empty key", (kv) => kv.get([]).then(({ value }) => value)],
  ["a key of 2,048 B", (kv) => kv.atomic().set(["x".repeat(2_046)], 1).commit().then(({ ok }) => ok)],
  ["a key of 2,049 B", (kv) => kv.atomic().set(["x".repeat(2_047)], 1).commit().then(({ ok }) => ok)],
  ["a read of a key of 2,050 B", (kv) => kv.get(["x".repeat(2_048)]).then(({ value }) => value)],
  ["1,001 mutations", mutations(1_001)],
  ["a check of nonsense", (kv) => kv.atomic().check({ key: ["c"], versionstamp: "z" }).commit()],
  ["a check of an empty key", (kv) => kv.atomic().check({ key: [], versionstamp: null }).commit()],
  ["780,000 B", many(12, (atomic, i) => atomic.set(["m", i], new Uint8Array(65_000)))],
  ["845,000 B", many(13, (atomic, i) => atomic.set(["m", i], new Uint8Array(65_000)))],
  ["keys of 81,400 B", many(41, (atomic, i) => atomic.set(["x".repeat(1_980) + i], 1))],
  ["keys of 83,400 B", many(42, (atomic, i) => atomic.set(["x".repeat(1_980) + i], 1))],
  ["11 keys", (kv) => kv.getMany(Array.from({ length: 11 }, (_, i) => ["m", i]))],
  ["an expiry before now", (kv) => kv.atomic().set(["e"], 1, { expireIn: -1 }).commit()],
  ["an end before its start", (kv) => kv.list({ start: ["b"], end: ["a"] }).next()],
  ["no writes", (kv) => kv.atomic().commit().then(({ ok }) => ok)],
];
export const LOCAL_REFUSALS: typeof REFUSALS = [
  ["101 checks", checks(101)],
  ["a limit of 0", (kv) => kv.list({ prefix: ["a"] }, { limit: 0 }).next()],
];
export const QUEUE_REFUSALS: typeof REFUSALS = [
  ["a delay before now", (kv) => kv.atomic().enqueue(1, { delay: -1 }).commit()],
  ["a delay that is no number", (kv) => kv.atomic().enqueue(1, { delay: NaN }).commit()],
  ["a delay over 30 days", (kv) => kv.atomic().enqueue(1, { delay: 30 * 86_400_000 + 1 }).commit()],
  ["a message of 70,000 B", (kv) => kv.atomic().enqueue("x".repeat(70_000)).commit()],
];

/** Only a store in Deno KV's own format is held to these. */
export const EMBEDDED_REFUSALS: typeof REFUSALS = [
  ["a limit of 1.5", (kv) => kv.list({ prefix: ["a"] }, { limit: 1.5 }).next()],
  ["a page of 0", (kv) => kv.list({ prefix: ["a"] }, { batchSize: 0 }).next()],
  ["a prefix of 2,048 B", (kv) => kv.list({ prefix: ["y".repeat(2_046)] }).next()],
  ["a prefix of 2,049 B", (kv) => kv.list({ prefix: ["y".repeat(2_047)] }).next()],
  ["an expiry of 1.5 ms", (kv) => kv.atomic().set(["e"], 1, { expireIn: 1.5 }).commit()],
  ["an expiry beyond all dates", (kv) => kv.atomic().set(["e"], 1, { expireIn: 2 ** 53 }).commit()],
  [
    "a check of another store",
    (kv) => kv.atomic().check({ key: ["a"], versionstamp: "f".repeat(20) }).commit(),
  ],
];

/** The outcome of each named call, in order. */
export async function outcomesOf(kv: Kv, names: string[]): Promise<[string, unknown][]> {
  const calls = new Map([...REFUSALS, ...LOCAL_REFUSALS, ...QUEUE_REFUSALS, ...EMBEDDED_REFUSALS]);
  const outcomes: [string, unknown][] = [];
  for (const name of names) outcomes.push([name, await outcome(() => calls.get(name)!(kv))]);
  return outcomes;
}
