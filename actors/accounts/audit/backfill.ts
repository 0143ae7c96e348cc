/**
 * Adds the audit rows of earlier releases to their endpoints' indexes, once, when none of those releases runs any more.
 * It also removes the rows that such a release did not know when it deleted a tenant. Any instance can resume it.
 */
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Run } from "../../../lib/runtime/background/task.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import { getValues, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { listRows } from "../../../lib/store/listing.ts";
import { type AuditRow, controlKeys } from "../../../lib/store/rows/control.ts";
import { scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { FORMAT_8 } from "../../../lib/store/versions/formats.ts";
import type { Schema } from "../../../lib/store/versions/schema.ts";
import { endpointOfEntry } from "../../audit/write.ts";

interface AuditBackfillDeps {
  kv: Kv;
  committer: Committer;
  schema: Schema | undefined;
  /** Monotonic ms. */
  clock(): number;
}

export const AUDIT_ROWS_PER_STEP = 200;
/** A step is followed by a rest so many times as long (F1). */
const REST_FACTOR = 4, MAX_REST_MS = 5 * SECOND_MS;

export async function indexOldAudit(
  d: AuditBackfillDeps,
  run: Pick<Run, "checkpoint" | "sleep">,
): Promise<void> {
  const { kv, committer, schema } = d, key = storeKeys.auditBackfill();
  if (schema === undefined || schema.versionEverywhere < FORMAT_8) return;
  const all = listRows(kv, controlKeys.auditOf({ level: "platform" }));
  while (!schema.auditIndexed && !run.checkpoint()) {
    const began = d.clock(), cursor = await kv.get(key);
    const { rows, more } = await all({ to: cursor.value ?? undefined })(AUDIT_ROWS_PER_STEP);
    if (rows.length === 0) {
      await schema.noteAuditIndexed();
      if (schema.auditIndexed) await committer.commit({ checks: [], writes: [{ op: "delete", key }] });
      return;
    }
    const writes = [...await indexWrites(kv, rows.map(({ value }) => value)), setRow(key, rows.at(-1)!.id)];
    // The check fails if another instance made the same step. That one goes on alone.
    if (!(await committer.commit({ checks: [cursor], writes })).ok) return;
    if (more) await run.sleep(Math.min(REST_FACTOR * (d.clock() - began), MAX_REST_MS));
  }
}

async function indexWrites(kv: Kv, rows: AuditRow[]): Promise<Write[]> {
  const tenants = [...new Set(rows.flatMap((row) => row.tenant_id ?? []))];
  const live = new Set((await getValues(kv, tenants.map(tenantKeys.tenant))).map((tenant) => tenant?.id));
  return rows.flatMap((row): Write[] => {
    const scope = scopeOfEndpoint(row), endpoint = endpointOfEntry(row);
    const index = endpoint === null ? [] : [controlKeys.auditIndex(scope, endpoint, row.id)];
    if (row.tenant_id === null || live.has(row.tenant_id)) return index.map((key) => setRow(key, true));
    // A row with an actor is this release's.
    const left = row.actor === undefined ? [] : [...index, controlKeys.auditDetail(scope, row.id)];
    return left.map((key) => ({ op: "delete", key }));
  });
}
