/** Databases that live as long as one measure, on a PostgreSQL server that others may use, too. */
import { Buffer } from "node:buffer";
import { Connection } from "../lib/postgres/connection.ts";
import { encodeKey } from "../lib/store/drivers/key_bytes.ts";
import { decodeValue, encodeValue } from "../lib/store/drivers/postgres/values.ts";
import { type SchemaRow, storeKeys } from "../lib/store/rows/store.ts";
import { postgresPorts } from "../tests/support/postgres_ports.ts";
import { PSQL } from "../tests/support/postgres.ts";

/** The settings of a server that is measured. */
export const DURABLE = {
  fsync: "on",
  synchronous_commit: "on",
  shared_buffers: "256MB",
  max_wal_size: "4GB",
};

let made = 0;

export const databaseName = (url: string): string => new URL(url).pathname.slice(1);

/**
 * Gives `work` the URL of a new database.
 * @param server URL of one whose role may make databases
 * @param template URL of the database to copy. Without it the new one is empty.
 */
export async function inDatabase<T>(
  server: string,
  work: (url: string) => Promise<T>,
  template?: string,
): Promise<T> {
  const url = await createDatabase(server, template);
  try {
    return await work(url);
  } finally {
    await dropDatabase(server, url);
  }
}

/** @returns its URL. Who owns the server removes it. */
export async function createDatabase(server: string, template?: string): Promise<string> {
  const url = new URL(server);
  url.pathname = `bench_${++made}`;
  await run(server, `create database bench_${made}${template ? ` template ${databaseName(template)}` : ""}`);
  if (template !== undefined) await forgetOrigin(url.href);
  return url.href;
}

/** A clone of a store would start held. Without the record of its database it starts as the original does. */
async function forgetOrigin(url: string): Promise<void> {
  const row = `key = decode('${
    Buffer.from(encodeKey(storeKeys.schema()), "latin1").toString("hex")
  }', 'hex')`;
  const { hex } = await firstRow(
    url,
    `select encode(value, 'hex') as hex from pylota_store.rows where ${row}`,
  );
  const { database: _, ...schema } = decodeValue(Buffer.from(hex as string, "hex")) as SchemaRow;
  await run(
    url,
    `update pylota_store.rows set value = decode('${
      encodeValue(schema).toString("hex")
    }', 'hex') where ${row}`,
  );
}

export const dropDatabase = (server: string, url: string): Promise<void> =>
  run(server, `drop database ${databaseName(url)} with (force)`);

export async function postgresVersion(): Promise<string> {
  const { stdout } = await new Deno.Command(PSQL, { args: ["--version"] }).output();
  return /\d[\d.]*/.exec(new TextDecoder().decode(stdout))?.[0] ?? "of an unknown version";
}

export async function firstRow(url: string, sql: string): Promise<Record<string, unknown>> {
  return (await allRows(url, sql))[0]!;
}

export async function allRows(url: string, sql: string): Promise<Record<string, unknown>[]> {
  const connection = await open(url);
  return await connection.rows(sql).finally(() => connection.close());
}

export async function run(url: string, sql: string): Promise<void> {
  const connection = await open(url);
  await connection.run(sql).finally(() => connection.close());
}

const open = (url: string) => Connection.open(url, postgresPorts);
