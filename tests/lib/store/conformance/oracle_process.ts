/** What tests ask the real Deno KV. As a program it reads a question from each line of stdin. */
import process from "node:process";
import { createInterface } from "node:readline";
import { apply, type Op, ranks } from "../kv_operations.ts";
import { fromLine, toLine } from "./oracle_wire.ts";
import { outcomesOf } from "./refusals.ts";

export type Row = { key: Deno.KvKey; value: unknown };

/** The file that `listen` keeps open, and what it has heard. */
let listener: { kv: Deno.Kv; heard: unknown[] };

export const QUESTIONS = {
  async operations(ops: Op[], under: Deno.KvKey) {
    using kv = await Deno.openKv(":memory:");
    const rank = ranks(), outcomes = [];
    for (const op of ops) outcomes.push(await apply(kv, rank, op, under));
    return outcomes;
  },
  async refusals(names: string[]) {
    using kv = await Deno.openKv(":memory:");
    return await outcomesOf(kv, names);
  },
  /** A bigint under the key `u64` is written as a `Deno.KvU64`. */
  async write(path: string, rows: Row[], expireIn?: number) {
    using kv = await Deno.openKv(path);
    for (let from = 0; from < rows.length; from += 50) {
      const atomic = kv.atomic();
      for (const { key, value } of rows.slice(from, from + 50)) {
        atomic.set(key, key[0] === "u64" ? new Deno.KvU64(value as bigint) : value, { expireIn });
      }
      await atomic.commit();
    }
  },
  async read(path: string) {
    using kv = await Deno.openKv(path);
    return (await Array.fromAsync(kv.list({ prefix: [] }))).map(({ key, value, versionstamp }) => (
      { key, value: value instanceof Deno.KvU64 ? { u64: value.value } : value, versionstamp }
    ));
  },
  async enqueue(path: string, messages: unknown[]) {
    using kv = await Deno.openKv(path);
    await messages.reduce<Deno.AtomicOperation>((atomic, one) => atomic.enqueue(one), kv.atomic()).commit();
  },
  async listen(path: string) {
    listener = { kv: await Deno.openKv(path), heard: [] };
    void listener.kv.listenQueue((message) => void listener.heard.push(message));
  },
  heard: () => listener.heard,
  stopListening: () => listener.kv.close(),
};
export type Questions = typeof QUESTIONS;

if (import.meta.main) {
  for await (const line of createInterface(process.stdin)) {
    const [name, args] = fromLine(line) as [keyof Questions, never[]];
    console.log(toLine(await (QUESTIONS[name] as (...args: never[]) => unknown)(...args)));
  }
}
