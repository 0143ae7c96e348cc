/** Why an attempt shows no response, and which other attempt of its delivery has one. Every surface uses these words. */
import { hasRequest } from "../../../../lib/failures/attempt_errors.ts";
import { type AttemptId, type EndpointId, ulidTime } from "../../../../lib/ids.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { eventRowOf } from "../../../../lib/store/events/event_row.ts";
import { attemptKeys, type AttemptRow } from "../../../../lib/store/rows/attempts.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { type Exchange, exchangeIdOf } from "../../model/exchange.ts";
import { readAttempts } from "../attempt_store.ts";
import { GRACE_MS, type WriterDeps } from "./writer.ts";

export const MISSING_REASONS = {
  not_sent: "No request was sent.",
  no_response: "No response arrived.",
  forbidden: "The response is hidden, because it may repeat an event that you may not read.",
  erased: "The response was erased.",
  policy: "The response is not stored, because this account's policy turns stored responses off.",
  success: "Only the status is stored, because the endpoint was not set to keep successful responses.",
  over_budget: "The response is not stored, because the storage budget for responses was used up. " +
    "Past the budget, only the latest failure of each delivery keeps its response.",
  expired: "The response has passed its retention period.",
  unreadable: "The response cannot be decrypted, because the service's master key was replaced.",
  pending: "The response is still being stored. Look again in a moment.",
  earlier_release:
    "The response is not stored, because an earlier release kept only five new responses a minute.",
  not_stored: "The response is not stored: storing was turned off or interrupted at that time, " +
    "or the response was deleted with another event.",
};
export type MissingReason = keyof typeof MISSING_REASONS;

export interface MissingResponse {
  reason: MissingReason;
  message: string;
  /** The latest failed attempt of the same delivery whose response is stored. */
  stored: { id: AttemptId; attempt: number } | null;
}

interface MissingDeps extends WriterDeps {
  of(endpoint: EndpointId, attempt: AttemptRow): Promise<Exchange | null>;
}

/** A response is stored within this time of its attempt's end, also by a busy instance. */
const WRITTEN_WITHIN_MS = 10 * SECOND_MS;
/** Bounds the reads for a delivery that was resent often. */
const SEARCHED_ATTEMPTS = 20;
const MAY_HAVE_ANOTHER: readonly MissingReason[] = [
  "erased",
  "over_budget",
  "unreadable",
  "earlier_release",
  "not_stored",
];

/** For an attempt whose `exchange` has no response. @param exchange `hidden`: the reader may not see responses */
export async function explainMissing(
  d: MissingDeps,
  endpoint: EndpointId,
  attempt: AttemptRow,
  exchange: Exchange | null | "hidden",
): Promise<MissingResponse> {
  const reason = await reasonOf(d, endpoint, attempt, exchange);
  const isSearched = attempt.status !== "succeeded" && MAY_HAVE_ANOTHER.includes(reason);
  const stored = isSearched ? await latestStored(d, endpoint, attempt) : null;
  return { reason, message: MISSING_REASONS[reason], stored };
}

async function reasonOf(
  d: MissingDeps,
  endpoint: EndpointId,
  attempt: AttemptRow,
  exchange: Exchange | null | "hidden",
): Promise<MissingReason> {
  if (!hasRequest(attempt)) return "not_sent";
  if (attempt.http_status === null) return "no_response";
  if (exchange === "hidden") return "forbidden";
  const event = eventRowOf(attempt.event, (await d.kv.get(eventKeys.event(attempt.event))).value);
  if (exchange?.erased || event?.erased) return "erased";
  const ofTenant = { tenant: attempt.tenant_id }, id = exchangeIdOf(attempt);
  if (!await d.keepsAnswers(ofTenant)) return "policy";
  if (id === undefined) {
    if (attempt.exchange?.over_budget) return "over_budget";
    return attempt.status === "succeeded" ? "success" : "earlier_release";
  }
  const { value: row } = await d.kv.get(attemptKeys.exchange(endpoint, id));
  const storedFor = row && (row.attempt ?? attempt.attempt);
  if (storedFor !== null && storedFor > attempt.attempt) return "over_budget";
  if (d.now() < attempt.created_at + attempt.duration_ms + WRITTEN_WITHIN_MS) return "pending";
  if (storedFor === attempt.attempt) return "unreadable";
  const since = Math.min(ulidTime(id), event?.at ?? 0);
  return d.now() >= since + await d.windowOf(ofTenant) + GRACE_MS ? "expired" : "not_stored";
}

async function latestStored(
  d: MissingDeps,
  endpoint: EndpointId,
  { event }: AttemptRow,
): Promise<MissingResponse["stored"]> {
  const { value: state } = await d.kv.get(attemptKeys.deliveryState(endpoint, event));
  const others = await readAttempts(d.kv, endpoint, state?.ids.slice(-SEARCHED_ATTEMPTS) ?? []);
  for (const other of others.reverse()) {
    if (other === null || other.status === "succeeded" || other.http_status === null) continue;
    if ((await d.of(endpoint, other))?.answer) return { id: other.id, attempt: other.attempt };
  }
  return null;
}
