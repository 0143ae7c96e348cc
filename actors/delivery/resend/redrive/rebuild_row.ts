/**
 * Rebuilds a damaged row from other rows, where its absence would do harm: a missing name would create a second tenant,
 * and a missing counter would give out sequences again (O2). Each rebuild scans, so only an operator starts one.
 */
import type { ExternalId, PartnerId, TenantId } from "../../../../lib/ids.ts";
import { eventsIn } from "../../../../lib/store/events/event_index.ts";
import { readRows } from "../../../../lib/store/events/event_store.ts";
import type { KvKey } from "../../../../lib/store/key.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import {
  MAX_EVENTS_DAYS,
  type PartnerRow,
  type ScopeName,
  tenantKeys,
  type TenantRow,
} from "../../../../lib/store/rows/tenants.ts";
import { TEXT_BYTES_DEFAULT } from "../../../../lib/text/text.ts";

/** @returns the row's new value, or null if the row is to be deleted */
export async function rebuildRow(kv: Kv, key: KvKey, now: number): Promise<unknown> {
  const dates = { created_at: now, updated_at: now };
  switch (key[0]) {
    case "tenant_external":
    case "tenant_slug":
      return await tenantNamed(kv, key);
    case "seq":
      return await lastSequence(kv, key);
    case "tenant":
      return { ...await tenantFromIndexes(kv, key[1] as TenantId), ...dates } satisfies TenantRow;
    case "partner":
      // It may have been suspended, and a suspension only parks deliveries.
      return {
        id: key[1] as PartnerId,
        name: key[1] as string,
        status: "suspended",
        ...dates,
      } satisfies PartnerRow;
    default:
      return null;
  }
}

async function tenantNamed(kv: Kv, [family, scope, name]: KvKey): Promise<TenantId | null> {
  for await (const { value: tenant } of kv.list({ prefix: tenantKeys.tenants() })) {
    const names: unknown[] = family === "tenant_slug" ? [tenant.slug] : [tenant.external_id, tenant.svix_id];
    if ((tenant.partner_id ?? "platform") === scope && names.includes(name)) return tenant.id;
  }
  return null;
}

/** After a step of the clock the newest key need not have the highest sequence, so all events are read. */
async function lastSequence(kv: Kv, [, kind, tenant, owner]: KvKey): Promise<number | null> {
  let last = 0;
  for await (const entry of eventsIn(kv, eventKeys.eventsOfTenant(tenant as TenantId))) {
    if (entry.owner !== owner) continue;
    const row = (await readRows(kv, [entry.key])).get(entry.key);
    if (row !== undefined && row.kind === kind) last = Math.max(last, row.seq ?? 0);
  }
  return last === 0 ? null : last;
}

async function tenantFromIndexes(
  kv: Kv,
  id: TenantId,
): Promise<Omit<TenantRow, "created_at" | "updated_at">> {
  let partner_id: PartnerId | null = null;
  for await (const { key } of kv.list({ prefix: tenantKeys.tenantsOfPartners() })) {
    if (key[2] === id) partner_id = key[1] as PartnerId;
  }
  const scope: ScopeName = partner_id ?? "platform";
  const namesIn = async (prefix: KvKey): Promise<string[]> => {
    const names: string[] = [];
    for await (const { key, value } of kv.list({ prefix })) if (value === id) names.push(key[2] as string);
    return names;
  };
  const [slug = id.slice(-26).toLowerCase()] = await namesIn(tenantKeys.tenantSlugs(scope));
  const names = await namesIn(tenantKeys.tenantExternals(scope)) as ExternalId[];
  const svix_id = names.find((name) => /^app_[0-9A-Za-z]{27}$/.test(name));
  const external_id = names.find((name) => name !== svix_id);
  return {
    id,
    partner_id,
    slug,
    name: external_id ?? slug,
    ...external_id && { external_id },
    ...svix_id && { svix_id },
    // The longest retention deletes nothing before the operator has set the policy again.
    policy: { webhook_text_bytes: TEXT_BYTES_DEFAULT, retention: { events_days: MAX_EVENTS_DAYS } },
  };
}
