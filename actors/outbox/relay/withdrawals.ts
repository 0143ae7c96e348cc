/**
 * The log of withdrawals: events that were erased or cancelled, and tenants that were deleted. Relays follow it, and
 * remove their copies of those events, so that no restore or failover of the store brings one back.
 *
 *   ["outbox_withdrawals"]                  1790000000417               the newest entry's number
 *   ["outbox_withdrawal", 1790000000417]    { events: ["01K6…"] }       or { tenant: "ten_01K6…" }
 *
 * Every commit checks the first row, so entries appear in the order of their numbers. They hold pointers only (P1).
 */
import { createHash } from "node:crypto";
import { type EventKey, type TenantId, ulidTime } from "../../../lib/ids.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { Committer, Unit } from "../../../lib/store/commit/committer.ts";
import { givenIdsOf } from "../../../lib/store/events/event_ids.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import { type Kv, setRow } from "../../../lib/store/kv.ts";
import { outboxKeys, type WithdrawalRow, WITHDRAWALS_KEPT_MS } from "../../../lib/store/rows/outboxes.ts";
import type { Withdrawn } from "./service.ts";

export interface WithdrawalDeps {
  kv: Kv;
  committer: Committer;
  now(): number;
}

const EVENTS_PER_ENTRY = 500;
/** A page ends after the entry with which it has this many events, or after this many entries. */
const EVENTS_PER_PAGE = 2_000, ENTRIES_PER_PAGE = 500;

/** `retained/table.ts` computes the same in SQL. An event without an owner has the empty one. */
export const digestOf = (tenant: string, owner: string, eventId: string): string =>
  createHash("sha256").update(`${tenant}\n${eventId}\n${owner}`).digest("hex");

/** A relay's first receipt may come before its first report, and an outbox may be removed from the list. */
async function hasOutbox(kv: Kv): Promise<boolean> {
  const rows = await Promise.all([
    kv.list({ prefix: outboxKeys.outboxes() }, { limit: 1 }).next(),
    kv.list({ prefix: outboxKeys.allReceipts() }, { limit: 1 }).next(),
  ]);
  return rows.some(({ done }) => !done);
}

async function entryOf(d: WithdrawalDeps, row: WithdrawalRow): Promise<Unit> {
  const { key, value: last, versionstamp } = await d.kv.get(outboxKeys.lastWithdrawal());
  // The time keeps the numbers rising after a restore.
  const number = Math.max(Math.floor(d.now()), (last ?? 0) + 1), expiry = { expireIn: WITHDRAWALS_KEPT_MS };
  return {
    checks: [{ key, versionstamp }],
    writes: [setRow(key, number, expiry), setRow(outboxKeys.withdrawal(number), row, expiry)],
  };
}

/** Safe to repeat. On a store without an outbox it writes nothing. */
export async function withdrawEvents(d: WithdrawalDeps, keys: Iterable<EventKey>): Promise<void> {
  const oldest = d.now() - WITHDRAWALS_KEPT_MS, recent = [...keys].filter((key) => ulidTime(key) > oldest);
  if (recent.length === 0 || !await hasOutbox(d.kv)) return;
  for (let i = 0; i < recent.length; i += EVENTS_PER_ENTRY) {
    await addWithdrawal(d, { events: recent.slice(i, i + EVENTS_PER_ENTRY) });
  }
}

export const addWithdrawal = (d: WithdrawalDeps, row: WithdrawalRow): Promise<null> =>
  change(d.committer, "withdrawals", async () => ({ unit: await entryOf(d, row), result: null }));

/** What the commit that deletes a tenant must include. */
export async function tenantWithdrawal(d: WithdrawalDeps, tenant: TenantId): Promise<Unit> {
  return await hasOutbox(d.kv) ? await entryOf(d, { tenant }) : { checks: [], writes: [] };
}

/**
 * The next page of the log.
 * @param after the cursor of the page before. Without it the page is empty, and its cursor is the log's start.
 */
export async function readWithdrawals(kv: Kv, after: number | undefined): Promise<Withdrawn> {
  const last = (await kv.get(outboxKeys.lastWithdrawal())).value ?? 0;
  const page: Withdrawn = { cursor: Math.min(after ?? 0, last), hasMore: false, tenants: [], events: [] };
  if (after === undefined || after >= last) return { ...page, hasMore: page.cursor < last };
  const range = { start: outboxKeys.withdrawal(after + 1), end: outboxKeys.withdrawal(last + 1) };
  const keys = new Set<EventKey>();
  let entries = 0;
  page.cursor = last;
  for await (const { key, value } of kv.list(range)) {
    if ("tenant" in value) page.tenants.push(value.tenant);
    else if ("digests" in value) page.events.push(...value.digests);
    else for (const event of value.events) keys.add(event);
    if (keys.size + page.events.length < EVENTS_PER_PAGE && ++entries < ENTRIES_PER_PAGE) continue;
    page.cursor = key[1] as number;
    break;
  }
  // Every relayed event has an id from its producer.
  const rows = [...await readRows(kv, [...keys])].filter(([, { kind }]) => kind === "custom");
  const ids = await givenIdsOf(kv, rows);
  for (const [key, { tenant, owner }] of rows) {
    if (ids.has(key)) page.events.push({ tenant: tenant!, digest: digestOf(tenant!, owner, ids.get(key)!) });
  }
  return { ...page, hasMore: page.cursor < last };
}
