/** The stores that Node can open. A new kind of store is one line in this list. */
import type { DiskRoom } from "../../../lib/runtime/ports.ts";
import { postgresDriver } from "../../../lib/store/drivers/postgres/driver.ts";
import type { Storage } from "../../../lib/store/storage.ts";
import { diskRoom } from "../../shared/disk.ts";
import { files } from "../../shared/files.ts";
import { endOfTurn } from "../../shared/end_of_turn.ts";
import { sockets } from "../sockets.ts";
import { denoOnly } from "./deno_only.ts";
import { file, memory } from "./drivers.ts";
import { SqliteKv } from "./kv.ts";

export const storage: Storage = {
  drivers: [
    file, // first, because any text may name one
    memory,
    denoOnly,
    postgresDriver(sockets, endOfTurn),
  ],
  files: { ...files, disk: (path) => ({ room: () => roomOnDisk(path) }) },
};

/** A service has the store open, so its reader thread counts the file's free pages (L1). */
function roomOnDisk(path: string): Promise<DiskRoom> {
  const kv = SqliteKv.openOn(path);
  return kv === undefined ? diskRoom(path) : diskRoom(path, () => kv.freeBytes());
}
