/** Databases that live as long as one measure, on a PostgreSQL server that others may use, too. */
import { Connection } from "../lib/postgres/connection.ts";
import { postgresPorts } from "../runtimes/deno/sockets.ts";

let made = 0;

/** Gives `work` the URL of an empty database. @param server URL of one whose role may make databases */
export async function inDatabase<T>(server: string, work: (url: string) => Promise<T>): Promise<T> {
  const url = await createDatabase(server);
  try {
    return await work(url);
  } finally {
    await run(server, `drop database ${new URL(url).pathname.slice(1)} with (force)`);
  }
}

/** @returns its URL. Who owns the server removes it. */
export async function createDatabase(server: string): Promise<string> {
  const url = new URL(server);
  url.pathname = `bench_${++made}`;
  await run(server, `create database bench_${made}`);
  return url.href;
}

export async function firstRow(url: string, sql: string): Promise<Record<string, unknown>> {
  const connection = await open(url);
  return (await connection.rows(sql).finally(() => connection.close()))[0]!;
}

async function run(url: string, sql: string): Promise<void> {
  const connection = await open(url);
  await connection.run(sql).finally(() => connection.close());
}

const open = (url: string) => Connection.open(url, postgresPorts);
