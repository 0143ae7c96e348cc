/** A tenant with as many endpoints as it may have: every commit still fits the store. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { MAX_DELIVERIES_PER_FANOUT } from "../../../../actors/delivery/pipeline/fan_out_split.ts";
import { TENANT_CACHE_MS } from "../../../../actors/outbox/owner.ts";
import { MAX_ENDPOINTS_PER_TENANT, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { MAX_METADATA_BYTES } from "../../../../lib/metadata.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { endpointRow, jobs } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";

const TYPE = "domain.created";
const events = (count: number) => Array.from({ length: count }, () => ({ type: TYPE }));

async function fullTenant(
  w: World,
  more: Parameters<World["endpoint"]>[2],
): Promise<[TenantRow, EndpointRow[]]> {
  const tenant = await w.tenant(null, { max_endpoints: MAX_ENDPOINTS_PER_TENANT }), endpoints = [];
  for (let i = 0; i < MAX_ENDPOINTS_PER_TENANT; i++) {
    endpoints.push(await w.endpoint(tenant, `https://hooks${i}.example.com/in`, { events: [TYPE], ...more }));
  }
  return [tenant, endpoints];
}

Deno.test("Q1: the most endpoints, all ordered, get a new owner's events in order after a failure", () =>
  world(async (w) => {
    const [tenant, endpoints] = await fullTenant(w, { ordering: "owner" });
    for (const { url } of endpoints) w.net.at(url, (_, nth) => nth === 1 ? 500 : 200);
    const [first, second] = await w.append(tenant, events(2));
    await w.advance(MINUTE_MS);
    for (const { url } of endpoints) {
      assert.deepEqual(w.net.to(url).map(({ id }) => id), [first!.id, first!.id, second!.id]);
    }
    assert.deepEqual(await jobs(w), []);
  }));

Deno.test("J2: the most endpoints, with large rows, are all disabled when they respond 410 together", () =>
  world(async (w) => {
    const [tenant, endpoints] = await fullTenant(w, {
      metadata: { note: "x".repeat(MAX_METADATA_BYTES - 4) },
      auth: { type: "bearer", token: "t".repeat(16_000) },
    });
    for (const { url } of endpoints) w.net.at(url, 410);
    await w.append(tenant, events(1));
    await w.settle();
    for (const { id } of endpoints) assert.equal((await endpointRow(w, id)).disabled_reason, "gone");
    await w.advance(MINUTE_MS);
    assert.equal(w.net.received.length, endpoints.length);
    assert.deepEqual(await jobs(w), []);
  }));

Deno.test("J3: a commit's events for the most endpoints are fanned out in parts, each once and in order", () =>
  world(async (w) => {
    const [tenant, endpoints] = await fullTenant(w, {});
    const ordered = endpoints[0]!, perJob = MAX_DELIVERIES_PER_FANOUT / endpoints.length;
    await updateEndpoint(w.first.system, ordered.id, { ordering: "owner" }, null);
    for (const { url } of endpoints) w.net.at(url, (_, nth) => nth === 1 ? w.later(100, 200) : 200);
    await w.advance(TENANT_CACHE_MS);
    const ids = (await w.append(tenant, events(2 * perJob + 1))).map(({ id }) => id);
    await w.settle();
    assert.equal(new Set(w.net.received.map(({ id }) => id)).size, perJob);
    await w.advance(SECOND_MS);
    for (const { url } of endpoints) assert.deepEqual(w.net.to(url).map(({ id }) => id).sort(), ids);
    assert.deepEqual(w.net.to(ordered.url).map(({ id }) => id), ids);
    assert.deepEqual(await jobs(w), []);
  }));
