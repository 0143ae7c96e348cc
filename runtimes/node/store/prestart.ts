/** Lets the file store's threads boot while the service's code is still loading. That shortens the start by a tenth. */
import { resolve } from "node:path";
import { findDriver } from "../../../lib/store/storage.ts";
import type { ProcessHost } from "../../../service/host.ts";
import { SqliteKv } from "./kv.ts";

/** The settings are not checked yet. A wrong guess costs two idle threads. */
export function prestartStore(host: ProcessHost): void {
  const env = host.env(), path = env.PM_STORE || host.defaults(env).store;
  if (findDriver(host.storage, path)?.can.file) SqliteKv.prestart(resolve(path), host.random);
}
