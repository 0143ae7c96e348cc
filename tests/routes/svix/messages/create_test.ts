import assert from "node:assert/strict";
import { retain } from "../../../../actors/delivery/retention/retain.ts";
import { TENANT_CACHE_MS } from "../../../../actors/outbox/owner.ts";
import { DAY_MS, HOUR_MS } from "../../../../lib/limits.ts";
import { MAX_PAYLOAD_BYTES } from "../../../../routes/svix/messages/content.ts";
import { START, world } from "../../api/support.ts";
import { failed, invalidFields, succeeded, type SvixApi, withSvixApi } from "../support/api.ts";
import { keyed, MESSAGE, messageCount, rowsOf, send, storedEvent, withSecondInstance } from "./support.ts";

const runRetention = ({ services: { kv, committer, now } }: SvixApi): Promise<number> =>
  retain({ kv, committer, now });

const text = (bytes: Uint8Array | null): string => new TextDecoder().decode(bytes!);

Deno.test(
  "O3: a message keeps its payload's bytes, and has the id that receivers get",
  withSvixApi(async (api) => {
    await api.app("acme");
    const payload = '{ "b":1.50, "2":12345678901234567890,\n"s":"\\u00e4ö" }';
    const body =
      `{"eventType":"Member-Removed","channels":["a","b","a"],"tags":["t"],"payload": ${payload} }`;
    const answer = await api.svix("POST", "/app/acme/msg/", body),
      { id, payload: _, ...rest } = succeeded(answer, 202);
    assert.match(id, /^msg_[A-Za-z0-9]{27}$/);
    assert.deepEqual(rest, {
      eventType: "Member-Removed",
      eventId: null,
      channels: ["a", "b"],
      timestamp: new Date(START).toISOString(),
    });
    assert.ok(answer.text.includes(`"payload":${payload},`));
    const event = await storedEvent(api, id);
    assert.deepEqual([event.id, event.channels], [id, ["a", "b"]]);
    assert.ok(text(event.body).endsWith(`"data":${payload}}`));
    assert.deepEqual(await rowsOf(api, "ev_alias"), [], "its id needs no row of its own");
    const v1 = (path: string) => api.call("GET", `/v1${path}`, { key: api.token });
    succeeded(await v1("/event-types/Member-Removed"));
    for (const name of [id, `evt_${id.slice(-26)}`]) {
      assert.equal(succeeded(await v1(`/events/${name}`)).id, id);
    }
    assert.equal(succeeded(await v1(`/events/${id}/trace`)).event.event_id, null);
    const bare = await api.svix("POST", "/app/acme/msg?with_content=false", {
      eventType: "a",
      data: { n: 1 },
    });
    assert.deepEqual(succeeded(bare, 202).payload, {});
  }),
);

Deno.test(
  "a raw payload is the event's data where its bytes survive that, and else a string with its type",
  withSvixApi(async (api) => {
    await api.app("acme");
    const json = "application/json";
    const cases: [raw: string | null, type: string | null, rawType: string | undefined, shown: object][] = [
      ['{"a": 1.0}', null, undefined, { a: 1 }],
      ["[1, 2]", json, undefined, { raw: "[1, 2]" }],
      ['{"a":1}\n', null, json, { raw: '{"a":1}\n' }],
      ['{"a":1,"a":2}', null, json, { raw: '{"a":1,"a":2}' }],
      ['{"a":1}', "text/plain; charset=utf-8", "text/plain; charset=utf-8", { raw: '{"a":1}' }],
      ['<a b="ä"/>', "application/xml", "application/xml", { raw: '<a b="ä"/>' }],
      ["", null, json, { raw: "" }],
      [null, "application/cloudevents+json", "application/cloudevents+json", { raw: '{"n":1}' }],
    ];
    for (const [rawPayload, type, rawType, shown] of cases) {
      const transformationsParams = { rawPayload, headers: type && { "Content-Type": type } };
      const { id, payload } = succeeded(await send(api, { transformationsParams }), 202);
      const event = await storedEvent(api, id), sent = rawPayload ?? '{"n":1}';
      assert.deepEqual([event.raw_type, payload], [rawType, shown]);
      assert.ok(text(event.body).endsWith(`"data":${rawType ? JSON.stringify(sent) : sent}}`), sent);
    }
  }),
);

Deno.test(
  "a message that cannot be sent as asked is refused, and creates nothing",
  withSvixApi(async (api) => {
    await api.app("acme");
    const schema = { type: "object", properties: { n: { type: "string" } } };
    succeeded(await api.call("PUT", "/v1/event-types/strict", { key: api.token, body: { schema } }), 201);
    const headers = (headers: object) => ({ transformationsParams: { rawPayload: "x", headers } });
    const cases: [fields: object, field: string][] = [
      [{ eventType: undefined }, "eventType"],
      [{ eventType: "a/b" }, "eventType"],
      [{ eventType: "webhook.test" }, "eventType"],
      [{ eventType: "strict" }, "payload.n"],
      [{ payload: undefined }, "payload"],
      [{ payload: null }, "payload"],
      [{ payload: [1] }, "payload"],
      [{ eventId: "x".repeat(257) }, "eventId"],
      [{ channels: ["a b"] }, "channels.0"],
      [{ deliverAt: new Date(START + 1).toISOString() }, "deliverAt"],
      [{ payloadRetentionPeriod: 91 }, "payloadRetentionPeriod"],
      [headers({ "x-other": "1" }), "transformationsParams.headers"],
      [headers({ "content-type": "a/b\r\nx: y" }), "transformationsParams.headers.content-type"],
    ];
    for (const [fields, field] of cases) {
      assert.deepEqual(invalidFields(await send(api, fields)), [`body.${field}`]);
    }
    const sized = (bytes: number) => ({
      eventType: "t".repeat(256),
      payload: { a: "ä" + "x".repeat(bytes - 10) },
    });
    failed(await send(api, sized(MAX_PAYLOAD_BYTES + 1)), 413, "payload_too_large");
    failed(await send(api, sized(2 ** 20)), 413, "payload_too_large");
    assert.equal(await messageCount(api), 0);
    succeeded(await send(api, sized(MAX_PAYLOAD_BYTES)), 202);
    const nulls = { eventId: null, channels: null, application: null, transformationsParams: null };
    succeeded(await send(api, { ...nulls, deliverAt: new Date(START).toISOString() }), 202);
  }),
);

