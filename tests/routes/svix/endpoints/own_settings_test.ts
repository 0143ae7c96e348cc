/** Endpoints that were set up through /v1, as Svix's API shows and changes them. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { takes } from "../../../../lib/events/match.ts";
import { eventsOf, eventTypesOf, subscriptionsOf } from "../../../../routes/svix/endpoints/subscriptions.ts";
import { URL_OK } from "../../api/support.ts";
import { invalidFields, succeeded } from "../support/api.ts";
import { pathOf, withApp } from "./support.ts";

Deno.test(
  "S1: a read-modify-write changes nothing else of an endpoint with settings that Svix's API lacks",
  withApp(async (api) => {
    await api.v1("PUT", `/event-types/${encodeURIComponent("shop/opened")}`, {});
    await api.v1("PUT", "/event-types/order.hidden", { feature_flags: ["beta"] });
    const { id } = await api.v1("POST", "/tenants/acme/webhooks", {
      url: `${URL_OK}/ä`,
      events: ["order.*", "shop/opened", "later.*"],
      external_id: "our id",
      filter: { amount: { $gte: 100 } },
      max_per_second: 0.5,
      body: "envelope",
      retry_schedule: [60],
      headers: { "x-a": "1" },
      auth: { type: "bearer", token: "t0ken" },
    });
    await api.v1("PATCH", `/webhooks/${id}`, { paused: true });
    const stored = async () => (await api.kv.get<EndpointRow>(endpointKeys.endpoint(id))).value!;
    const before: EndpointRow = { ...await stored(), enabled: false, disabled_reason: "gone" };
    await api.kv.set(endpointKeys.endpoint(id), before);

    const read = succeeded(await api.ep("GET", `/${id}`));
    const types = ["order.paid", "order.sent", "shop-slash-opened", "later.-any-"];
    assert.deepEqual([read.eventTypes, read.throttleRate, read.uid, read.disabled], [types, 1, null, true]);
    for (const method of ["PUT", "PATCH"]) {
      succeeded(await api.ep(method, `/${read.id}`, { ...read, description: method }));
      assert.deepEqual(await stored(), { ...before, description: method });
    }
    succeeded(await api.ep("PATCH", `/${id}`, { eventTypes: [...types, "user.created"] }));
    assert.deepEqual((await stored()).events, [...before.events, "user.created"]);
    succeeded(await api.ep("PATCH", `/${id}`, { eventTypes: types.slice(1, 3) }));
    assert.deepEqual((await stored()).events, ["order.sent", "shop/opened"]);

    succeeded(await api.ep("PUT", `/${id}`, { url: read.url }));
    const reset = { events: ["*"], max_per_second: null, enabled: true, disabled_reason: null };
    assert.deepEqual(await stored(), { ...before, ...reset });
    assert.deepEqual(invalidFields(await api.ep("PATCH", `/${id}`, { url: "https://other.example.com/" })), [
      "body.url",
    ]);
  }),
);

Deno.test("S1: an endpoint takes exactly the known types that stay in the list that was shown", async () => {
  const types = ["a.b", "a.c", "a/b", "a/c", "b.a", "c:d"].sort();
  const entries = fc.subarray(["a.*", "a/*", "b.a", "c:d", "d.*"], { minLength: 1 });
  await fc.assert(
    fc.property(entries, fc.subarray(types), (events, dropped) => {
      const before = subscriptionsOf(events, types), shown = eventTypesOf(before)!;
      for (const name of shown) assert.match(name, /^[\w.-]+$/);
      const gone = eventTypesOf(subscriptionsOf(dropped, types))!;
      const after = eventsOf(shown.filter((name) => !gone.includes(name)), before);
      for (const type of types) {
        assert.equal(takes(after, type), takes(events, type) && !dropped.includes(type));
      }
    }),
    { seed: 1, numRuns: 200 },
  );
});

Deno.test("L1: a wildcard with very many types is not spelled out", () => {
  const types = Array.from({ length: 3_000 }, (_, i) => `order.number_${i}`).sort();
  assert.deepEqual(eventTypesOf(subscriptionsOf(["order.*"], types)), ["order.-any-"]);
});

Deno.test(
  "a URL's password is never shown and does not follow to another host; a chat's URL is masked for readers",
  withApp(async (api) => {
    const made = await api.create({ url: "https://ann:pass@hooks.example.com/in" });
    assert.equal(made.url, URL_OK);
    const authorizationAt = async (url: string) => {
      succeeded(await api.ep("PUT", `/${made.id}`, { url }));
      return (await api.ping(made.id)).headers.authorization;
    };
    assert.equal(await authorizationAt(URL_OK), `Basic ${btoa("ann:pass")}`);
    assert.equal(await authorizationAt("https://bob:word@two.example.com/"), `Basic ${btoa("bob:word")}`);
    assert.equal(await authorizationAt("https://three.example.com/"), undefined);

    const url = "https://hooks.slack.com/services/T01/B02/abcdefghijkl", chat = await api.create({ url });
    const masked = succeeded(await api.ep("GET", `/${chat.id}`, undefined, await api.reader()));
    assert.deepEqual([chat.url, masked.url], [url, url.replace("abcdefghijkl", "***")]);
    succeeded(await api.ep("PUT", `/${chat.id}`, masked));
    assert.equal((await api.v1("GET", pathOf(chat))).url, url);
  }),
);

Deno.test(
  "a URL's password ends with another origin or an Authorization header, and with nothing else",
  withApp(async (api) => {
    const url = "https://hooks.example.com", basic = `Basic ${btoa("ann:pass")}`;
    const headers = { Authorization: "Bearer new" };
    const table: [method: string, path: string, body: unknown, sent: string | undefined][] = [
      ["PUT", "", { url, description: "read and written" }, basic],
      ["PUT", "", { url: `${url}/#top` }, basic],
      ["PATCH", "", { description: "no URL" }, basic],
      ["PUT", "/headers", { headers: { "x-a": "1" } }, basic],
      ["PATCH", "/headers", { headers: { authorization: null } }, basic],
      ["PUT", "", { url: `${url}/other` }, basic],
      ["PATCH", "", { url: `${url}?other` }, basic],
      ["PATCH", "", { url: `${url}:8443/` }, undefined],
      ["PATCH", "", { url: "https://bob:word@hooks.example.com" }, `Basic ${btoa("bob:word")}`],
      ["PUT", "/headers", { headers }, "Bearer new"],
      ["PATCH", "/headers", { headers }, "Bearer new"],
      ["PUT", "", { url, headers }, "Bearer new"],
    ];
    for (const [method, path, body, sent] of table) {
      const { id } = await api.create({ url: "https://ann:pass@hooks.example.com" });
      succeeded(await api.ep(method, `/${id}${path}`, body), path ? 204 : 200);
      const received = new Headers((await api.ping(id)).headers).get("authorization") ?? undefined;
      assert.equal(received, sent, JSON.stringify([method, path, body]));
    }
  }),
);
