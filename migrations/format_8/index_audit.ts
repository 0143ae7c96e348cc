/**
 * Adds the audit rows of earlier releases to their endpoints' indexes.
 * It also removes the rows that such a release did not know when it deleted a tenant.
 */
import { getValues, type Kv, setRow, type Write } from "../../lib/store/kv.ts";
import { listRows } from "../../lib/store/listing.ts";
import { type AuditRow, controlKeys } from "../../lib/store/rows/control.ts";
import { scopeOfEndpoint } from "../../lib/store/rows/endpoints.ts";
import { tenantKeys } from "../../lib/store/rows/tenants.ts";
import { endpointOfEntry } from "../../actors/audit/write.ts";
import { hasFlag } from "../background_flags.ts";
import type { Migration } from "../runner.ts";

const ROWS_PER_STEP = 200;

export const indexAudit: Migration<string> = {
  name: "audit_index",
  isNeedless: (row) => hasFlag(row, "audit_indexed"),
  async step({ kv }, oldest) {
    const all = listRows(kv, controlKeys.auditOf({ level: "platform" }));
    const { rows } = await all({ to: oldest ?? undefined })(ROWS_PER_STEP);
    if (rows.length === 0) return null;
    const writes = await indexWrites(kv, rows.map(({ value }) => value));
    return { next: rows.at(-1)!.id, rows: rows.length, writes };
  },
};

async function indexWrites(kv: Kv, rows: AuditRow[]): Promise<Write[]> {
  const tenants = [...new Set(rows.flatMap((row) => row.tenant_id ?? []))];
  const live = new Set((await getValues(kv, tenants.map(tenantKeys.tenant))).map((tenant) => tenant?.id));
  return rows.flatMap((row): Write[] => {
    const scope = scopeOfEndpoint(row), endpoint = endpointOfEntry(row);
    const index = endpoint === null ? [] : [controlKeys.auditIndex(scope, endpoint, row.id)];
    if (row.tenant_id === null || live.has(row.tenant_id)) return index.map((key) => setRow(key, true));
    // A row with an actor is from release 0.12.0 or later.
    const left = row.actor === undefined ? [] : [...index, controlKeys.auditDetail(scope, row.id)];
    return left.map((key) => ({ op: "delete", key }));
  });
}
