/** What the tests of transfers share: secrets, and the rows of a store file. */
import { staysBehind } from "../../../lib/store/transfer/page.ts";
import { endpointOfKey } from "../../../lib/store/jobs/job_queues.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import type { Env } from "../../e2e/process/support/process.ts";

const newSecret = (): string => crypto.getRandomValues(new Uint8Array(32)).toBase64();

/** What both services and the command need in their environment. */
export const newSecrets = (): Env => ({
  PM_MASTER_KEY: newSecret(),
  PM_KEY_PEPPER: newSecret(),
  PM_HASH_KEY: newSecret(),
  PM_TRANSFER_KEY: newSecret(),
});

/** The sweep of a running service writes these, whenever its minute comes. */
const isHousekeeping = ([family, , , instance]: Deno.KvKey): boolean =>
  /^(retention|usage|backlog_sample|day|count_\w+|search(_state|_batch)?|repair(_recheck)?)$/.test(
    String(family),
  ) ||
  family === "hour" && instance === "backlog";

export interface Contents {
  /** With the schema row, and without the audit rows of transfers. */
  rows: [Deno.KvKey, unknown][];
  /** The actions of those. */
  transfers: string[];
}

export async function contentsOf(file: string): Promise<Contents> {
  using kv = await Deno.openKv(file);
  const contents: Contents = { rows: [], transfers: [] };
  for await (const { key, value } of kv.list<{ action?: string }>({ prefix: [] })) {
    const isSchema = key[0] === storeKeys.schema()[0];
    if (isHousekeeping(key) || staysBehind(key) && !isSchema) continue;
    if (key[0] === "audit" && value.action!.startsWith("store.")) contents.transfers.push(value.action!);
    else contents.rows.push([key, isSchema ? withoutLiveState(value) : value]);
  }
  return contents;
}

/** Makes so many jobs due, as if their time had come. @returns how many there are in all */
export async function makeJobsDue(file: string, count: number): Promise<number> {
  using kv = await Deno.openKv(file);
  const jobs = await Array.fromAsync(kv.list({ prefix: ["job"] }));
  for (const { key, value } of jobs.slice(0, count)) {
    const commit = kv.atomic().delete(key).set(key.with(2, Date.now()), value), endpoint = endpointOfKey(key);
    if (endpoint !== null) commit.set(jobKeys.mergedWakeup(Date.now(), endpoint), true);
    await commit.commit();
  }
  return jobs.length;
}

/** Of the two stores of a copy, only one is the live one. */
const withoutLiveState = ({ environment: _, hold: __, ...schema }: Record<string, unknown>) => schema;
