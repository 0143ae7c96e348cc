/**
 * What one attempt shows of a response that it shares. Attempts that got the same status and body share one exchange,
 * whose response headers are those of one attempt. The others show only their own request ids, which they keep sealed
 * in their rows.
 */
import type { EndpointId, EventKey } from "../../../../lib/ids.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import { eventRowOf } from "../../../../lib/store/events/event_row.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { attemptKeys, type AttemptRow, type Timing } from "../../../../lib/store/rows/attempts.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { type Exchange, exchangeId, type Kept } from "../../model/exchange.ts";
import { readAttempts } from "../attempt_store.ts";
import { idsAadOf, unseal } from "./sealing.ts";

/** Whether an exchange was stored with this attempt. Its id alone does not tell: a later attempt writes one that is missing. */
export function isStoredWith(
  { request, timing }: Kept,
  { event, event_id, attempt, exchange }: AttemptRow,
): boolean {
  return exchange?.id === exchangeId(event, attempt) && request.headers["webhook-id"] === event_id &&
    Object.entries(timing).every(([step, ms]) => exchange.timing[step as keyof Timing] === ms);
}

/** What is true of an attempt in a response that another attempt stored. */
export async function sharedAnswer(
  { kv, sealer }: { kv: Kv; sealer: Pick<Sealer, "open"> },
  endpoint: EndpointId,
  { event, exchange }: AttemptRow,
  kept: Kept,
): Promise<Pick<Exchange, "answer" | "shared" | "erased">> {
  const { id, request_ids } = exchange!, [storedEvent, number] = id!.split(".") as [EventKey, string];
  const [own, state] = await kv.getMany([
    eventKeys.event(event),
    attemptKeys.deliveryState(endpoint, storedEvent),
  ]);
  if (eventRowOf(event, own.value)?.erased) return { answer: null, erased: true };
  const [other] = await readAttempts(kv, endpoint, state.value?.ids.slice(+number - 1, +number) ?? []);
  const ids = request_ids === undefined
    ? null
    : await unseal<Record<string, string>>(sealer, request_ids, idsAadOf(endpoint, event));
  const { location } = kept.answer!.headers; // part of the print, so it is the same
  return {
    answer: { ...kept.answer!, headers: { ...location !== undefined && { location }, ...ids } },
    shared: { attempt: other && isStoredWith(kept, other) ? other.id : null },
  };
}
