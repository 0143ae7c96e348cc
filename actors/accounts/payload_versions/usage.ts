/** Which endpoints are on which payload version. There is no index, so each question reads all endpoints of its scope. */
import { rankAt, versionOfRank } from "../../../lib/events/payload_versions.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type Listing, listRows, resolved } from "../../../lib/store/listing.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { PayloadVersion } from "../../../lib/store/rows/payload_versions.ts";
import { deletionKeys, type Scope } from "../../../lib/store/rows/tenants.ts";
import { listEndpoints } from "../endpoints/list.ts";

export interface UsageDeps {
  kv: Kv;
  timers: Timers;
}

const ENDPOINTS_PER_READ = 200;

/** The platform reaches every endpoint, so its list needs no tenant's row. */
async function liveRows(kv: Kv, scope: Scope): Promise<Listing<EndpointRow | null>> {
  if (scope.level !== "platform") {
    return resolved(
      listEndpoints(kv, { scope, includesTenants: true }),
      async (batch) => batch.map(({ value }) => value?.row ?? null),
    );
  }
  const purged = new Set<unknown>(
    await Array.fromAsync(kv.list({ prefix: deletionKeys.purges() }), ({ key }) => key[1]),
  );
  return resolved(
    listRows(kv, endpointKeys.endpoints()),
    async (batch) =>
      batch.map(({ value: row }) => row.deleted_at === null && !purged.has(row.tenant_id) ? row : null),
  );
}

/** The rank of each live endpoint in and below a scope, the newest first. The handler of a source has none. */
export async function readRanks({ kv, timers }: UsageDeps, scope: Scope): Promise<Map<EndpointId, number>> {
  const ranks = new Map<EndpointId, number>(), read = (await liveRows(kv, scope))({});
  for (;;) {
    const { rows, more } = await read(ENDPOINTS_PER_READ);
    for (const { value } of rows) if (value !== null && !value.source) ranks.set(value.id, rankAt(value));
    if (!more) return ranks;
    await pause(0, timers); // L1
  }
}

/** The same endpoints by the name of their version, in the order of the list. */
export async function endpointsByVersion(
  d: UsageDeps,
  listed: readonly PayloadVersion[],
  scope: Scope,
): Promise<Map<string, EndpointId[]>> {
  const found = new Map<string, EndpointId[]>(listed.map(({ name }) => [name, []]));
  for (const [id, rank] of listed.length === 0 ? [] : await readRanks(d, scope)) {
    found.get(versionOfRank(listed, rank)!.name)!.push(id);
  }
  return found;
}
