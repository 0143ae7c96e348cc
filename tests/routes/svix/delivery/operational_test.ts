/** Operational webhooks for users of the Svix API. */
import assert from "node:assert/strict";
import { catalogue } from "../../../../actors/owner_kinds.ts";
import type { Json } from "../../api/support.ts";
import { type Scene, urlOf } from "../history/scene.ts";
import { succeeded } from "../support/api.ts";
import { setPolicy, svixScene, v1 } from "./support.ts";
import { sized } from "../../../support/sizes.ts";

const EXHAUSTED = "svix.message.attempt.exhausted";

const eventsAt = (s: Scene, name: string): Json[] =>
  s.w.net.to(urlOf(name)).map(({ body }) => JSON.parse(body));
const typesAt = (s: Scene, name: string): string[] => eventsAt(s, name).map(({ type }) => type);
const subscribe = (s: Scene, name: string, ...events: string[]) =>
  v1(s, "POST", "/webhooks", { url: urlOf(name), events });

Deno.test(
  "each exhausted message and each change of an endpoint is reported with Svix's ids",
  svixScene(async (s) => {
    const appId = "app_1srOrx2ZWZBpBUvZwXKQmoEYga2";
    await v1(s, "PATCH", `/tenants/${s.tenant.id}`, { external_id: "acme", svix_id: appId });
    await subscribe(s, "ops", "svix.*");
    await subscribe(s, "notices", "endpoint.*");
    s.w.net.at(urlOf("a"), 500);
    const endpoint = succeeded(await s.call("POST", "/endpoint", { url: urlOf("a"), uid: "orders" }), 201);
    await v1(s, "PATCH", `/webhooks/${eventsAt(s, "ops")[0].data.webhook_id}`, { retry_schedule: [] });
    for (const eventId of ["one", "two", null]) {
      const { id } = succeeded(await s.call("POST", "/msg", { eventType: "t.a", eventId, payload: {} }), 202);
      const [attempt] = await s.all(`/attempt/msg/${id}`), { data } = eventsAt(s, "ops").at(-1);
      assert.deepEqual([data.msgId, data.msgEventId], [id, eventId]);
      assert.deepEqual(data.lastAttempt, {
        id: attempt.id,
        responseStatusCode: 500,
        timestamp: attempt.timestamp,
      });
    }
    for (const disabled of [true, true]) succeeded(await s.call("PATCH", "/endpoint/orders", { disabled }));
    await s.call("POST", "/endpoint/orders/secret/rotate", {});
    await s.call("DELETE", "/endpoint/orders");
    assert.equal(
      typesAt(s, "ops").map((type) => type.split(".").at(-1)).join(" "),
      "created updated exhausted exhausted exhausted updated updated deleted",
    );
    assert.deepEqual(typesAt(s, "notices"), ["endpoint.deliveries_dead", "endpoint.disabled"]);
    assert.equal(eventsAt(s, "notices")[0].data.msgEventId, "one");
    for (const { type, data } of [...eventsAt(s, "ops"), ...eventsAt(s, "notices")]) {
      catalogue.get(type)!.data.parse(data);
      assert.deepEqual([data.appId, data.appUid, data.endpointId, data.endpointUid], [
        appId,
        "acme",
        endpoint.id,
        "orders",
      ]);
    }
    assert.equal((await s.all("/msg")).length, 3);
  }),
);

