/** O4: a used `event_id` takes a repeat of its event, and refuses any other event. */
import assert from "node:assert/strict";
import { RecordingPylota } from "../../../clients/js/internal/testing/recorder.js";
import { isSameValue } from "../../../lib/json/same_value.ts";
import { type Api, type Json, refused, withApi, world } from "./support.ts";

async function sender(api: Api) {
  const { platform: key, lone: tenant } = await world(api);
  for (const name of ["order.paid", "order.refunded"]) {
    await api.call("PUT", `/v1/event-types/${name}`, { key, body: { schema: true } });
  }
  const send = (data: string, type = "order.paid", owner = "") =>
    api.call("POST", "/v1/events", {
      key,
      body: `{"tenant":"${tenant}","type":"${type}",${owner}"event_id":"order-1","data":${data}}`,
    });
  return { key, tenant, send };
}

Deno.test("JSON texts are compared as values, with every digit", () => {
  const same = [
    ['{"a":1.50,"b":["é",null]}', '{ "b": ["\\u00e9", null], "a": 15e-1 }'],
    ["[100,0.0,0.010]", "[1E2,-0,1e-2]"],
    ["12345678901234567890", "1234567890123456789.0e1"],
  ];
  const different = [
    ["12345678901234567890", "12345678901234567891"],
    ["0.1", "0.10000000000000000001"],
    ["1e999", "null"],
    ["[1,2]", "[2,1]"],
    ['{"a":null}', "{}"],
    ['"0.1e1"', "1.0"],
  ];
  for (const [a, b] of same) assert.ok(isSameValue(a!, b!), a);
  for (const [a, b] of different) assert.ok(!isSameValue(a!, b!), a);
});

for (const owner of ["", '"owner":"o",']) {
  Deno.test(
    `O4: another type or other data under a used event_id gets 409, ${owner ? "with" : "without"} an owner`,
    withApi(async (api) => {
      const { key, send } = await sender(api);
      const filler = JSON.stringify(crypto.getRandomValues(new Uint8Array(60_000)).toHex());
      const data = `{"n":1,"filler":${filler}}`, { id } = (await send(data, undefined, owner)).body.event;

      const repeat = await send(`{ "filler": ${filler}, "n": 1.0 }`, undefined, owner);
      assert.deepEqual([repeat.status, repeat.body.duplicate, repeat.body.event.id], [200, true, id]);
      for (
        const [differs, answer] of [
          ["type", await send(data, "order.refunded", owner)],
          ["data", await send(data.replace(":1,", ":2,"), undefined, owner)],
        ] as const
      ) {
        refused(answer, 409, "event_id_conflict");
        const { details, message } = answer.body.error;
        assert.deepEqual([details.differs, details.event.id, details.event.type], [
          differs,
          id,
          "order.paid",
        ]);
        assert.ok(message.includes(id));
      }

      await api.call("DELETE", `/v1/events/${id}/payload`, { key });
      assert.equal((await send(data, undefined, owner)).body.duplicate, true);
      refused(await send('{"n":2}', undefined, owner), 409, "event_id_conflict");
    }),
  );
}

Deno.test(
  "O4: a used event_id refuses its event alone, also in an ordered batch and in the recording client",
  withApi(async (api) => {
    const { key, tenant } = await sender(api);
    const events = [["a", 1], ["a", 2], ["b", 3], ["a", 1]].map(([event_id, n]) => (
      { tenant, owner: "o", type: "order.paid", event_id, data: { n } }
    ));
    const outcomes = (results: Json[]) => results.map(({ error, event }) => error?.code ?? event.sequence);
    const { body } = await api.call("POST", "/v1/events/batch", { key, body: { events, in_order: true } });
    assert.deepEqual(outcomes(body.data), [1, "event_id_conflict", 2, 1]);
    const recorded = await new RecordingPylota().sendBatch(events).catch((error) => error);
    assert.deepEqual(outcomes(recorded.results), outcomes(body.data));

    const whole = [["c", 1], ["c", 2]].map(([event_id, n]) => ({
      type: "order.paid",
      event_id,
      data: { n },
    }));
    const path = `/v1/tenants/${tenant}/owners/p/events/batch`;
    refused(await api.call("POST", path, { key, body: { events: whole } }), 409, "event_id_conflict");
  }),
);

Deno.test(
  "O4: a repeat may differ in headers, but cannot add a channel or a form",
  withApi(async (api) => {
    const { key, tenant } = await sender(api);
    await api.call("PUT", "/v1/payload-versions", { key, body: { versions: ["v1", "v2", "v3"] } });
    const first = {
      tenant,
      type: "order.paid",
      event_id: "e",
      data: 1,
      channels: ["eu"],
      versions: { v2: [1] },
    };
    const outcome = async (more: object) => {
      const { body } = await api.call("POST", "/v1/events", { key, body: { ...first, ...more } });
      return body.error?.details.differs ?? body.duplicate;
    };
    assert.equal(await outcome({}), false);
    assert.equal(await outcome({ headers: { "X-Trace": "2" }, priority: "low" }), true);
    assert.equal(await outcome({ channels: ["eu", "us"] }), "channels");
    assert.equal(await outcome({ versions: { v2: [2] } }), "versions");
    assert.equal(await outcome({ versions: { v1: [1], v2: [1] } }), "versions");
  }),
);

Deno.test(
  "an envelope names its owner as the text that was given, and null without one",
  withApi(async (api) => {
    const { key, tenant } = await sender(api);
    for (const owner of ["order-1", 'a","data":{"b\\', "заказ 🧾", undefined]) {
      const body = { tenant, owner, type: "order.paid", data: { n: 1 } };
      const { id } = (await api.call("POST", "/v1/events", { key, body })).body.event;
      const stored = (await api.call("GET", `/v1/events/${id}`, { key })).body;
      assert.deepEqual([stored.owner, stored.sequence, stored.data], [owner ?? null, owner ? 1 : null, {
        n: 1,
      }]);
    }
  }),
);
