/**
 * Returns the free space of a store's file to the disk.
 *
 * The rows are copied into a draft, which SQLite's backup then writes over the store in one transaction. `VACUUM`
 * does the same, but Deno allows it only with --allow-all. The file is never replaced, so after a crash or on a
 * full disk it is whole, and a process that has it open stays safe.
 */
import { readdir, realpath, rm, stat, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { backup, DatabaseSync } from "node:sqlite";
import type { Random } from "../../lib/runtime/ports.ts";
import { byteSize } from "../../lib/text/text.ts";
import { freeBytesOf } from "../../runtimes/shared/disk.ts";
import { PRIVATE_MODE } from "../../runtimes/shared/files.ts";
import { Refused } from "../command.ts";
import { BackupError, BUSY_MS, copyRows, inspect, mustBeStore } from "./sqlite_backup.ts";

export interface Compacted {
  rows: number;
  /** Of the file and its log. */
  bytes_before: number;
  bytes: number;
}

const DRAFT_MARK = ".compact-", DRAFT_ID = /^[0-9a-f]{16}(-journal)?$/;
const IN_USE_FIX = "Stop every instance and command that uses it, and run this again.";

/** @throws Refused or BackupError, and the store's rows are then as before */
export async function compactStore(store: string, random: Pick<Random, "bytes">): Promise<Compacted> {
  const path = await realpath(store), bytes_before = await sizeOf(path);
  const draft = path + DRAFT_MARK + random.bytes(8).toHex();
  let usedBytes = bytes_before;
  try {
    usedBytes -= await whileAlone(path, () => removeDrafts(path));
    await writeFile(draft, "", { flag: "wx", mode: PRIVATE_MODE });
    return { rows: await rebuild(path, draft), bytes_before, bytes: await sizeOf(path) };
  } catch (error) {
    if (error instanceof Refused || error instanceof BackupError) throw error;
    throw refusalOf(store, (error as Error).message, usedBytes);
  } finally {
    await rm(draft, { force: true });
  }
}

/**
 * Runs `work` under an exclusive lock, which SQLite refuses while any other connection has a file in WAL mode open.
 * @returns the bytes of the file's unused pages
 */
async function whileAlone(path: string, work: () => Promise<void>): Promise<number> {
  using db = new DatabaseSync(path);
  db.exec("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; ROLLBACK");
  mustBeStore(db, path, "compact");
  await work();
  db.exec("PRAGMA journal_mode = WAL");
  return freeBytesOf(db);
}

/** Those that a killed command has left. */
async function removeDrafts(path: string): Promise<void> {
  const folder = dirname(path), prefix = basename(path) + DRAFT_MARK;
  for (const name of await readdir(folder)) {
    if (name.startsWith(prefix) && DRAFT_ID.test(name.slice(prefix.length))) await rm(join(folder, name));
  }
}

/** @returns the number of rows */
async function rebuild(path: string, draft: string): Promise<number> {
  using store = new DatabaseSync(path, { timeout: BUSY_MS });
  const version = pragma(store, "data_version");
  copyRows(path, draft);
  const { rows } = inspect(draft);
  await overwrite(path, draft, () => pragma(store, "data_version") === version);
  store.exec("PRAGMA wal_checkpoint(TRUNCATE)");
  return rows;
}

/**
 * Replaces the content of the database at `path` with the draft's, unless somebody has written to it meanwhile.
 * The backup holds the write lock from its first step and commits with its second, so `isUnchanged` is asked in between.
 */
export async function overwrite(path: string, draft: string, isUnchanged: () => boolean): Promise<void> {
  using source = new DatabaseSync(draft, { readOnly: true });
  await backup(source, path, {
    rate: pragma(source, "page_count") - 1,
    progress() {
      if (isUnchanged()) return;
      throw new Refused(
        "in_use",
        `Cannot compact ${path}: another process has written to it meanwhile.`,
        IN_USE_FIX,
      );
    },
  });
}

function refusalOf(store: string, reason: string, usedBytes: number): Refused {
  if (/locked/.test(reason)) {
    return new Refused("in_use", `Cannot compact ${store}: another process has it open.`, IN_USE_FIX);
  }
  if (/disk is full|no space left/i.test(reason)) {
    return new Refused(
      "disk_full",
      `Cannot compact ${store}: the disk is full. The store is unchanged.`,
      `It needs about ${
        byteSize(2 * usedBytes)
      } free. Or run pylota-webhooks backup to another disk and restore that: a backup is compact.`,
    );
  }
  return new Refused(
    "not_compacted",
    `Cannot compact ${store}: ${reason}.`,
    "Check the path, its permissions and the disk.",
  );
}

const pragma = (db: DatabaseSync, name: string): number =>
  db.prepare(`PRAGMA ${name}`).get()![name] as number;

async function sizeOf(path: string): Promise<number> {
  const log = await stat(`${path}-wal`).catch(() => null);
  return (await stat(path)).size + (log?.size ?? 0);
}
