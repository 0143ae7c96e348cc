/**
 * Takes the expiry of a file's rows away from Deno KV, which deletes by the machine's clock (K1). A row's expiry time is
 * stored `EXPIRY_OFFSET_MS` late, so Deno KV never reaches it. SQLite's index of those times finds the rows that are due.
 */
import { Buffer } from "node:buffer";
import { DatabaseSync } from "node:sqlite";
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { ExpiryClock, StorePorts } from "../../../lib/store/drivers/driver.ts";
import { EXPIRY_OFFSET_MS, versionstampOf } from "../../../lib/store/drivers/embedded.ts";
import { decodeKey } from "../../../lib/store/drivers/key_bytes.ts";
import { Repeater } from "../../../lib/store/drivers/repeater.ts";
import { type Check, MAX_CHECKS_PER_COMMIT, MAX_COMMIT_KEY_BYTES } from "../../../lib/store/kv.ts";

const DUE = `select k, version from kv where expiration_ms between ? and ? limit ${MAX_CHECKS_PER_COMMIT}`;

/** Changes `kv` until it is closed. */
export function deferExpiry(
  kv: Deno.Kv,
  path: string,
  clock: ExpiryClock,
  ports: StorePorts,
): void {
  const begin = kv.atomic.bind(kv), close = kv.close.bind(kv);
  kv.atomic = () => {
    const operation = begin(), set = operation.set.bind(operation);
    const offsetMs = EXPIRY_OFFSET_MS + clock.now() - ports.now();
    const setDeferred: typeof set = (key, value, options) =>
      set(key, value, options?.expireIn === undefined ? options : { expireIn: options.expireIn + offsetMs });
    operation.set = setDeferred; // V8 would pretenure a function literal here, and with it each commit's rows.
    return operation;
  };
  const repeater = new Repeater(ports, MINUTE_MS, MINUTE_MS, async () => {
    const due = dueRows(path, clock.horizon());
    if (due.length === 0) return MINUTE_MS;
    const operation = begin().check(...due);
    for (const { key } of due) operation.delete(key);
    return (await operation.commit()).ok ? 0 : MINUTE_MS;
  });
  kv.close = () => {
    repeater.close();
    close();
  };
}

/** As many rows as one commit can check and delete. */
function dueRows(path: string, horizon: number): Check[] {
  using database = new DatabaseSync(path, { readOnly: true });
  const rows = database.prepare(DUE).all(EXPIRY_OFFSET_MS, EXPIRY_OFFSET_MS + horizon) as {
    k: Uint8Array;
    version: number;
  }[];
  let keyBytes = 0;
  return rows.filter(({ k }) => (keyBytes += 2 * k.length) <= MAX_COMMIT_KEY_BYTES)
    .map(({ k, version }) => ({ key: decodeKey(Buffer.from(k)), versionstamp: versionstampOf(version) }));
}
