/** Whether a store may be imported into: a service has at most been started on it, and been given API keys. */
import type { Id } from "../../ids.ts";
import { staysBehind } from "../copy.ts";
import type { Kv, KvEntry, KvListSelector } from "../kv.ts";
import { consoleKeys } from "../rows/console.ts";
import { controlKeys } from "../rows/control.ts";
import { searchKeys } from "../rows/search.ts";
import { storeKeys } from "../rows/store.ts";

/** What such a store may hold, by the first part of the key. An import deletes all of it. */
const DISPOSABLE: readonly unknown[] = [
  controlKeys.apiKey(""),
  controlKeys.apiKeyById("" as Id<"key">),
  controlKeys.apiKeysOfScope(""),
  controlKeys.auditOf({ level: "platform" }),
  controlKeys.requests(),
  ...controlKeys.idempotencyFamilies(),
  consoleKeys.session(""),
  consoleKeys.backlogSample(),
  searchKeys.state(),
  storeKeys.retention(),
].map(([family]) => family);

/** Reads one row of each family, up to the first that holds data. */
export async function isEmpty(kv: Kv): Promise<boolean> {
  const prefix = storeKeys.all();
  for (let rest: KvListSelector = { prefix };;) {
    const [row]: KvEntry<unknown>[] = await Array.fromAsync(kv.list(rest, { limit: 1 }));
    if (row === undefined) return true;
    if (!staysBehind(row.key) && !DISPOSABLE.includes(row.key[0])) return false;
    rest = { prefix, start: storeKeys.behindFamily(row.key[0] as string) };
  }
}
