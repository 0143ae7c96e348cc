/**
 * The stores that only Deno can open: a KV Connect URL, and Deno Deploy's own. Node recognises them in order to
 * refuse them, so that neither becomes the name of a new, empty file. No message repeats the URL, which may hold
 * credentials.
 */
import type { StoreDriver } from "../../../lib/store/drivers/driver.ts";
import { KV_CONNECT } from "../../../lib/store/drivers/kv_connect.ts";

const PLATFORM = "platform";

const kindOf = (path: string): string => path === PLATFORM ? "Deno Deploy's store" : "a KV Connect URL";

const refusal = (path: string): string =>
  `names ${kindOf(path)}, which only Deno can open. Keep running on Deno, or stop the service and copy the ` +
  "store on Deno, with its KV Connect URL and DENO_KV_ACCESS_TOKEN: " +
  "deno task pylota-webhooks store copy --from URL --to ./data/pm.db (or --to postgres://…). Then set PM_STORE to the copy.";

export const denoOnly: StoreDriver = {
  name: "remote",
  form: "on Deno, a KV Connect URL",
  can: KV_CONNECT,
  backup: "Back it up on its server.",
  takes: (path) => path === PLATFORM || /^\s*https?:\/\//i.test(path),
  fault: refusal,
  show: kindOf,
  open: () => Promise.reject(new Error("Node has no KV Connect client")),
  explain: (path) => `Cannot open the store: PM_STORE ${refusal(path)}`,
};
