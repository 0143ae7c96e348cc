/**
 * The part of the pump that takes jobs from the endpoints' queues (`lib/store/jobs/job_queues.ts`). It visits an endpoint
 * when a wake-up is due, or when the endpoint's lane has room again. A visit claims what can start and leaves the rest
 * untouched, so postponing a backlog of any size moves one row: its wake-up.
 *
 * Every endpoint with a queued job has a wake-up (J4). A writer adds one with each job, without reading anything. A visit
 * deletes only wake-ups that were read before the queues, and replaces them with one for the first job that is left.
 */
import type { EndpointId } from "../../../../lib/ids.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { holdsUntried, isForward } from "../../../../lib/store/jobs/job_queues.ts";
import { dueOf, dueOfWakeup } from "../../../../lib/store/jobs/jobs.ts";
import { type KvEntry, setRow, type Write } from "../../../../lib/store/kv.ts";
import { type DeliverJob, jobKeys } from "../../../../lib/store/rows/jobs.ts";
import type { FullLane } from "../lane.ts";
import { groupMergeable } from "../merge_jobs.ts";
import { type Begin, claim, type ClaimDeps, type Look } from "./claims.ts";
import { QueueHeads } from "./queue_heads.ts";
import { DamagedRowError } from "../../../../lib/store/damage/damaged_row.ts";

/** A function: start the job. `pass`: its tenant has no memory. `full`: nobody has. Otherwise its lane has no room. */
export type QueueAdmission = (() => void) | "pass" | "full" | FullLane;

export interface QueuePumpDeps extends ClaimDeps {
  admitQueued(job: DeliverJob): QueueAdmission;
  /** The position in its deferred queues of the job that the lane wants before the first ones, if there is one. */
  questionPosition(endpoint: EndpointId): number | null;
  /** Whether the endpoint's tenant may take on more work. If not, the pump is poked when it may. */
  hasMemory(endpoint: EndpointId): boolean;
  /** Jobs of the endpoint wait in the store for room in its lane. */
  stored(endpoint: EndpointId): void;
}

type Wakeup = KvEntry<true>;

/** What a visit has found. */
interface Visit {
  begin: Begin[];
  /** When the endpoint needs the next visit, Unix ms. Infinity: its queues are empty. */
  next: number;
  /** What a job that could start has to wait for. */
  lacks: "lane" | "memory" | null;
}

/** Most wake-ups are not due, so a large page is read only while all of the last one were. */
const FIRST_PAGE = 8, PAGE = 128;
const VISITS_AT_ONCE = 8;
/** After so many rows the other endpoints get their turn (F1). */
const ROWS_PER_VISIT = 120;
/**
 * A full lane asks for its jobs by itself. The wake-up is for other instances and restarts. Its time is rounded up to one
 * of these steps, so that the wake-ups of several instances become one row.
 */
const SHORT_STEP_MS = SECOND_MS / 2, LONG_STEP_MS = 5 * SECOND_MS;
/** After visits that all found a full lane, the next wake-ups wait this long. Thousands of hanging endpoints then share rounds. */
const FULL_LANES_PAUSE_MS = 40;
/** A queue on a damaged page of the file is tried this often. */
const DAMAGED_PAUSE_MS = 60 * SECOND_MS;

export class QueuePump {
  /** Endpoints to visit as soon as their tenant has memory, whether or not a wake-up is due. */
  readonly #wanted = new Set<EndpointId>();
  /** How many rows a recovery has written since the endpoint's last visit. */
  readonly #expected = new Map<EndpointId, number>();
  #page = FIRST_PAGE;

  constructor(readonly d: QueuePumpDeps, readonly pump: { sawJob(): void }) {}

  want(endpoint: EndpointId): void {
    this.#wanted.add(endpoint);
  }

  expect(endpoint: EndpointId, rows: number): void {
    this.#expected.set(endpoint, rows);
  }

