/**
 * Finds the job rows that catch-ups cover. Each endpoint has its own passes over its queues, so none waits for a
 * neighbour's backlog. While jobs are still in the shards, one pass serves all endpoints that ask meanwhile.
 */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Run, Task } from "../../../lib/runtime/background/task.ts";
import type { Key } from "../../../lib/store/key.ts";
import type { CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import type { Backoff, DeliverItem, Job } from "../../../lib/store/rows/jobs.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import { futureJobs, type PendingDeps } from "../../../lib/store/jobs/pending_jobs.ts";
import { backoffOf, type Coverage, covers } from "../attempts/early_retries.ts";

export interface JobScannerDeps extends MemoryDeps, PendingDeps {
  /** Monotonic ms. */
  clock(): number;
  background: BackgroundRunner;
}

/** Keys that one pass keeps: of one endpoint, and of all, unless that leaves each less than the last figure. */
const MAX_ROWS_OF_ENDPOINT = 20_000, MAX_ROWS = 100_000, MIN_ROWS_OF_ENDPOINT = 20;
/** A pass is followed by a pause so many times as long, and at least this long, in which requests gather. */
const PAUSE_PER_PASS = 3, MIN_PAUSE_MS = 50;
const PASSES_AT_ONCE = 4;
/** A pass over a large backlog takes minutes with its pause, and catch-ups wait for it. */
export const STUCK_AFTER_MS = 15 * MINUTE_MS;

/** Whom a pass serves. */
type Scope = EndpointId | "all";

interface Request {
  row: CatchUpRow;
  found: { key: Key<Job>; tried: number; event: EventKey }[];
  result: PromiseWithResolvers<Key<Job>[]>;
}

/** The items of a job row that the catch-up brings forward, each with its backoff. */
export function coveredItems(
  row: Coverage,
  key: Key<Job>,
  job: Job,
  now: number,
): { item: DeliverItem; backoff: Backoff }[] {
  if (job.kind !== "deliver") return [];
  return job.items.flatMap((item) => {
    const backoff = backoffOf(item, job, key, now);
    return backoff !== null && covers(row, item, backoff, now) ? { item, backoff } : [];
  });
}

export class JobScanner {
  readonly #requests = new Map<EndpointId, Request>();
  readonly #task: Task<Scope>;
  /** When the pauses end, monotonic ms. */
  readonly #nextAt = new Map<Scope, number>();

  /** @param running how many catch-ups share the memory for keys */
  constructor(readonly d: JobScannerDeps, readonly running: () => number) {
    this.#task = d.background.task<Scope>("catch_up_scan", (run, scope) => this.#run(run, scope), {
      concurrency: PASSES_AT_ONCE,
      stuckAfterMs: STUCK_AFTER_MS,
    });
  }

  /**
   * Keys of the endpoint's rows, or of many of them, in reverse order of their turn. Those with the fewest early attempts
   * have theirs first, so that bad events cannot stop one catch-up after the other, and then the oldest events.
   * An endpoint has one request at a time.
   */
  async find(run: Run, endpoint: EndpointId, row: CatchUpRow): Promise<Key<Job>[]> {
    const scope = this.d.jobs.layout() === "queues" ? endpoint : "all";
    // An endpoint pauses here, where it holds none of the task's slots.
    if (scope !== "all") await this.#pause(run, scope);
    const result = Promise.withResolvers<Key<Job>[]>();
    this.#requests.set(endpoint, { row, found: [], result });
    this.#task.wake(scope).then(() => run.stopping() && result.resolve([])); // A stop may cancel the pass.
    return await run.waitFor(result.promise);
  }

  #pause(run: Run, scope: Scope): Promise<void> {
    return run.sleep(Math.max(0, Math.ceil((this.#nextAt.get(scope) ?? -Infinity) - this.d.clock())));
  }

  async #run(run: Run, scope: Scope): Promise<void> {
    if (scope === "all" && this.#requests.size > 0) await this.#pause(run, scope);
    const ids = scope === "all" ? [...this.#requests.keys()] : this.#requests.has(scope) ? [scope] : [];
    if (ids.length === 0) return;
    const requests = new Map(ids.map((id) => [id, this.#requests.get(id)!])), began = this.d.clock();
    for (const id of ids) this.#requests.delete(id);
    const share = Math.max(MIN_ROWS_OF_ENDPOINT, Math.floor(fitted(MAX_ROWS, this.d) / this.running()));
    await this.#scan(run, requests, Math.min(MAX_ROWS_OF_ENDPOINT, share))
      .catch((error) => requests.forEach(({ result }) => result.reject(error)));
    for (const [other, at] of this.#nextAt) if (at <= began) this.#nextAt.delete(other);
    this.#nextAt.set(
      scope,
      this.d.clock() + Math.max(MIN_PAUSE_MS, (this.d.clock() - began) * PAUSE_PER_PASS),
    );
  }

  async #scan(run: Run, open: Map<EndpointId, Request>, maxRows: number): Promise<void> {
    for await (const { key, value: job } of futureJobs(this.d, [...open.keys()])) {
      if (run.checkpoint()) break;
      const request = job.kind === "deliver" ? open.get(job.endpoint) : undefined;
      if (job.kind !== "deliver" || request === undefined) continue;
      const [first] = coveredItems(request.row, key as Key<Job>, job, this.d.now());
      if (first === undefined) continue;
      const { early_attempts: tried = 0, event } = first.item;
      if (request.found.push({ key: key as Key<Job>, tried, event }) < maxRows) continue;
      respond(request);
      open.delete(job.endpoint);
      if (open.size === 0) return;
    }
    open.forEach(respond);
  }
}

function respond({ found, result }: Request): void {
  found.sort((a, b) => b.tried - a.tried || (a.event < b.event ? 1 : -1));
  result.resolve(found.map(({ key }) => key));
}
