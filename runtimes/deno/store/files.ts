/** Files that hold events, secrets or keys. Nobody but the service's user may read them. */
import { Buffer } from "node:buffer";
import { dirname } from "node:path";
import type { Ports } from "../../../lib/runtime/ports.ts";
import type { Files } from "../../../lib/store/storage.ts";
import { diskRoom } from "../../shared/disk.ts";

/** To make such a file with. The umask cannot widen it. */
export const PRIVATE_MODE = 0o600;
/** Only the service's user may look into the folder. */
export const FOLDER_MODE = 0o700;

/** Takes from a file what it gives others: it may be older than this rule. One that is not there, or is another user's, stays as it is. */
export async function makePrivate(path: string): Promise<void> {
  try {
    const { mode } = await Deno.stat(path);
    if (mode !== null && (mode & 0o177) !== 0) await Deno.chmod(path, PRIVATE_MODE);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound || error instanceof Deno.errors.PermissionDenied)) {
      throw error;
    }
  }
}

/**
 * @param path the file of the store.
 * @returns undefined without `--allow-sys=statfs`: Deno would ask the person at its terminal, and wait.
 */
export function diskOf(path: string): Ports["disk"] {
  const mayAsk = Deno.permissions.querySync({ name: "sys", kind: "statfs" }).state === "granted";
  return mayAsk ? () => diskRoom(path) : undefined;
}

export const files: Files = {
  async readPrivate(path) {
    try {
      await makePrivate(path);
      return await Deno.readTextFile(path);
    } catch (error) {
      if (error instanceof Deno.errors.NotFound) return null;
      throw error;
    }
  },
  // Writes the file whole under a name of its own, then links it. Whoever links first wins.
  async createPrivate(path, text, random) {
    await Deno.mkdir(dirname(path), { recursive: true, mode: FOLDER_MODE });
    const draft = `${path}.${Buffer.from(random.bytes(8)).toString("hex")}`;
    await Deno.writeTextFile(draft, text, { mode: PRIVATE_MODE, createNew: true });
    try {
      await Deno.link(draft, path);
      return true;
    } catch (error) {
      if (!(error instanceof Deno.errors.AlreadyExists)) throw error;
      return false;
    } finally {
      await Deno.remove(draft);
    }
  },
  disk(path) {
    const room = diskOf(path);
    return room === undefined ? { unknown: "deno_needs_allow_sys_statfs" } : { room };
  },
};
