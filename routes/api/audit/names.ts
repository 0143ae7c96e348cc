/**
 * Names for the ids in audit entries. All but the actor's are the current ones. Revoked keys and deleted
 * endpoints keep theirs; a deleted tenant's are erased with it. Nothing outside the visitor's reach is named.
 */
import { readAudited } from "../../../actors/accounts/audit/read.ts";
import { holds, reachesEndpoint, reachesKey, reachesTenant } from "../../../actors/accounts/model/reach.ts";
import type { ActorShown } from "../../../actors/audit/actor.ts";
import { actorText } from "../../../actors/audit/actor_text.ts";
import { maskText, maskUrl } from "../../../actors/audit/mask.ts";
import { isAboutType } from "../../../actors/audit/write.ts";
import { serviceOf } from "../../../lib/destinations/chat/services.ts";
import { type IdKind, parseId, type TenantId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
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
  actor: ActorShown;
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

/** An endpoint without a description is named after its URL. */
function nameWithoutSecrets(row: EndpointRow): string {
  return row.description || serviceOf(row) ? maskText(nameOf(row)) : maskUrl(nameOf(row));
}

/** @param current the key as it is now, for its page and its state */
function actorName(actor: ActorShown, current: Named | undefined): Named {
  const text = actorText(actor), creator = actor.link_created_by;
  if (actor.type === "key") return { ...current, text };
  const notes = [actor.email, creator?.email].filter((address) => address && !text.endsWith(address));
  if (creator?.type === "key" && creator.name) notes.push(`Link created with the key “${creator.name}”`);
  return { text, note: notes.join(" · ") || undefined };
}

async function namesById({ kv, key }: Reach, entries: readonly AuditEntry[]): Promise<Map<string, Named>> {
  const ids = [
    ...new Set(
      entries.flatMap((one) => [one.key_id, one.tenant_id, isAboutType(one) ? null : one.subject]),
    ),
  ];
  const idsOf = <K extends IdKind>(kind: K) => ids.flatMap((id) => parseId(kind, id) ?? []);
  const { keys, tenants, partners, endpoints, sources } = await readAudited(kv, idsOf);
  const tenantOf = (id: TenantId | null): TenantRow | null => tenants.find((row) => row.id === id) ?? null;
  const names = new Map<string, Named>(), mayRead = holds(key, "webhooks:read");
  for (const id of idsOf("tenant")) names.set(id, { text: "Deleted tenant", note: id });
  for (const id of idsOf("key")) names.set(id, { text: "Deleted key", note: id });
  for (const id of idsOf("person")) {
    const self = entries.find(({ key_id }) => key_id === id);
    names.set(id, self ? { text: actorText(self.actor) } : { text: "Person", note: id });
  }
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
      isReached
        ? { text: maskText(row.name), href: `/console/${row.id}${mayRead ? "" : "/audit"}` }
        : { text: row.id },
    );
  }
  for (const row of mayRead ? endpoints : []) {
    const tenant = tenantOf(row.tenant_id);
    if (row.tenant_id !== null && tenant === null || !reachesEndpoint(key, row, tenant)) continue;
    const note = row.deleted_at === null ? undefined : "Deleted";
    names.set(row.id, { text: nameWithoutSecrets(row), href: `/console/endpoints/${row.id}`, note });
  }
  for (const { id, name, tenant_id } of mayRead && key.level === "platform" ? sources : []) {
    if (tenantOf(tenant_id) !== null) names.set(id, { text: name, href: `/console/sources/${id}` });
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
        ? { text: maskText(row.name), href, note: row.revoked_at === null ? undefined : "Revoked" }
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
    return {
      actor: actorName(entry.actor, names.get(key_id ?? "")),
      subject: isAboutType(entry) ? { text: subject } : named(subject),
      tenant: tenant_id === null ? null : named(tenant_id),
    };
  });
}
