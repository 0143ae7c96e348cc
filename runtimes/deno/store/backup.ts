/**
 * Copies a KV file while services work on it.
 *
 * A copy appears whole or not at all. It is made under a name of its own, checked, made durable, then linked
 * to its place, which must be free. Remote stores and the platform's have backups of their own; they are
 * refused here.
 */
import { Buffer } from "node:buffer";
import { BackupError, type Copied, copyPages, inspect } from "../../shared/sqlite_backup.ts";
import { PRIVATE_MODE } from "../../shared/files.ts";
import type { Random } from "../../../lib/runtime/ports.ts";
import { driverOf } from "./storage.ts";

/** What SQLite keeps beside a database. */
const COMPANIONS = ["", "-wal", "-shm", "-journal"];

/**
 * Copies the KV file `from` to `to`. Neither `to` nor a file that SQLite would keep beside it may exist.
 * @throws BackupError when `from` is no KV file, `to` is taken, or the disk refuses.
 */
export async function copyStore(from: string, to: string, random: Pick<Random, "bytes">): Promise<Copied> {
  mustBeFile(from);
  mustBeFile(to);
  for (const companion of COMPANIONS) await refuseTaken(to + companion);
  await mustExist(from);
  const draft = `${to}.${Buffer.from(random.bytes(8)).toString("hex")}.part`;
  try {
    // From its first byte on nobody else may read it.
    (await Deno.open(draft, { write: true, createNew: true, mode: PRIVATE_MODE })).close();
    await copyPages(from, draft);
    const copied = inspect(draft);
    await persist(draft);
    const { size } = await Deno.stat(draft);
    // Linked, not renamed: nothing is ever overwritten. Of two copies that race for the name one fails.
    await Deno.link(draft, to).catch((error) => {
      throw error instanceof Deno.errors.AlreadyExists ? taken(to) : error;
    });
    await persist(folderOf(to));
    return { ...copied, bytes: size };
  } catch (error) {
    if (error instanceof BackupError) throw error;
    throw new BackupError(`Cannot copy ${from} to ${to}: ${(error as Error).message}.`, { cause: error });
  } finally {
    for (const companion of COMPANIONS) await removed(draft + companion);
  }
}

/** @throws BackupError that says what to do instead. */
export function mustBeFile(store: string): void {
  const { backup, can, show } = driverOf(store);
  if (can.file) return;
  throw new BackupError(
    `Cannot back up or restore ${show(store)}: pmail does that with files alone. ${backup}`,
  );
}

async function refuseTaken(path: string): Promise<void> {
  try {
    await Deno.lstat(path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return;
    throw new BackupError(`Cannot write ${path}: ${(error as Error).message}.`, { cause: error });
  }
  throw taken(path);
}

async function mustExist(path: string): Promise<void> {
  const found = await Deno.stat(path).catch(() => null);
  if (!found?.isFile) throw new BackupError(`Cannot read ${path}: there is no such file. Check the path.`);
}

/** Waits until the disk has it. */
async function persist(path: string): Promise<void> {
  using file = await Deno.open(path);
  await file.sync();
}

async function removed(path: string): Promise<void> {
  await Deno.remove(path).catch((error) => {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  });
}

const folderOf = (path: string): string =>
  path.includes("/") ? path.slice(0, path.lastIndexOf("/")) || "/" : ".";

const taken = (path: string) =>
  new BackupError(
    `Cannot write ${path}: it exists already, and nothing is ever overwritten. Choose another name.`,
  );
