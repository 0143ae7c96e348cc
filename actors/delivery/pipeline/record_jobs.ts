/**
 * The job rows of one record commit: what goes on later, what is handed over while under way, what is parked, what threw. Each is written in
 * the commit that lets the old row go (J1, J2).
 */
import type { EndpointId, Ids, JobId } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import {
  type DeliverItem,
  type DeliverJob,
  isLow,
  isRetry,
  type Job,
  JOB_RETRY_MS,
  jobKeys,
  MAX_ITEMS_PER_JOB,
  MAX_JOB_THROWS,
} from "../../../lib/store/rows/jobs.ts";
import { type Claim, dueOf, type Jobs } from "../../../lib/store/jobs/jobs.ts";
import { type Delivery, type OpenClaim, openClaim } from "../model/delivery.ts";
import { isFarAhead } from "../attempts/retry_schedule.ts";
import { MIN_LATER_MS } from "../scheduling/deferrals.ts";

export interface RecordJobsDeps {
  jobs: Jobs;
  now(): number;
  ids: Ids;
  /** `Heartbeat.life` */
  life(): number;
  /** False while this instance is stopping or congested. */
  takesJobs(): boolean;
}

const FANOUT_BACKOFF_MIN_MS = 30 * SECOND_MS;
const FANOUT_BACKOFF_MAX_MS = 5 * MINUTE_MS;
/** Items whose due times lie this close become one job. */
const SAME_DUE_MS = 100;

export class RecordJobs {
  readonly writes: Write[] = [];
  readonly dues: number[] = [];
  /** Endpoints whose deliveries wait for room. */
  readonly early = new Set<EndpointId>();
  /** Deliveries that go on under a claim of their own, once the commit is made. */
  readonly moved: { from: OpenClaim; to: OpenClaim }[] = [];
  /** Jobs of deliveries whose turn has come in their lines. They are opened once the commit is made. */
  readonly begun: Claim[] = [];
  #next: { endpoint: EndpointId; item: DeliverItem }[] = [];
  #later = new Map<string, { job: DeliverJob; due: number }>();
  #undo: (() => void)[] = [];
  #parts = 0;
  /** When the earliest unclaimed job of each endpoint is due. Its wake-up serves the later ones. */
  #firstDue = new Map<EndpointId, number>();

  constructor(readonly d: RecordJobsDeps) {}

  /** Items of one endpoint that are due together share a job; `end` writes them. */
  postpone(endpoint: EndpointId, item: DeliverItem, due: number, early?: true): void {
    const terms = `${early} ${item.replay} ${!item.forward} ${isLow(item)} ${!early && isRetry(item)}`;
    const name = `${endpoint} ${Math.floor(due / SAME_DUE_MS)} ${terms}`;
    let group = this.#later.get(name);
    if (group === undefined || group.job.items.length === MAX_ITEMS_PER_JOB) {
      if (group !== undefined) this.#write(group.job, group.due);
      const job = deliverJob(endpoint, []);
      this.#later.set(name, group = { job: early ? { ...job, early } : job, due });
    }
    if (early) this.early.add(endpoint);
    group.job.items.push(item);
    group.due = Math.max(group.due, due);
  }

  /** The next delivery of a line goes on in this instance, with no look of the pump in between. */
  begin(endpoint: EndpointId, item: DeliverItem, notBefore = 0): void {
    const now = this.d.now();
    if (isFarAhead(notBefore, now)) notBefore = 0;
    if (notBefore > now || !this.d.takesJobs()) this.postpone(endpoint, item, Math.max(now, notBefore));
    else this.#next.push({ endpoint, item });
  }

