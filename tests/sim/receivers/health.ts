/**
 * Watches what the service says about a generated receiver (T2). It reads the rows directly, so it causes no count and no
 * review that the service would not have made by itself.
 */
import {
  ENDPOINT_REASONS,
  type EndpointReason,
  endpointStatus,
} from "../../../actors/delivery/endpoints/status.ts";
import type { BottleneckCode } from "../../../actors/delivery/scheduling/bottleneck.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type Behaviour, type Failure, REFUSALS } from "./behaviour.ts";
import { behavioursOf, type Model, type ModelEvent } from "./model.ts";
import type { Service } from "./service.ts";

const STUCK = { events: 10, ms: 10 * MINUTE_MS };
/** The period is prime, so the looks meet every phase of the service's timers. */
const LOOK_EVERY_MS = 7_919;
/** An incident without traffic lasts as long as its evidence took to gather, and then this long at the most. */
const RETURN_MS = 15 * MINUTE_MS;
/** No response takes this long in a model with constant times. */
const SLOW_MS = 5 * SECOND_MS;

/** The codes of `limited_by` that are true of one behaviour of the model. The simulated service never lacks capacity. */
function causesOf(model: Model, behaviour: Behaviour): BottleneckCode[] {
  const { capacity, refusal, errors, poison, penalty, badBackend, notReady, responseTime: time } = behaviour;
  const failing = [...model.outages, errors, badBackend, notReady, penalty?.kind === "ban" ? penalty : null];
  const failures: Failure[] = [...failing.map((part) => part?.failure ?? []), poison ?? []].flat();
  const queues = capacity.kind !== "none" && refusal === "queue",
    refuses = capacity.kind !== "none" && !queues;
  const isSlow = time.kind === "heavy_tail" || "slowMs" in time && time.slowMs > SLOW_MS ||
    "startMs" in time && time.startMs + time.ms > SLOW_MS;
  const has: Partial<Record<BottleneckCode, boolean>> = {
    slow_start: true,
    probing: capacity.kind !== "none" || failures.length > 0 || time.kind !== "constant",
    retry_after: refuses && behaviour.retryAfter || Boolean(badBackend?.retryAfterS),
    receiver_rate: refuses,
    receiver_refuses: refuses || failures.some((failure) => REFUSALS.includes(failure)),
    host_rate: refuses && model.endpoints > 1,
    // A queue fails more requests with more concurrency too, because they time out.
    receiver_errors: refuses || queues,
    receiver_latency: queues,
    receiver_hangs: failures.includes("hang") || queues || isSlow,
    // While only bad events are left, or by chance, such a receiver does fail every request.
    receiver_down: failures.length > 0,
  };
  return (Object.keys(has) as BottleneckCode[]).filter((code) => has[code]);
}

export class HealthWatch {
  /** Each kind of fault is reported once. */
  readonly #faults = new Map<string, string>();
  readonly #causes: Set<BottleneckCode>;
  readonly #events: Map<number, ModelEvent[]>;

  /** @param deliverable the events that the ideal sender delivers */
  constructor(readonly model: Model, readonly service: Service, deliverable: readonly ModelEvent[]) {
    this.#causes = new Set(behavioursOf(model).flatMap((behaviour) => causesOf(model, behaviour)));
    this.#events = Map.groupBy(deliverable, ({ endpoint }) => endpoint);
    const look = (): unknown => service.cluster.clock.after(LOOK_EVERY_MS, () => (this.#look(), look()));
    look();
  }

  get faults(): string[] {
    return [...this.#faults.values()];
  }

  /** Runs the clock until the endpoints that have got all their events are healthy, and reports those that stay otherwise. */
  async awaitReturn(): Promise<void> {
    const { endpoints, receiver, cluster: { clock } } = this.service;
    const done = [...Map.groupBy(this.model.events, ({ endpoint }) => endpoint)]
      .filter(([, events]) => events.every(({ n }) => receiver.waits.has(n))).map(([i]) => endpoints[i]!.id);
    const unwell = (): EndpointReason | undefined =>
      done.map((id) => this.#reasonOf(id)).find((one) => one !== "no_incident");
    const deadline = 2 * receiver.now + RETURN_MS;
    while (unwell() !== undefined && receiver.now < deadline) await clock.run(MINUTE_MS);
    if (unwell() !== undefined) this.#report(`stays ${unwell()}`);
  }

  #look(): void {
    const { endpoints, receiver: { now, waits }, cluster: { systems, store } } = this.service;
    for (const [i, { id }] of endpoints.entries()) {
      const stuck = (this.#events.get(i) ?? []).filter(({ n, at }) => now - at >= STUCK.ms && !waits.has(n));
      if (stuck.length >= STUCK.events && ["healthy", "new"].includes(ENDPOINT_REASONS[this.#reasonOf(id)])) {
        this.#report("healthy with stuck events");
      }
      if (store.value<EndpointRow>(endpointKeys.endpoint(id))!.delayed?.cause === "service") {
        this.#report("blames the service");
      }
      for (const { lanes } of systems) {
        const code = lanes.bottleneck(id)?.code;
        if (code !== undefined && !this.#causes.has(code)) this.#report(`limited by ${code}`);
      }
    }
  }

  #reasonOf(id: EndpointId): EndpointReason {
    const { store, clock } = this.service.cluster;
    return endpointStatus({
      row: store.value(endpointKeys.endpoint(id))!,
      health: store.value(endpointKeys.health(id)),
      catchUp: store.value(catchUpKeys.run(id)),
      suspended: false,
      codeFails: false,
    }, clock.now()).reason;
  }

  #report(fault: string): void {
    if (this.#faults.has(fault)) return;
    this.#faults.set(fault, `${fault} at ${Math.round(this.service.receiver.now / SECOND_MS)} s`);
  }
}
