/**
 * Stage 2, deliver: one attempt of one delivery, from what is known before it to its result. Keeps O3 (exactly the stored bytes are sent),
 * D2 (no disabled or deleted endpoint is dialled), D3 (the guard judges in this very attempt) and D4 (a fault of ours is not charged).
 */
import { takesChannels, takesEvent } from "../../../lib/events/match.ts";
import { WITHDRAWN } from "../../../lib/http/guard/guarded_http.ts";
import { COMMIT_SLACK_MS } from "../../../lib/limits.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import { type DeliverJob, isUrgent, JOB_RETRY_MS } from "../../../lib/store/rows/jobs.ts";
import { deadlineMsOf } from "../attempts/attempt_rules.ts";
import type { Exchanges } from "../attempts/responses/exchange_store.ts";
import { fillStates, isSuperseded, NO_STATE } from "../attempts/delivery_state.ts";
import { isEarly, isProbe, withoutForward } from "../attempts/early_retries.ts";
import { mayReuseConnection } from "../attempts/excused_attempts.ts";
import { type Delivery, expired, isCancelled, type OpenClaim, type Result } from "../model/delivery.ts";
import { isErased, isOutdated, leaveOutDeleted } from "../matching/erased_events.ts";
import { heldBy, type Target } from "../model/target.ts";
import { isSlow } from "../scheduling/rate_limits/lane_rate.ts";
import { mayBeTransformed, type Transformer } from "../transform/transformer.ts";
import { getsTenantHeader, withTenantHeader } from "../model/tenant_header.ts";
import type { Owners } from "../../outbox/owner.ts";
import { request, type RequestDeps } from "./request.ts";
import { applyDeliveryControl } from "../model/delivery_control.ts";
import { type JobEventsDeps, loadJobEvents } from "./job_events.ts";
import { eventFor, missingFormOf } from "../model/event_request.ts";
import { rankAt } from "../../../lib/events/payload_versions.ts";
import { allowsVersion, FORMAT_11, type StoreFormat } from "../../../lib/store/versions/formats.ts";
import type { VersionList } from "../../../lib/store/events/version_list.ts";

export interface DeliverDeps extends RequestDeps {
  tenantOf: Owners["tenantOf"];
  now(): number;
  horizon(): number;
  schema: StoreFormat;
  /** Counts how often others may have taken this instance for dead (`Heartbeat.life`). */
  life(): number;
  transformer: Transformer;
  versionList: VersionList;
  exchanges: Pick<Exchanges, "sealRequestIds">;
  /** The tenant's `retention.events_days` in ms, at most the replay window. */
  windowOf(event: StoredEvent): Promise<number>;
}

/** The deliveries of a Deliver job, with payload and state. None when the endpoint was never there. */
export async function openDeliver(
  claim: OpenClaim<DeliverJob>,
  d: DeliverDeps & JobEventsDeps,
): Promise<Delivery[]> {
  const { endpoint, items } = claim.job;
  await d.directory.refresh();
  const target = await d.directory.endpoint(endpoint);
  if (target === null) return [];
  const { generation } = target;
  const { events, left } = await loadJobEvents(claim, items.map((item) => item.event), d);
  const deliveries = items.filter((item) => !left.has(item.event)).map((item): Delivery => {
    const event = events.get(item.event) ?? null;
    return {
      claim,
      target,
      item,
      event: event?.body ? event : null,
      generation,
      state: null,
      started: false,
    };
  });
  await Promise.all([fillStates(d.kv, deliveries), leaveOutDeleted(d.kv, deliveries)]);
  const { by: _, ...job } = claim.job;
  if (left.size > 0) claim.putOff.push({ ...job, items: items.filter((item) => left.has(item.event)) });
  return deliveries;
}

/** Whether nothing is left to do: its endpoint is gone, somebody else did it, or the event has arrived. */
function isOver(delivery: Delivery): boolean {
  const { item, target, state } = delivery;
  return target.row.deleted_at !== null || isSuperseded(delivery) ||
    state?.row?.succeeded === true && !item.replay;
}

/**
 * The result of a delivery that waits for no turn in its endpoint's lane; null for all others. What cannot be sent any more does not wait for
 * an endpoint that is down.
 */
export function resultWithoutTurn(delivery: Delivery, now: number): Result | null {
  const { claim: { job }, target: { row }, event } = delivery;
  if (isCancelled(delivery)) return cancelled(delivery, now);
  const missed = job.kind === "fanout" && !row.enabled;
  const gone = event === null && row.enabled;
  if (!missed && !gone) return null;
  if (isOver(delivery)) return { kind: "nothing", delivery };
  return missed
    ? { kind: "missed", delivery }
    : { kind: "dead", delivery, error: "event_unavailable", at: now };
}

function cancelled(delivery: Delivery, at: number): Result {
  if (isOver(delivery)) return { kind: "nothing", delivery };
  delivery.state ??= NO_STATE; // so that its record finds a resend which has followed the cancellation
  return { kind: "dead", delivery, error: delivery.event === null ? "event_unavailable" : "cancelled", at };
}

/** Whether what was brought forward returns to its due time: the endpoint fails again, or is disabled. */
async function isCatchUpOff({ target: { row }, item }: Delivery, d: DeliverDeps): Promise<boolean> {
  if (!row.enabled) return true;
  if (item.backoff!.is_probe && row.catch_up !== false) return false;
  const { value } = await d.kv.get(catchUpKeys.run(row.id));
  return value?.state === "stopped" || row.catch_up === false && value?.cause !== "manual";
}

