/**
 * Copies a store into another one, of whatever kind. No service may run on either.
 *
 * Until `finishCopy` the target says that it is `unfinished`, and no service starts on it. By then every row was read
 * back and compared. A copy that was interrupted is begun anew by the next one.
 *
 * Doorbells stay behind: the sweep finds what is due. Jobs keep their shard, and the store its number of shards.
 */
import { isDeepStrictEqual } from "node:util";
import { writeAll } from "./commit/commit_batch.ts";
import { endOf, endsByItself } from "./ends.ts";
import type { KvKey } from "./key.ts";
import {
  type Kv,
  type KvEntry,
  MAX_COMMIT_BYTES,
  MAX_COMMIT_KEY_BYTES,
  MAX_MUTATIONS_PER_COMMIT,
  setRow,
  type Write,
} from "./kv.ts";
import { jobKeys } from "./rows/jobs.ts";
import { type LocalSecretsRow, NO_VERSION, schemaOfRows, type SchemaRow, storeKeys } from "./rows/store.ts";
import { keyBytes, storedBytes } from "./commit/measure.ts";
import type { OpenedStore } from "./open_store.ts";

type Row = KvEntry<unknown>;

export interface Copied {
  rows: number;
  /** Of keys and values, rounded up. */
  bytes: number;
}

export interface CopyDeps {
  /** Unix ms. */
  now(): number;
  /** What the target keeps itself: development secrets, where they do not lie beside it. */
  secrets: LocalSecretsRow | null;
  progress(what: "removed" | "copied" | "compared", rows: number): void;
}

/** The two stores are not the same after the copy. `family`: of the first row that differs. */
export class CopyDiffersError extends Error {
  constructor(readonly family: string) {
    super(`A row of "${family}" is not the same in both stores`);
  }
}

/** Rows about the store itself, and about the processes on it. */
const OWN = [
  storeKeys.schema(),
  storeKeys.localSecrets(),
  storeKeys.lastImport(),
  jobKeys.heartbeats(),
  storeKeys.probe(),
  storeKeys.witness("", 0),
]
  .map(([family]) => family);
const PAGE = 500;

/** Whether a row stays behind when its store is copied. */
export const staysBehind = ([family]: KvKey): boolean => OWN.includes(family as string);

/** Every row that belongs to the service. */
async function* rowsOf(kv: Kv): AsyncGenerator<Row> {
  for await (const row of kv.list({ prefix: [] }, { batchSize: PAGE })) {
    if (!staysBehind(row.key)) yield row;
  }
}

/** Whether no service has worked on it yet. */
export async function isUnused(kv: Kv): Promise<boolean> {
  const retention = storeKeys.retention()[0]; // a service writes it in its first minute
  for await (const { key } of rowsOf(kv)) if (key[0] !== retention) return false;
  return true;
}

/** Empties the target, copies every row and compares them. @throws CopyDiffersError */
export async function copyRows(from: Kv, to: OpenedStore, d: CopyDeps): Promise<Copied> {
  const unfinished: SchemaRow = { version: NO_VERSION, unfinished: true }, secrets = storeKeys.localSecrets();
  const begin = to.kv.atomic().set(storeKeys.schema(), unfinished);
  await (d.secrets === null ? begin.delete(secrets) : begin.set(secrets, d.secrets)).commit();
  await write(to, removals(to.kv), (rows) => d.progress("removed", rows));
  const copied = await write(to, copies(from, d.now), (rows) => d.progress("copied", rows));
  await compare(from, to.kv, d);
  return copied;
}

/** From now on services start on the target. */
export async function finishCopy(from: Kv, to: Kv): Promise<void> {
  const schema = schemaOfRows((await from.get(storeKeys.schema())).value!);
  await to.atomic().set(storeKeys.schema(), schema).commit();
}

async function* removals(kv: Kv): AsyncGenerator<Write> {
  for await (const { key } of rowsOf(kv)) yield { op: "delete", key };
}

/** A row that has ended and is still there is left out. */
async function* copies(kv: Kv, now: () => number): AsyncGenerator<Write> {
  for await (const row of rowsOf(kv)) {
    const { key, value } = row;
    if (!endsByItself(key)) yield setRow(key, value);
    else {
      const expireIn = await endOf(row, kv, now()) - now();
      if (expireIn > 0) yield setRow(key, value, { expireIn });
    }
  }
}

/** Writes all, in commits as large as a store takes, as many at once as it is worth. */
async function write(
  { kv, can }: OpenedStore,
  writes: AsyncIterable<Write>,
  progress: (rows: number) => void,
): Promise<Copied> {
  const written: Copied = { rows: 0, bytes: 0 }, batches = batchesOf(writes);
  const work = async () => {
    for await (const batch of batches) {
      const operation = kv.atomic();
      writeAll(operation, batch.writes);
      await operation.commit();
      written.rows += batch.writes.length;
      written.bytes += batch.bytes;
      progress(written.rows);
    }
  };
  await Promise.all(Array.from({ length: can.commitsInFlight }, work));
  return written;
}

async function* batchesOf(writes: AsyncIterable<Write>): AsyncGenerator<{ writes: Write[]; bytes: number }> {
  let batch: Write[] = [], bytes = 0, ofKeys = 0;
  for await (const write of writes) {
    if (write.op === "enqueue") continue;
    const ofKey = keyBytes(write.key), more = ofKey + (write.op === "set" ? storedBytes(write.value) : 0);
    const isFull = batch.length === MAX_MUTATIONS_PER_COMMIT || bytes + more > MAX_COMMIT_BYTES ||
      ofKeys + ofKey > MAX_COMMIT_KEY_BYTES;
    if (isFull && batch.length > 0) {
      yield { writes: batch, bytes };
      [batch, bytes, ofKeys] = [[], 0, 0];
    }
    batch.push(write);
    bytes += more;
    ofKeys += ofKey;
  }
  if (batch.length > 0) yield { writes: batch, bytes };
}

/** Reads both in the order of their keys, which is the same in every store. */
async function compare(from: Kv, to: Kv, d: CopyDeps): Promise<void> {
  const sources = rowsOf(from), targets = rowsOf(to);
  const next = async (rows: AsyncGenerator<Row>) => (await rows.next()).value as Row | undefined;
  let [source, target] = await Promise.all([next(sources), next(targets)]);
  for (let rows = 0; source !== undefined || target !== undefined;) {
    if (isDeepStrictEqual(source?.key, target?.key)) {
      if (!isDeepStrictEqual(source!.value, target!.value)) {
        throw new CopyDiffersError(String(source!.key[0]));
      }
      [source, target] = await Promise.all([next(sources), next(targets)]);
      if (++rows % PAGE === 0) d.progress("compared", rows);
    } else if (target !== undefined && await hasEnded(target, from)) target = await next(targets);
    else if (
      source !== undefined && await hasEnded(source, to) && await endOf(source, from, d.now()) <= d.now()
    ) {
      source = await next(sources);
    } else throw new CopyDiffersError(String((source ?? target)!.key[0]));
  }
}

/** Whether the other store has removed the row by itself. */
const hasEnded = async ({ key }: Row, other: Kv): Promise<boolean> =>
  endsByItself(key) && (await other.get(key)).value === null;
