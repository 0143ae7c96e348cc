/** What an entry says has changed. */
import assert from "node:assert/strict";
import { changesOf } from "../../../actors/audit/changes.ts";
import { storedBytes } from "../../../lib/store/commit/measure.ts";
import { MAX_VALUE_BYTES } from "../../../lib/store/kv.ts";
import { type Json, URL_OK } from "../../routes/api/support.ts";
import { signedIn } from "../../routes/console/support.ts";
import { OAUTH, save, textOf, withScene } from "./support.ts";

const HIDDEN = ["***", "***"];

Deno.test(
  "four changes in the portal are four different rows, each with its user",
  withScene(async (s) => {
    await s.ok("PATCH", s.hook, { auth: OAUTH });
    const customer = await s.portal({ id: 7, name: "Noor <b>", email: "noor@example.com" });
    await save(customer, `${s.page}/settings/events`, { filter: '{"data.plan":"pro"}' });
    await save(customer, `${s.page}/settings/authentication`, { client_secret: "second" });
    await customer.post(`${s.page}/disable`);
    await customer.post(`${s.page}/enable`);
    assert.deepEqual((await s.log("action=webhook.updated&actor=7")).map(({ changes }) => changes), [
      [{ field: "enabled", old: false, new: true }],
      [{ field: "enabled", old: true, new: false }],
      [{ field: "auth.client_secret", old: "***", new: "***", redacted: true }],
      [{ field: "filter", old: null, new: { "data.plan": "pro" } }],
    ]);
    const admin = await signedIn(s.api, s.w.platform), history = `${s.page}/history`;
    for (
      const [visitor, path] of [[admin, "/console/platform/audit"], [admin, history], [
        customer,
        history,
      ]] as const
    ) {
      assert.match(
        textOf((await visitor.get(path)).text),
        /Endpoint enabled .*Noor &lt;b&gt;.*Endpoint disabled .*client_secret changed .*ilter changed .*data\.plan/,
      );
    }
    assert.ok((await customer.get(s.page)).text.includes(`href="${history}"`));
    for (const section of ["", "/events", "/delivery", "/request", "/authentication", "/signing"]) {
      await save(customer, `${s.page}/settings${section}`);
      assert.deepEqual(await s.last(), {}, `the unchanged form ${section}`);
    }
  }),
);

Deno.test(
  "each thing records its fields, a hidden part counts, and the same value again does not",
  withScene(async (s) => {
    const tenant = `/v1/tenants/${s.tenant}`, type = "/v1/event-types/order.paid", masked = `${URL_OK}?t=***`;
    const cases: [method: string, path: string, body: Json, changes: Json][] = [
      ["PATCH", s.hook, { url: `${URL_OK}?t=1` }, { url: [URL_OK, masked] }],
      ["PATCH", s.hook, { url: `${URL_OK}?t=2` }, { url: [masked, masked] }],
      ["PATCH", s.hook, { headers: { a: "1", b: "1" } }, {
        "headers.a": [null, "***"],
        "headers.b": [null, "***"],
      }],
      ["PATCH", s.hook, { headers: { b: "2", a: "1" } }, { "headers.b": HIDDEN }],
      ["PATCH", s.hook, { paused: true, max_per_second: 2 }, {
        paused: [false, true],
        max_per_second: [null, 2],
      }],
      ["PATCH", s.hook, { metadata: { constructor: "x" } }, { "metadata.constructor": [null, "x"] }],
      ["PATCH", tenant, { policy: { retention: { events_days: 7 } } }, {
        "policy.retention.events_days": [30, 7],
      }],
      ["PATCH", `/v1/partners/${s.w.q.id}`, { status: "suspended" }, { status: ["active", "suspended"] }],
      ["PUT", type, { description: "Paid", example: 1 }, {
        description: [null, "Paid"],
        example: [null, "***"],
      }],
      ["PATCH", type, { example: 2, archived: true }, { example: HIDDEN, archived: [null, true] }],
      ["PUT", "/v1/branding", { name: "Acme" }, { name: [null, "Acme"] }],
      ["PUT", "/v1/portal-options", { disabled_kinds: ["s3"] }, { disabled_kinds: [null, ["s3"]] }],
    ];
    for (const [method, path, body, changes] of cases) {
      await s.ok(method, path, body);
      assert.deepEqual(await s.last(), changes);
      await s.ok("PATCH", s.hook, { enabled: true }); // Some things write no entry for no change.
      await s.ok(method, path, body);
      assert.deepEqual(await s.last(), {}, `${JSON.stringify(body)} again`);
    }
    await s.ok("PUT", `${s.hook}/transformation`, { code: "export default () => ({ body: 1 })" });
    assert.deepEqual(await s.last(), {
      "transformation.version": [null, 1],
      "transformation.code": [null, "***"],
    });
    await s.ok("POST", `${s.hook}/rotate-secret`, {});
    assert.deepEqual(await s.last(), { secret: HIDDEN });
    await s.ok("DELETE", s.hook);
    assert.deepEqual(await s.last(), { url: [masked, null], events: [["*"], null] });
    await s.ok("POST", "/v1/webhooks", { url: URL_OK, events: ["*"] });
    assert.deepEqual(await s.last(), { url: [null, URL_OK], events: [null, ["*"]] });
    await s.ok("POST", "/v1/keys", { name: "CI", level: "platform", permissions: ["audit:read"] });
    assert.deepEqual(await s.last(), {
      name: [null, "CI"],
      level: [null, "platform"],
      permissions: [null, ["audit:read"]],
    });
  }),
);

