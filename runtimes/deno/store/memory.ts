/** A store in this process's memory, for tests. Each one opened is new, and it ends with its process. */
import { MAX_CHECKS_PER_COMMIT } from "../../../lib/limits.ts";
import { IN_PROCESS, type StoreDriver } from "../../../lib/store/drivers/driver.ts";

const PATH = ":memory:";

export const memory: StoreDriver = {
  name: "memory",
  form: PATH,
  can: { commitsInFlight: 1, queue: true, lasting: false, file: false, jobShards: 8, heartbeats: IN_PROCESS },
  backup: "It ends with its process.",
  takes: (path) => path === PATH,
  fault: () => null,
  show: (path) => path,
  open: async (path) => ({ kv: await Deno.openKv(path), checks: MAX_CHECKS_PER_COMMIT }),
  explain: (_, reason) =>
    `Cannot open the store: ${reason}. Start with --unstable-kv, or name a file as the store.`,
};
