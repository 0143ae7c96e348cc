/** A Deno KV on another machine, reached by its URL over KV Connect. */
import type { StoreDriver } from "../../../lib/store/drivers/driver.ts";
import { connect, KV_CONNECT } from "../../../lib/store/drivers/kv_connect.ts";

const FORM = "a URL such as https://kv.example.com/connect";

export const remote: StoreDriver = {
  name: "remote",
  form: FORM,
  can: KV_CONNECT,
  needs: ["DENO_KV_ACCESS_TOKEN"],
  backup: "Whoever runs its server backs it up there.",
  takes: (path) => /^https?:\/\//.test(path),
  fault: (path) => URL.canParse(path) ? null : `must be ${FORM}`,
  show: (path) => new URL(path).host,
  open: async (path, ports) => await connect(await Deno.openKv(path), ports),
  explain: (path, reason) =>
    `Cannot open the remote store ${new URL(path).host}: ${reason}. ` +
    "Check its URL and DENO_KV_ACCESS_TOKEN.",
};
