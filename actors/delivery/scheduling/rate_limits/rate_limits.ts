/**
 * Connects the lanes' rate limits with the store: it saves a receiver's `Retry-After` for other instances and
 * restarts, takes request slots, and makes deferred deliveries due when their cause has gone.
 *
 * What waits is in ordinary Deliver rows, due when the throttle ends (J1). It uses no attempt.
 */
import type { EndpointId, Ids } from "../../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import type { Activity } from "../../../../lib/runtime/background/activity.ts";
import type { BackgroundRunner } from "../../../../lib/runtime/background/runner.ts";
import { change } from "../../../../lib/store/commit/change.ts";
import { endpointOfKey } from "../../../../lib/store/jobs/job_queues.ts";
import { dueOf } from "../../../../lib/store/jobs/jobs.ts";
import { setRow } from "../../../../lib/store/kv.ts";
import { scheduledJobs } from "../../../../lib/store/jobs/pending_jobs.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../../lib/store/rows/tenants.ts";
import type { Directory } from "../../endpoints/directory.ts";
import { naming, REVISION_TURNS } from "../../endpoints/revision.ts";
import { type RetryAfter, sharesThrottle, withThrottle } from "../../endpoints/throttle.ts";
import type { Delivery, Failed, Result } from "../../model/delivery.ts";
import type { FlowObserver } from "../../model/observer.ts";
import type { Lanes } from "../lanes.ts";
import { makeDue, type WaitingDeps } from "../make_due.ts";
import { wakeEndpoints } from "../pump/lost_wakeups.ts";
import { takeSlot } from "./request_slots.ts";
import { skipDamaged } from "../../../../lib/store/damage/damaged_row.ts";

export interface RateLimitsDeps extends WaitingDeps {
  background: BackgroundRunner;
  ids: Ids;
  directory: Directory;
  lanes: Lanes;
  observer: Pick<FlowObserver, "throttled" | "failed">;
}

const MAX_IN_TURN = 32;
const CHECKED_TRIES = 3;
/** A changed rate reads all of the endpoint's job rows, which takes minutes for a large backlog. */
const STUCK_AFTER_MS = 15 * MINUTE_MS;

export class RateLimits {
  /** Throttles that the store does not have yet, and the writes under way. */
  readonly #unsaved = new Map<EndpointId, RetryAfter>();
  readonly #saving = new Map<EndpointId, Promise<void>>();
  readonly #activity: Activity;
  #stopped = false;

  constructor(readonly d: RateLimitsDeps) {
    this.#activity = d.background.activity("rate_limit", { stuckAfterMs: STUCK_AFTER_MS });
  }

  /** Takes the request slot of a slow endpoint. Null: it has it. Else the delivery waits for the next one. */
  async takeSlot(delivery: Delivery): Promise<Result | null> {
    const { row } = delivery.target;
    const { taken, nextMs } = await takeSlot(row.id, SECOND_MS / row.max_per_second!, this.d);
    const rate = this.d.lanes.rateOf(row.id);
    if (rate?.row.max_per_second === row.max_per_second) rate!.awaitSlot(nextMs);
    return taken ? null : { kind: "later", delivery, due: this.d.now() + nextMs, early: true };
  }

  /** Throttles the endpoint at once. Resolves when the store has it, or has failed. Never rejects. */
  async throttle(result: Failed, ms: number): Promise<void> {
    const { target, item } = result.delivery, { row } = target, { lanes } = this.d;
    const known = lanes.rateOf(row.id);
    if (known !== null && !sharesThrottle(known.row, row)) return; // lifted while the request was in flight
    const begins = !known?.isThrottled();
    if (begins) this.d.observer.throttled?.(row.id, result.httpStatus!, ms);
    else result.alreadyThrottled = true;
    const since = this.d.now(), earlier = this.#unsaved.get(row.id);
    const response = { row, since, until: since + Math.ceil(ms), cause: begins ? item.event : null };
    lanes.throttle(target, ms);
    if (begins || earlier === undefined) this.#unsaved.set(row.id, response);
    else if (response.until > earlier.until) this.#unsaved.set(row.id, { ...response, cause: earlier.cause });
    await this.#save(row.id);
  }

