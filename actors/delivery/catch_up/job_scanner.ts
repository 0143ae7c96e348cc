/**
 * Finds the job rows that catch-ups cover. Each endpoint has its own passes over its queues, so none waits for a
 * neighbour's backlog.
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
/** A pass is followed by a pause so many times as long, and at least this long. */
const PAUSE_PER_PASS = 3, MIN_PAUSE_MS = 50;
const PASSES_AT_ONCE = 4;
/** A pass over a large backlog takes minutes with its pause, and catch-ups wait for it. */
export const STUCK_AFTER_MS = 15 * MINUTE_MS;

interface Request {
  row: CatchUpRow;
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
  readonly #task: Task<EndpointId>;
  /** When the pauses end, monotonic ms. */
  readonly #nextAt = new Map<EndpointId, number>();

  /** @param running how many catch-ups share the memory for keys */
  constructor(readonly d: JobScannerDeps, readonly running: () => number) {
    this.#task = d.background.task<EndpointId>("catch_up_scan", (run, endpoint) => this.#run(run, endpoint), {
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
    // An endpoint pauses here, where it holds none of the task's slots.
    await run.sleep(Math.max(0, Math.ceil((this.#nextAt.get(endpoint) ?? -Infinity) - this.d.clock())));
    const result = Promise.withResolvers<Key<Job>[]>();
    this.#requests.set(endpoint, { row, result });
    this.#task.wake(endpoint).then(() => run.stopping() && result.resolve([])); // A stop may cancel the pass.
    return await run.waitFor(result.promise);
  }

  async #run(run: Run, endpoint: EndpointId): Promise<void> {
    const request = this.#requests.get(endpoint), began = this.d.clock();
    if (request === undefined) return;
    this.#requests.delete(endpoint);
    const share = Math.max(MIN_ROWS_OF_ENDPOINT, Math.floor(fitted(MAX_ROWS, this.d) / this.running()));
    await this.#scan(run, endpoint, request.row, Math.min(MAX_ROWS_OF_ENDPOINT, share))
      .then(request.result.resolve, request.result.reject);
    for (const [other, at] of this.#nextAt) if (at <= began) this.#nextAt.delete(other);
    this.#nextAt.set(
      endpoint,
      this.d.clock() + Math.max(MIN_PAUSE_MS, (this.d.clock() - began) * PAUSE_PER_PASS),
    );
  }

  async #scan(run: Run, endpoint: EndpointId, row: CatchUpRow, maxRows: number): Promise<Key<Job>[]> {
    const found: { key: Key<Job>; tried: number; event: EventKey }[] = [];
    for await (const { key, value: job } of futureJobs(this.d, endpoint)) {
      if (run.checkpoint()) break;
      const [first] = coveredItems(row, key, job, this.d.now());
      if (first === undefined) continue;
      const { early_attempts: tried = 0, event } = first.item;
      if (found.push({ key, tried, event }) >= maxRows) break;
    }
    return found.sort((a, b) => b.tried - a.tried || (a.event < b.event ? 1 : -1)).map(({ key }) => key);
  }
}
