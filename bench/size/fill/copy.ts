/** Loads rows into the history's table with a binary `COPY` through psql, which costs a fraction of what commits do. */
import { Buffer } from "node:buffer";
import { encodeKey } from "../../../lib/store/drivers/key_bytes.ts";
import { hourAfter, NEVER } from "../../../lib/store/drivers/postgres/expiry.ts";
import { encodeValue } from "../../../lib/store/drivers/postgres/values.ts";
import type { SetWrite, Write } from "../../../lib/store/kv.ts";
import { PSQL } from "../../../tests/support/postgres.ts";

type Batches = AsyncIterable<Write[]> | Iterable<Write[]>;

const HEADER = Buffer.from("PGCOPY\n\xff\r\n\0" + "\0".repeat(8), "latin1"),
  TRAILER = Buffer.from([255, 255]);
/** The number of columns, the version 1 with its length, and the length of `expires`. */
const ROW_START = Buffer.from("0004" + "00000008" + "0000000000000001" + "00000004", "hex");
const CHUNK_BYTES = 1 << 20, MAX_ROW_BYTES = 1 << 17;

/** Adds rows as commits would. @param now what their `expireIn` counts from, Unix ms */
export const appendRows = (store: string, batches: Batches, now: number): Promise<void> =>
  copy(store, batches, now, ["copy pylota_store.rows from stdin (format binary)"]);

/** Adds rows to a nearly empty store in one transaction, and builds the primary key afterwards. */
export const loadRows = (store: string, batches: Batches, now: number): Promise<void> =>
  copy(store, batches, now, [
    `create temporary table seeded as select * from only pylota_store.rows;
     truncate only pylota_store.rows;
     alter table pylota_store.rows drop constraint rows_pkey`,
    "copy pylota_store.rows from stdin (format binary, freeze)",
    // Pages of an index that has grown by splits are about 70 % full.
    `set local maintenance_work_mem = '1GB';
     alter table only pylota_store.rows add primary key (key) with (fillfactor = 70);
     alter index pylota_store.rows_pkey reset (fillfactor);
     insert into pylota_store.rows select * from seeded on conflict do nothing`,
  ]);

async function copy(store: string, batches: Batches, now: number, statements: string[]): Promise<void> {
  const args = [store, "-qX1", "-v", "ON_ERROR_STOP=1", ...statements.flatMap((sql) => ["-c", sql])];
  const psql = new Deno.Command(PSQL, { args, stdin: "piped" }).spawn();
  // The end of its input would make psql commit a partial load.
  await ReadableStream.from(encode(batches, now)).pipeTo(psql.stdin, { preventAbort: true });
  if (!(await psql.status).success) throw new Error("Cannot fill the store: psql failed, as shown above.");
}

async function* encode(batches: Batches, now: number): AsyncGenerator<Uint8Array> {
  let chunk = Buffer.allocUnsafe(CHUNK_BYTES), end = HEADER.copy(chunk);
  for await (const writes of batches) {
    for (const { key, value, expireIn } of writes as SetWrite[]) {
      const text = encodeKey(key), bytes = encodeValue(value);
      chunk.set(ROW_START, end);
      end = chunk.writeInt32BE(
        expireIn === undefined ? NEVER : hourAfter(now + expireIn),
        end + ROW_START.length,
      );
      end = chunk.writeInt32BE(text.length, end);
      for (let i = 0; i < text.length; i++) chunk[end++] = text.charCodeAt(i);
      end = chunk.writeInt32BE(bytes.length, end);
      chunk.set(bytes, end);
      end += bytes.length;
      if (end < CHUNK_BYTES - MAX_ROW_BYTES) continue;
      yield chunk.subarray(0, end);
      [chunk, end] = [Buffer.allocUnsafe(CHUNK_BYTES), 0];
    }
  }
  yield Buffer.concat([chunk.subarray(0, end), TRAILER]);
}
