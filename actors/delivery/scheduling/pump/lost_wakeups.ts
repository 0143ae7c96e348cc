/**
 * Restores wake-ups (J4). A failover can lose the commit that emptied a queue, and keep the later commit that deleted the
 * queue's wake-up. This reads one row of each queue. A wake-up too many costs one visit.
 */
import type { EndpointId } from "../../../../lib/ids.ts";
import { queueHeads } from "../../../../lib/store/jobs/pending_jobs.ts";
import type { WaitingDeps } from "../make_due.ts";

const ENDPOINTS_PER_COMMIT = 50;

/** Makes the pump of any instance visit the endpoints now. */
export async function wakeEndpoints(d: WaitingDeps, endpoints: readonly EndpointId[]): Promise<void> {
  for (let i = 0; i < endpoints.length; i += ENDPOINTS_PER_COMMIT) {
    const writes = endpoints.slice(i, i + ENDPOINTS_PER_COMMIT).map((id) => d.jobs.wakeup(id, d.now()));
    await d.committer.commit({ checks: [], writes });
    d.poke();
  }
}

/** Wakes each endpoint that has a job due before `until`, Unix ms. */
export async function restoreWakeups(d: WaitingDeps, until: number, stopping: () => boolean): Promise<void> {
  const endpoints = new Set<EndpointId>();
  for await (const { endpoint, due } of queueHeads(d.kv)) {
    if (stopping()) break;
    if (due < until) endpoints.add(endpoint);
  }
  await wakeEndpoints(d, [...endpoints]);
}
