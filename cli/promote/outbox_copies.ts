/**
 * Finds the copies in outboxes that must not come back. A relay sends again what the restored store lacks, and it may
 * have been stopped before it learnt of an erasure or a cancellation.
 */
import { selectionOfChanges } from "../../actors/delivery/cancel/audited_selection.ts";
import { digestOf, readWithdrawals } from "../../actors/outbox/relay/withdrawals.ts";
import { EMITTED_AT } from "../../actors/outbox/relay/statements.ts";
import { valueOf } from "../../actors/promotion/later_changes.ts";
import type { LaterChange, Withdrawals } from "../../actors/promotion/protocol.ts";
import { takes } from "../../lib/events/match.ts";
import { type TenantId, ulidTime } from "../../lib/ids.ts";
import { MINUTE_MS } from "../../lib/limits.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { Line } from "../command.ts";
import { withPostgres } from "../postgres.ts";

/** A relay that has sent an event this long after a change has learnt of it. */
const LEARNT_AFTER_MS = MINUTE_MS;

const COPIES =
  `select tenant_id, coalesce(owner, '') as owner, coalesce(event_id, id::text) as event_id, type,
    ${EMITTED_AT}, round(extract(epoch from relayed_at) * 1000) as relayed_at
  from pylota.relayed e where relayed_at > to_timestamp($1::float8 / 1000)`;

/** A copy that is withdrawn already has an empty `type`. Times are Unix ms. */
type Copy = Record<"owner" | "event_id" | "type" | "emitted_at" | "relayed_at", string> & {
  tenant_id: TenantId;
};

export type HashOfOwner = (tenant: TenantId, owner: string) => string;

export async function withdrawalsOfStore(old: Kv): Promise<Withdrawals> {
  const all: Withdrawals = { tenants: [], events: [] };
  for (let cursor = 0, hasMore = true; hasMore;) {
    const page = await readWithdrawals(old, cursor);
    all.tenants.push(...page.tenants as TenantId[]);
    all.events.push(...page.events);
    ({ cursor, hasMore } = page);
  }
  return all;
}

/**
 * @param entries those that `selectsCopies`
 * @param since up to when the store has the events, Unix ms
 * @throws Refused if the outbox cannot be read
 */
export async function withdrawalsOfEntries(
  line: Line,
  url: string,
  { entries, since, hashOfOwner }: {
    entries: readonly LaterChange[];
    since: number;
    hashOfOwner: HashOfOwner;
  },
): Promise<Withdrawals> {
  const copies = await withPostgres(
    line,
    url,
    (connection) => connection.rows<Copy>(COPIES, [`${since - LEARNT_AFTER_MS}`]),
    { onlyReads: true },
  );
  const newest = copies.reduce((at, { relayed_at }) => Math.max(at, Number(relayed_at)), 0);
  const { blank = [], whole = [] } = Object.groupBy(copies, ({ type }) => type === "" ? "blank" : "whole");
  const withdrawnTimes = new Set(blank.map(({ emitted_at }) => Number(emitted_at)));
  const selected = entries.filter(({ at }) => at > newest - LEARNT_AFTER_MS)
    .flatMap((entry) => whole.filter(selectorOf(entry, hashOfOwner, withdrawnTimes)));
  return {
    tenants: [],
    events: selected.map(({ tenant_id, owner, event_id }) => ({
      tenant: tenant_id,
      digest: digestOf(tenant_id, owner, event_id),
    })),
  };
}

/** Whether only the copies themselves tell which of them the change is about. */
export const selectsCopies = ({ action }: LaterChange): boolean =>
  /^((owner\.payloads|event\.payload)_erased|webhook\.(deliveries_cancelled|event_skipped))$/.test(action);

/**
 * The id of an emitted event begins with the time of its emission.
 * @param withdrawnTimes those of blank copies, whose neighbours of the same millisecond stay
 */
function selectorOf(
  entry: LaterChange,
  hashOfOwner: HashOfOwner,
  withdrawnTimes: ReadonlySet<number>,
): (copy: Copy) => boolean {
  const { action, subject, tenant_id, at } = entry;
  const isBefore = (copy: Copy): boolean =>
    (tenant_id ?? copy.tenant_id) === copy.tenant_id && Number(copy.relayed_at) <= at;
  if (action === "owner.payloads_erased") {
    return (copy) =>
      isBefore(copy) && hashOfOwner(copy.tenant_id, copy.owner) === valueOf(entry, "owner_hash");
  }
  const selection = action === "event.payload_erased"
    ? { event_ids: [subject] }
    : selectionOfChanges(entry.changes);
  if (selection === null) return () => false;
  const { event_ids, types = ["*"], since = 0, until = Infinity } = selection;
  const times = event_ids &&
    new Set(event_ids.map((id) => ulidTime(id.slice(id.indexOf("_") + 1)))).difference(withdrawnTimes);
  return (copy) =>
    isBefore(copy) && (times?.has(Number(copy.emitted_at)) ?? true) &&
    takes(types, copy.type) &&
    Number(copy.relayed_at) >= since && Number(copy.relayed_at) < until;
}
