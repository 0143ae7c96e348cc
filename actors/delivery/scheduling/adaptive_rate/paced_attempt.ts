/** Reports one attempt to the adaptive rates of its endpoint and its host. Either rate begins with a refusal. Times are monotonic ms. */
import type { Delivery, Failed, RequestResult, Result } from "../../model/delivery.ts";
import { failureKindOf, isRefusal, isStale } from "../../model/failure_kind.ts";
import type { Permit } from "../concurrency/rounds.ts";
import { type Lane, refusalsOf } from "../lane.ts";
import type { AdaptiveRate, PacedRequest, RequestFacts } from "./adaptive_rate.ts";
import type { HostGate } from "./host_gate.ts";
import { type Clocks, factsOf, type LaneRefusals } from "./lane_refusals.ts";
import { SLOWEST_REFUSAL_MS, type Verdict } from "./start_order.ts";

interface Report {
  rate: AdaptiveRate;
  request: PacedRequest;
}

export class PacedAttempt {
  /** Each is null if its rate did not exist when the attempt started. */
  readonly #own: Report | null = null;
  readonly #ofHost: Report | null = null;

  constructor(
    readonly lane: Lane,
    readonly delivery: Delivery,
    readonly permit: Permit,
    readonly d: Clocks & { hosts: HostGate },
  ) {
    if (lane.refusals?.rate.isStale(permit.startedAt)) lane.refusals = null;
    const { refusals } = lane, hostRate = d.hosts.rateOf(lane.host);
    if (refusals !== null) this.#own = this.#start(refusals.rate, refusals.sending(delivery));
    if (hostRate !== null) this.#ofHost = this.#start(hostRate, factsOf(delivery.item, d));
  }

  /** @param result null if nothing was to be done */
  ended(result: Result | null, at: number): void {
    const isSent = result?.kind === "succeeded" || result?.kind === "failed";
    // A receiver that resets excess requests also resets reused connections, so those count once it has refused others.
    const isInnocent = (failed: Failed): boolean =>
      isStale(failed) && (this.lane.refusals?.rate.state ?? "open") === "open";
    if (!isSent || result.kind === "failed" && (isInnocent(result) || result.partial)) {
      for (const report of [this.#own, this.#ofHost]) report?.rate.ended(report.request, at, "void");
      // Its type fails while others succeed, so the refusals so far were no limit's.
      if (result?.kind === "failed" && result.partial && isRefused(result)) this.lane.refusals = null;
      return;
    }
    const { lane } = this, refused = result.kind === "failed" && isRefused(result) ? result : null;
    if (refused !== null) {
      refusalsOf(lane, this.d);
      this.d.hosts.refused(lane.host, lane.whose!);
    }
    if (
      refused !== null && at - this.permit.startedAt <= SLOWEST_REFUSAL_MS &&
      lane.concurrency.refused(this.permit)
    ) {
      refused.limit = "workers";
      lane.refusals!.forgetRate();
    }
    if (this.#ofHost !== null) this.#report(this.#ofHost, result, at);
    const { refusals } = lane;
    if (refusals === null) return;
    const isTracked = this.#own?.rate === refusals.rate;
    if (!isTracked && (refused === null || at - this.permit.startedAt > SLOWEST_REFUSAL_MS)) {
      if (refused !== null) refusals.refused(refused);
      return refusals.rate.acceptedEarlier();
    }
    const own = isTracked ? this.#own! : this.#start(refusals.rate, factsOf(this.delivery.item, this.d));
    if (refused?.limit === "workers") own.request.verdict = "void";
    this.#report(own, result, at);
    if (result.kind === "succeeded") refusals.succeeded(this.permit.startedAt);
    if (refused !== null) refusals.refused(refused);
  }

  #start(rate: AdaptiveRate, facts: RequestFacts): Report {
    return { rate, request: rate.started(this.permit.startedAt, facts) };
  }

  #report({ rate, request }: Report, result: RequestResult, at: number): void {
    if (result.kind === "succeeded") rate.succeeded(request);
    if (result.kind === "failed" && result.error === "timeout" && rate.mayBeBanned) {
      return rate.timedOut(request, at);
    }
    rate.ended(request, at, verdictOf(result, rate));
  }
}

/** Notes in a refused result what its lane knows, for the recorder and the concurrency limit. */
export function explainRefusal(result: Failed, refusals: LaneRefusals): void {
  if (!isRefused(result) || isStale(result)) return;
  const { state, isProven } = refusals.rate;
  result.returns = refusals.returnOf(result);
  // A slower refusal has counted as accepted, so no pause answers for it.
  if (result.durationMs > SLOWEST_REFUSAL_MS) return;
  result.refusal = isRefusal(result.delivery.item.backoff?.kind) ? "repeated" : "first";
  // Any other refusal is left to the concurrency limit, because the receiver may lack workers.
  if (state === "paused" || state === "paced" && isProven) result.limit ??= isProven ? "proven" : "suspected";
}

const isRefused = (result: Failed): boolean => isRefusal(failureKindOf(result));

/** An error of the handler has passed the limiter. A firewall may follow refusals with a ban, which looks like an outage. */
function verdictOf(result: RequestResult, rate: AdaptiveRate): Verdict {
  if (result.kind === "succeeded") return "accepted";
  const mayBeBan = failureKindOf(result) === "unreachable" || result.httpStatus === 403;
  if (!mayBeBan) return isRefused(result) ? "refused" : "accepted";
  return rate.mayBeBanned ? "refused" : "void";
}
