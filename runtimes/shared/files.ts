/** Files that hold events, secrets or keys. Nobody but the service's user may read them. */
import { closeSync, openSync, readSync, statSync } from "node:fs";
import { chmod, link, mkdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import type { Files } from "../../lib/store/storage.ts";
import { diskRoom } from "./disk.ts";

/** To create such a file with. The umask cannot widen it. */
export const PRIVATE_MODE = 0o600;
/** Only the service's user may look into the folder. */
export const FOLDER_MODE = 0o700;

/** Whether the system refused a call with one of these codes: `ENOENT`, `EEXIST`. */
export const hasCode = (error: unknown, ...codes: string[]): boolean =>
  codes.includes((error as { code?: string } | null)?.code ?? "");

/** False only if it is known to be missing: whoever opens it next reports any other fault, with its cause. */
export const exists = (path: string): Promise<boolean> =>
  stat(path).then(() => true, (error) => !hasCode(error, "ENOENT", "ENOTDIR"));

/**
 * Takes from a file what it gives others: it may be older than this rule. One that is missing, or is another
 * user's, stays as it is.
 */
export async function makePrivate(path: string): Promise<void> {
  try {
    if (((await stat(path)).mode & 0o177) !== 0) await chmod(path, PRIVATE_MODE);
  } catch (error) {
    if (!hasCode(error, "ENOENT", "EPERM", "EACCES")) throw error;
  }
}

/**
 * Creates a store's file and its folder, unless they exist. A new file is private from its first byte on, and SQLite
 * creates the files beside it alike. An existing one is not opened: closing it would end this process's locks on it.
 */
export async function createStoreFile(path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: FOLDER_MODE });
  try {
    await writeFile(path, "", { flag: "wx", mode: PRIVATE_MODE });
  } catch (error) {
    if (!hasCode(error, "EEXIST")) throw error;
  }
}

/**
 * Gives a finished draft its name, and never overwrites a file. The caller removes the draft, if it is still there.
 * @throws EEXIST when the name is taken
 */
export async function publishDraft(draft: string, path: string): Promise<void> {
  try {
    await link(draft, path);
  } catch (error) {
    if (hasCode(error, "EEXIST")) throw error;
    // FAT, exFAT and many network shares have no hard links, and each system says so with another code.
    await writeFile(path, "", { flag: "wx", mode: PRIVATE_MODE });
    await rename(draft, path).catch(async (cause) => {
      await rm(path);
      throw cause;
    });
  }
}

export const files: Files = {
  isFile(path) {
    try {
      return statSync(path).isFile();
    } catch {
      return false;
    }
  },
  readStart(path, maxBytes) {
    const file = openSync(path, "r"), bytes = new Uint8Array(maxBytes);
    try {
      let length = 0;
      for (let read = -1; read !== 0 && length < maxBytes; length += read) {
        read = readSync(file, bytes, length, maxBytes - length, null);
      }
      return bytes.subarray(0, length);
    } finally {
      closeSync(file);
    }
  },
  async readPrivate(path) {
    try {
      await makePrivate(path);
      return await readFile(path, "utf8");
    } catch (error) {
      if (hasCode(error, "ENOENT")) return null;
      throw error;
    }
  },
  // Writes the file whole under a name of its own, then links it. Whoever links first wins.
  async createPrivate(path, text, random) {
    await mkdir(dirname(path), { recursive: true, mode: FOLDER_MODE });
    const draft = `${path}.${random.bytes(8).toHex()}`;
    await writeFile(draft, text, { flag: "wx", mode: PRIVATE_MODE });
    try {
      await publishDraft(draft, path);
      return true;
    } catch (error) {
      if (!hasCode(error, "EEXIST")) throw error;
      return false;
    } finally {
      await rm(draft, { force: true });
    }
  },
  remove: (path) => rm(path, { force: true }),
  disk: (path) => ({ room: () => diskRoom(path) }),
};
