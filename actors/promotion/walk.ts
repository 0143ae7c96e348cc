/** Goes through whole families of rows in bounded steps, so that no request of a promotion lasts long. */
import type { Prefix } from "../../lib/store/key.ts";
import { type KvEntry, restOf } from "../../lib/store/kv.ts";
import { pack, unpackKey } from "../../lib/store/transfer/page.ts";
import type { PromotionDeps } from "./deps.ts";
import type { WalkCursor } from "./protocol.ts";

const ROWS_PER_STEP = 200;

export interface Family {
  prefix: Prefix<unknown>;
  /** May be called again for a row that it has changed. */
  visit(d: PromotionDeps, row: KvEntry<never>): Promise<unknown>;
}

export const family = <T>(
  prefix: Prefix<T>,
  visit: (d: PromotionDeps, row: KvEntry<T>) => Promise<unknown>,
): Family => ({
  prefix,
  visit,
});

export const removed = (prefix: Prefix<unknown>): Family =>
  family(prefix, (d, { key }) => d.committer.commit({ checks: [], writes: [{ op: "delete", key }] }));

/** @returns where the next step begins. Null: every family is done. */
export async function walk(
  d: PromotionDeps,
  families: readonly Family[],
  { step, after }: WalkCursor,
): Promise<WalkCursor | null> {
  if (step >= families.length) return null;
  const { prefix, visit } = families[step]!, last = after === null ? null : unpackKey(after);
  const selector = last === null ? { prefix } : restOf({ prefix }, last);
  const rows = await Array.fromAsync(d.kv.list(selector, { limit: ROWS_PER_STEP, batchSize: ROWS_PER_STEP }));
  await Promise.all(rows.map((row) => visit(d, row as KvEntry<never>)));
  return rows.length < ROWS_PER_STEP
    ? { step: step + 1, after: null }
    : { step, after: pack(rows.at(-1)!.key) };
}
