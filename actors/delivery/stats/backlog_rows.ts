/** The rows that a count of the backlog reads: those of one endpoint, or of all. */
import type { EndpointId } from "../../../lib/ids.ts";
import { endpointOfKey } from "../../../lib/store/jobs/job_queues.ts";
import { type Prefix, within } from "../../../lib/store/key.ts";
import { BULK_ROWS, type Check, type Kv, type KvEntry } from "../../../lib/store/kv.ts";
import {
  claimedJobs,
  type JobRange,
  type PendingDeps,
  rowsExcept,
  scheduledJobs,
} from "../../../lib/store/jobs/pending_jobs.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";

export interface BacklogRows {
  /** The one endpoint that is counted, or null for all. */
  only: EndpointId | null;
  jobs: JobRange[];
  /** Reads a family whose keys begin with an endpoint. */
  family<T>(prefix: Prefix<T>): AsyncIterable<KvEntry<T>>;
}

/** How many rows were read of each endpoint, and the last of them. */
export type Tally = Map<EndpointId, { rows: number; last: Check }>;

export class TooManyRowsError extends Error {
  override name = "TooManyRowsError";
}

const PAGE = 500;

export const rowsOfEndpoint = (d: PendingDeps, endpoint: EndpointId): BacklogRows => ({
  only: endpoint,
  jobs: [...scheduledJobs(d, [endpoint]), ...claimedJobs(d, [endpoint])],
  family: (prefix) => d.kv.list({ prefix: within(prefix, endpoint) }, { batchSize: PAGE }),
});

/** Reading more than `maxRows` throws `TooManyRowsError`. */
export function rowsOfAll(
  kv: Kv,
  { skipped = [], maxRows = Infinity, tally }: {
    skipped?: readonly EndpointId[];
    maxRows?: number;
    tally?: Tally;
  } = {},
): BacklogRows {
  async function* family<T>(prefix: Prefix<T>): AsyncGenerator<KvEntry<T>> {
    for await (const row of rowsExcept(kv, prefix, skipped, Math.min(BULK_ROWS, maxRows + 1))) {
      if (maxRows-- === 0) throw new TooManyRowsError();
      const endpoint = endpointOfKey(row.key);
      if (endpoint !== null) tally?.set(endpoint, { rows: (tally.get(endpoint)?.rows ?? 0) + 1, last: row });
      yield row;
    }
  }
  return { only: null, jobs: [family(jobKeys.jobs())], family };
}
