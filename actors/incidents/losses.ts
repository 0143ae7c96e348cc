/** Adds up the deliveries that were lost in the last day (K2). */
import { LOSS_REASONS, type LossReason } from "../../lib/failures/loss_reasons.ts";
import { type EndpointId, ulidFloor, ulidTime } from "../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { isUnexpired } from "../../lib/runtime/cache.ts";
import type { Kv, KvEntry } from "../../lib/store/kv.ts";
import { type Loss, LOSSES_KEPT_MS, lossKeys } from "../../lib/store/rows/losses.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";

export interface Losses {
  count: number;
  byReason: Map<LossReason, number>;
  /** The one with the latest loss comes first. */
  endpoints: Set<EndpointId>;
  /** When the first of them was lost, Unix ms. */
  since: number | null;
  /** Older losses were not read, so the counts are lower bounds. */
  more: boolean;
}

const MAX_ROWS = 5_000;
/** The pages of all tenants share a read of more rows than this for a while. */
const FEW_ROWS = 100, SHARED_MS = 30 * SECOND_MS;
const shared = new WeakMap<Kv, { rows: KvEntry<Loss[]>[]; until: number }>();

export async function lossesIn(kv: Kv, scope: Scope, now: number): Promise<Losses> {
  const rows = await recentRows(kv, now);
  const losses: Losses = {
    count: 0,
    byReason: new Map(),
    endpoints: new Set(),
    since: null,
    more: rows.length === MAX_ROWS,
  };
  for (const { key, value } of rows) {
    for (const { reason, count, endpoint, tenant, partner } of value) {
      if (
        scope.level === "tenant"
          ? tenant !== scope.tenant
          : scope.level === "partner" && partner !== scope.partner
      ) continue;
      losses.count += count;
      losses.byReason.set(reason, (losses.byReason.get(reason) ?? 0) + count);
      if (endpoint !== null) losses.endpoints.add(endpoint);
      losses.since = ulidTime(key[1] as string);
    }
  }
  return losses;
}

/** `20 waited past the retention period, 1 had a deleted or damaged event` */
export const reasonsText = ({ byReason }: Losses): string =>
  Array.from(byReason, ([reason, count]) => `${count} ${LOSS_REASONS[reason]}`).join(", ");

/** Newest first. */
async function recentRows(kv: Kv, now: number): Promise<KvEntry<Loss[]>[]> {
  const known = shared.get(kv);
  if (known !== undefined && isUnexpired(known.until, now, SHARED_MS)) return known.rows;
  const range = {
    start: lossKeys.loss(ulidFloor(now - LOSSES_KEPT_MS)),
    end: lossKeys.loss(ulidFloor(now + MINUTE_MS)),
  };
  const rows = await Array.fromAsync(kv.list(range, { limit: MAX_ROWS, batchSize: FEW_ROWS, reverse: true }));
  if (rows.length > FEW_ROWS) shared.set(kv, { rows, until: now + SHARED_MS });
  else shared.delete(kv);
  return rows;
}
