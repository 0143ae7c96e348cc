/**
 * What waits in job rows, parked rows and dead letters for deleted tenants. Deliveries to their own endpoints are
 * removed. Those of their events to a platform's or partner's endpoint become due, and end there as
 * `event_unavailable`, so that its figures stay complete (T1).
 */
import { type EndpointId, type EventKey, parseId } from "../../../lib/ids.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import { getAll, type KvEntry, setRow, type Write } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import type { DeadLetter, DeliverJob, Job } from "../../../lib/store/rows/jobs.ts";
import { deletionKeys } from "../../../lib/store/rows/tenants.ts";
import { mayEnd } from "../../delivery/scheduling/make_due.ts";
import { PURGE_QUEUE, type PurgeDeps, remove } from "./progress.ts";
import type { Scanned } from "./shared_rows.ts";

type Row = KvEntry<Job | DeadLetter>;

const jobOf = ({ value }: Row): Job => "job" in value ? value.job : value;

/** @returns the deletions among a page of rows. Rows that others share are changed here, each under its check. */
export async function endWaiting(d: PurgeDeps, { tenants, isFinal }: Scanned, rows: Row[]): Promise<Write[]> {
  const ids = new Set(rows.map(jobOf).flatMap((job) => job.kind === "deliver" ? job.endpoint : []));
  const found = await getAll(d.kv, Array.from(ids, endpointKeys.endpoint));
  const endpoints = new Map(found.map(({ key, value }) => [key.at(-1), value]));
  const writes: Write[] = [];
  for (const row of rows) {
    const job = jobOf(row);
    if (job.kind === "fanout") {
      // A job row of several tenants ends by itself when it is due. A dead letter would stay.
      const tenant = parseId("tenant", job.whose ?? "");
      const mayBeTheirs = tenant === null ? "job" in row.value : tenants.has(tenant);
      if (
        isFinal && mayBeTheirs && job.events.length > 0 &&
        (await goneAmong(d, job.events)).size === job.events.length
      ) {
        writes.push(remove(row.key));
      }
      continue;
    }
    const endpoint = endpoints.get(job.endpoint);
    const isTheirs = endpoint
      ? tenants.has(endpoint.tenant_id)
      : isFinal && await wasPurged(d, tenants, job.endpoint);
    if (isTheirs) writes.push(remove(row.key));
    else if (endpoint?.tenant_id === null && isFinal) await endWithoutEvent(d, row, job);
  }
  return writes;
}

/** @returns the deletions among a page of wake-ups. They wait for the last round, after which no job is written (J4). */
export async function endWakeups(
  d: PurgeDeps,
  { tenants, isFinal }: Scanned,
  rows: KvEntry<true>[],
): Promise<Write[]> {
  if (!isFinal) return [];
  const writes: Write[] = [], wakeups = Map.groupBy(rows, ({ key }) => key[2] as EndpointId);
  for (const { key, value } of await getAll(d.kv, Array.from(wakeups.keys(), endpointKeys.endpoint))) {
    const endpoint = key.at(-1) as EndpointId;
    if (value !== null || !await wasPurged(d, tenants, endpoint)) continue;
    writes.push(...wakeups.get(endpoint)!.map(({ key }) => remove(key)));
  }
  return writes;
}

/** Whether the first round removed the endpoint. Retention also removes those of tenants that stay. */
async function wasPurged(d: PurgeDeps, tenants: Scanned["tenants"], endpoint: EndpointId): Promise<boolean> {
  const keys = Array.from(tenants.keys(), (tenant) => deletionKeys.purgedEndpoint(tenant!, endpoint));
  return (await getAll(d.kv, keys)).some(({ value }) => value === "own");
}

async function goneAmong(d: PurgeDeps, events: readonly EventKey[]): Promise<Set<EventKey>> {
  const stored = await readRows(d.kv, events);
  return new Set(events.filter((event) => !stored.has(event)));
}

/** If the check fails, somebody has claimed the row, and ends these deliveries in the same way. */
async function endWithoutEvent(d: PurgeDeps, row: Row, job: DeliverJob): Promise<void> {
  const { key, value, versionstamp } = row;
  if (job.cancelled || !("job" in value || mayEnd(job, key, d.now()))) return;
  const gone = await goneAmong(d, job.items.map(({ event }) => event));
  if (gone.size === 0) return;
  const left = { ...job, items: job.items.filter(({ event }) => !gone.has(event)) };
  const { throws: _, ...ended } = { ...job, items: job.items.filter(({ event }) => gone.has(event)) };
  const rest = left.items.length === 0
    ? remove(key)
    : setRow(key, "job" in value ? { ...value, job: left } : left);
  const { writes } = d.jobs.write({ ...ended, cancelled: true }, d.now());
  await d.committer.commit({
    tenant: PURGE_QUEUE,
    checks: [{ key, versionstamp }],
    writes: [rest, ...writes],
  });
  d.poke();
}
