/** Random operations on a store, with outcomes that can be compared between two stores. */
import * as fc from "fast-check";
import type { Kv } from "../../../lib/store/kv.ts";

/** The outcome of an operation, without what may differ: versionstamps are numbered, errors keep their kind. */
export async function outcome(run: () => unknown): Promise<unknown> {
  try {
    return { value: await run() };
  } catch (error) {
    return { error: (error as Error).message.replace(/: received .*/, "") };
  }
}

const part: fc.Arbitrary<Deno.KvKeyPart> = fc.oneof(
  fc.constantFrom("", "a", "b", "ab", "a\0", "é", "\u{10ffff}", "~"),
  fc.constantFrom(0, -0, 1, -1, 1.5, NaN, Infinity, -Infinity, 2 ** 53),
  fc.constantFrom(0n, 1n, -1n, 255n, 256n, -256n, 2n ** 64n, -(2n ** 64n), 2n ** 70n),
  fc.boolean(),
  fc.uint8Array({ maxLength: 3 }),
);
const key = fc.array(part, { minLength: 1, maxLength: 3 });
const value = fc.oneof(
  fc.integer(),
  fc.string({ maxLength: 5 }),
  fc.constant(null),
  fc.uint8Array({ maxLength: 4 }),
  fc.record({ a: fc.integer(), b: fc.array(fc.bigInt()), c: fc.constant(undefined) }),
  fc.constant(new Map([["m", new Set([1])]])),
);

export type Op =
  | { op: "set" | "get" | "delete"; key: Deno.KvKey; value: unknown }
  | { op: "list"; selector: Deno.KvListSelector; options: Deno.KvListOptions }
  | { op: "getMany"; keys: Deno.KvKey[] }
  | {
    op: "atomic";
    checks: { key: Deno.KvKey; fresh: boolean }[];
    writes: { key: Deno.KvKey; value: unknown }[];
  };

const selector = fc.oneof(
  fc.record({ prefix: fc.array(part, { maxLength: 2 }) }),
  fc.record({ start: key, end: key }),
  fc.tuple(fc.array(part, { minLength: 1, maxLength: 1 }), part, part).map(([prefix, low, high]) => ({
    prefix,
    start: [...prefix, low],
    end: [...prefix, high],
  })),
  fc.tuple(key, key).map(([prefix, start]) => ({ prefix, start })),
);
export const op: fc.Arbitrary<Op> = fc.oneof(
  fc.record({ op: fc.constantFrom("set" as const, "get" as const, "delete" as const), key, value }),
  fc.record({
    op: fc.constant("list" as const),
    selector: selector as fc.Arbitrary<Deno.KvListSelector>,
    options: fc.record({
      limit: fc.integer({ min: 1, max: 9 }),
      batchSize: fc.integer({ min: 1, max: 4 }),
      reverse: fc.boolean(),
    }, {
      requiredKeys: [],
    }),
  }),
  fc.record({ op: fc.constant("getMany" as const), keys: fc.array(key, { maxLength: 11 }) }),
  fc.record({
    op: fc.constant("atomic" as const),
    checks: fc.array(fc.record({ key, fresh: fc.boolean() }), { maxLength: 2 }),
    writes: fc.array(fc.record({ key, value: fc.option(value, { nil: undefined }) }), { maxLength: 4 }),
  }),
);

/** Versionstamps as the order they were first seen in. */
export function ranks(): (stamp: string | null) => string | null {
  const seen: string[] = [];
  return (stamp) => {
    if (stamp === null) return null;
    if (!seen.includes(stamp)) seen.push(stamp);
    return `#${seen.indexOf(stamp)}`;
  };
}

/** @param under the beginning of every key, where a store has other rows beside those of the test */
export async function apply(
  kv: Kv,
  rank: (stamp: string | null) => string | null,
  op: Op,
  under: Deno.KvKey,
): Promise<unknown> {
  const at = (key: Deno.KvKey) => [...under, ...key];
  const entry = (e: Deno.KvEntryMaybe<unknown>) => ({
    key: e.key,
    value: e.value,
    stamp: rank(e.versionstamp),
  });
  switch (op.op) {
    case "set":
      return await outcome(async () => (await kv.atomic().set(at(op.key), op.value).commit()).ok);
    case "delete":
      return await outcome(async () => (await kv.atomic().delete(at(op.key)).commit()).ok);
    case "get":
      return await outcome(async () => entry(await kv.get(at(op.key))));
    case "getMany":
      return await outcome(async () => (await kv.getMany(op.keys.map(at))).map(entry));
    case "list":
      return await outcome(async () => {
        const rows: unknown[] = [];
        const bounds = Object.entries(op.selector).map(([name, key]) => [name, at(key)]);
        const selector = Object.fromEntries(bounds) as unknown as Deno.KvListSelector;
        for await (const row of kv.list(selector, op.options)) rows.push(entry(row));
        return rows;
      });
    case "atomic": {
      const checks = await Promise.all(op.checks.map(async ({ key, fresh }) => ({
        key: at(key),
        versionstamp: fresh ? (await kv.get(at(key))).versionstamp : null,
      })));
      return await outcome(async () => {
        const atomic = kv.atomic().check(...checks);
        for (const { key, value } of op.writes) {
          if (value === undefined) atomic.delete(at(key));
          else atomic.set(at(key), value);
        }
        const result = await atomic.commit();
        return result.ok ? rank(result.versionstamp) : false;
      });
    }
  }
}
