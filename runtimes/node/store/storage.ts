/** The stores that Node can open. A new kind of store is one line in this list. */
import { resolve } from "node:path";
import { postgresDriver } from "../../../lib/store/drivers/postgres.ts";
import type { Storage } from "../../../lib/store/storage.ts";
import { diskRoom } from "../../shared/disk.ts";
import { files } from "../../shared/files.ts";
import { sockets } from "../sockets.ts";
import { denoOnly } from "./deno_only.ts";
import { file, memory } from "./drivers.ts";
import { StoreThread } from "./store_thread.ts";

export const storage: Storage = {
  drivers: [
    file, // first, because any text may name one
    memory,
    denoOnly,
    postgresDriver(sockets),
  ],
  files: { ...files, disk: (path) => ({ room: () => diskRoom(path, freeBytesInThread) }) },
};

/** Only a disk that is nearly full is asked this, so a thread is started for each question. */
async function freeBytesInThread(path: string): Promise<number> {
  const thread = new StoreThread({ path: resolve(path), writerId: 0, readOnly: true });
  try {
    return await thread.call("freeBytes", null);
  } finally {
    thread.close();
  }
}
