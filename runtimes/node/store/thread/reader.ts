/** Serves a batch of reads from one snapshot. */
import type { DatabaseSync, StatementSync } from "node:sqlite";
import { FrameReader, FrameWriter } from "../frames.ts";
import { END, GET, NO_ROW, ROW } from "../protocol.ts";
import { inTransaction, prepareAll, retryWhileLocked } from "./connection.ts";

/** Once a response is this large, the remaining reads are left for the next batch (L1). */
const ENOUGH_BYTES = 524_288;

const RANGE = "select v, v_encoding, version, k from kv where k >= ? and k < ? order by k";
/** With a bare parameter as its limit, SQLite would compile a statement again for each call. */
const SQL = {
  get: "select v, v_encoding, version from kv where k = ?",
  ascending: `${RANGE} asc limit ? + 0`,
  descending: `${RANGE} desc limit ? + 0`,
};

/** Deno's types of `node:sqlite` lack this method. */
type ArrayStatement = StatementSync & { setReturnArrays(enabled: boolean): void };
type Row = [value: Uint8Array, encoding: number, version: number, key?: Uint8Array];

export class Reader {
  readonly #sql: Record<keyof typeof SQL, StatementSync>;
  readonly #response = new FrameWriter();

  constructor(readonly db: DatabaseSync) {
    this.#sql = prepareAll(db, SQL);
    for (const statement of Object.values(this.#sql)) (statement as ArrayStatement).setReturnArrays(true);
  }

  /** A reader meets a lock only while another process recovers the log, or closes the file. */
  read(frame: ArrayBuffer): ArrayBuffer {
    return retryWhileLocked(() => inTransaction(this.db, "begin", () => this.#serve(new FrameReader(frame))));
  }

  #serve(request: FrameReader): ArrayBuffer {
    const response = this.#response;
    response.reset();
    while (!request.done && response.length < ENOUGH_BYTES) {
      if (request.byte() === GET) {
        for (let left = request.byte(); left > 0; left--) this.#add(this.#sql.get.get(request.bytes()));
      } else {
        const start = request.bytes(), end = request.bytes(), limit = request.number();
        const range = request.byte() === 0 ? this.#sql.ascending : this.#sql.descending;
        for (const row of range.all(start, end, limit)) this.#add(row);
      }
      response.byte(END);
    }
    return response.finish();
  }

  #add(row: unknown): void {
    if (row === undefined) return void this.#response.byte(NO_ROW);
    const [value, encoding, version, key] = row as Row;
    this.#response.byte(ROW);
    if (key !== undefined) this.#response.bytes(key);
    this.#response.bytes(value).byte(encoding).number(version);
  }
}
