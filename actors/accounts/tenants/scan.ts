/** Reads the tenants of a scope in the order of their creation, lazily. */
import type { TenantId } from "../../../lib/ids.ts";
import type { Key, Prefix } from "../../../lib/store/key.ts";
import { getAll, type Kv, type KvEntry } from "../../../lib/store/kv.ts";
import { type Scope, tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";

const BATCH_ROWS = 100;

/** @param after starts after this tenant, which need not exist */
export async function* scanTenants(
  kv: Kv,
  scope: Scope,
  after: TenantId | null,
  reverse: boolean,
): AsyncGenerator<TenantRow> {
  if (scope.level === "platform") {
    for await (const rows of batches(kv, tenantKeys.tenants(), tenantKeys.tenant, after, reverse)) {
      yield* rows.map(({ value }) => value);
    }
  } else if (scope.level === "partner") {
    const keyOf = (id: TenantId): Key<true> => tenantKeys.tenantOfPartner(scope.partner, id);
    for await (const rows of batches(kv, tenantKeys.tenantsOfPartner(scope.partner), keyOf, after, reverse)) {
      const found = await getAll(kv, rows.map((row) => tenantKeys.tenant(idOf(row))));
      yield* found.flatMap(({ value }) => value ?? []);
    }
  } else if (after === null) {
    const { value } = await kv.get(tenantKeys.tenant(scope.tenant));
    if (value !== null) yield value;
  }
}

const idOf = ({ key }: KvEntry<unknown>): TenantId => key.at(-1) as TenantId;

async function* batches<T>(
  kv: Kv,
  prefix: Prefix<T>,
  keyOf: (id: TenantId) => Key<T>,
  after: TenantId | null,
  reverse: boolean,
): AsyncGenerator<KvEntry<T>[]> {
  for (;;) {
    const bound = after === null ? {} : reverse ? { end: keyOf(after) } : { start: keyOf(after) };
    const rows = await Array.fromAsync(kv.list({ prefix, ...bound }, { limit: BATCH_ROWS, reverse }));
    yield rows.filter((row) => idOf(row) !== after);
    if (rows.length < BATCH_ROWS) return;
    after = idOf(rows.at(-1)!);
  }
}
