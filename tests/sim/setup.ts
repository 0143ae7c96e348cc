/** What a world begins with: partners, tenants, identities, owners to append to, and the first endpoints. */
import { FILTERS } from "./match.ts";
import type { EndpointId, IdentityId, PartnerId, TenantId } from "../../lib/ids.ts";
import { ulidFrom } from "../../lib/ids.ts";
import type { KvKey } from "../../lib/store/key.ts";
import { endpointKeys, type EndpointRow, scopeOfEndpoint } from "../../lib/store/rows/endpoints.ts";
import { orderKeys, type OrdersRow } from "../../lib/store/rows/order.ts";
import { nobody, ownerKeys, type OwnerRef } from "../../lib/store/rows/owners.ts";
import {
  type PartnerRow,
  type Scope,
  scopeName,
  tenantKeys,
  type TenantRow,
} from "../../lib/store/rows/tenants.ts";
import { secretAad } from "../../actors/delivery/endpoints/secrets.ts";
import { type MoodName, MOODS } from "./acts.ts";
import { API_KEY_ROW } from "./ingest/ingress.ts";
import { INGESTED_TYPE } from "./ingest/producers.ts";
import { anyRetrySettings } from "./retry_rules.ts";
import type { Rng } from "./rng.ts";
import type { World } from "./world.ts";

export interface Cast {
  partners: PartnerId[];
  tenants: { id: TenantId; partner: PartnerId | null; identities: IdentityId[] }[];
  owners: OwnerRef[];
  scopes: Scope[];
  /** Hosts that endpoints were given. */
  hosts: string[];
  /** A healthy, ordered endpoint of the last tenant, which no step changes (`liveness.ts`). */
  probe?: EndpointId;
}

export const PROBE_HOST = "probe.hooks.example.com";
export const TYPES = ["message.received", "message.sent", "domain.verified", "quota.warning"];

export async function setUp(world: World): Promise<Cast> {
  const rng = world.rng.fork("setup");
  const at = world.clock.now() - 60_000;
  const id = (prefix: string) => `${prefix}_${ulidFrom(at, rng.bytes(10))}`;
  const rows: { key: KvKey; value: unknown }[] = [];
  const partners = [id("ptn"), id("ptn")] as PartnerId[];
  for (const partner of partners) {
    const row: PartnerRow = { id: partner, name: "p", status: "active", created_at: at, updated_at: at };
    rows.push({ key: tenantKeys.partner(partner), value: row });
  }
  const tenants = [partners[0]!, partners[1]!, null].map((partner) => {
    const tenant = id("ten") as TenantId;
    rows.push({ key: tenantKeys.tenant(tenant), value: newTenantRow(tenant, partner, at) });
    const identities = [id("idn"), id("idn")] as IdentityId[];
    for (const identity of identities) {
      const owner: OwnerRef = { kind: "mailbox", tenant, id: identity };
      rows.push({ key: ownerKeys.ownerOf(identity), value: owner });
    }
    return { id: tenant, partner, identities };
  });
  const owners = tenants.flatMap(({ id: tenant, identities }): OwnerRef[] => [
    { kind: "mailbox", tenant, id: identities[0]! },
    { kind: "custom", tenant, id: `order-${rng.int(1_000)}` },
    nobody(tenant),
  ]);
  const scopes: Scope[] = [
    { level: "platform" },
    ...partners.map((partner): Scope => ({ level: "partner", partner })),
    ...tenants.map(({ id }): Scope => ({ level: "tenant", tenant: id })),
  ];
  const cast: Cast = { partners, tenants, owners, scopes, hosts: [] };
  const counts = new Map<Scope, number>(), orders = new Map<Scope, OrdersRow>();
  for (let i = 0; i < world.config.endpoints + (world.config.ingestion ? 1 : 0); i++) {
    const isProbe = i === world.config.endpoints, scope = isProbe ? scopes.at(-1)! : rng.pick(scopes);
    const endpoint = id("whk") as EndpointId;
    if (isProbe) cast.probe = endpoint;
    const wanted = isProbe ? probeEndpoint(world) : wantedEndpoint(world, cast, scope, rng);
    const row: EndpointRow = {
      ...{ id: endpoint, tenant_id: null, partner_id: null, ...wanted },
      ...(scope.level === "tenant" ? { tenant_id: scope.tenant } : {}),
      ...(scope.level === "partner" ? { partner_id: scope.partner } : {}),
      filter: !isProbe && rng.chance(0.15) ? rng.pick([...FILTERS.keys()]) : null,
      ...newEndpointColumns(await world.sealer.seal(rng.bytes(32), secretAad("secret_enc", endpoint)), at),
    };
    if (row.ordering) orders.set(scope, { ...orders.get(scope), [endpoint]: row.order = 1 });
    counts.set(scope, (counts.get(scope) ?? 0) + 1);
    rows.push({ key: endpointKeys.endpoint(endpoint), value: row });
    rows.push({ key: endpointKeys.endpointOfScope(scopeOfEndpoint(row), endpoint), value: true });
  }
  for (const [scope, count] of counts) rows.push({ key: endpointKeys.endpointCount(scope), value: count });
  for (const [scope, value] of orders) rows.push({ key: orderKeys.orders(scopeName(scope)), value });
  if (orders.size > 0) rows.push({ key: orderKeys.ordering(), value: true });
  if (world.config.ingestion) rows.push(API_KEY_ROW);
  world.store.seed(rows);
  return cast;
}

