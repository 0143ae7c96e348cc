/** What is recorded of rejected events, by each way in, and who may read it. */
import assert from "node:assert/strict";
import { makeRelayedEvents } from "../../../../actors/ingest/relayed_events.ts";
import { MAX_BODY_BYTES } from "../../../../lib/limits.ts";
import { REJECTION_KEYS } from "../../../../lib/store/rows/rejections.ts";
import { limiterOf } from "../../../../routes/app.ts";
import { type Json, withApi } from "../../../routes/api/support.ts";
import { BAD, scene, TYPE } from "./support.ts";

const GOOD = { type: TYPE, data: {} };

Deno.test(
  "rejections: an entry and the log line say when, which key, tenant, type, field and why",
  withApi(async (api) => {
    const { send, list, platform } = await scene(api), { secret, row } = await api.key();
    const tenant = (await api.call("PUT", "/v1/tenants/acme", { key: platform, body: {} })).body.id;
    const { body: { error } } = await send(
      { ...BAD, tenant: "acme", owner: "ord_7", event_id: "e1" },
      secret,
    );
    const line = JSON.parse(api.lines.at(-1)!), at = new Date(api.now).toISOString();
    assert.deepEqual([line.tenant_id, line.event_type, line.field, line.rejected], [
      tenant,
      TYPE,
      "data.currency",
      1,
    ]);
    assert.deepEqual((await list()).map(({ id: _, ...entry }) => entry), [{
      at,
      first_at: at,
      count: 1,
      key_id: row.id,
      route: "/v1/events",
      request_id: error.request_id,
      tenant_id: tenant,
      tenant: "acme",
      type: TYPE,
      owner: "ord_7",
      event_id: "e1",
      status: 400,
      code: "invalid_request",
      field: "data.currency",
      reason: error.details.errors[0].message,
    }]);
    for (
      const query of ["q=ORD_7+currency", `q=${row.id}`, "tenant_id=acme", `type=${TYPE}`, `since=${at}`]
    ) {
      assert.equal((await list(platform, query)).length, 1, query);
    }
    for (const query of ["q=ord_7+amount", "type=invoice", `until=${at}`]) {
      assert.deepEqual(await list(platform, query), [], query);
    }
  }),
);

Deno.test(
  "rejections: every way in records them",
  withApi(async (api) => {
    const { send, list, platform, lone: tenant, loneKey } = await scene(api);
    const bad = { ...BAD, tenant },
      owner = `/v1/tenants/${tenant}/owners/o/events`,
      msg = `/api/v1/app/${tenant}/msg`;
    const sender = (await api.key({ permissions: ["events:write"] })).secret;
    const reader = (await api.key({ permissions: ["events:read"] })).secret;
    const ofSchema = [400, tenant, TYPE, "data.currency"];
    const cases: [path: string, key: string, body: unknown, expected: unknown[]][] = [
      ["/v1/events/batch", platform, { events: [{ ...GOOD, tenant }, bad] }, ofSchema],
      ["/v1/events/batch", loneKey, `{"events":[{"type":"${TYPE}","data":{"a":1,"a":2}}]}`, [
        400,
        tenant,
        TYPE,
        "body",
      ]],
      ["/v1/relay/events", platform, { after: null, events: [bad] }, ofSchema],
      [owner, platform, BAD, ofSchema],
      [`${owner}/batch`, platform, { events: [GOOD, BAD] }, ofSchema],
      [msg, platform, { eventType: TYPE, payload: BAD.data }, [422, tenant, TYPE, "payload.currency"]],
      ["/api/v1/app/nobody/msg", platform, { eventType: TYPE, payload: {} }, [404, null, TYPE, "tenant"]],
      [`/v1/tenants/${tenant}/platform-events`, platform, GOOD, [400, tenant, TYPE, "type"]],
      ["/v1/events", platform, { ...bad, type: "invoice.payed" }, [400, tenant, "invoice.payed", "type"]],
      ["/v1/events", platform, { ...bad, type: 7 }, [400, tenant, null, "type"]],
      ["/v1/events", sender, { ...GOOD, tenant: "nobody" }, [404, null, TYPE, "tenant"]],
      ["/v1/events", loneKey, '{"type":', [400, tenant, null, "body"]],
      ["/v1/events", platform, "null", [400, null, null, "body"]],
      ["/v1/events", loneKey, " ".repeat(MAX_BODY_BYTES + 1), [413, tenant, null, null]],
      ["/v1/events", reader, bad, [403, null, null, null]],
    ];
    for (const [path, key, body] of cases) await send(body, key, path);
    assert.deepEqual(
      (await list()).map((one) => [one.status, one.tenant_id, one.type, one.field]),
      cases.map((one) => one[3]),
    );
  }, { svixApi: true }),
);

