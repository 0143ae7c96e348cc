/** An event from an outbox has a computed id, which works wherever another id does. */
import assert from "node:assert/strict";
import { emittedEventId } from "../../../lib/events/emitted_id.ts";
import { ulidTime } from "../../../lib/ids.ts";
import { readJson } from "../../../lib/json/json.ts";
import { findTenantEvent } from "../../../lib/store/events/find_event.ts";
import { type Api, type Json, withApi, world } from "../../routes/api/support.ts";
import { withRig } from "../../runtimes/workers/outbox/support/rig.ts";
import { restorePoint } from "./restore_point.ts";

const AT = 1_700_000_000_000;

async function ready(api: Api) {
  const w = await world(api), key = w.platform;
  await api.call("PUT", "/v1/event-types/order.paid", { key, body: { schema: true, example: 1 } });
  const event = {
    tenant: w.lone,
    owner: "order-1",
    type: "order.paid",
    data: { note: "needle" },
    event_id: "paid",
  };
  const send = async (changes: Json[], emitted_at_ms: number[] = changes.map(() => AT)): Promise<Json> => {
    const events = changes.map((change) => ({ ...event, ...change }));
    return (await api.call("POST", "/v1/events/batch", { key, body: { events, emitted_at_ms } })).body;
  };
  return { ...w, key, send };
}

Deno.test("O4: emitted events differ in their ids if they differ at all, but a recreated tenant keeps the ids", () => {
  const idOf = (tenant: object, event: object, at: number = AT): string =>
    emittedEventId(
      new Uint8Array(32),
      at,
      { id: "ten_1", partner_id: null, external_id: "acme", ...tenant },
      { event_id: "paid", type: "a", data: readJson("1"), ...event },
    );
  const ids = [
    idOf({}, {}),
    idOf({}, {}, AT + 1),
    ...[{ partner_id: "ptn_1" }, { external_id: null }, { external_id: null, id: "ten_2" }].map((tenant) =>
      idOf(tenant, {})
    ),
    ...[{ owner: "a" }, { event_id: "b" }, { type: "b" }, { data: readJson("2") }].map((event) =>
      idOf({}, event)
    ),
  ];
  assert.equal(new Set(ids).size, ids.length);
  assert.equal(idOf({ id: "ten_2" }, {}), ids[0]);
});

Deno.test(
  "O4: both ids find an emitted event, and a producer cannot hide it by using its id",
  withApi(async (api) => {
    const { key, send, lone, p } = await ready(api), { id } = (await send([{}])).data[0].event;
    assert.equal(ulidTime(id), AT);
    const [repeat, other] = (await send([{}, { event_id: id, data: {} }], [AT + 1, AT])).data;
    assert.deepEqual([repeat.duplicate, repeat.event.id, other.duplicate], [true, id, false]);
    for (const name of [id, "paid", id.replace("evt_", "msg_0")]) {
      assert.equal((await api.call("GET", `/v1/events/${name}`, { key })).body.id, id);
      const { data } = (await api.call("GET", `/v1/events?q=${name}`, { key })).body;
      assert.equal(data.find((row: Json) => row.id === id).event_id, "paid");
      assert.equal((await findTenantEvent(api.kv, lone, name))?.given, "paid");
      assert.equal(await findTenantEvent(api.kv, p.tenant, name), null);
    }
    const exported = await api.fetch(
      new Request("http://api.example.com/v1/export/events?payload=true", {
        headers: { authorization: `Bearer ${key}` },
      }),
    );
    assert.match(await exported.text(), /needle/);
  }),
);

Deno.test(
  "emitted_at_ms needs a valid time and an event_id for each event",
  withApi(async (api) => {
    const { send } = await ready(api);
    for (const times of [[], [AT, AT], [-1], [2 ** 48]]) {
      assert.match((await send([{}], times)).error.message, /emitted_at_ms/);
    }
    assert.match((await send([{ event_id: undefined }])).data[0].error.message, /event_id: is required/);
  }),
);

Deno.test(
  "O4: a Durable Object's event keeps its id if the store loses it before the response",
  withRig(async (rig) => {
    rig.emit("order-1", {});
    await rig.advance(1_000);
    const restore = await restorePoint(rig.api.kv), results: Json[] = [];
    rig.network = async (_, forward) => {
      const response = await forward();
      if (results.push((await response.clone().json()).data[0]) > 1) return response;
      await restore();
      return new Response(null, { status: 503 });
    };
    rig.emit("order-1", {});
    await rig.advance(10_000);
    assert.deepEqual(results[1], results[0]);
  }),
);
