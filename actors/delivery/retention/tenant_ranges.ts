/** What retention deletes of a tenant, and of the platform (null): events, transformation outputs and expired payloads. */
import { type EventKey, type TenantId, ulidFloor, ulidTime } from "../../../lib/ids.ts";
import { BUCKET_MS } from "../../../lib/store/events/blocks.ts";
import { erasePayloads, scrubPayloads } from "../../../lib/store/events/payload/erase_payload.ts";
import { entriesOf } from "../../../lib/store/events/event_index.ts";
import { type KvKey, type Prefix, within } from "../../../lib/store/key.ts";
import { type Kv, LEAST_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";
import { type EventBlock, type EventIndex, eventKeys } from "../../../lib/store/rows/events.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { transformationKeys } from "../../../lib/store/rows/transformations.ts";
import { behind } from "../../../lib/store/events/event_index.ts";
import { retriedEvents } from "./retried_events.ts";
import { type Indexed, rowsOfEvents } from "./event_rows.ts";
import {
  EMPTY_PAGE,
  horizonOf,
  oldestIn,
  type Page,
  pageOfAll,
  type PageReader,
  type RangeDeps,
  readPage,
  windowOf,
} from "./range.ts";

/** The names are stored in the backlog. */
export const TENANT_RANGES: Record<string, PageReader<TenantRow | null>> = { payloads, events, outputs };

/** A larger event fills more of a page, which bounds the memory of a page's rows. */
const USUAL_EVENT_BYTES = 2_048;
/** For index rows that do not give the size of their events. */
const ASSUMED_EVENT_BYTES = 20_000;
const PAYLOADS_PER_PAGE = 100;
/** The commit checks each event, and the tenant's usage. */
const PAYLOADS_PER_COMMIT = LEAST_CHECKS_PER_COMMIT - 1;

/** The time from which the retention period of the tenant's oldest row counts, Unix ms. It must cover every range. */
export async function oldestOfTenant(kv: Kv, tenant: TenantId, hasOutputs: boolean): Promise<number> {
  const families = [
    eventKeys.eventsOfTenant(tenant),
    ...hasOutputs ? [transformationKeys.outputsOf(tenant)] : [],
  ];
  return Math.min(...await Promise.all(families.map((family) => oldestIn(kv, family))));
}

/** Events leave by whole index rows, so an event may stay until the last one of its block is old and needs no retry. */
async function events(d: RangeDeps, tenant: TenantRow | null, from: string): Promise<Page> {
  const family: Prefix<EventIndex> = tenant === null
    ? eventKeys.platformEvents()
    : eventKeys.eventsOfTenant(tenant.id);
  const to = ulidFloor(horizonOf(d) - windowOf(tenant)), old: Indexed[] = [];
  const page = await readPage(d, family, { from, to }, ({ value }, position) => {
    const first = position as EventKey, entries = entriesOf(first, value), last = entries.at(-1)!.key;
    if (last >= to) return 0;
    for (const { key } of entries) old.push({ key, first, last: key === last });
    const bytes = typeof value === "string" ? (JSON.parse(value) as EventBlock).bytes : undefined;
    return Math.max(entries.length, (bytes ?? entries.length * ASSUMED_EVENT_BYTES) / USUAL_EVENT_BYTES);
  });
  const retried = await retriedEvents(d, tenant, old.map(({ key }) => key).sort());
  const keptBlocks = new Set(old.filter(({ key }) => retried.has(key)).map(({ first }) => first));
  return {
    ...page,
    rows: await rowsOfEvents(d.kv, family, old.filter(({ first }) => !keptBlocks.has(first))),
  };
}

/** The last bucket stays, because its events may still be stored. */
async function outputs(d: RangeDeps, tenant: TenantRow | null, from: string): Promise<Page> {
  const prefix = transformationKeys.outputsOf(tenant?.id ?? null), windowMs = windowOf(tenant);
  const to = ulidFloor(horizonOf(d) - windowMs - BUCKET_MS);
  if (from >= to) return EMPTY_PAGE;
  const eventOf = (key: KvKey): EventKey => key[prefix.length] as EventKey;
  const range = { start: within(prefix, from), end: within(prefix, to) };
  const page = await pageOfAll(d.kv, [range], (key) => ulidTime(eventOf(key)) + windowMs);
  const events = [...new Set(page.rows.map(eventOf))], retried = await retriedEvents(d, tenant, events);
  if (page.next !== null && (retried.size > 0 || from !== "")) {
    const last = events.at(-1)!;
    page.next.from = retried.has(last) ? behind(last) : last;
  }
  return { ...page, rows: page.rows.filter((key) => !retried.has(eventOf(key))) };
}

/** Erases payloads whose producer gave them a shorter life. One family holds those of all tenants. */
async function payloads(d: RangeDeps, subject: TenantRow | null): Promise<Page> {
  if (subject !== null) return EMPTY_PAGE;
  const due = {
    prefix: eventKeys.payloadExpiries(),
    end: eventKeys.payloadExpiry(horizonOf(d) + 1, "" as EventKey),
  };
  const found = await Array.fromAsync(d.kv.list(due, { limit: PAYLOADS_PER_PAGE }));
  for (const [tenant, rows] of Map.groupBy(found, ({ value }) => value)) {
    const keys = rows.map(({ key }) => key.at(-1) as EventKey);
    for (let i = 0; i < keys.length; i += PAYLOADS_PER_COMMIT) {
      const expired = keys.slice(i, i + PAYLOADS_PER_COMMIT);
      await erasePayloads(d, tenant, expired);
      await Promise.all(expired.map((event) => d.erasures?.eraseResponses(event)));
    }
    await scrubPayloads(d.kv, tenant, keys);
  }
  const next = found.length < PAYLOADS_PER_PAGE ? null : { from: "", since: found.at(-1)!.key[1] as number };
  return { rows: found.map(({ key }) => key), read: found.length, next };
}