Deno.test(
  "S1: they are written only for a subscriber, and reach nobody else",
  svixScene(async (s) => {
    await setPolicy(s, { endpoint_events: true });
    await subscribe(s, "all", "*");
    await subscribe(s, "own", "endpoint.created");
    await s.w.endpoint(await s.w.partner(), urlOf("stranger"), { events: ["svix.*"] });
    await s.endpoint("tenant", { events: ["svix.*"] });
    await s.endpoint("a");
    assert.deepEqual((await v1(s, "GET", `/tenants/${s.tenant.id}/events?type=svix.*`)).data, []);
    await subscribe(s, "ops", "svix.endpoint.created");
    await s.endpoint("b");
    await s.w.settle();
    assert.deepEqual(typesAt(s, "ops"), ["svix.endpoint.created"]);
    assert.equal(s.w.net.received.length, 1);
    const { secret } = await s.api.key({ level: "tenant", tenant_id: s.tenant.id });
    for (const query of ["type=svix.*", "q=svix.endpoint.created"]) {
      const count = async (key: string): Promise<number> =>
        succeeded(await s.w.done(s.api.call("GET", `/v1/tenants/${s.tenant.id}/events?${query}`, { key })))
          .data.length;
      assert.deepEqual([await count(s.token), await count(secret)], [1, 0], query);
    }
    succeeded(await s.call("POST", "/msg", { eventType: "endpoint.created", payload: {} }), 202);
    assert.deepEqual([typesAt(s, "own"), typesAt(s, "all")], [["endpoint.created"], ["endpoint.created"]]);
  }),
);

Deno.test(
  "many deliveries that end together are each reported once, and a failed report causes none",
  svixScene(async (s) => {
    await s.w.endpoint(null, urlOf("down"), { events: [EXHAUSTED], retry_schedule: [] });
    await subscribe(s, "ops", EXHAUSTED);
    s.w.net.at(urlOf("down"), 500);
    const endpoints = sized(3, 15), events = 20, deliveries = endpoints * events;
    for (let i = 0; i < endpoints; i++) {
      s.w.net.at((await s.endpoint(`a${i}`, { retry_schedule: [] })).url, 500);
    }
    await s.send(events);
    await s.w.advance(120_000);
    const reported = eventsAt(s, "ops").map(({ data }) => `${data.endpointId} ${data.msgId}`);
    assert.deepEqual([reported.length, new Set(reported).size], [deliveries, deliveries]);
  }),
);

Deno.test(
  "an application's event with an operational name does not reach an operational handler",
  svixScene(async (s) => {
    await subscribe(s, "ops", "svix.*");
    await subscribe(s, "named", "svix.endpoint.deleted");
    await subscribe(s, "all", "*");
    await s.endpoint("tenant", { events: ["svix.*"] });
    await s.w.settle();
    const own = ["svix.endpoint.deleted", "svix.endpoint.disabled", EXHAUSTED, "svix.migrated"];
    for (const eventType of own) succeeded(await s.call("POST", "/msg", { eventType, payload: {} }), 202);
    assert.deepEqual(typesAt(s, "ops"), ["svix.endpoint.created", "svix.migrated"]);
    assert.deepEqual([typesAt(s, "named"), typesAt(s, "all")], [[], own]);
    assert.equal(eventsAt(s, "tenant").length, own.length);
    const { id } = await subscribe(s, "late", "svix.endpoint.deleted");
    assert.equal((await v1(s, "POST", `/webhooks/${id}/resend`, { status: "all" })).count, 0);
  }),
);

Deno.test(
  "a secret or code that is saved again is not reported as a change",
  svixScene(async (s) => {
    const path = `/webhooks/${(await s.endpoint("a")).id}`;
    await subscribe(s, "ops", "svix.endpoint.updated");
    const oauth2 = { type: "oauth2", token_url: urlOf("token"), client_id: "id" };
    const bodies = ["first-secret-value", "other-secret-value"].flatMap((secret) => [
      { headers: { "x-a": secret } },
      { headers: { "X-A": secret } },
      { headers: { "x-b": secret } },
      { auth: { type: "basic", username: "user", password: secret } },
      { auth: { type: "basic", username: "user", password: `${secret}2` } },
      { auth: { ...oauth2, client_secret: secret } },
      { legacy_signature: { header: "x-signature", value: "{hex}", secret } },
      { paused: secret.startsWith("first") },
      { code: `export default (event) => ({ body: "${secret}" });` },
    ]);
    for (const [i, body] of bodies.entries()) {
      for (const time of ["first", "again"]) {
        await ("code" in body ? v1(s, "PUT", `${path}/transformation`, body) : v1(s, "PATCH", path, body));
        assert.equal(eventsAt(s, "ops").length, i + 1, `${time}: ${JSON.stringify(body)}`);
      }
    }
  }),
);
