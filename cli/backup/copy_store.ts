/**
 * Copies a KV file while services work on it.
 *
 * A copy appears whole or not at all. It is made under a name of its own, checked, made durable, then linked
 * to its place, which must be free. Remote stores and the platform's have backups of their own; they are
 * refused here.
 */
import { lstat, open, rm, stat, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import type { Random } from "../../lib/runtime/ports.ts";
import { driverIn } from "../../lib/store/open_store.ts";
import type { StoredHold, StoreSchema } from "../../lib/store/rows/store.ts";
import type { Storage } from "../../lib/store/storage.ts";
import { hasCode, PRIVATE_MODE, publishDraft } from "../../runtimes/shared/files.ts";
import { markBackup } from "./mark_backup.ts";
import { BackupError, type Copied, copyRows, inspect } from "./sqlite_backup.ts";

/** What SQLite keeps beside a database. */
const COMPANIONS = ["", "-wal", "-shm", "-journal"];

/**
 * Copies the KV file `from` to `to`, which starts held. Neither `to` nor a file that SQLite would keep beside it may exist.
 * @throws BackupError when `from` is no KV file, `to` is taken, or the disk refuses.
 */
export async function copyStore(
  from: string,
  to: string,
  { storage, random }: { storage: Storage; random: Pick<Random, "bytes"> },
  hold: StoredHold = { reason: "backup" },
): Promise<Copied & { schema: StoreSchema | null }> {
  mustBeFile(storage, from);
  mustBeFile(storage, to);
  for (const companion of COMPANIONS) await refuseTaken(to + companion);
  await mustExist(from);
  const draft = `${to}.${random.bytes(8).toHex()}.part`;
  try {
    // From its first byte on nobody else may read it.
    await writeFile(draft, "", { flag: "wx", mode: PRIVATE_MODE });
    copyRows(from, draft);
    const schema = markBackup(draft, hold), copied = inspect(draft);
    await persist(draft, "r+");
    const { size } = await stat(draft);
    // Of two copies that race for the name one fails.
    await publishDraft(draft, to).catch((error) => {
      throw hasCode(error, "EEXIST") ? taken(to) : error;
    });
    // Windows and some network file systems cannot flush a folder.
    await persist(dirname(to), "r").catch((error) => {
      if (!hasCode(error, "EPERM", "EACCES", "EISDIR", "EINVAL", "ENOTSUP")) throw error;
    });
    return { ...copied, bytes: size, schema };
  } catch (error) {
    if (error instanceof BackupError) throw error;
    throw new BackupError(`Cannot copy ${from} to ${to}: ${(error as Error).message}.`, { cause: error });
  } finally {
    for (const companion of COMPANIONS) await rm(draft + companion, { force: true });
  }
}

/** @throws BackupError that says what to do instead. */
export function mustBeFile(storage: Storage, store: string): void {
  const { backup, can, show } = driverIn(storage, store);
  if (can.file) return;
  throw new BackupError(
    `Cannot back up or restore ${show(store)}: pylota-webhooks does that only for files. ${backup}`,
  );
}

async function refuseTaken(path: string): Promise<void> {
  try {
    await lstat(path);
  } catch (error) {
    if (hasCode(error, "ENOENT")) return;
    throw new BackupError(`Cannot write ${path}: ${(error as Error).message}.`, { cause: error });
  }
  throw taken(path);
}

async function mustExist(path: string): Promise<void> {
  const found = await stat(path).catch(() => null);
  if (!found?.isFile()) {
    throw new BackupError(
      `Cannot read ${path}: there is no such file. Check the path. A service's store is PM_STORE, or else in the folder where it runs.`,
    );
  }
}

/** Waits until the disk has it. Windows flushes only a file that is open for writing. */
async function persist(path: string, flags: "r" | "r+"): Promise<void> {
  await using file = await open(path, flags);
  await file.sync();
}

const taken = (path: string) =>
  new BackupError(
    `Cannot write ${path}: it exists already, and nothing is ever overwritten. Choose another name.`,
  );
