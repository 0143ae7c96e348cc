/** A store in this process's memory, for tests. Each one opened is new, and it ends with its process. */
import type { StoreDriver } from "../../../lib/store/drivers/driver.ts";
import { MEMORY_STORE } from "../../../lib/store/drivers/embedded.ts";
import { MAX_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";

export const memory: StoreDriver = {
  ...MEMORY_STORE,
  open: async (path) => ({ kv: await Deno.openKv(path), checks: MAX_CHECKS_PER_COMMIT }),
  explain: (_, reason) =>
    `Cannot open the store: ${reason}. Start with --unstable-kv, or name a file as the store.`,
};
