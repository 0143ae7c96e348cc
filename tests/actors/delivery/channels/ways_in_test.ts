/** Each way to send an event takes channels. Rows, lists and `listen` give them back. */
import assert from "node:assert/strict";
import { type EventKey, ulidTime } from "../../../../lib/ids.ts";
import { encodeEventRow, eventRowOf } from "../../../../lib/store/events/event_row.ts";
import { loadEvent } from "../../../../lib/store/events/event_store.ts";
import { eventKeys, type EventRow } from "../../../../lib/store/rows/events.ts";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import { makeOutbox } from "../../../../mod.ts";
import { type Api, type Json, URL_OK, withApi, world } from "../../../routes/api/support.ts";

const EVENT = { type: "order.paid", data: {} };
const LONGEST = Array.from({ length: 10 }, (_, i) => `${i}-_.:+`.padEnd(128, "x"));

async function ready(api: Api) {
  const { tenant, tenantKey: key } = (await world(api)).p, base = `/v1/tenants/${tenant}`;
  await api.services.eventTypes.put(tenant, { name: EVENT.type, description: "", schema: true, example: {} });
  const call = async (method: string, path: string, body?: unknown): Promise<Json> => {
    api.now += 1;
    return (await api.call(method, path, { key, body })).body;
  };
  const listed = async (query = ""): Promise<Json[]> =>
    (await call("GET", `${base}/events?type=order.paid${query}`)).data.map(({ channels }: Json) => channels)
      .reverse();
  return { tenant, base, call, listed };
}

Deno.test(
  "channels: every route that sends takes them, lists and listen filter by them, and the envelope has none",
  withApi(async (api) => {
    const { base, call, listed } = await ready(api), { after } = await call("GET", "/v1/listen");
    const { event } = await call("POST", "/v1/events", { ...EVENT, channels: ["a", "b", "a"] });
    const events = [null, ["b"], [], ["c"]].map((channels) => ({ ...EVENT, channels }));
    await call("POST", "/v1/events/batch", { events });
    await call("POST", `${base}/owners/o/events`, { ...EVENT, channels: ["ab"] });
    await call("POST", `${base}/owners/o/events/batch`, {
      events: [EVENT, { ...EVENT, channels: ["c", "b"] }],
    });
    assert.deepEqual(await listed(), [["a", "b"], null, ["b"], null, ["c"], ["ab"], null, ["c", "b"]]);
    assert.deepEqual(await listed("&channel=b"), [["a", "b"], ["b"], ["c", "b"]]);
    assert.deepEqual(await listed(`&channel=a&event_id=${event.id}`), [["a", "b"]]);
    assert.deepEqual(await listed(`&channel=c&event_id=${event.id}`), []);
    assert.doesNotMatch(JSON.stringify(await call("GET", `/v1/events/${event.id}`)), /channel/);

    const heard = async (query: string) =>
      (await call("GET", `/v1/listen?events=order.paid&after=${encodeURIComponent(after)}${query}`)).requests
        .length;
    assert.deepEqual([await heard(""), await heard("&channels=a,c")], [8, 3]);
    assert.equal((await call("GET", "/v1/listen?channels=a,")).error.code, "invalid_request");
  }),
);

Deno.test(
  "channels: what is not valid is refused at its path, on events and endpoints",
  withApi(async (api) => {
    const { base, call, listed } = await ready(api), endpoint = { url: URL_OK, events: ["*"] };
    const errorsOf = async (path: string, body: Json): Promise<string> =>
      (await call("POST", path, body)).error.details.errors.map(({ path, message }: Json) =>
        `${path} ${message}`
      ).join("; ");
    const WRONG: [unknown, RegExp][] = [
      ["eu", /^channels must be a list/],
      [["eu", 7], /^channels.1 must be a string$/],
      [[""], /^channels.0 must not be empty$/],
      [["a,b"], /^channels.0 may only contain/],
      [["eu\n"], /^channels.0 may only contain/],
      [["x".repeat(129)], /^channels.0 must be at most 128/],
      [[...LONGEST, "a", ""], /^channels must hold at most 10 channels$/],
    ];
    for (const [channels, says] of WRONG) {
      assert.match(await errorsOf("/v1/events", { ...EVENT, channels }), says);
      assert.match(await errorsOf(`${base}/webhooks`, { ...endpoint, channels }), says);
    }
    assert.match(await errorsOf(`${base}/webhooks`, { ...endpoint, channels: [] }), /or be null/);
    assert.match(await errorsOf("/v1/events", { ...EVENT, raw_type: "text/xml" }), /not a known field/);
    assert.deepEqual(await listed(), []);
    assert.deepEqual(
      (await call("POST", `${base}/webhooks`, { ...endpoint, channels: LONGEST })).channels,
      LONGEST,
    );
  }),
);

