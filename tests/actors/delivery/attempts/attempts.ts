/** Attempts at one endpoint, made up for tests of how they are stored. */
import {
  type EndpointId,
  type EventId,
  type EventKey,
  firstAttemptId,
  type TenantId,
  ulidFrom,
  ulidTime,
} from "../../../../lib/ids.ts";
import type { AttemptRow } from "../../../../lib/store/rows/attempts.ts";

export const ENDPOINT = `whk_${ulidFrom(1, new Uint8Array(10))}` as EndpointId;
export const TENANT = "ten_A" as TenantId;
/** A moment that 32 ms begin with. */
export const START = 32 * 5e10;

export const ulidAt = (ms: number, n: number): string =>
  ulidFrom(START + ms, Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 0, n >> 8, n & 255));

/** A first attempt that succeeded. */
export function firstOf(event: EventKey, of: Partial<AttemptRow> = {}): AttemptRow {
  return {
    id: firstAttemptId(ENDPOINT, event),
    event,
    event_id: `evt_${event}` as EventId,
    event_type: "order.paid",
    tenant_id: TENANT,
    attempt: 1,
    first_attempt: 1,
    status: "succeeded",
    http_status: 204,
    error: null,
    duration_ms: 5,
    next_attempt_at: null,
    created_at: ulidTime(of.id ?? event),
    ...of,
  };
}
