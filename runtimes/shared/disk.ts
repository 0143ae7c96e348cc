/**
 * How much room the disk of a store's file has.
 *
 * The file of a store does not shrink by itself. What is deleted leaves free pages in it, which new rows take. So these pages are room, too.
 */
import { statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { DISK_LOW_SHARE } from "../../actors/outbox/storage/limits.ts";
import type { DiskRoom } from "../../lib/runtime/ports.ts";

/** With so much free the pages inside the file change nothing. */
const PLENTY_SHARE = 2 * DISK_LOW_SHARE;

/**
 * @param path the file of the store
 * @param freeInFile reads `freeBytesOf` that file
 */
export async function diskRoom(
  path: string,
  freeInFile: (path: string) => number | Promise<number> = freePages,
): Promise<DiskRoom> {
  const { bsize, blocks, bfree, bavail } = await statfs(dirname(path));
  // As `df` counts: what is kept for root is no part of the disk.
  const free = bavail * bsize, size = (blocks - bfree + bavail) * bsize;
  // On a full disk the free pages do not help: SQLite writes its log first.
  return { size, free: free > 0 && free < PLENTY_SHARE * size ? free + await freeInFile(path) : free };
}

/**
 * Bytes of the pages that nothing is on. SQLite has to be asked, in this very process: whoever opens and closes the file by other means
 * takes away the locks that SQLite has on it.
 */
function freePages(path: string): number {
  using db = new DatabaseSync(path, { readOnly: true });
  return freeBytesOf(db);
}

/** Bytes of a database's unused pages. */
export function freeBytesOf(db: DatabaseSync): number {
  const pragma = (name: string): number => Object.values(db.prepare(`PRAGMA ${name}`).get()!)[0] as number;
  return pragma("freelist_count") * pragma("page_size");
}
