/** Reads the primary directly, so that the accounting does not depend on the instances that it judges. */
import type { EventKey } from "../../../lib/ids.ts";
import { eventRowOf } from "../../../lib/store/events/event_row.ts";
import type { Prefix } from "../../../lib/store/key.ts";
import type { Kv, KvEntry } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import { TYPE } from "../process/support/api.ts";
import type { StoredEvent } from "./accounting.ts";

const rowsOf = (kv: Kv, prefix: Prefix<unknown>): Promise<KvEntry<unknown>[]> =>
  Array.fromAsync(kv.list({ prefix }, { batchSize: 500 }));

export async function storedEvents(kv: Kv): Promise<StoredEvent[]> {
  const decoder = new TextDecoder();
  return (await rowsOf(kv, eventKeys.events())).flatMap(({ key, value }) => {
    const row = eventRowOf(key[1] as EventKey, value)!;
    if (row.type !== TYPE) return [];
    const { id, sequence, data } = JSON.parse(decoder.decode(row.body as Uint8Array));
    return { n: data.n, id, sequence };
  });
}

/** Every row that stands for an unfinished delivery, as a line of JSON. */
export async function pendingRows(kv: Kv): Promise<string[]> {
  const prefixes = [jobKeys.jobs(), jobKeys.parkedAll(), jobKeys.deadLetters(), orderKeys.places()];
  const rows = await Promise.all(prefixes.map((prefix) => rowsOf(kv, prefix)));
  return rows.flat().map(({ key, value }) => JSON.stringify({ key, value }));
}
