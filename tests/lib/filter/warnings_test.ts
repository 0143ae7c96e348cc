/** Filter warnings in the API's responses and in the console's form. */
import assert from "node:assert/strict";
import { type Api, type Json, URL_OK, withApi, world } from "../../routes/api/support.ts";
import { signedIn } from "../../routes/console/support.ts";
import { scene } from "../../actors/delivery/transform/support.ts";

const LARGE = { amount: { $gte: 100 } }, LARGE_AS_NUMBER = { amount: { $number: { $gte: 100 } } };

async function shop(api: Api, schema: unknown = {}) {
  const { platform, lone, p } = await world(api), hooks = `/v1/tenants/${lone}/webhooks`;
  const call = async (method: string, path: string, body: unknown, key = platform): Promise<Json> => {
    const response = await api.call(method, path, { key, body });
    assert.ok(response.status < 300, response.text);
    return response.body;
  };
  await call("PUT", "/v1/event-types/order.paid", { schema });
  await call("PUT", "/v1/event-types/user.created", {});
  return {
    ...{ platform, lone, other: p.tenant, call },
    send: (data: unknown, type = "order.paid", tenant = lone) =>
      call("POST", "/v1/events", { tenant, type, data }),
    create: (filter: unknown, events = ["order.*"], key = platform) =>
      call("POST", hooks, { url: URL_OK, events, filter }, key),
  };
}

Deno.test(
  "filter warnings: the filter is stored as given, and the suggested one lets the event through",
  scene(async ({ w, tenant, base, call, bodies }) => {
    const cases = [
      [{ "buyer.tier": "gold" }, { buyer: { tier: "gold" } }],
      [{ data: { state: "paid" } }, { state: "paid" }],
      [LARGE, { amount: "250.00" }],
    ];
    for (const [i, [filter, data]] of cases.entries()) {
      const saved = await call("PATCH", base, { filter });
      assert.deepEqual(saved.filter, filter);
      await w.done(w.append(tenant, [{ data: { n: i, ...data } }]));
      assert.equal(bodies().length, i, "it keeps its meaning");
      const { warnings: [{ suggestion }] } = await call("PATCH", base, { filter });
      assert.equal("warnings" in await call("PATCH", base, { filter: suggestion }), false);
      await w.done(w.append(tenant, [{ data: { n: i, ...data } }]));
      assert.equal(bodies().length, i + 1);
    }
  }),
);

Deno.test(
  "filter warnings: the schemas of the endpoint's own types decide, also when its types change",
  withApi(async (api) => {
    const { create, call } = await shop(api, { properties: { amount: { type: "string" } } });
    const { id } = await create(LARGE, ["user.created"]);
    const { warnings } = await call("PATCH", `/v1/webhooks/${id}`, { events: ["order.*"] });
    assert.deepEqual(warnings, [
      {
        path: "filter.amount",
        message: "holds a string, which never matches a number",
        suggestion: LARGE_AS_NUMBER,
      },
    ]);
    await call("PUT", "/v1/event-types/refund.sent", { example: { amount: 5 } });
    const patch = async (body: unknown) =>
      (await call("PATCH", `/v1/webhooks/${id}`, body)).warnings?.[0].message;
    assert.equal(await patch({ description: "ERP" }), undefined);
    assert.equal(await patch({ events: ["refund.sent"] }), undefined);
    assert.match(await patch({ events: ["endpoint.failing"] }), /in no schema/);
  }),
);

Deno.test(
  "a filter that no value can pass is refused, even if no correction is known",
  withApi(async (api) => {
    const { create, send } = await shop(api, {
      properties: { state: { type: "string" }, buyer: { type: "object" } },
    });
    const range = { count: { $gte: 100, $lt: 10 } };
    await assert.rejects(create(range, ["user.created"]), /cannot be both above 100 and below 10/);
    await assert.rejects(create({ state: { name: "paid" } }), /holds a string, which has no fields/);
    await assert.rejects(create({ buyer: "gold" }), /holds an object, which never matches a string/);
    await assert.rejects(create({ type: "order.paid" }), /does not see the envelope/);
    assert.match((await create({ weight: 1 })).warnings[0].message, /in no schema/);
    await send({ type: "order.paid" });
    assert.equal((await create({ type: "order.paid" })).warnings, undefined);
  }),
);

