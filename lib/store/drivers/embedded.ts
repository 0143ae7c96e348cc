/** What the drivers of an embedded store have in common, whichever runtime opens it. */
import { IN_PROCESS, type StoreDriver } from "./driver.ts";

type Description = Omit<StoreDriver, "open" | "explain">;

/**
 * About 3,000 years. A service on Deno stores a row's expiry time this much later, so that only the service removes the
 * row.
 */
export const EXPIRY_OFFSET_MS: number = 1e14;

/** Ten bytes in hex: the version of a file's row, and two zeros. */
export const versionstampOf = (version: number): string => version.toString(16).padStart(16, "0") + "0000";

/** A file in Deno KV's format. */
export const FILE_STORE: Description = {
  name: "file",
  form: "a file",
  // A file takes one commit at a time.
  can: { commitsInFlight: 1, queue: true, lasting: true, file: true, jobShards: 8, heartbeats: IN_PROCESS },
  takes: () => true,
  fault: () => null,
  show: (path) => path,
};

export const MEMORY_STORE: Description = {
  ...FILE_STORE,
  name: "memory",
  form: ":memory:",
  can: { ...FILE_STORE.can, lasting: false, file: false },
  backup: "It ends with its process.",
  takes: (path) => path === ":memory:",
};
