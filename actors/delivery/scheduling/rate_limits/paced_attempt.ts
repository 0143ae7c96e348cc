/** Reports one attempt to the adaptive rates of its endpoint and its host. Either rate begins with a refusal. Times are monotonic ms. */
import { seemsPoison } from "../../attempts/early_retries.ts";
import type { Result } from "../../model/delivery.ts";
import { failureKindOf, isRefusal } from "../../model/failure_kind.ts";
import type { Permit } from "../concurrency/rounds.ts";
import type { Lane } from "../lane.ts";
import type { PacedRequest } from "./adaptive_rate.ts";
import type { HostGate } from "./host_gate.ts";
import { LaneRefusals } from "./lane_refusals.ts";

export class PacedAttempt {
  /** Each is undefined if its rate did not exist when the attempt started. */
  readonly #request: PacedRequest | undefined;
  readonly #hostRequest: PacedRequest | undefined;

  constructor(readonly lane: Lane, readonly permit: Permit, readonly hosts: HostGate) {
    if (lane.refusals?.rate.isStale(permit.startedAt)) lane.refusals = null;
    if (lane.refusals !== null) lane.refusals.scout = null;
    this.#request = lane.refusals?.rate.started(permit.startedAt, permit.open);
    this.#hostRequest = hosts.rateOf(lane.host)?.started(permit.startedAt, 1);
  }

  /** Also notes in a refused result when it returns. @returns whether the rate explains it, so the concurrency limit should ignore it */
  ended(result: Result | null, at: number): boolean {
    const { lane, permit, hosts } = this, request = this.#request, host = this.#hostRequest?.rate;
    if (result?.kind !== "succeeded" && result?.kind !== "failed") {
      for (const unsent of [this.#hostRequest, request]) unsent?.rate.refund(unsent, at);
      return false;
    }
    const { item } = result.delivery, attempt = item.attempt - item.first;
    if (result.kind === "succeeded") lane.succeededAt = at;
    if (result.kind === "succeeded") lane.acceptedAttempt = Math.min(lane.acceptedAttempt, attempt);
    if (host) host.acceptedAttempt = Math.min(host.acceptedAttempt, lane.acceptedAttempt);
    // A limit treats all attempts alike. A receiver that has accepted only later ones waits for something else.
    const isTooEarly = (accepted = Infinity): boolean => attempt < accepted && accepted < Infinity;
    const refused = result.kind === "failed" && isRefusal(failureKindOf(result)) ? result : null;
    const isIgnored = !!refused && (refused.partial || seemsPoison(item) || isTooEarly(lane.acceptedAttempt));
    const { isProbe = false, retryAfterMs = 0 } = refused ?? {}, blocksOwner = isProbe && !!item.line;
    const end = { at, isRefused: !!refused && !isIgnored, isIgnored, blocksOwner, retryAfterMs };
    // A `Retry-After` is about one endpoint, and an event that fails on its schedule may be refused for its own sake.
    const isOwn = attempt > 0 && item.forward === undefined || isTooEarly(host?.acceptedAttempt);
    host?.ended(this.#hostRequest!, { ...end, retryAfterMs: 0, isIgnored: isIgnored || !!refused && isOwn });
    request?.rate.ended(request, end);
    // Its type fails while others succeed, so the refusals so far were no limit's.
    if (refused?.partial) lane.refusals = null;
    if (refused === null || refused.partial) return false;

    hosts.refused(lane.host, lane.whose!, refused.httpStatus);
    const isFirst = lane.refusals === null, refusals = lane.refusals ??= new LaneRefusals();
    const { rate } = refusals, { inFlight, breaker } = lane.concurrency;
    // Of the requests from before the first refusal, the successes are not counted. So refusals as slow as those are left out too.
    const isMissing = rate !== request?.rate && (isFirst || lane.succeededAt <= permit.startedAt);
    if (isMissing) rate.ended(rate.started(permit.startedAt, permit.open), end);
    // Before the first success, the requests that are still open may have been accepted.
    const isUndecided = inFlight > 1 && !breaker.isOpen;
    const mayBeLimit = refusals.mayBeLimit(refused, at, lane.succeededAt, hosts.d.instances()) || isUndecided;
    if (mayBeLimit) refused.returnInMs = refusals.returnInMs(refused, at);
    else rate.stop();
    return rate.isLimited;
  }
}