Deno.test(
  "rejections: a relay's event counts once however often it is offered, and those behind it not at all",
  withApi(async (api) => {
    const { list, lone: tenant } = await scene(api),
      relay = makeRelayedEvents(api.services, limiterOf(api.services));
    const events = [BAD, GOOD].map((one, i) =>
      JSON.stringify({ ...one, tenant, owner: "o", event_id: `e${i}` })
    );
    for (let turn = 0; turn < 3; turn++) await relay(events);
    assert.deepEqual((await list()).map((one) => [one.key_id, one.tenant_id, one.event_id, one.count]), [[
      null,
      tenant,
      "e0",
      1,
    ]]);
    assert.equal(api.lines.filter((line) => line.includes("outbox_event_rejected")).length, 1);
  }),
);

Deno.test(
  "rejections: no key, a portal's token, a duplicate and a request without events write none",
  withApi(async (api) => {
    const { send, list, platform, lone } = await scene(api), msg = `/api/v1/app/${lone}/msg`;
    const message = { eventType: TYPE, payload: {}, eventId: "once" };
    const { token } = (await send({}, platform, `/api/v1/auth/app-portal-access/${lone}`)).body;
    const responses = [
      await api.call("POST", "/v1/events", { body: BAD }),
      await send(BAD, "pmk_test_wrong"),
      await send(message, token, msg),
      await send(message, platform, msg),
      await send(message, platform, msg),
      await send({}, platform, `/v1/tenants/${lone}/identities`),
    ];
    assert.deepEqual(responses.map(({ status }) => status), [401, 401, 403, 202, 409, 400]);
    assert.deepEqual(await list(), []);
  }, { svixApi: true }),
);

Deno.test(
  "P1: neither a rejection nor its log line holds a value or a map's key from the payload",
  withApi(async (api) => {
    const { send, list, loneKey, lone } = await scene(api), balances = { secret: { total: "secret" } };
    const cases: [data: string, field: string][] = [
      ['{"currency":"secret"}', "data.currency"],
      [JSON.stringify({ balances }), "data.balances.*.total"],
      ['{"balances":{"secret.a@example.com":{"total":""}}}', "data.balances.*.total"],
      ['{"secret@example.com":1}', "data.*"],
      ['{"curency":"secret"}', "data.curency"],
      ['{"lines":[{"secret":1}]}', "data.lines.0.sku"],
      ['{"secret":1,"secret":2}', "body"],
      ['{"a":secret}', "body"],
    ];
    for (const [data] of cases) await send(`{"type":"${TYPE}","data":${data}}`, loneKey);
    await send({ eventType: TYPE, payload: { balances } }, loneKey, `/api/v1/app/${lone}/msg`);
    assert.deepEqual((await list()).map(({ field }) => field), [
      ...cases.map(([, field]) => field),
      "payload.balances.*.total",
    ]);
    assert.doesNotMatch(JSON.stringify([await api.kv.getMany(REJECTION_KEYS), api.lines]), /secret/);
  }, { svixApi: true }),
);

Deno.test(
  "rejections: a key reads those in its reach, and files none under a tenant outside it",
  withApi(async (api) => {
    const { send, list, platform, p, q, loneKey } = await scene(api);
    await send({ ...BAD, tenant: p.tenant, owner: "platform" });
    await send({ ...BAD, tenant: p.tenant, owner: "other partner" }, q.key);
    await send({ ...BAD, tenant: p.tenant, owner: "other tenant" }, loneKey);
    const owners = async (key: string): Promise<Json[]> => (await list(key)).map(({ owner }) => owner);
    assert.deepEqual(
      await Promise.all([platform, p.key, p.tenantKey, q.key, q.tenantKey, loneKey].map(owners)),
      [
        ["platform", "other partner", "other tenant"],
        ["platform"],
        ["platform"],
        ["other partner"],
        [],
        ["other tenant"],
      ],
    );
    assert.equal((await list(q.key))[0].tenant_id, null);
  }),
);