/** Under Svix's rules every attempt needs a subscription. Otherwise only the fan-out does. */
const hasUnsubscribed = ({ row }: Target, event: StoredEvent): boolean =>
  row.rules === "svix" && !(takesEvent(row.events, event) && takesChannels(row.channels, event.channels));

/** The result that is known without a request; null when the attempt has to be made. */
export async function resultWithoutRequest(
  delivery: Delivery,
  d: DeliverDeps,
  limits: RequestLimits,
): Promise<Result | null> {
  const { target, event } = delivery;
  if (isCancelled(delivery)) return cancelled(delivery, d.now());
  if (isOver(delivery)) return { kind: "nothing", delivery };
  if (isEarly(delivery.item, d.now()) && (limits.isHopeless(delivery) || await isCatchUpOff(delivery, d))) {
    delivery.item = withoutForward(delivery.item);
    return { kind: "later", delivery, due: delivery.item.backoff!.due };
  }
  if (!target.row.enabled) return { kind: "dead", delivery, error: "endpoint_disabled", at: d.now() };
  if (event === null || isOutdated(delivery, target) && await isErased(delivery, target, d.kv)) {
    return { kind: "dead", delivery, error: "event_unavailable", at: d.now() };
  }
  if (hasUnsubscribed(target, event)) {
    return { kind: "dead", delivery, error: "cancelled", cause: "unsubscribed", at: d.now() };
  }
  if (missingFormOf(delivery) !== undefined) {
    const error = allowsVersion(d.schema, FORMAT_11) ? "missing_form" : "event_unavailable";
    return { kind: "dead", delivery, error, at: d.now() };
  }
  if (heldBy(target) !== null) {
    const past = d.horizon() > event.at + await d.windowOf(event); // R1
    return past ? expired(delivery, d.now()) : { kind: "parked", delivery };
  }
  return null;
}

/** What the endpoint's rate limits say just before a request (`scheduling/rate_limits/`). */
export interface RequestLimits {
  isThrottled(target: Target): boolean;
  /** Whether an early attempt would probably be refused again. */
  isHopeless(delivery: Delivery): boolean;
  /** Null: the request may start. */
  takeSlot(delivery: Delivery): Promise<Result | null>;
}

/** Whether an attempt that begins at `at` can end and be recorded within its claim (J3). */
const claimSuffices = ({ claim, target }: Delivery, at: number): boolean =>
  claim.until - at >= deadlineMsOf(target.row) + COMMIT_SLACK_MS;

/** Makes the attempt: transforms, opens the secret, signs, POSTs. Rejects only for a fault of the store. */
export async function attempt(delivery: Delivery, d: DeliverDeps, limits: RequestLimits): Promise<Result> {
  const { row } = delivery.target;
  let event = delivery.event!;
  // A change of the version that commits late, or comes from a clock that is behind, must not reach a retry (O3).
  if (event.extras?.forms.length) delivery.item.rank ??= rankAt(row, event.at);
  if (event.extras || row.payload_pins || !d.versionList.isEmptyIn(d.directory.generation)) {
    event = await eventFor(d, row, event, delivery.item.rank);
  }
  if (getsTenantHeader(row)) event = await withTenantHeader(event, d.tenantOf);
  const output = mayBeTransformed(row, event) ? await d.transformer.outputFor(delivery, event) : null;
  if (output !== null && "kind" in output) return output;
  // A slot that the claim is too short to use would be lost.
  const waits = isSlow(delivery.target.row) && claimSuffices(delivery, d.now())
    ? await limits.takeSlot(delivery)
    : null;
  if (waits !== null) return waits;
  const at = d.now();
  const isThrottled = (target: Target): boolean => limits.isThrottled(target) && !isUrgent(delivery.item);
  if (isThrottled(delivery.target)) return { kind: "later", delivery, due: at };
  const mayBeLost = () => delivery.claim.life !== d.life();
  // A claim that could run out under way is left to whoever takes it next, and so is one that others may have freed (J3).
  if (!claimSuffices(delivery, at) || mayBeLost()) {
    return { kind: "later", delivery, due: at };
  }
  const wanted = async (now: Target) => {
    if (mayBeLost() || !now.row.enabled || heldBy(now) !== null) return false;
    if (now.cancellations?.selects(delivery.item)) return false;
    if (isOutdated(delivery, now) && await isErased(delivery, now, d.kv)) return false;
    return !isThrottled(now) && !hasUnsubscribed(now, delivery.event!);
  };
  const sent = await request(delivery.target, event, at, d, {
    wanted,
    output,
    run: delivery.item.first,
    reuse: mayReuseConnection(delivery.item) ? "reported" : "never",
  });
  if (sent === "secret_unavailable") {
    return { kind: "failed", delivery, error: "secret_unavailable", httpStatus: null, durationMs: 0, at };
  }
  const { outcome, durationMs, header } = sent;
  switch (outcome.kind) {
    case "succeeded":
      return applyDeliveryControl({
        kind: "succeeded",
        delivery,
        httpStatus: outcome.httpStatus,
        durationMs,
        at,
        exchange: sent.exchange,
      }, header);
    case "failed": {
      const { exchange } = sent, requestIds = exchange && d.exchanges.sealRequestIds(delivery, exchange);
      const failed = { ...outcome, delivery, durationMs, at, exchange, requestIds };
      return applyDeliveryControl(isProbe(delivery.item, at) ? { ...failed, isProbe: true } : failed, header);
    }
    case "ours": // an attempt that was withdrawn is looked at again at once, and ends by what is true then
      return {
        kind: "later",
        delivery,
        due: outcome.reason === WITHDRAWN ? d.now() : d.now() + (outcome.waitMs ?? JOB_RETRY_MS),
      };
  }
}