  end(): void {
    for (const [endpoint, some] of inJobs(this.#next, (next) => next.endpoint)) {
      this.begun.push(this.#claim(endpoint, some, this.d.life()));
    }
    for (const { job, due } of this.#later.values()) this.#write(job, due);
    this.#later.clear();
  }

  /** Its key begins with the event's, so that deliveries go on in the order of their events. @param code the version that failed on it */
  park({ target, item }: Delivery, code?: number): void {
    const id = item.event + this.d.ids.ulid() as JobId;
    const key = code === undefined
      ? jobKeys.parked(target.row.id, id)
      : jobKeys.parkedForCode(target.row.id, id, code);
    this.writes.push(setRow(key, deliverJob(target.row.id, [item])));
  }

  /** Open attempts get claimed Deliver rows of their own, so that a slow endpoint holds up no Fanout job. */
  handOver(from: OpenClaim, deliveries: readonly Delivery[]): void {
    if (deliveries.length === 0) return;
    for (const [endpoint, some] of inJobs(deliveries, (delivery) => delivery.target.row.id)) {
      const claim = openClaim(this.#claim(endpoint, some, from.life), from.takenAt);
      this.moved.push({ from, to: { ...claim, opening: false, open: new Set(some) } });
    }
  }

  /** Its versionstamp is that of the commit. */
  #claim(endpoint: EndpointId, some: readonly { item: DeliverItem }[], life: number): Claim {
    const { row, writes, undo } = this.d.jobs.writeClaimed(
      deliverJob(endpoint, some.map(({ item }) => item)),
    );
    this.writes.push(...writes);
    this.#undo.push(undo);
    return { key: row.key, versionstamp: "", until: row.due, life, job: row.job };
  }

  /**
   * The parts of a split job fall due a millisecond apart, so that they are opened in the order of their events. Deliveries
   * that had no memory wait a moment, or the pump would take them again at once.
   */
  putOff(job: Job): void {
    if (job.kind === "deliver") return this.#write(job, this.d.now() + MIN_LATER_MS);
    const isPart = job.deliveries !== undefined;
    this.#write(job, this.d.now() + (isPart ? this.#parts++ : 0));
  }

  /** A delivery whose processing threw goes on alone. */
  threw({ claim, target, item }: Delivery): void {
    const throws = (claim.job.throws ?? 0) + 1;
    this.again({ ...deliverJob(target.row.id, [item]), throws });
  }

  /** A job whose processing threw: back-off of 30 s, for a Fanout job doubling to 5 min; dead-lettered after 13 throws. */
  again(job: Job): void {
    const throws = job.throws ?? 1;
    if (throws < MAX_JOB_THROWS) return this.#write(job, this.d.now() + backoffMs(job.kind, throws));
    const id = this.d.ids.next("deadLetter");
    const error = job.kind === "fanout" ? "fan_out_failed" : "deliver_failed";
    this.writes.push(setRow(jobKeys.deadLetter(id), { id, job, error, created_at: this.d.now() }));
  }

  /** Takes back the doorbells of a build that was not committed. */
  undo(): void {
    for (const undo of this.#undo) undo();
  }

  #write(job: Job, due: number): void {
    const isWoken = job.kind === "deliver" && due >= (this.#firstDue.get(job.endpoint) ?? Infinity);
    if (job.kind === "deliver" && !isWoken) this.#firstDue.set(job.endpoint, due);
    const written = this.d.jobs.write(job, due, isWoken);
    this.writes.push(...written.writes);
    this.#undo.push(written.undo);
    this.dues.push(dueOf(written.row.key));
  }
}

/** By endpoint, as many together as a job holds. */
function* inJobs<T>(all: readonly T[], endpointOf: (one: T) => EndpointId): Generator<[EndpointId, T[]]> {
  for (const [endpoint, some] of Map.groupBy(all, endpointOf)) {
    for (let i = 0; i < some.length; i += MAX_ITEMS_PER_JOB) {
      yield [endpoint, some.slice(i, i + MAX_ITEMS_PER_JOB)];
    }
  }
}

const deliverJob = (endpoint: EndpointId, items: DeliverItem[]): DeliverJob => ({
  v: 1,
  kind: "deliver",
  endpoint,
  items,
});

function backoffMs(kind: Job["kind"], throws: number): number {
  return kind === "deliver"
    ? JOB_RETRY_MS
    : Math.min(FANOUT_BACKOFF_MIN_MS * 2 ** (throws - 1), FANOUT_BACKOFF_MAX_MS);
}