Deno.test(
  "S1: a warning draws only on events that the endpoint would get and the key may read",
  withApi(async (api) => {
    const { create, send, lone, other } = await shop(api);
    await send({ amount: "250.00", state: "paid" }, "order.paid", other);
    await send({ amount: "250.00", state: "paid" }, "user.created");
    assert.equal((await create({ state: "PAID" })).warnings, undefined);
    await send({ amount: "250.00", state: "paid" });
    assert.deepEqual((await create({ state: "PAID" })).warnings[0].suggestion, { state: "paid" });
    const blind = await api.key({ level: "tenant", tenant_id: lone, permissions: ["webhooks:manage"] });
    assert.equal((await create({ state: "PAID" }, ["*"], blind.secret)).warnings, undefined);
  }),
);

Deno.test(
  "S1: a warning tells nothing of a schema to a key that may not read it",
  withApi(async (api) => {
    const { create, lone } = await shop(api, { properties: { plan: { enum: ["unreleased"] } } });
    const blind = await api.key({ level: "tenant", tenant_id: lone, permissions: ["webhooks:manage"] });
    await assert.rejects(create({ plan: "unrelease" }), /Did you mean the filter.*unreleased/);
    assert.equal((await create({ plan: "unrelease" }, ["order.*"], blind.secret)).warnings, undefined);
    assert.match((await create({ "a.b": 1 }, ["order.*"], blind.secret)).warnings[0].message, /path/);
  }),
);

Deno.test(
  "filter warnings: the form shows them as text when it is tried and when the endpoint is created",
  withApi(async (api) => {
    const { platform, lone } = await shop(api), visitor = await signedIn(api, platform);
    const fields = { url: URL_OK, all: "1", filter: '{ "<b>.tier": "gold" }' };
    const path = `/console/${lone}/endpoints/new`;
    for (
      const page of [await visitor.post(path, { ...fields, try: "1" }), await visitor.submit(path, fields)]
    ) {
      assert.match(page.text, /not as a path/);
      assert.ok(page.text.includes("{&quot;&lt;b&gt;&quot;:{&quot;tier&quot;:&quot;gold&quot;}}"));
      assert.ok(!page.text.includes("<b>.tier"));
    }
  }),
);

Deno.test(
  "a filter that the schemas contradict is refused with its correction, unless an event supports it",
  withApi(async (api) => {
    const schema = {
      properties: { amount: { type: "number" }, buyer: { properties: { tier: { enum: ["gold"] } } } },
    };
    const s = await shop(api, schema), { id } = await s.create(null);
    const wrong: [filter: Json, meant: Json][] = [
      [{ data: { amount: 5 } }, { amount: 5 }],
      [{ "buyer.tier": "gold" }, { buyer: { tier: "gold" } }],
      [{ amonut: 5 }, { amount: 5 }],
      [{ amount: { $neq: "5" } }, { amount: { $neq: 5 } }],
      [{ buyer: { tier: "Gold" } }, { buyer: { tier: "gold" } }],
    ];
    for (const [filter, meant] of wrong) {
      for (
        const [method, path] of [["POST", `/v1/tenants/${s.lone}/webhooks`], ["PATCH", `/v1/webhooks/${id}`]]
      ) {
        const body = { url: URL_OK, events: ["*"], filter };
        const { status, body: { error } } = await api.call(method!, path!, { key: s.platform, body });
        assert.equal(status, 400, JSON.stringify(filter));
        assert.ok(error.message.endsWith(`Did you mean the filter ${JSON.stringify(meant)}?`), error.message);
      }
    }
    assert.equal((await s.create({ colour: "red" })).warnings.length, 1, "no correction is known");
    assert.equal((await s.create({ data: { amount: 5 } }, ["user.created"])).warnings.length, 1, "no schema");
    await s.send({ data: { amount: 5 } });
    await s.create({ data: { amount: 5 } });
  }),
);
