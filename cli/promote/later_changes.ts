/** Finds the audit entries that a restored store lacks, in an export or in the old store. */
import { readDetails } from "../../actors/accounts/audit/read.ts";
import { hasEffect } from "../../actors/promotion/later_changes.ts";
import { type LaterChange, MAX_IDS_PER_REQUEST } from "../../actors/promotion/protocol.ts";
import { currentIn } from "../../actors/promotion/rotations.ts";
import { MINUTE_MS } from "../../lib/limits.ts";
import { type Kv, type KvEntry, type KvListSelector, restOf } from "../../lib/store/kv.ts";
import { type AuditRow, controlKeys } from "../../lib/store/rows/control.ts";
import type { PromotionClient } from "./client.ts";

/** Entries are not committed in the order of their times. So the search goes on this far past one that both stores have. */
const OVERLAP_MS = 10 * MINUTE_MS;

export interface Found {
  changes: LaterChange[];
  /** Whether the store has one of the entries. Only then do they certainly reach back to its backup. */
  overlaps: boolean;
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
  return { changes, overlaps: changes.length < entries.length };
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
    const later = rows.filter((row) => !known.has(row.id) && hasEffect(row)),
      details = await readDetails(old, later);
    for (const [i, { id, at, action, tenant_id, subject }] of later.entries()) {
      const entry = { id, at, action, tenant_id, subject, changes: details[i]!.changes ?? [] };
      changes.push({ ...entry, current: await currentIn(old, entry) });
    }
    const isPast = sharedAt !== undefined && rows.at(-1)!.at < sharedAt - OVERLAP_MS;
    if (page.length < MAX_IDS_PER_REQUEST || isPast) return { changes, overlaps: sharedAt !== undefined };
    rest = restOf(rest, page.at(-1)!.key, true);
  }
}
