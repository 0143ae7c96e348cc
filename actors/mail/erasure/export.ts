/**
 * The steps of an export: the events of a tenant or an identity, up to the moment of the request.
 * The steps only count the events and tell when the export is ready.
 * Nothing is copied: who reads the export reads the events as they are now.
 * So what was erased since is not in it.
 */
import { rfc3339 } from "../../../lib/events/envelope.ts";
import { type EventIndexRow, eventKeys } from "../../../lib/store/rows/events.ts";
import type { OwnerRef } from "../../../lib/store/rows/owners.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import type { ExportRow } from "./rows.ts";
import { behind, eventsIn } from "../../../lib/store/events/event_index.ts";
import { ending, type RequestDeps, step, tell } from "./store.ts";

export const EXPORT_KEPT_MS = 7 * DAY_MS;
const COUNTED_PER_STEP = 10_000;

/** Whether an export holds this event. */
export const inExport = (row: ExportRow, event: EventIndexRow): boolean =>
  row.identity_id === null || event.identity === row.identity_id;

export async function exportStep(d: RequestDeps, owner: OwnerRef, row: ExportRow): Promise<void> {
  const from = row.cursor === null ? "" : behind(row.cursor);
  let scanned = 0, events = row.events, cursor = row.cursor;
  for await (const event of eventsIn(d.kv, eventKeys.eventsOfTenant(owner.tenant), { from, to: row.until })) {
    scanned++;
    cursor = event.key;
    if (inExport(row, event)) events++;
    if (scanned === COUNTED_PER_STEP) break;
  }
  await step<ExportRow>(d, owner, row, async (tx) => {
    if (scanned === COUNTED_PER_STEP) return { events, cursor };
    const expires_at = tx.now + EXPORT_KEPT_MS;
    const event = await tell(tx, "export.completed", { export_id: row.id, expires_at: rfc3339(expires_at) });
    return {
      events,
      cursor: null,
      status: "completed",
      completed_at: tx.now,
      due: null,
      expires_at,
      event: ending(event),
    };
  });
}
