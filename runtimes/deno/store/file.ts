/** A Deno KV file on this machine. Several processes may share it. */
import { MAX_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";
import { patient } from "../../../lib/store/faults/patience.ts";
import { createStoreFile, makePrivate } from "../../shared/files.ts";
import type { StoreDriver } from "../../../lib/store/drivers/driver.ts";
import { FILE_STORE } from "../../../lib/store/drivers/embedded.ts";
import { markUndecodable } from "./undecodable.ts";
import { deferExpiry } from "./deferred_expiry.ts";

export const file: StoreDriver = {
  ...FILE_STORE,
  async open(path, ports) {
    await createStoreFile(path);
    const kv = await Deno.openKv(path);
    const reader = await Deno.openKv(path).catch((error) => (kv.close(), Promise.reject(error)));
    for (const beside of ["", "-wal", "-shm"]) await makePrivate(path + beside);
    return {
      kv: markUndecodable(readApart(patient(kv, ports.timers), reader)),
      checks: MAX_CHECKS_PER_COMMIT,
      takeOverExpiry: (clock) => deferExpiry(kv, path, clock, ports),
    };
  },
  explain: (path, reason) =>
    `Cannot open the store file ${path}: ${reason}. Check that it is a Deno KV file in a folder ` +
    "this user may write to, and that the process was started with --allow-read and --allow-write for it.",
};

/**
 * Gives reads a connection of their own. A connection does one thing at a time, so a read would wait for the
 * commits before it, fsync included. On its own connection it waits for none and still sees every commit that
 * was answered.
 */
function readApart(kv: Deno.Kv, reader: Deno.Kv): Deno.Kv {
  kv.get = reader.get.bind(reader);
  kv.getMany = reader.getMany.bind(reader);
  kv.list = reader.list.bind(reader);
  const close = kv.close.bind(kv);
  kv.close = () => {
    reader.close();
    close();
  };
  return kv;
}
