/**
 * Checks what the heads of ordered lines wait for. A blocked owner then need not wait until the scan of all events has
 * come that far, and a head is also found when its event is gone.
 */
import { type EventKey, ulidTime } from "../../../lib/ids.ts";
import { REPLAY_WINDOW_MS } from "../../../lib/limits.ts";
import { eventsIn } from "../../../lib/store/events/event_index.ts";
import type { StoredRow } from "../../../lib/store/events/event_row.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import { orderOf } from "../../../lib/store/orders.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import { type Listed, placesIn } from "../order/changes.ts";
import { isLive, readLine, seqOf } from "../order/line.ts";
import { firstUnseen } from "../order/seen.ts";
import type { RepairCheck } from "./check.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

/** Entries of a tenant's index among which the events of one gap are looked for. */
const MAX_INDEX_ENTRIES = 2_000;

/** @param which `expired`: only heads whose event no scan of the replay window would find */
export async function checkLineHeads(check: RepairCheck, which: "all" | "expired"): Promise<void> {
  const { kv, directory, horizon } = check.d;
  for await (const listed of placesIn(kv, orderKeys.places())) {
    const { ref, first, place: { state, item: { event: key, line } } } = listed;
    await check.pace.step(1);
    if (!first || state === "stopped") continue;
    const target = await directory.endpoint(ref.endpoint).catch(skipDamaged) ?? null;
    if (target === null || orderOf(target.row) !== ref.order) continue;
    const event = ulidTime(key) < horizon() - REPLAY_WINDOW_MS
      ? undefined
      : (await readRows(kv, [key])).get(key);
    if (event === undefined) {
      await check.addCandidate({ target, key, event: null, matches: false, line: line! });
    } else if (which === "all") {
      await check.addEvents(state === "out" ? [key] : await gapBefore(listed, event, check));
    }
    check.pending.clear(); // All heads are checked again anyway.
  }
  await check.settle();
}

/** The owner's events from the first that the line has not seen up to its head. */
async function gapBefore({ ref, place }: Listed, head: StoredRow, check: RepairCheck): Promise<EventKey[]> {
  const { kv } = check.d, { row } = await readLine(kv, ref), keys: EventKey[] = [];
  if (!isLive(row) || head.tenant === null) return keys;
  const wanted = seqOf(place) - firstUnseen(row), range = { to: place.item.event, reverse: true };
  let entries = 0;
  for await (const { key, owner } of eventsIn(kv, eventKeys.eventsOfTenant(head.tenant), range)) {
    if (keys.length >= wanted || entries++ === MAX_INDEX_ENTRIES) break;
    if (owner === head.owner) keys.push(key);
  }
  await check.pace.step(entries);
  return keys.reverse();
}
