/** Opens Deno's stores outside a service. */
import { realClock, realIds, realNow, realRandom, realTimers } from "../../lib/runtime/ports.ts";
import type { StoreDriver, StorePorts } from "../../lib/store/drivers/driver.ts";
import { driverIn, type OpenedStore, openStoreIn } from "../../lib/store/open_store.ts";
import { storage } from "../../runtimes/deno/store/storage.ts";

/** The driver for a value of `PM_STORE`. */
export const driverOf = (path: string): StoreDriver => driverIn(storage, path);

const realPorts = (): StorePorts => ({
  timers: realTimers,
  now: realNow,
  clock: realClock,
  ids: realIds(),
  random: realRandom,
});

/** @param path a value of `PM_STORE` @throws OpenStoreError */
export const openStore = (path: string, ports: StorePorts = realPorts()): Promise<OpenedStore> =>
  openStoreIn(storage, path, ports);