  /** Visits the endpoints of one page of wake-ups, and a page of the wanted endpoints. */
  async look(): Promise<Look> {
    const page = await this.d.jobs.wakeups(this.d.kv, this.#page), now = this.d.now();
    if (page.length > 0) this.pump.sawJob();
    const due = page.filter(({ key }) => dueOfWakeup(key) <= now), later = page[due.length];
    const look: Look = {
      claims: [],
      next: later ? dueOfWakeup(later.key) : Infinity,
      more: due.length === this.#page,
    };
    this.#page = look.more ? PAGE : FIRST_PAGE;
    const endpoints = Map.groupBy(due, ({ key }) => key[2] as EndpointId);
    for (const endpoint of this.#wanted.values().filter(this.d.hasMemory).take(PAGE)) {
      if (!endpoints.has(endpoint)) endpoints.set(endpoint, []);
    }
    look.more ||= endpoints.size >= PAGE;
    const turns = endpoints.entries();
    let fullLanes = 0;
    await Promise.all(Array.from({ length: Math.min(VISITS_AT_ONCE, endpoints.size) }, async () => {
      for (const [endpoint, wakeups] of turns) {
        const { lacks, begin } = await this.#visit(endpoint, wakeups, look);
        if (lacks === "lane" && begin.length === 0) fullLanes++;
      }
    }));
    if (fullLanes > 0 && fullLanes === endpoints.size) {
      look.next = Math.max(look.next, now + FULL_LANES_PAUSE_MS);
    }
    return look;
  }

  /** Never rejects. Its commits are added to the look, so that those of many visits are merged. */
  async #visit(endpoint: EndpointId, wakeups: Wakeup[], look: Look): Promise<Visit> {
    const visit: Visit = { begin: [], next: Infinity, lacks: null };
    const failed = (
      error: unknown,
    ): false => (this.d.failed("pump", error, { endpoint_id: endpoint }), false);
    const isWanted = this.#wanted.delete(endpoint);
    try {
      if (this.d.hasMemory(endpoint)) await this.#admit(endpoint, isWanted, visit);
      else this.#postpone(visit, "memory");
    } catch (error) {
      for (const { release } of visit.begin) release();
      failed(error);
      // Wake-ups that stay due would fill the page, and hide those of all other endpoints (K3).
      const later: Visit = { begin: [], next: this.d.now() + DAMAGED_PAUSE_MS, lacks: null };
      look.claims.push(
        error instanceof DamagedRowError
          ? this.#commit(endpoint, wakeups, later, look).catch(failed)
          : Promise.resolve(false),
      );
      return visit;
    }
    if (visit.lacks === "memory") this.want(endpoint);
    look.claims.push(this.#commit(endpoint, wakeups, visit, look).catch(failed));
    return visit;
  }

  /** @param takesDeferred deferred jobs may start before they are due */
  async #admit(endpoint: EndpointId, takesDeferred: boolean, visit: Visit): Promise<void> {
    const expectedRows = this.#expected.get(endpoint);
    this.#expected.delete(endpoint);
    const heads = await QueueHeads.open(this.d.kv, endpoint, expectedRows);
    const questions = await this.#admitQuestions(endpoint, heads, visit);
    for (let row, skips = ROWS_PER_VISIT; (row = await heads.next());) {
      if (questions.has(row.key[3])) continue;
      const job = row.value, due = dueOf(row.key);
      if (due > this.d.now() && !(takesDeferred && job.early)) {
        visit.next = Math.min(visit.next, due);
        heads.close(row);
        continue;
      }
      if (visit.begin.length === ROWS_PER_VISIT) return void (visit.next = this.d.now());
      const admission = this.d.admitQueued(job);
      if (typeof admission === "string") return this.#postpone(visit, "memory");
      if (typeof admission === "function") visit.begin.push({ row, release: admission });
      else {
        this.#postpone(visit, "lane", admission);
        // An early retry behind this one may have reached its scheduled time, which raises its priority (C1).
        if (!isForward(job) || skips-- <= 0) heads.close(row);
      }
    }
  }

  /** A lane whose receiver refuses the first jobs asks with others (`adaptive_rate/questions.ts`). @returns their ids */
  async #admitQuestions(endpoint: EndpointId, heads: QueueHeads, visit: Visit): Promise<Set<unknown>> {
    const position = this.d.questionPosition(endpoint), ids = new Set<unknown>();
    if (position === null) return ids;
    for (const queue of heads.queues.filter(holdsUntried)) {
      const row = await heads.rowAt(queue, position);
      const admission = row && this.d.admitQueued(row.value);
      if (typeof admission !== "function") continue;
      visit.begin.push({ row: row!, release: admission });
      ids.add(row!.key[3]);
    }
    return ids;
  }

  #postpone(
    visit: Visit,
    lacks: Visit["lacks"],
    { waitMs, isBusy }: FullLane = { waitMs: 0, isBusy: true },
  ): void {
    // Jobs that end without an attempt never enter their lane, which then does not ask for more.
    const stepMs = !isBusy || waitMs > SECOND_MS ? SHORT_STEP_MS : LONG_STEP_MS;
    visit.next = Math.min(visit.next, Math.ceil((this.d.now() + Math.max(1, waitMs)) / stepMs) * stepMs);
    visit.lacks = lacks;
  }

  /** @returns false: the store did not respond */
  async #commit(endpoint: EndpointId, wakeups: Wakeup[], visit: Visit, look: Look): Promise<boolean> {
    const groups = [...Map.groupBy(visit.begin, ({ row }) => row.key[1]).values()]
      .flatMap((ofQueue) => groupMergeable(ofQueue, this.d.checksPerCommit));
    const outcomes = await Promise.all(groups.map((group) => claim(group, this.d)));
    if (outcomes.includes("unknown")) return false;
    // After a conflict some of the rows may still be there.
    const next = outcomes.includes("conflict") ? this.d.now() : visit.next;
    if (next <= this.d.now()) {
      look.more = true;
      this.want(endpoint);
    }
    // A visit that deletes no wake-up needs none, unless it has cleared the backlog for which the last one was postponed.
    if (wakeups.length > 0 || visit.lacks === null && groups.length > 0 && next < Infinity) {
      if (!await this.#replace(endpoint, wakeups, next)) look.more = true;
      look.next = Math.min(look.next, next);
    }
    if (wakeups.length > 0 && visit.lacks === "lane") this.d.stored(endpoint);
    return true;
  }

  /** @returns whether all of the wake-ups are gone */
  async #replace(endpoint: EndpointId, wakeups: Wakeup[], next: number): Promise<boolean> {
    // The key of a merged wake-up may be written again, for a job that this visit has not seen. So it needs a check.
    const { merged = [], single = [] } = Object.groupBy(wakeups, ({ key }) => key[3] ? "single" : "merged");
    const checks = merged.slice(0, this.d.checksPerCommit).map(({ key, versionstamp }) => ({
      key,
      versionstamp,
    }));
    const writes = [...single, ...checks.filter(({ key }) => dueOfWakeup(key) !== next)]
      .map(({ key }): Write => ({ op: "delete", key }));
    if (next < Infinity) writes.push(setRow(jobKeys.mergedWakeup(next, endpoint), true));
    return (await this.d.committer.commit({ checks, writes })).ok && checks.length === merged.length;
  }
}
