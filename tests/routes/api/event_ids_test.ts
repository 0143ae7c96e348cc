/** The two ids of an event in the API: what receivers know it by, and what its producer calls it (O4). */
import assert from "node:assert/strict";
import { stateAfter } from "../../../actors/delivery/attempts/attempt_store.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { attemptKeys, type AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { type Answer, type Api, type Json, refused, URL_OK, withApi, world } from "./support.ts";

const PAID = { type: "order.paid", data: { amount: 1 } };
const idsOf = (rows: Json[]): string[] => rows.map((row) => row.id);

/** Writes an attempt as the pipeline records it. */
async function recorded(api: Api, endpoint: EndpointId, event: Json): Promise<void> {
  const row: AttemptRow = {
    id: api.services.ids.next("delivery"),
    event: event.id.slice(4),
    event_id: event.id,
    event_type: event.type,
    tenant_id: null,
    attempt: 1,
    first_attempt: 1,
    status: "failed",
    http_status: 500,
    error: "status_5xx",
    duration_ms: 5,
    next_attempt_at: null,
    created_at: api.now,
  };
  await api.kv.set(attemptKeys.attempt(endpoint, row.id), row);
  await api.kv.set(attemptKeys.deliveryState(endpoint, row.event), stateAfter(null, row));
}

async function ready(api: Api) {
  const w = await world(api), { lone, loneKey, p, platform } = w;
  for (const [tenant, key] of [[lone, loneKey], [p.tenant, p.tenantKey]]) {
    const path = `/v1/tenants/${tenant}/event-types/order.paid`;
    const body = { description: "", schema: { type: "object" }, example: {} };
    assert.ok((await api.call("PUT", path, { key: key!, body })).status < 300);
  }
  const append = async (key: string, tenant: string, owner: string, event_id: string): Promise<Json> => {
    const path = `/v1/tenants/${tenant}/owners/${owner}/events`;
    const answer = await api.call("POST", path, { key, body: { ...PAID, event_id } });
    assert.equal(answer.status, 201, answer.text);
    return answer.body.event;
  };
  return { ...w, lone, loneKey, p, platform, append };
}

Deno.test(
  "O4: a producer's id finds all its events within reach, and names none of them to others",
  withApi(async (api) => {
    const { lone, loneKey, p, platform, append } = await ready(api);
    const a = await append(loneKey, lone, "a", "paid/1 ä"), b = await append(loneKey, lone, "b", "paid/1 ä");
    const theirs = await append(p.tenantKey, p.tenant, "a", "paid/1 ä");
    assert.equal(new Set(idsOf([a, b, theirs])).size, 3);
    const get = (key: string, rest = ""): Promise<Answer> =>
      api.call("GET", `/v1/events/${encodeURIComponent("paid/1 ä")}${rest}`, { key });

    for (const rest of ["", "/trace"]) {
      const several = await get(loneKey, rest);
      refused(several, 409, "several_events");
      const listed = several.body.error.details.events;
      assert.deepEqual(idsOf(listed).sort(), idsOf([a, b]).sort());
      assert.ok(listed.every((event: Json) => event.event_id === "paid/1 ä"));
    }
    assert.equal((await get(p.tenantKey)).body.id, theirs.id, "one alone is meant");
    assert.equal((await get(p.key)).body.id, theirs.id, "a partner's tenants");
    assert.deepEqual((await get(p.key, "/trace")).body.event.event_id, "paid/1 ä");
    refused(await get(platform), 409, "several_events");

    const list = await api.call("GET", `/v1/tenants/${lone}/events?limit=1&event_id=paid/1%20%C3%A4`, {
      key: loneKey,
    });
    assert.deepEqual(idsOf(list.body.data), [b.id]);
    assert.equal(list.body.data[0].event_id, "paid/1 ä");
    const rest = `/v1/tenants/${lone}/events?event_id=paid/1%20%C3%A4&cursor=${list.body.next_cursor}`;
    assert.deepEqual(idsOf((await api.call("GET", rest, { key: loneKey })).body.data), [a.id]);
  }),
);

Deno.test(
  "O4: who gives an event the id of another one hides neither, for whoever reaches both",
  withApi(async (api) => {
    const { lone, loneKey, p, platform, append } = await ready(api);
    const event = await append(loneKey, lone, "a", "first");
    const copied = await append(p.tenantKey, p.tenant, "a", event.id);
    assert.notEqual(copied.id, event.id);
    const read = async (key: string) => (await api.call("GET", `/v1/events/${event.id}`, { key })).body.id;
    assert.deepEqual([await read(platform), await read(loneKey)], [event.id, event.id]);
    assert.equal(await read(p.tenantKey), copied.id, "its own, by its own id");

    const made = await api.call("POST", "/v1/webhooks", {
      key: platform,
      body: { url: URL_OK, events: ["*"] },
    });
    const replay = { key: platform, body: { event_ids: [event.id] } };
    const queued = await api.call("POST", `/v1/webhooks/${made.body.id}/replay`, replay);
    assert.deepEqual(queued.body, { queued: 1 });
  }),
);

Deno.test(
  "deliveries name both ids of their event, and are found by either",
  withApi(async (api) => {
    const { lone, loneKey, append } = await ready(api);
    const body = { url: URL_OK, events: ["*"] };
    const { body: { id } } = await api.call("POST", `/v1/tenants/${lone}/webhooks`, { key: loneKey, body });
    api.now += 1_000;
    const events = [await append(loneKey, lone, "a", "x"), await append(loneKey, lone, "b", "x")];
    const other = await append(loneKey, lone, "b", "y");
    for (const event of [...events, other]) await recorded(api, id, event);
    const log = async (query: string): Promise<Json[]> =>
      (await api.call("GET", `/v1/webhooks/${id}/deliveries?${query}`, { key: loneKey })).body.data;
    assert.deepEqual((await log("event_id=x")).map((row) => row.event_id).sort(), idsOf(events).sort());
    const [one, ...more] = await log(`event_id=${other.id}`);
    assert.deepEqual([one.event, more], [{ id: other.id, event_id: "y" }, []]);
  }),
);
