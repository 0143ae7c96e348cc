/** Admission control: which due jobs and new deliveries enter memory, and which stay in the store (backpressure). */
import type { EndpointId } from "../../../lib/ids.ts";
import { type DeliverJob, isRetry, isUrgent, type Job } from "../../../lib/store/rows/jobs.ts";
import { MIXED_SHARE, shareKeyOfEndpoint } from "../model/share_key.ts";
import type { Delivery } from "../model/delivery.ts";
import { hasOutwaited } from "../endpoints/throttle.ts";
import { MIN_LATER_MS } from "./deferrals.ts";
import { priorityOf, priorityOfJob } from "./lane_queues.ts";
import type { Lanes } from "./lanes.ts";
import type { MemoryBudget } from "./memory_budget.ts";
import { isSlow, type LaneRate } from "./rate_limits/lane_rate.ts";
import type { Admission } from "./pump/pump.ts";
import type { QueueAdmission } from "./pump/queue_pump.ts";

/**
 * The share key for the memory that is promised to the jobs of endpoints that have not responded recently. Thousands of
 * those jobs may be due at once, and together they get only one tenant's share.
 */
const UNRESPONSIVE_SHARE = "unresponsive";

export class AdmissionControl {
  /** Tenants at their memory limit, whose due jobs were left in the store. */
  #waitingTenants = new Set<string>();

  constructor(
    readonly memory: MemoryBudget,
    readonly lanes: Lanes,
    readonly d: { now(): number; horizon(): number },
  ) {}

  /** Whether due jobs wait for memory. */
  get hasWaiting(): boolean {
    return this.#waitingTenants.size > 0;
  }

  /** What the pump may do with a due job of a shard. */
  admit(job: Job, stopping: boolean): Admission {
    return this.#admit(job, stopping, ({ endpoint, items }) => ({
      // In its queue a job may be due in the past, to keep the order of its events. Here the pump would take it again at once.
      later: Math.max(this.d.now() + MIN_LATER_MS, this.lanes.later(endpoint, items)),
    }));
  }

  /** The same for a job in its endpoint's queue, where it stays if the lane is full. */
  admitQueued(job: DeliverJob, stopping: boolean): QueueAdmission {
    const isOfRetries = !job.early && !job.cancelled && job.items.every(isRetry);
    return isOfRetries && this.lanes.awaitHost(job.endpoint) ||
      this.#admit(job, stopping, (full) => this.lanes.awaitRoom(full));
  }

  hasMemory(endpoint: EndpointId): boolean {
    const whose = this.#shareKeyOf(endpoint), has = this.memory.has(whose);
    if (!has) this.#waitingTenants.add(whose);
    return has;
  }

  #shareKeyOf(endpoint: EndpointId): string {
    const whose = this.lanes.whose(endpoint);
    if (whose === null) return MIXED_SHARE;
    return this.lanes.isResponsive(endpoint) || !this.memory.has(whose) ? whose : UNRESPONSIVE_SHARE;
  }

  #admit<T>(
    job: Job,
    stopping: boolean,
    laneFull: (job: DeliverJob) => T,
  ): T | (() => void) | "pass" | "full" {
    const whose = job.kind === "fanout" ? job.whose ?? MIXED_SHARE : this.#shareKeyOf(job.endpoint);
    if (stopping || !this.memory.has(whose)) {
      this.#waitingTenants.add(whose);
      return stopping || this.memory.full ? "full" : "pass";
    }
    if (job.kind === "fanout") return this.memory.promise(whose, job);
    const { endpoint, items } = job;
    if (job.cancelled || items.some(isUrgent)) return this.memory.promise(whose, job);
    if (!this.lanes.takes(endpoint, items.length, priorityOfJob(items, this.d.now()))) {
      const rate = this.lanes.rateOf(endpoint);
      if (items.some((item) => this.lanes.wantsAsQuestion(endpoint, item))) {
        return this.memory.promise(whose, job);
      }
      // Opening the job ends them.
      if (rate && items.some(({ event }) => hasOutwaited(rate.row, event, this.d.horizon()))) {
        return this.memory.promise(whose, job);
      }
      return laneFull(job);
    }
    const release = this.memory.promise(whose, job), leave = this.lanes.promise(endpoint, items.length);
    return () => (leave(), release());
  }

  /** Whether a delivery enters its lane now. Otherwise it waits in the store. */
  fitsLane(delivery: Delivery, rate: LaneRate | null, stopping: boolean): boolean {
    const { target: { row }, item } = delivery;
    if (stopping || !this.memory.fits(shareKeyOfEndpoint(row))) return false;
    if (isUrgent(item)) return this.lanes.urgentOverflowMs(row.id) === 0;
    if (this.lanes.wantsAsQuestion(row.id, item)) return true;
    const fits = this.lanes.takes(row.id, 1, priorityOf(item, this.d.now()), true);
    return fits && !(rate && this.#goesBehind(delivery, rate));
  }

  /** Whether it waits in the store though its lane has room. */
  #goesBehind({ claim, item, target: { row } }: Delivery, rate: LaneRate): boolean {
    // Its Fanout job would take it out of a slow lane after 2 s, and put it behind later events.
    if (claim.job.kind === "fanout") return isSlow(row) && !this.lanes.isIdle(row.id);
    return rate.yields(item.event);
  }

  /** After memory was freed: whether a waiting tenant has room again. The pump then finds out anew who has none. */
  resumes(): boolean {
    for (const whose of this.#waitingTenants) {
      if (!this.memory.halfEmpty(whose)) continue;
      this.#waitingTenants.clear();
      return true;
    }
    return false;
  }
}
