/** Looks into the store of a service that is down, or beside it. */
import assert from "node:assert/strict";
import type { Kv } from "../../../../lib/store/kv.ts";
import { jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { openStore } from "../../../support/deno_store.ts";
import { allAttemptsOf } from "../../../support/rows.ts";
import { eventually } from "../../../support/within.ts";

/** D1: at most one row for (endpoint, event, attempt). Answers how many rows there are. */
export async function checkAttempts(path: string): Promise<number> {
  const { kv } = await openStore(path), seen = new Set<string>();
  let rows = 0;
  for (const { endpoint, value } of await allAttemptsOf(kv)) {
    rows++;
    seen.add(`${endpoint} ${value.event_id} ${value.attempt}`);
  }
  kv.close();
  assert.equal(seen.size, rows, "D1: no attempt is recorded twice");
  return rows;
}

/** How many job rows there are. */
export async function jobRows(kv: Kv): Promise<number> {
  return (await Array.fromAsync(kv.list({ prefix: [jobKeys.jobsOfShard(0)[0]!] }))).length;
}

/** J2: waits until every job of a running service is recorded. */
export async function noJobsLeft(path: string): Promise<void> {
  const { kv } = await openStore(path);
  try {
    await eventually("J2: no job row is left", async () => await jobRows(kv) === 0);
  } finally {
    kv.close();
  }
}
