/** A Deno KV on another machine, reached by its URL over KV Connect. */
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import type { StoreDriver } from "../../../lib/store/drivers/driver.ts";
import { connect, KV_CONNECT } from "../../../lib/store/drivers/kv_connect.ts";
import { openReopening } from "../../../lib/store/drivers/reopening_client.ts";
import { StoreError } from "../../../lib/store/faults/store_fault.ts";
import { markUndecodable } from "./undecodable.ts";
import { KV_TOKEN_NAME } from "../environment.ts";

const FORM = "a URL such as https://kv.example.com/connect";
/** `Deno.openKv` has no deadline of its own. */
const OPEN_TIMEOUT_MS = 10 * SECOND_MS;
/** Deno's words for a server that is down, overloaded or behind a proxy that misses it. */
const UNREACHABLE = /: failed to connect to '|' responded with status (5\d\d|408|429) /;
/** It was reached, but its TLS is wrong or absent. */
const BAD_TLS = /invalid peer certificate|received corrupt message|received fatal alert/;

export const remote: StoreDriver = {
  name: "remote",
  form: FORM,
  can: KV_CONNECT,
  needs: [KV_TOKEN_NAME],
  backup: "Back it up on its server.",
  takes: (path) => /^https?:\/\//.test(path),
  fault: (path) => URL.canParse(path) ? null : `must be ${FORM}`,
  show: (path) => new URL(path).host,
  async open(path, ports) {
    if (ports.credential === undefined) return await connect(await openKv(path, ports.timers), ports);
    const { client, refused } = await openReopening((token) => {
      Deno.env.set(KV_TOKEN_NAME, token); // `Deno.openKv` reads it there
      return openKv(path, ports.timers);
    }, ports.credential);
    return await connect(client, ports, refused);
  },
  explain(path, reason, error) {
    const { host } = new URL(path);
    const detail = error instanceof StoreError && error.cause instanceof Error ? error.cause.message : reason;
    // Deno quotes the URL, which may hold credentials.
    const shown = detail.replaceAll(new URL(path).href, host).replaceAll(path, host);
    return `Cannot open the remote store ${host}: ${shown}. Check its URL and DENO_KV_ACCESS_TOKEN.`;
  },
};

/** @throws StoreError `unanswered` when the server is away */
async function openKv(url: string, timers: Timers): Promise<Deno.Kv> {
  const opening = Deno.openKv(url).catch((error: Error) => {
    const away = UNREACHABLE.test(error.message) && !BAD_TLS.test(error.message);
    throw away ? new StoreError("unanswered", { cause: error }) : error;
  });
  const kv = await inTime<Deno.Kv | null>(opening, OPEN_TIMEOUT_MS, null, timers);
  if (kv !== null) return markUndecodable(kv);
  opening.then((late) => late.close(), () => {});
  throw new StoreError("unanswered", { cause: new Error(`no response in ${OPEN_TIMEOUT_MS / SECOND_MS} s`) });
}
