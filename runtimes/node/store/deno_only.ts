/**
 * The stores that only Deno can open: a KV Connect URL, and Deno Deploy's own. Node recognises them in order to
 * refuse them, so that neither becomes the name of a new, empty file. No message repeats the URL, which may hold
 * credentials.
 */
import type { StoreDriver } from "../../../lib/store/drivers/driver.ts";
import { KV_CONNECT } from "../../../lib/store/drivers/kv_connect.ts";

const PLATFORM = "platform";

const kindOf = (path: string): string => path === PLATFORM ? "Deno Deploy's store" : "a KV Connect URL";

function refusal(path: string): string {
  const from = path === PLATFORM ? "the database's KV Connect URL" : "that URL";
  return `names ${
    kindOf(path)
  }, which only Deno can open. Run the service on Deno, or stop it and copy the ` +
    "store on Deno, with DENO_KV_ACCESS_TOKEN set: deno task pmail store copy --from URL --to ./data/pm.db " +
    `(URL is ${from}; --to also takes a postgres:// URL). Then name the copy in PM_STORE.`;
}

export const denoOnly: StoreDriver = {
  name: "remote",
  form: "on Deno, a KV Connect URL",
  can: KV_CONNECT,
  backup: "Whoever runs its server backs it up there.",
  takes: (path) => path === PLATFORM || /^\s*https?:\/\//i.test(path),
  fault: refusal,
  show: kindOf,
  open: () => Promise.reject(new Error("Node has no KV Connect client")),
  explain: (path) => `Cannot open the store: PM_STORE ${refusal(path)}`,
};