Deno.test("a field that nobody has listed shows only as changed", () => {
  assert.deepEqual(changesOf({ pin: 1 }, { pin: 2 }, []), [{
    field: "pin",
    old: "***",
    new: "***",
    redacted: true,
  }]);
});

Deno.test("changes of any size fit one value, and a long list keeps what differs", () => {
  const large = (letter: string): Json =>
    Object.fromEntries(
      Array.from({ length: 300 }, (_, i) => [`${i}`.padEnd(500, "語"), letter.repeat(3_000)]),
    );
  const changes = changesOf(large("日"), large("本"), ["*"]);
  assert.ok(
    Math.max(storedBytes(changes), new TextEncoder().encode(JSON.stringify(changes)).length) <
      MAX_VALUE_BYTES - 6_000,
  );
  const events = Array.from({ length: 500 }, (_, i) => `type.n${i}`);
  assert.deepEqual(changesOf({ events }, { events: events.slice(0, -1) }, ["events"]), [
    { field: "events", old: ["type.n499"], new: [], truncated: true },
  ]);
  assert.deepEqual(changesOf({}, { metadata: large("a") }, ["metadata.*"]).map(({ field }) => field), [
    "metadata",
  ]);
});

Deno.test(
  "a save that changes nothing says so, and stays out of the history page",
  withScene(async (s) => {
    for (const channels of [["b", "a"], ["a", "b"]]) await s.ok("PATCH", s.hook, { channels });
    assert.deepEqual((await s.log("limit=2")).map(({ unchanged }) => unchanged), [true, undefined]);
    const admin = await signedIn(s.api, s.w.platform);
    assert.match((await admin.get("/console/platform/audit")).text, /Saved without changes/);
    assert.equal((await admin.get(`${s.page}/history`)).text.match(/audit-entry/g)!.length, 2);
  }),
);

Deno.test(
  "the filters find a pause by its name, and an actor by a word",
  withScene(async (s) => {
    const { secret } = await s.api.key({ name: "Sam Staff" });
    for (const body of [{ paused: true }, { paused: false }, { enabled: false }]) {
      await s.ok("PATCH", s.hook, body, secret);
    }
    const queries = [
      "action=webhook.paused",
      "action=webhook.disabled",
      "action=webhook.enabled",
      "actor=sam",
      "actor=sa",
    ];
    assert.deepEqual(
      (await Promise.all(queries.map((query) => s.log(query)))).map(({ length }) => length),
      [1, 1, 0, 3, 0],
    );
  }),
);

Deno.test(
  "a cancellation records what it selected",
  withScene(async (s) => {
    const since = new Date(s.api.now - 1_000).toISOString();
    await s.ok("POST", `${s.hook}/cancellations`, { types: ["*"], since });
    assert.deepEqual(await s.last(), { types: [null, ["*"]], since: [null, since] });
  }),
);

Deno.test(
  "a customer who cannot list keys does not read their names in changes",
  withScene(async (s) => {
    const { secret } = await s.api.key({
      level: "tenant",
      tenant_id: s.tenant,
      name: "Dana",
      permissions: ["audit:read"],
    });
    assert.deepEqual([(await s.last(secret)).name, (await s.last()).name], [[null, "***"], [null, "Dana"]]);
  }),
);

Deno.test(
  "the console hides the entries of portal links until they are asked for, and the API lists them",
  withScene(async (s) => {
    await s.portal();
    const admin = await signedIn(s.api, s.w.platform), all = (await s.log()).length;
    const rows = async (query: string): Promise<number> =>
      (await admin.get(`/console/platform/audit?${query}`)).text.match(/audit-entry/g)!.length;
    assert.deepEqual([
      await rows(""),
      await rows("portal_links=include"),
      await rows("action=portal_link.used"),
    ], [all - 2, all, 1]);
    assert.equal((await s.log("portal_links=exclude")).length, all - 2);
  }),
);