Deno.test(
  "channels: a batch of the longest ones, and an event as large as a row takes, fit their commits",
  withApi(async (api) => {
    const { base, call, listed } = await ready(api);
    const events = Array.from(
      { length: 100 },
      (_, i) => ({ ...EVENT, channels: [...LONGEST.slice(1), `n${i}`] }),
    );
    const large = { ...EVENT, data: "x".repeat(59_700), channels: LONGEST };
    const { data } = await call("POST", "/v1/events/batch", {
      events: [...events, ...events, ...events, large],
    });
    assert.deepEqual(data.filter(({ error }: Json) => error), []);
    assert.equal(
      (await call("POST", `${base}/owners/o/events/batch`, { events: events.slice(50) })).data.length,
      50,
    );
    const { error } = await call("POST", `${base}/owners/o/events/batch`, { events });
    assert.equal(error.code, "payload_too_large");
    assert.match(error.fix, /^Send fewer .+ Channels count up to five times/);
    assert.equal((await listed("&channel=n99")).length, 4);
  }),
);

Deno.test(
  "U1: the library takes events, with channels, once no service before the previous release can run",
  withApi(async (api) => {
    const { tenant } = await ready(api), outbox = makeOutbox(api.kv), operation = api.kv.atomic();
    const append = (channels: string[]) =>
      outbox.append(operation, { ...EVENT, tenant, owner: "o", channels });
    await api.kv.set(storeKeys.schema(), { version: 9 });
    await assert.rejects(append(["eu"]), { name: "OutboxError", code: "invalid_state" });
    await api.kv.set(storeKeys.schema(), { version: 10 });
    await append([]);
    await assert.rejects(append(["eu", "a b"]), /Cannot append: channels.1 may only contain/);
    const { id, sequence } = await append(["eu"]);
    assert.ok((await outbox.commit(operation)).ok);
    assert.deepEqual([sequence, (await loadEvent(api.kv, id.slice(4) as EventKey))!.channels], [2, ["eu"]]);
  }),
);

Deno.test(
  "U1: without channels an event's row and its index have the form of release 0.7.0",
  withApi(async (api) => {
    const { tenant, call } = await ready(api);
    const { event } = await call("POST", "/v1/events", { ...EVENT, channels: [] });
    const row = (await api.kv.get<Uint8Array>(eventKeys.event(event.id.slice(4)))).value!;
    assert.deepEqual([row[0], row[2]! >> 6], [1, 0]);
    const index = await Array.fromAsync(api.kv.list({ prefix: eventKeys.eventsOfTenant(tenant) }));
    assert.match(JSON.stringify(index), /order.paid/);
    assert.doesNotMatch(JSON.stringify(index), /channels/);
  }),
);

Deno.test("O3: a row keeps its channels and raw type with any body, also when it is erased", () => {
  const key = "01K6F5CYZG0000000000000000" as EventKey;
  const head = {
    type: "a",
    tenant: null,
    identity: null,
    partner: null,
    kind: "custom",
    owner: "o",
    seq: 1,
  } as const;
  for (const extra of [{ channels: LONGEST }, { raw_type: "text/xml" }, { channels: ["a"], raw_type: "" }]) {
    for (const body of [new Uint8Array([1, 2]), 3, null]) {
      const row: EventRow = { ...head, at: ulidTime(key) + 1, ...extra, body };
      const bytes = encodeEventRow(key, row), read = eventRowOf(key, bytes)!;
      assert.equal(bytes[0], 2, "release 0.7.0 refuses it");
      assert.deepEqual([read.channels, read.raw_type, read.body], [row.channels, row.raw_type, body]);
      const erased = eventRowOf(key, encodeEventRow(key, { ...read, body: null }))!;
      assert.deepEqual([erased.channels, erased.raw_type], [row.channels, row.raw_type]);
    }
  }
});