Deno.test(
  "an eventId is taken once in an application, also by concurrent calls to two instances",
  withSvixApi(async (api) => {
    await Promise.all([api.app("acme"), api.app("other")]);
    const eventId = "e".repeat(256);
    await withSecondInstance(api, async (second) => {
      const answers = await Promise.all([api, second, api, second].map((one) => send(one, { eventId })));
      assert.deepEqual(answers.map(({ status }) => status).sort(), [202, 409, 409, 409]);
    });
    failed(await send(api, { eventId }), 409, "conflict");
    assert.equal(succeeded(await send(api, { eventId }, "other"), 202).eventId, eventId);
    assert.equal(await messageCount(api), 2);
  }),
);

Deno.test(
  "an eventId stays taken when its payload is expunged, and is free once retention has removed the message",
  withSvixApi(async (api) => {
    await api.app("acme");
    succeeded(await send(api, { eventId: "e" }), 202);
    succeeded(await api.svix("DELETE", "/app/acme/msg/e/content"), 204);
    failed(await send(api, { eventId: "e" }), 409, "conflict");
    api.now += 31 * DAY_MS;
    await runRetention(api);
    succeeded(await send(api, { eventId: "e" }), 202);
  }),
);

Deno.test(
  "only `application` creates an application, and only for a key that may",
  withSvixApi(async (api) => {
    const { p, q } = await world(api), application = { name: "New", uid: "new" };
    const exists = async () => (await api.svix("GET", "/app/new")).status === 200;
    failed(await send(api, {}, "new"), 404, "not_found");
    assert.deepEqual(invalidFields(await send(api, { application }, "other")), ["body.application.uid"]);
    assert.deepEqual(invalidFields(await send(api, { application, payload: 1 }, "new")), ["body.payload"]);
    const as = (token: string, app: string) =>
      api.svix("POST", `/app/${app}/msg`, { ...MESSAGE, application }, token);
    failed(await as(p.tenantKey, "new"), 404, "not_found");
    failed(await as(p.key, q.tenant), 404, "not_found");
    assert.equal(await exists(), false);
    for (const answer of await Promise.all([1, 2, 3].map(() => as(api.token, "new")))) succeeded(answer, 202);
    succeeded(await send(api, { application: { name: "Ignored", uid: "x" } }, "new"), 202);
    assert.equal(succeeded(await api.svix("GET", "/app/new")).name, "New");
    succeeded(await as(p.tenantKey, p.tenant), 202);
  }),
);

Deno.test(
  "retention erases a payload once the time that its message asked for is over",
  withSvixApi(async (api) => {
    await api.app("acme");
    const asked = [{ payloadRetentionHours: 2 }, { payloadRetentionPeriod: 5 }, {
      payloadRetentionPeriod: 90,
    }];
    const ids: string[] = [];
    for (const fields of asked) ids.push(succeeded(await send(api, fields), 202).id);
    const keptAfter = async (ms: number) => {
      api.now = START + ms;
      await runRetention(api);
      return await Promise.all(ids.map(async (id) => (await storedEvent(api, id)).body !== null));
    };
    assert.deepEqual(await keptAfter(HOUR_MS), [true, true, true]);
    assert.deepEqual(await keptAfter(2 * HOUR_MS), [false, true, true]);
    assert.deepEqual(await keptAfter(5 * DAY_MS), [false, false, true]);
    assert.deepEqual(await rowsOf(api, "ev_expiry"), []);
  }),
);

Deno.test(
  "an instance that has cached a deleted application sends nothing to it, and can create it again",
  withSvixApi(async (api) => {
    const old = await api.app("acme");
    await withSecondInstance(api, async (second) => {
      succeeded(await send(second, { eventId: "e" }), 202);
      succeeded(await api.svix("DELETE", "/app/acme"), 204);
      api.now = second.now += TENANT_CACHE_MS;
      const message = { ...MESSAGE, eventId: "e", application: { name: "Again", uid: "acme" } };
      const { id } = succeeded(await keyed(second, "auto_1", "/app/acme/msg", message), 202);
      assert.equal(succeeded(await api.svix("GET", "/app/acme/msg/e")).id, id);
      failed(await send(second, {}, old.id), 404, "not_found");
    });
  }),
);

Deno.test(
  "L1: a large rawPayload is JSON only if all of it is, and one nested too deep is text",
  withSvixApi(async (api) => {
    await api.app("acme");
    const list = `[${'{"a":1},'.repeat(5_000)}1]`, deep = "[".repeat(50_000) + "]".repeat(50_000);
    for (const rawPayload of [list, `${list}]`, deep]) {
      const { id } = succeeded(await send(api, { transformationsParams: { rawPayload } }), 202);
      assert.equal(
        (await storedEvent(api, id)).raw_type,
        rawPayload === list ? undefined : "application/json",
      );
    }
  }),
);
