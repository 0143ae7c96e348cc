/**
 * The code of earlier commits. A commit never changes, so all tests share one copy in the cache, and Deno compiles its
 * modules once. Tests must not write there.
 */
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { unpackCommit } from "../../bench/snapshots.ts";
import { cacheFolder } from "../../tools/test/cache.ts";

/** @returns the folder, with a closing slash */
export const checkoutOf = (commit: string): Promise<string> =>
  keptFolder(`checkouts/${commit}`, (folder) => unpackCommit(commit, folder));

/** A folder of the cache, which appears whole or not at all. @param create creates the folder at the given path */
export async function keptFolder(name: string, create: (folder: string) => Promise<void>): Promise<string> {
  const folder = join(cacheFolder(), name);
  if (existsSync(folder)) return `${folder}/`;
  mkdirSync(dirname(folder), { recursive: true });
  const scratch = mkdtempSync(`${folder}.`);
  try {
    await create(`${scratch}/new`);
    renameSync(`${scratch}/new`, folder);
  } catch (error) {
    if (!existsSync(folder)) throw error; // or another test has been faster
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
  return `${folder}/`;
}
