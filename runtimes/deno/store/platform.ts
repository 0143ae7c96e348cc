/** The store that Deno Deploy gives an application. It is reached over KV Connect. */
import type { StoreDriver } from "../../../lib/store/drivers/driver.ts";
import { connect, KV_CONNECT } from "../../../lib/store/drivers/kv_connect.ts";
import { MAX_HEARTBEAT_MS } from "../../../lib/store/versions/schema.ts";
import { markUndecodable } from "./undecodable.ts";

const PATH = "platform";

export const platform: StoreDriver = {
  name: "platform",
  form: PATH,
  // Each sign of life is billed, and an idle instance is ended after seconds anyway.
  can: { ...KV_CONNECT, heartbeats: { everyMs: MAX_HEARTBEAT_MS, deadAfterMs: 3 * MAX_HEARTBEAT_MS } },
  backup: "Deno Deploy backs it up.",
  takes: (path) => path === PATH,
  fault: () => null,
  show: (path) => path,
  open: async (_, ports) => await connect(markUndecodable(await Deno.openKv()), ports),
  explain: (_, reason) =>
    `Cannot open the store: ${reason}. Start with --unstable-kv, or name a file as the store.`,
};
