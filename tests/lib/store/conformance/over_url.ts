import { openStore } from "../../../support/deno_store.ts";
import { startKvConnect } from "../../../support/kv_connect/server.ts";
import type { Subject } from "../kv_conformance.ts";

/** Opens a store behind a KV Connect server of its own. */
export const overUrl = (engine: "memory" | "official"): Subject["open"] => (_, after) =>
  openStore(after.use(startKvConnect({ engine })).url);
