/** Whether a store may be imported into: a service has at most been started on it, and been given API keys. */
import type { Id } from "../../ids.ts";
import type { Kv, KvEntry, KvListSelector } from "../kv.ts";
import { consoleKeys } from "../rows/console.ts";
import { controlKeys } from "../rows/control.ts";
import { rejectionKeys } from "../rows/rejections.ts";
import { searchKeys } from "../rows/search.ts";
import { storeKeys } from "../rows/store.ts";
import { staysBehind } from "./page.ts";

/** What such a store may hold, by the first part of the key. An import deletes all of it. */
const DISPOSABLE: readonly unknown[] = [
  controlKeys.apiKey(""),
  controlKeys.apiKeyById("" as Id<"key">),
  controlKeys.apiKeysOfScope(""),
  controlKeys.auditOf({ level: "platform" }),
  controlKeys.auditDetailsOf({ level: "platform" }),
  controlKeys.requests(),
  ...controlKeys.idempotencyFamilies(),
  consoleKeys.session(""),
  consoleKeys.signIns(),
  consoleKeys.backlogSample(),
  rejectionKeys.shard(0),
  searchKeys.state(),
  storeKeys.retention(),
].map(([family]) => family);

export const isEmpty = (kv: Kv): Promise<boolean> => holdsOnly(kv, DISPOSABLE);

/** Whether no service has worked on the store yet. A service writes the row of retention in its first minute. */
export const isUnused = (kv: Kv): Promise<boolean> => holdsOnly(kv, [storeKeys.retention()[0]]);

/** Reads one row of each family, up to the first that holds data. */
async function holdsOnly(kv: Kv, families: readonly unknown[]): Promise<boolean> {
  const prefix = storeKeys.all();
  for (let rest: KvListSelector = { prefix };;) {
    const [row]: KvEntry<unknown>[] = await Array.fromAsync(kv.list(rest, { limit: 1 }));
    if (row === undefined) return true;
    if (!staysBehind(row.key) && !families.includes(row.key[0])) return false;
    rest = { prefix, start: storeKeys.behindFamily(row.key[0] as string) };
  }
}
