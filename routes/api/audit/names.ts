/**
 * Names for the ids in audit entries. Entries hold only ids, so names are the current ones. Revoked keys and deleted
 * endpoints keep theirs; a deleted tenant's are erased with it. Nothing outside the visitor's reach is named.
 */
import { readAudited } from "../../../actors/accounts/audit/read.ts";
import { holds, reachesEndpoint, reachesKey, reachesTenant } from "../../../actors/accounts/reach.ts";
import { type IdKind, parseId, type TenantId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { nameOf } from "../endpoints/name.ts";

interface Reach {
  kv: Kv;
  key: KeyRow;
}

export interface AuditEntry {
  action: string;
  key_id: string | null;
  tenant_id: string | null;
  subject: string;
}

export interface Named {
  text: string;
  /** Its page in the console. Absent where the key cannot open one. */
  href?: string | undefined;
  /** A state, or the id where the name is unknown. */
  note?: string | undefined;
}

export interface AuditNames {
  actor: Named;
  subject: Named;
  tenant: Named | null;
}

const hasTypeAsSubject = ({ action }: AuditEntry): boolean => action.startsWith("event_type.");

async function namesById({ kv, key }: Reach, entries: readonly AuditEntry[]): Promise<Map<string, Named>> {
  const ids = [
    ...new Set(
      entries.flatMap((one) => [one.key_id, one.tenant_id, hasTypeAsSubject(one) ? null : one.subject]),
    ),
  ];
  const idsOf = <K extends IdKind>(kind: K) => ids.flatMap((id) => parseId(kind, id) ?? []);
  const { keys, tenants, partners, endpoints } = await readAudited(kv, idsOf);
  const tenantOf = (id: TenantId | null): TenantRow | null => tenants.find((row) => row.id === id) ?? null;
  const names = new Map<string, Named>(), mayRead = holds(key, "webhooks:read");
  for (const id of idsOf("tenant")) names.set(id, { text: "Deleted tenant", note: id });
  for (const id of idsOf("key")) names.set(id, { text: "Deleted key", note: id });
  for (const id of idsOf("portalLink")) names.set(id, { text: "Portal link", note: id });
  for (const id of idsOf("endpoint")) {
    names.set(id, { text: mayRead ? "Deleted endpoint" : "Endpoint", note: id });
  }
  for (const row of [...tenants, ...partners]) {
    const isReached = "slug" in row
      ? reachesTenant(key, row)
      : key.level === "platform" || key.partner_id === row.id;
    names.set(
      row.id,
      isReached ? { text: row.name, href: `/console/${row.id}${mayRead ? "" : "/audit"}` } : { text: row.id },
    );
  }
  for (const row of mayRead ? endpoints : []) {
    const tenant = tenantOf(row.tenant_id);
    if (row.tenant_id !== null && tenant === null || !reachesEndpoint(key, row, tenant)) continue;
    const note = row.deleted_at === null ? undefined : "Deleted";
    names.set(row.id, { text: nameOf(row), href: `/console/endpoints/${row.id}`, note });
  }
  for (const row of keys) {
    const tenant = tenantOf(row.tenant_id);
    if (row.tenant_id !== null && tenant === null) continue;
    const href = holds(key, "keys:manage")
      ? `/console/${row.tenant_id ?? row.partner_id ?? "platform"}/keys`
      : undefined;
    names.set(
      row.id,
      reachesKey(key, row, tenant)
        ? { text: row.name, href, note: row.revoked_at === null ? undefined : "Revoked" }
        : { text: `A ${row.level} key`, note: row.id },
    );
  }
  return names;
}

/** The names of each entry, in the same order. */
export async function auditNames(reach: Reach, entries: readonly AuditEntry[]): Promise<AuditNames[]> {
  const names = await namesById(reach, entries);
  const named = (id: string): Named => names.get(id) ?? { text: id === "platform" ? "Platform" : id };
  return entries.map((entry) => {
    const { key_id, tenant_id, subject } = entry;
    const actor = key_id === null
      ? { text: "Server or command line" }
      : key_id === "outbox"
      ? { text: "Outbox relay" }
      : parseId("portalLink", key_id) !== null
      ? { text: "Customer portal", note: key_id }
      : named(key_id);
    return {
      actor,
      subject: hasTypeAsSubject(entry) ? { text: subject } : named(subject),
      tenant: tenant_id === null ? null : named(tenant_id),
    };
  });
}