  /**
   * Deliveries of the endpoint were deferred by what its lane knew, and are in the store now. A change of the
   * endpoint either finds their rows, or is found here.
   */
  deferred(endpoint: EndpointId): void {
    if (!this.d.lanes.rateOf(endpoint)?.defers) return;
    this.#inBackground(endpoint, async () => {
      await this.#save(endpoint);
      await this.#refresh(endpoint);
    });
  }

  /** Makes due what waits for a throttle that was lifted, or for a rate that has changed. */
  async wake(endpoint: EndpointId): Promise<void> {
    await this.#refresh(endpoint);
    await this.#makeDeferredDue(new Set([endpoint]));
  }

  /** `wake` for each endpoint of a tenant that has no rate of its own, after the tenant's has changed. */
  async wakeTenant({ id, partner_id }: Pick<TenantRow, "id" | "partner_id">): Promise<void> {
    await this.d.directory.refresh();
    const targets = (await this.d.directory.candidates({ tenant: id, partner: partner_id }))
      .filter(({ row }) => row.tenant_id === id && (row.inherits_rate || !row.max_per_second));
    for (const target of targets) this.d.lanes.see(target);
    await this.#makeDeferredDue(new Set(targets.map(({ row }) => row.id)));
  }

  async #makeDeferredDue(endpoints: ReadonlySet<EndpointId>): Promise<void> {
    const waiting = new Set<EndpointId>();
    await makeDue(scheduledJobs(this.d, [...endpoints]), this.d, (job, key) => {
      if (this.#stopped) return null;
      if (endpointOfKey(key) !== null) waiting.add(job.endpoint);
      return endpoints.has(job.endpoint) && job.early && dueOf(key) > this.d.now() ? job.items : [];
    });
    // Their overdue jobs have stayed in place, and only their wake-up was postponed.
    await wakeEndpoints(this.d, [...waiting]);
  }

  /** `wake`, for a change that a lane has learned of. */
  changed(endpoint: EndpointId): void {
    this.#inBackground(endpoint, () => this.wake(endpoint));
  }

  stop(): void {
    this.#stopped = true;
  }

  async #refresh(endpoint: EndpointId): Promise<void> {
    await this.d.directory.refresh();
    const target = await this.d.directory.endpoint(endpoint).catch(skipDamaged) ?? null;
    if (target !== null) this.d.lanes.see(target);
  }

  #inBackground(endpoint_id: EndpointId, work: () => Promise<void>): void {
    if (this.#stopped) return;
    this.#activity.track(work()).catch((error) =>
      this.d.observer.failed("rate_limit", error, { endpoint_id })
    );
  }

  /** Responses that come during a write share the next one. After a fault `deferred` tries again. */
  #save(endpoint_id: EndpointId): Promise<void> | undefined {
    if (this.#unsaved.has(endpoint_id) && !this.#saving.has(endpoint_id)) {
      const saving = this.#activity.track(this.#write(endpoint_id))
        .catch((error) => this.d.observer.failed("rate_limit", error, { endpoint_id }))
        .finally(() => this.#saving.delete(endpoint_id));
      this.#saving.set(endpoint_id, saving);
    }
    return this.#saving.get(endpoint_id);
  }

  async #write(endpoint: EndpointId): Promise<void> {
    for (let response; (response = this.#unsaved.get(endpoint));) {
      await this.#commit(endpoint, response);
      await this.d.directory.refresh();
      if (this.#unsaved.get(endpoint) === response) this.#unsaved.delete(endpoint);
    }
  }

  /**
   * To name the endpoint in the revision takes a check of that row, so these commits take turns. If too many wait, or
   * other instances keep winning, it writes a new revision, which empties all caches once.
   */
  #commit(endpoint: EndpointId, response: RetryAfter): Promise<null> {
    const { kv, committer, ids } = this.d, takesTurn = this.#saving.size < MAX_IN_TURN;
    let tries = takesTurn ? CHECKED_TRIES : 0;
    return change(committer, takesTurn ? REVISION_TURNS : endpoint, async () => {
      const [old, revision] = await Promise.all([
        kv.get(endpointKeys.endpoint(endpoint)),
        tries-- > 0 ? kv.get(endpointKeys.endpointsRevision()) : null,
      ]);
      const row = old.value && withThrottle(old.value, response);
      if (row === null) return { unit: null, result: null };
      const checks = (revision ? [old, revision] : [old]).map(({ key, versionstamp }) => ({
        key,
        versionstamp,
      }));
      const next = revision ? naming(revision.value, [endpoint]) : ids.ulid();
      const writes = [setRow(old.key, row), setRow(endpointKeys.endpointsRevision(), next)];
      return { unit: { checks, writes }, result: null };
    });
  }
}
