/** The stores that Deno can open. A new kind of store is one line in this list. */
import { postgresDriver } from "../../../lib/store/drivers/postgres/driver.ts";
import type { Storage } from "../../../lib/store/storage.ts";
import { endOfTurn } from "../../shared/end_of_turn.ts";
import { sockets } from "../sockets.ts";
import { file } from "./file.ts";
import { files } from "./files.ts";
import { memory } from "./memory.ts";
import { platform } from "./platform.ts";
import { remote } from "./remote.ts";

export const storage: Storage = {
  drivers: [
    file, // first, for any text may name one
    memory,
    platform,
    remote,
    postgresDriver(sockets, endOfTurn),
  ],
  files,
};
