/**
 * Finds the job rows that catch-ups cover. Job rows have no index by endpoint, so one pass over a shard serves all
 * endpoints that ask meanwhile, and passes take a part of the time at the most.
 */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Run, Task } from "../../../lib/runtime/background/task.ts";
import type { Jobs } from "../../../lib/store/jobs.ts";
import { type Key, within } from "../../../lib/store/key.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import { type Backoff, type DeliverItem, type Job, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import { backoffOf, covers } from "../attempts/early_retries.ts";

export interface JobScannerDeps extends MemoryDeps {
  kv: Kv;
  jobs: Pick<Jobs, "shardOf">;
  now(): number;
  /** Monotonic ms. */
  clock(): number;
  background: BackgroundRunner;
}

/** Keys that one pass keeps: of one endpoint, and of all, unless that leaves each less than the last figure. */
const MAX_ROWS_OF_ENDPOINT = 20_000, MAX_ROWS = 100_000, MIN_ROWS_OF_ENDPOINT = 20;
/** A pass is followed by a pause so many times as long, and at least this long, in which requests gather. */
const PAUSE_PER_PASS = 3, MIN_PAUSE_MS = 50;
const PAGE = 500;
/** A pass over a large backlog takes minutes with its pause, and catch-ups wait for it. */
export const STUCK_AFTER_MS = 15 * MINUTE_MS;

interface Request {
  row: CatchUpRow;
  found: { key: Key<Job>; tried: number; event: EventKey }[];
  result: PromiseWithResolvers<Key<Job>[]>;
}

/** The items of a job row that the catch-up brings forward, each with its backoff. */
export function coveredItems(
  row: CatchUpRow,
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
  #requests = new Map<EndpointId, Request>();
  readonly #task: Task;
  #nextAt = -Infinity;

  constructor(readonly d: JobScannerDeps) {
    this.#task = d.background.task("catch_up_scan", (run) => this.#run(run), {
      stuckAfterMs: STUCK_AFTER_MS,
    });
  }

  /**
   * Keys of the endpoint's rows, or of many of them, in reverse order of their turn. Those with the fewest early attempts
   * have theirs first, so that bad events cannot stop one catch-up after the other, and then the oldest events.
   * An endpoint has one request at a time.
   */
  find(endpoint: EndpointId, row: CatchUpRow): Promise<Key<Job>[]> {
    const result = Promise.withResolvers<Key<Job>[]>();
    this.#requests.set(endpoint, { row, found: [], result });
    this.#task.wake().then(() => result.resolve([])); // A stop may cancel the pass.
    return result.promise;
  }

  async #run(run: Run): Promise<void> {
    if (this.#requests.size === 0) return;
    await run.sleep(Math.max(0, Math.ceil(this.#nextAt - this.d.clock())));
    const requests = this.#requests, began = this.d.clock();
    this.#requests = new Map();
    const share = Math.max(MIN_ROWS_OF_ENDPOINT, Math.floor(fitted(MAX_ROWS, this.d) / requests.size));
    for (const [shard, some] of Map.groupBy(requests, ([endpoint]) => this.d.jobs.shardOf(endpoint))) {
      await this.#scan(run, shard, new Map(some), Math.min(MAX_ROWS_OF_ENDPOINT, share))
        .catch((error) => some.forEach(([, { result }]) => result.reject(error)));
    }
    this.#nextAt = this.d.clock() + Math.max(MIN_PAUSE_MS, (this.d.clock() - began) * PAUSE_PER_PASS);
  }

  async #scan(run: Run, shard: number, open: Map<EndpointId, Request>, maxRows: number): Promise<void> {
    const prefix = jobKeys.jobsOfShard(shard), start = within(prefix, this.d.now());
    const rows = run.stopping() ? [] : this.d.kv.list({ prefix, start }, { batchSize: PAGE });
    for await (const { key, value: job } of rows) {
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
