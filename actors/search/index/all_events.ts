/**
 * The owners and types of all tenants' events, in order. With few tenants they come from the tenants' blocks, which is
 * several times cheaper than the events' own rows. With many, a read for each tenant would cost more.
 */
import type { PartnerId, TenantId } from "../../../lib/ids.ts";
import type { Range } from "../../../lib/store/events/blocks.ts";
import { eventsIn } from "../../../lib/store/events/event_index.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { merged } from "../../../lib/merged.ts";
import { type Candidate, eventRows, type Names } from "../candidates.ts";

export interface ScopedEvent extends Candidate {
  tenant: TenantId | null;
  partner: PartnerId | null;
  names: Names;
}

const FEW_TENANTS = 16;

/** It lists the tenants once, so it serves one search or one batch. */
export function allEvents(kv: Kv): (range: Range) => AsyncGenerator<ScopedEvent> {
  let listed: Promise<TenantRow[]> | undefined;
  return async function* (range) {
    const tenants = await (listed ??= Array.fromAsync(
      kv.list({ prefix: tenantKeys.tenants() }, { limit: FEW_TENANTS + 1 }),
      ({ value }) => value,
    ));
    if (tenants.length <= FEW_TENANTS) {
      const streams = [withoutTenant(kv, range), ...tenants.map((tenant) => ofTenant(kv, tenant, range))];
      return yield* merged(streams, range.reverse ?? false);
    }
    for await (const { key, row } of eventRows(kv, range)) {
      yield { key, tenant: row.tenant, partner: row.partner, names: row, row };
    }
  };
}

async function* ofTenant(kv: Kv, { id, partner_id }: TenantRow, range: Range): AsyncGenerator<ScopedEvent> {
  for await (const names of eventsIn(kv, eventKeys.eventsOfTenant(id), range)) {
    yield { key: names.key, tenant: id, partner: partner_id, names };
  }
}

/** They are rare, and only their rows name their partner. */
async function* withoutTenant(kv: Kv, range: Range): AsyncGenerator<ScopedEvent> {
  for await (const { key } of eventsIn(kv, eventKeys.platformEvents(), range)) {
    const row = (await readRows(kv, [key])).get(key);
    if (row !== undefined) yield { key, tenant: null, partner: row.partner, names: row, row };
  }
}
