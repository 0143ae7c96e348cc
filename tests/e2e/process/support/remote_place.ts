/** Where a service runs whose store is behind a URL. */
import { type KvConnect, type KvConnectOptions, startKvConnect } from "../../../support/kv_connect/server.ts";
import type { Env } from "./process.ts";
import { freePort } from "../../../support/free_port.ts";

const secret = (fill: number) => btoa(String.fromCharCode(...new Uint8Array(32).fill(fill)));

/** Several processes on several machines share such a store, so its secrets are set. */
export const SECRETS: Env = {
  PM_MASTER_KEY: secret(1),
  PM_KEY_PEPPER: secret(2),
  PM_HASH_KEY: secret(3),
};

export interface RemotePlace extends AsyncDisposable {
  store: KvConnect;
  env: Env;
}

export function makeRemotePlace(more: Env = {}, options: KvConnectOptions = {}): RemotePlace {
  const store = startKvConnect(options);
  return {
    store,
    env: { PM_PORT: String(freePort()), PM_LOG: "warn", ...store.env, ...SECRETS, ...more },
    [Symbol.asyncDispose]: () => store.stop(),
  };
}