export const newTenantRow = (id: TenantId, partner: PartnerId | null, at: number): TenantRow => ({
  ...{ id, partner_id: partner, slug: id, name: "t", created_at: at, updated_at: at },
  policy: { webhook_text_bytes: 1_024, retention: { events_days: 30 } },
});

/** The columns that every new endpoint has, whatever its scope and settings. */
export const newEndpointColumns = (secret_enc: string, at: number) =>
  ({
    ...{ description: null, enabled: true, disabled_reason: null, deleted_at: null, secret_enc },
    ...{ prev_secret_enc: null, prev_secret_expires_at: null, created_at: at, updated_at: at },
  }) satisfies Partial<EndpointRow>;

/** A new endpoint with a host of its own, and filters. */
export function wantedEndpoint(world: World, cast: Cast, scope: Scope, rng: Rng) {
  const identities = scope.level === "tenant"
    ? cast.tenants.find(({ id }) => id === scope.tenant)!.identities
    : cast.tenants.filter(({ partner }) => scope.level === "platform" || partner === scope.partner)
      .flatMap(({ identities }) => identities);
  return {
    url: `https://${newHost(world, cast, rng)}/hook`,
    events: rng.chance(0.6) ? ["*"] : TYPES.filter(() => rng.chance(0.5)).concat("webhook.disabled"),
    identity_ids: rng.chance(0.2) ? identities.filter(() => rng.chance(0.6)) : null,
    ...world.config.ordered && rng.chance(world.config.ordered) ? anyOrder(rng) : {},
    ...world.config.ownRetries && rng.chance(world.config.ownRetries) ? anyRetrySettings(rng) : {},
    ...rng.chance(0.1) ? { max_per_second: rng.pick([0.083, 0.5, 0.9, 2.5]) } : {},
    // Every fifth, and not by chance: a further draw would change what each seed does.
    ...cast.hosts.length % 5 === 0 ? { channels: ["b", "c"] } : {},
  };
}

function probeEndpoint(
  world: World,
): Pick<EndpointRow, "url" | "events" | "identity_ids" | "ordering" | "on_dead"> {
  world.net.mood(PROBE_HOST, MOODS.healthy);
  return {
    url: `https://${PROBE_HOST}/hook`,
    events: [INGESTED_TYPE],
    identity_ids: null,
    ordering: "owner",
    on_dead: "continue",
  };
}

export const anyOrder = (rng: Rng) =>
  ({ ordering: "owner", on_dead: rng.pick(["continue", "stop"] as const) }) as const;

export function newHost(world: World, cast: Cast, rng: Rng): string {
  const host = `h${cast.hosts.length}.hooks.example.com`;
  cast.hosts.push(host);
  world.net.mood(host, MOODS[anyMood(rng)]);
  return host;
}

export function anyMood(rng: Rng): MoodName {
  return rng.chance(0.4) ? "healthy" : rng.pick(Object.keys(MOODS) as MoodName[]);
}
