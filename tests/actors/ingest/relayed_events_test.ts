/** Ingestion for the relay, without PostgreSQL: it has no API key, and the rules of a batch with `in_order`. */
import assert from "node:assert/strict";
import { makeRelayedEvents } from "../../../actors/ingest/relayed_events.ts";
import { limiterOf } from "../../../routes/app.ts";
import { type Api, type Json, withApi, world } from "../../routes/api/support.ts";

async function ready(api: Api) {
  const w = await world(api);
  const body = { schema: { type: "number" }, example: 1 };
  assert.equal((await api.call("PUT", "/v1/event-types/order.paid", { key: w.platform, body })).status, 201);
  const send = makeRelayedEvents(api.services, limiterOf(api.services));
  const relay = async (...events: Json[]) => {
    const refusals = await send(events.map((one) => JSON.stringify({ type: "order.paid", data: 1, ...one })));
    return refusals.map((refusal) => refusal?.code ?? null);
  };
  return { ...w, relay };
}

Deno.test(
  "relay: it reaches every tenant, and one that it creates is audited as created by `outbox`",
  withApi(async (api) => {
    const { platform, lone, p, relay } = await ready(api);
    assert.deepEqual(await relay({ tenant: lone }, { tenant: p.tenant }, { tenant: "new" }), [
      null,
      null,
      null,
    ]);
    const created = await api.call("GET", "/v1/tenants/new", { key: platform });
    const audit = await api.call("GET", "/v1/audit-events", { key: platform });
    const rows = audit.body.data.filter((row: Json) => row.subject === created.body.id);
    assert.deepEqual(rows.map((row: Json) => [row.action, row.key_id]), [["tenant.created", "outbox"]]);
  }),
);

Deno.test(
  "relay: a refused event holds back its owner's later ones, and creates no tenant",
  withApi(async (api) => {
    const { platform, lone: tenant, relay } = await ready(api);
    const codes = await relay(
      { tenant, owner: "a", data: "no number" },
      { tenant, owner: "a" },
      { tenant, owner: "b" },
      { tenant: "new", data: "no number" },
    );
    assert.deepEqual(codes, ["invalid_request", "held_back", null, "invalid_request"]);
    assert.equal((await api.call("GET", "/v1/tenants/new", { key: platform })).status, 404);
  }),
);

Deno.test(
  "relay: with PM_UNKNOWN_TYPES=register its types are the platform's, but not that of an event held back",
  withApi(async (api) => {
    const { platform: key, lone: tenant, relay } = await ready(api);
    const codes = await relay(
      { tenant: "new", type: "orders/create" },
      { tenant, owner: "a", data: "no number" },
      { tenant, owner: "a", type: "orders/held" },
    );
    assert.deepEqual(codes, [null, "invalid_request", "held_back"]);
    const { body } = await api.call("GET", "/v1/event-types", { key });
    assert.deepEqual(body.data.map(({ name }: Json) => name), ["orders/create", "order.paid"]);
  }, { unknownTypes: "register" }),
);
