/** The store of an engine: the SQLite storage of its own Durable Object. */
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { DiskRoom } from "../../../lib/runtime/ports.ts";
import type { StoreDriver } from "../../../lib/store/drivers/driver.ts";
import { MAX_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";
import { MAX_HEARTBEAT_MS } from "../../../lib/store/versions/schema.ts";
import { MAX_STORAGE_BYTES } from "../platform.ts";
import { ObjectKv } from "./kv.ts";
import type { Table } from "./table.ts";

export const OBJECT_STORE = "durable-object";

/** Events may not fill the rest: a full object could neither record attempts nor run retention. */
const USABLE_BYTES = 0.95 * MAX_STORAGE_BYTES;

/** Never 0, which would mean a store that refuses writes by itself. */
const roomOf = (usedBytes: number): DiskRoom => ({
  free: Math.max(1, USABLE_BYTES - usedBytes),
  size: USABLE_BYTES,
});

export const objectDriver = (table: Table): StoreDriver => ({
  name: "durable_object",
  form: OBJECT_STORE,
  can: {
    commitsInFlight: 1,
    queue: false,
    lasting: true,
    file: false,
    jobShards: 1,
    // Each is a row that is billed. Nobody waits for them: see `endEarlierInstances`.
    heartbeats: { everyMs: MAX_HEARTBEAT_MS, deadAfterMs: MINUTE_MS },
  },
  takes: (path) => path === OBJECT_STORE,
  fault: () => null,
  show: (path) => path,
  open: async (_path, ports) => ({
    kv: new ObjectKv(table, { timers: ports.timers, now: () => (table.expiryClock ?? ports).now() }),
    checks: MAX_CHECKS_PER_COMMIT,
    expireBy: (clock) => void (table.expiryClock = clock),
    room: async () => roomOf(table.storage.sql.databaseSize),
  }),
  explain: (_path, reason) => `Cannot open the Durable Object's storage: ${reason}`,
});
