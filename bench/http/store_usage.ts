/** What a store holds and has spent so far, read from outside the service. */
import { DatabaseSync } from "node:sqlite";
import { firstRow } from "../databases.ts";
import { familyCpuUs } from "./usage.ts";

export interface StoreUsage {
  /** Tables and indexes as they lie on disk, with no vacuum before. */
  bytes: number;
  /** PostgreSQL only, and of the whole server. */
  walBytes?: number;
  serverCpuUs: number;
}

/** @param store as `PM_STORE` names it. A PostgreSQL server must run on this machine. */
export async function usageOf(store: string): Promise<StoreUsage> {
  if (!store.startsWith("postgres://")) return { bytes: fileBytes(store), serverCpuUs: 0 };
  const { bytes, wal, pid } = await firstRow(
    store,
    `select pg_database_size(current_database()) as bytes, pg_current_wal_insert_lsn() - '0/0' as wal,
       split_part(pg_read_file('postmaster.pid'), E'\\n', 1) as pid`,
  );
  return { bytes: Number(bytes), walBytes: Number(wal), serverCpuUs: familyCpuUs(Number(pid)) };
}

/** The file's size once its write-ahead log is applied. */
function fileBytes(path: string): number {
  const file = new DatabaseSync(path, { readOnly: true, timeout: 10_000 });
  try {
    const size = file.prepare(
      "select page_count * page_size as bytes from pragma_page_count, pragma_page_size",
    );
    return Number(size.get()!.bytes);
  } finally {
    file.close();
  }
}
