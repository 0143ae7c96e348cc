/** Platform events through the API: who may send them, and what a repeat is. */
import assert from "node:assert/strict";
import { type Json, refused, withApi, world } from "./support.ts";

Deno.test(
  "platform events: a partner's key tells of its own tenants, a tenant's own keys of none",
  withApi(async (api) => {
    const { p, q, platform, lone, identityKey } = await world(api);
    const send = (key: string, tenant: string, body: Json) =>
      api.call("POST", `/v1/tenants/${tenant}/platform-events`, { key, body });
    const body =
      `{"type":"billing.limit_reached","data":{"resets_at":null,"granted":1.50,"feature":"seats"}}`;
    const made = await send(p.key, p.tenant, body);
    assert.equal(made.status, 201, made.text);
    const { id } = made.body.event;
    assert.deepEqual(made.body, {
      event: { id, event_id: null, type: "billing.limit_reached", sequence: null },
      duplicate: false,
    });
    const sent = await api.call("GET", `/v1/events/${id}`, { key: p.tenantKey });
    assert.ok(
      sent.text.endsWith(`"sequence":null,"data":{"resets_at":null,"granted":1.50,"feature":"seats"}}`),
    );
    assert.equal((await send(platform, lone, body)).status, 201);
    refused(await send(q.key, p.tenant, body), 404, "tenant_not_found");
    for (const key of [p.tenantKey, identityKey]) {
      refused(await send(key, p.tenant, body), 403, "scope_denied");
    }
  }),
);

Deno.test(
  "platform events: an event_id given twice is one event, also at once, and another tenant's is another",
  withApi(async (api) => {
    const { p, lone, platform: key } = await world(api);
    const user_id = `usr_${api.services.ids.ulid()}`, event_id = "left-1";
    const send = (tenant: string) =>
      api.call("POST", `/v1/tenants/${tenant}/platform-events`, {
        key,
        body: { type: "member.removed", data: { user_id }, event_id },
      });
    const both = await Promise.all([send(p.tenant), send(p.tenant)]);
    assert.deepEqual(both.map(({ status }) => status).sort(), [200, 201]);
    const [first, second] = both.map(({ body }) => body.event);
    assert.deepEqual(first, { id: first.id, event_id, type: "member.removed", sequence: null });
    assert.deepEqual(second, first);
    const other = await send(lone);
    assert.equal(other.status, 201);
    const events = await api.call("GET", `/v1/tenants/${p.tenant}/events`, { key: p.tenantKey });
    assert.deepEqual(events.body.data.map((event: Json) => event.id), [first.id]);
    const named = await api.call("GET", `/v1/events/${event_id}`, { key: p.key });
    assert.equal(named.body.id, first.id, "found by the producer's id");
  }),
);
