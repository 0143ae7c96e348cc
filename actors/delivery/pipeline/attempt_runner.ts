/** Runs an attempt when its turn comes: checks the endpoint and its order again, sends, and applies a `Retry-After`. */
import { DEADLINE_MS } from "../../../lib/limits.ts";
import { deadlineMsOf } from "../attempts/attempt_rules.ts";
import type { FlowObserver } from "../model/observer.ts";
import { attempt, type DeliverDeps, type RequestLimits, resultWithoutRequest } from "./deliver.ts";
import type { Delivery, Failed, Result } from "../model/delivery.ts";
import type { Lanes } from "../scheduling/lanes.ts";
import type { RateLimits } from "../scheduling/rate_limits/rate_limits.ts";
import type { Gate } from "../order/gate.ts";
import { heldUntil } from "../order/holds.ts";

export class AttemptRunner {
  readonly #limits: RequestLimits = {
    isThrottled: (target) => this.lanes.see(target)?.isThrottled() ?? false,
    isHopeless: (delivery) => this.lanes.isHopeless(delivery),
    takeSlot: (delivery) => this.rateLimits.takeSlot(delivery),
  };
  readonly #longTimeout = Promise.withResolvers<void>();
  /** Resolves at the first attempt with more than the default timeout. From then on a stop needs more time. */
  readonly longTimeoutUsed = this.#longTimeout.promise;

  constructor(
    readonly d: DeliverDeps & { observer: Pick<FlowObserver, "failed"> },
    readonly lanes: Lanes,
    readonly rateLimits: RateLimits,
    readonly gate: Gate,
  ) {}

  /** Never rejects. */
  async run(delivery: Delivery): Promise<Result> {
    try {
      const target = await this.d.directory.current(delivery.target);
      if (target === null) return { kind: "nothing", delivery };
      delivery.target = target;
      if (deadlineMsOf(target.row) > DEADLINE_MS) this.#longTimeout.resolve();
      if (delivery.line !== undefined) {
        const due = heldUntil(target.row, this.d.now());
        if (due !== null) return { kind: "later", delivery, due };
        if (!await this.gate.isStillNext(delivery)) return { kind: "behind", delivery };
      }
      const result = await resultWithoutRequest(delivery, this.d, this.#limits) ??
        await attempt(delivery, this.d, this.#limits);
      if (result.kind === "failed" && result.retryAfterMs && this.#holdsEndpoint(result)) {
        await this.rateLimits.throttle(result, result.retryAfterMs);
      }
      return result;
    } catch (error) {
      const { target, item } = delivery;
      this.d.observer.failed("deliver", error, { endpoint_id: target.row.id, event_id: item.id });
      return { kind: "threw", delivery };
    }
  }

  /** Whether a `Retry-After` is about all requests. With a 503 it may come from one bad backend, or be about one event. */
  #holdsEndpoint({ delivery, httpStatus }: Failed): boolean {
    if (delivery.target.row.rules === "svix") return false;
    return httpStatus !== 503 || this.lanes.refusesOthers(delivery);
  }
}
