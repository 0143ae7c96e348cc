/**
 * Batches reads: keys and ranges that are asked for together share a statement. A statement costs both sides several
 * times as much as a row does. Each read is sent after it was asked for, so it sees all earlier commits.
 *
 * While a statement is in flight, new reads wait for the end of the event loop's turn. They are sent earlier if there is
 * none, or when a response arrives. The server then works during the turn, so a chain of reads takes one turn a step.
 */
import { Buffer } from "node:buffer";
import { BYTEA, intArrayOf, stringArrayOf } from "../../../postgres/binary/arrays.ts";
import { faultOf } from "./faults.ts";
import type { Pool } from "./pool.ts";
import { familyOf, type Layout } from "./schema/layout.ts";
import type { Row } from "./values.ts";

/** Resolves once the event loop has handled the I/O that is ready, as `setImmediate` does. */
export type EndOfTurn = () => Promise<void>;

/** Its bounds are encoded. `start` is part of it, and `end` is not. */
export interface Range {
  start: string;
  end: string;
  limit: number;
}

interface Pending<Query, Result> {
  query: Query;
  resolve(rows: Result[]): void;
  reject(error: unknown): void;
}

interface Batch {
  gets: Pending<readonly string[], Row | undefined>[];
  ranges: Pending<Range, Row>[];
  /** The rows that it may return. */
  rows: number;
}

/** A row of the `read` statements also has the position of its range, counted from 1. A key's row has 0. */
type BatchRow = [...Row, range?: number];

/** Bounds a statement's time and memory. A read of more rows has a statement to itself. */
const MAX_ROWS_PER_BATCH = 1_024;
/** So many rows of these families count as one, because they are pointers, marks or states. */
const SMALL_ROWS: Readonly<Record<string, number>> = {
  endpoint_of: 32,
  job_wake: 32,
  missed: 32,
  undelivered: 32,
  pair: 4,
};
/** Callers decode their rows, so a large result is handed out over several turns (L1). */
const MAX_BYTES_PER_TURN = 256 * 1_024;
/** A caller needs fewer turns of the microtask queue than this from a result to its next reads. */
const GATHER_HOPS = 40;

async function gather(): Promise<void> {
  for (let hop = 0; hop < GATHER_HOPS; hop++) await undefined;
}

const bytesOf = (encoded: string): Buffer => Buffer.from(encoded, "latin1");
const byteArrayOf = (encoded: readonly string[]): Buffer => stringArrayOf(BYTEA, encoded, "latin1");

export class ReadBatcher {
  #batches: Batch[] = [];
  #inFlight = 0;

  constructor(readonly readers: Pick<Pool, "call">, readonly layout: Layout, readonly endOfTurn: EndOfTurn) {}

  /** The row of each encoded key, all from one snapshot. @throws StoreError */
  find(keys: readonly string[]): Promise<(Row | undefined)[]> {
    if (keys.length === 0) return Promise.resolve([]);
    return new Promise((resolve, reject) =>
      this.#batchFor(keys.length).gets.push({ query: keys, resolve, reject })
    );
  }

  /** The first rows of a range. Ranges in reverse are rare, and are not batched. @throws StoreError */
  list(range: Range, reverse: boolean): Promise<Row[]> {
    if (reverse) return this.#listAlone("list_back", range);
    const rows = range.limit / (SMALL_ROWS[familyOf(range.start)] ?? 1);
    return new Promise((resolve, reject) =>
      this.#batchFor(Math.ceil(rows)).ranges.push({ query: range, resolve, reject })
    );
  }

  #batchFor(rows: number): Batch {
    let batch = this.#batches.at(-1);
    if (batch === undefined) {
      void (this.#inFlight === 0 ? gather() : this.endOfTurn()).then(() => this.#send());
    }
    if (batch === undefined || batch.rows + rows > MAX_ROWS_PER_BATCH) {
      this.#batches.push(batch = { gets: [], ranges: [], rows: 0 });
    }
    batch.rows += rows;
    return batch;
  }

  #send(): void {
    for (const batch of this.#batches.splice(0)) void this.#run(batch);
  }

  async #run(batch: Batch): Promise<void> {
    this.#inFlight++;
    try {
      await handOut(batch, await this.#query(batch), this.endOfTurn);
    } catch (error) {
      for (const { reject } of [...batch.gets, ...batch.ranges]) reject(error);
    }
    if (--this.#inFlight === 0 && this.#batches.length === 0) return;
    await gather();
    this.#send();
  }

  /** Uses the simplest statement that reads the batch. */
  async #query({ gets, ranges: pending }: Batch): Promise<BatchRow[]> {
    const keys = [...new Set(gets.flatMap(({ query }) => query))], ranges = pending.map(({ query }) => query);
    if (keys.length === 0 && ranges.length === 1) return await this.#listAlone("list", ranges[0]!);
    if (ranges.length === 0) {
      const ofKeys = this.layout.tableOfKeys(keys);
      return keys.length === 1
        ? await this.#call(`get_${ofKeys}`, [bytesOf(keys[0]!)])
        : await this.#call(`get_many_${ofKeys}`, [byteArrayOf(keys)]);
    }
    const tables = ranges.map(({ start, end }) => this.layout.tableOfRange(start, end));
    return await this.#call(`read_${tables.every((table) => table === tables[0]) ? tables[0] : "both"}`, [
      byteArrayOf(keys),
      byteArrayOf(ranges.map(({ start }) => start)),
      byteArrayOf(ranges.map(({ end }) => end)),
      intArrayOf(ranges.map(({ limit }) => limit)),
    ]);
  }

  #listAlone(statement: "list" | "list_back", { start, end, limit }: Range): Promise<Row[]> {
    const most = Buffer.alloc(4), table = this.layout.tableOfRange(start, end);
    most.writeInt32BE(limit);
    return this.#call(`${statement}_${table}`, [bytesOf(start), bytesOf(end), most]);
  }

  async #call(name: string, values: Uint8Array[]): Promise<Row[]> {
    try {
      return await this.readers.call(name, values) as Row[];
    } catch (error) {
      throw faultOf(error);
    }
  }
}

async function handOut(
  { gets, ranges }: Batch,
  rows: readonly BatchRow[],
  endOfTurn: EndOfTurn,
): Promise<void> {
  const byKey = new Map<string, Row>(), byRange = ranges.map((): Row[] => []);
  for (const row of rows) {
    const position = row[3] ?? ranges.length; // a simpler statement reads keys alone, or one range
    if (position === 0) byKey.set(row[0].toString("latin1"), row as Row);
    else byRange[position - 1]!.push(row as Row);
  }
  let bytes = 0;
  const fillsTurn = (found: readonly (Row | undefined)[]): boolean => {
    if (bytes >= MAX_BYTES_PER_TURN) bytes = 0;
    for (const row of found) bytes += row?.[1].length ?? 0;
    return bytes >= MAX_BYTES_PER_TURN;
  };
  for (const { query, resolve } of gets) {
    const found = query.map((key) => byKey.get(key));
    resolve(found);
    if (fillsTurn(found)) await endOfTurn();
  }
  for (const [i, found] of byRange.entries()) {
    // SQL promises no order for a union. The rows do arrive in order, so this is one pass.
    ranges[i]!.resolve(found.sort((a, b) => a[0].compare(b[0])));
    if (fillsTurn(found)) await endOfTurn();
  }
}
