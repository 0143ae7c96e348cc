/** The stores that Deno can open. A new kind of store is one line in this list. */
import { realClock, realIds, realNow, realRandom, realTimers } from "../../../lib/runtime/ports.ts";
import type { StoreDriver, StorePorts } from "../../../lib/store/drivers/driver.ts";
import { postgresDriver } from "../../../lib/store/drivers/postgres/driver.ts";
import { driverIn, type OpenedStore, openStoreIn } from "../../../lib/store/open_store.ts";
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

/** The driver for a value of `PM_STORE`. */
export const driverOf = (path: string): StoreDriver => driverIn(storage, path);

const realPorts = (): StorePorts => ({
  timers: realTimers,
  now: realNow,
  clock: realClock,
  ids: realIds(),
  random: realRandom,
});

/** For a command, outside the service. @param path `PM_STORE`. Throws `OpenStoreError`. */
export const openStore = (path: string, ports: StorePorts = realPorts()): Promise<OpenedStore> =>
  openStoreIn(storage, path, ports);
