/** Stores in PostgreSQL with the present schema, or with the single table of early releases. */
import firstSchema from "../../../../lib/store/drivers/postgres/schema/rows.sql" with { type: "text" };
import { realIds, realNow, realTimers, type Timers } from "../../../../lib/runtime/ports.ts";
import { SETTLE_MS } from "../../../../lib/store/drivers/postgres/schema/move_queue.ts";
import { encodeKey } from "../../../../lib/store/drivers/key_bytes.ts";
import { encodeValue } from "../../../../lib/store/drivers/postgres/values.ts";
import { Buffer } from "node:buffer";
import type { StorePorts } from "../../../../lib/store/drivers/driver.ts";
import type { Key } from "../../../../lib/store/key.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import type { OpenedStore } from "../../../../lib/store/open_store.ts";
import { openStore } from "../../../support/deno_store.ts";
import { whyNoPgBouncer } from "../../../support/pgbouncer.ts";
import { whyNoPostgres } from "../../../support/postgres.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { psql } from "../../../support/psql.ts";

export const test = (name: string, fn: () => Promise<void>): void =>
  Deno.test(`store in PostgreSQL: ${name}`, { ignore: (whyNoPostgres ?? whyNoPgBouncer) !== null }, fn);

/** The move of the queue does not wait for earlier statements to end. */
export const withoutSettling: Timers = {
  ...realTimers,
  after: (ms, run) => realTimers.after(ms === SETTLE_MS ? 0 : ms, run),
};

export async function open(url: string, ports: Partial<StorePorts> = {}): Promise<OpenedStore & Disposable> {
  const store = await openStore(url, {
    ...postgresPorts,
    ids: realIds(),
    now: realNow,
    timers: withoutSettling,
    ...ports,
  });
  return { ...store, [Symbol.dispose]: () => store.kv.close() };
}

export function createFirstSchema(
  url: string,
  rows: Iterable<{ key: Key<unknown>; value: unknown }> = [],
): Promise<string> {
  const inserts = Array.from(
    rows,
    ({ key, value }) =>
      `insert into pylota_store.rows (version, expires, key, value) values (nextval('pylota_store.versions'), 0,
      '\\x${Buffer.from(encodeKey(key), "latin1").toString("hex")}', '\\x${
        encodeValue(value).toString("hex")
      }');`,
  );
  return psql(url, firstSchema + inserts.join(""));
}

export async function setAll(
  kv: Kv,
  rows: readonly { key: Key<unknown>; value: unknown; expireIn?: number }[],
  perCommit: number = 500,
): Promise<void> {
  for (let i = 0; i < rows.length; i += perCommit) {
    const commit = kv.atomic();
    for (const { key, value, ...options } of rows.slice(i, i + perCommit)) commit.set(key, value, options);
    await commit.commit();
  }
}

/** The families that a table itself has rows of, in order. */
export const familiesIn = async (url: string, table: "rows" | "queue"): Promise<string[]> =>
  (await psql(
    url,
    `select distinct split_part(encode(substr(key, 2), 'escape'), '\\000', 1) from only pylota_store.${table} order by 1`,
  )).split("\n");

export const isMoved = async (url: string): Promise<boolean> =>
  await psql(url, "select to_jsonb(r) ->> 'moved_before' from pylota_store.release r") === "\\xff";
