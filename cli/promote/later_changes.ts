/** Finds the audit entries that a restored store lacks, in an export or in the old store. */
import { readDetails } from "../../actors/accounts/audit/read.ts";
import { hasEffect } from "../../actors/promotion/later_changes.ts";
import { type LaterChange, MAX_IDS_PER_REQUEST } from "../../actors/promotion/protocol.ts";
import { currentIn } from "../../actors/promotion/rotations.ts";
import { MINUTE_MS } from "../../lib/limits.ts";
import { type Kv, type KvEntry, type KvListSelector, restOf } from "../../lib/store/kv.ts";
import { type AuditRow, controlKeys } from "../../lib/store/rows/control.ts";
import { schemaOfRows, storeKeys } from "../../lib/store/rows/store.ts";
import { lastEntryOf } from "../../lib/store/live/last_activity.ts";
import { Refused } from "../command.ts";
import type { PromotionClient } from "./client.ts";
import type { Source } from "./doubts.ts";

/** Entries are not committed in the order of their times. So the search goes on this far past one that both stores have. */
const OVERLAP_MS = 10 * MINUTE_MS;

export interface Found extends Source {
  changes: LaterChange[];
}

export async function laterInExport(
  client: PromotionClient,
  entries: readonly LaterChange[],
): Promise<Found> {
  const changes: LaterChange[] = [];
  for (let i = 0; i < entries.length; i += MAX_IDS_PER_REQUEST) {
    const page = entries.slice(i, i + MAX_IDS_PER_REQUEST), known = await client.known(page);
    changes.push(...page.filter(({ id }) => !known.has(id)));
  }
  refuseStagingCopy(changes);
  const newestAt = entries.reduce((newest, { at }) => Math.max(newest, at), 0) || null;
  return { option: "--audit", changes, overlaps: changes.length < entries.length, newestAt };
}

export async function laterInStore(client: PromotionClient, old: Kv): Promise<Found> {
  const changes: LaterChange[] = [];
  let rest: KvListSelector<AuditRow> = { prefix: controlKeys.auditOf({ level: "platform" }) },
    sharedAt: number | undefined;
  for (;;) {
    const page: KvEntry<AuditRow>[] = await Array.fromAsync(
      old.list<AuditRow>(rest, { reverse: true, limit: MAX_IDS_PER_REQUEST }),
    );
    const rows = page.map(({ value }) => value), known = await client.known(rows);
    sharedAt ??= rows.find(({ id }) => known.has(id))?.at;
    refuseStagingCopy(rows.filter(({ id }) => !known.has(id)));
    const later = rows.filter((row) => !known.has(row.id) && hasEffect(row)),
      details = await readDetails(old, later);
    for (const [i, { id, at, action, tenant_id, subject }] of later.entries()) {
      const entry = { id, at, action, tenant_id, subject, changes: details[i]!.changes ?? [] };
      changes.push({ ...entry, current: await currentIn(old, entry) });
    }
    const isPast = sharedAt !== undefined && rows.at(-1)!.at < sharedAt - OVERLAP_MS;
    if (page.length < MAX_IDS_PER_REQUEST || isPast) break;
    rest = restOf(rest, page.at(-1)!.key, true);
  }
  const { hold } = schemaOfRows((await old.get(storeKeys.schema())).value!);
  return {
    option: "--from",
    changes,
    overlaps: sharedAt !== undefined,
    newestAt: await lastEntryOf(old),
    hold,
  };
}

/** Its changes would disable every endpoint and key. */
function refuseStagingCopy(later: readonly { action: string }[]): void {
  if (!later.some(({ action }) => action === "store.promoted_to_staging")) return;
  throw new Refused(
    "other_store",
    "Cannot repeat these changes: they are those of a staging copy.",
    "Name the store that was live, or its audit log. Nothing was changed.",
  );
}
