/** Who acted, who may know it, and the filters. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { controlKeys, type KeyRow } from "../../../lib/store/rows/control.ts";
import { refused } from "../../routes/api/support.ts";
import { signedIn, Visitor } from "../../routes/console/support.ts";
import { signedInPerson } from "../../lib/oidc/person.ts";
import { type Scene, textOf, withScene } from "./support.ts";

/** The key that a signed-in person acts as. */
const personOf = async ({ api }: Scene): Promise<KeyRow> => ({
  ...(await api.key()).row,
  id: api.services.ids.next("person") as string as KeyRow["id"],
  name: "Olga Ops",
  email: "olga@example.com",
});

Deno.test(
  "customers and partners neither see nor can probe an operator's name or address",
  withScene(async (s) => {
    const person = await personOf(s), named = await s.api.key({ name: "Olga's key" });
    await updateEndpoint(s.api.services, s.id, { paused: true }, person);
    s.api.services.alerts = { wake() {} };
    await s.ok("POST", `${s.hook}/alert-recipients`, { addresses: [person.email] }, named.secret);
    assert.deepEqual(await s.last(), { address: [null, "ol***@example.com"] });
    const customer = new Visitor(s.api);
    await customer.enter(
      (await s.ok("POST", `/v1/tenants/${s.tenant}/portal-links`, { mode: "manage" }, named.secret)).url,
    );
    await customer.post(`${s.page}/resume`);
    assert.equal((await s.log())[0].actor.link_created_by.name, "Olga's key");

    const probes = ["OLGA@example.com", "Olga Ops", "Olga's key"];
    const found = (key?: string): Promise<number[]> =>
      Promise.all(probes.map(async (actor) => (await s.log(`actor=${actor}`, key)).length));
    assert.deepEqual(await found(), [1, 1, 4]);
    const reader = await s.api.key({ permissions: ["webhooks:read"] });
    const history = await s.ok("GET", `${s.hook}/history`, undefined, reader.secret);
    assert.doesNotMatch(JSON.stringify(history), /Olga/, "names need audit:read");
    const seen = [(await customer.get(`${s.page}/history`)).text];
    assert.match(textOf(seen[0]!), /Endpoint paused Support/);
    for (const key of [s.w.p.key, s.w.p.tenantKey]) {
      assert.deepEqual(await found(key), [0, 0, 0]);
      const visitor = await signedIn(s.api, key), log = `/console/${s.tenant}/audit`;
      for (
        const path of [log, `${log}/export?format=csv`, `${log}/export?format=jsonl`, `${s.page}/history`]
      ) {
        seen.push((await visitor.get(path)).text);
      }
    }
    // U1: release 0.11.0 responds with every field of these rows.
    for (
      const scope of [{ level: "tenant", tenant: s.tenant }, { level: "partner", partner: s.w.p.id }] as const
    ) {
      seen.push(JSON.stringify(await Array.fromAsync(s.api.kv.list({ prefix: controlKeys.auditOf(scope) }))));
    }
    for (const text of seen) {
      assert.deepEqual([/recipient.added/.test(text), /olga[ @'&]|ol\*/i.test(text)], [true, false]);
    }
    assert.doesNotMatch(s.api.lines.join(), /olga@/);
  }),
);

Deno.test(
  "a portal's user cannot pass for an operator, nor run a formula",
  withScene(async (s) => {
    const { id } = await personOf(s);
    await s.portal({ id, name: "\u202eOlga Ops", email: "=1+1" });
    assert.deepEqual(await s.log(`actor=${id}`), []);
    const { text } = await s.api.call("GET", "/v1/export/audit-events?actor=olga ops", { key: s.w.platform });
    assert.match(text, /"Portal user Olga Ops",.*"portal",.*"'=1\+1"/);
    assert.equal(text.trim().split("\n").length, 2);
    for (const actor of [{ type: "person" }, "", "x".repeat(257), ["a"]]) {
      const call = { key: s.w.platform, body: { mode: "read", actor } };
      refused(await s.api.call("POST", `/v1/tenants/${s.tenant}/portal-links`, call), 400, "invalid_request");
    }
  }),
);

Deno.test(
  "a string, a Svix session and a sender of events each name their actor",
  withScene(async (s) => {
    await s.portal("noor@example.com");
    assert.equal((await s.log())[0].actor.email, "noor@example.com");
    for (const sessionId of ["user_7", "3f2c8a1e-7b64-4c1d-9e55-0a1b2c3d4e5f"]) {
      const { token } = await s.ok("POST", `/api/v1/auth/app-portal-access/${s.tenant}`, { sessionId });
      await s.ok("PATCH", `/api/v1/app/${s.tenant}/endpoint/${s.id}`, { disabled: true }, token);
      assert.deepEqual((await s.log(`actor=${sessionId}`)).map(({ action }) => action), ["webhook.updated"]);
    }
    await s.ok("PUT", "/v1/event-types/a.b", {});
    await s.ok(
      "POST",
      "/v1/events",
      { type: "a.b", data: {}, tenant: "customer_42" },
      (await s.api.key({ name: "Shop" })).secret,
    );
    assert.deepEqual((await s.log("tenant_id=customer_42")).map(({ actor }) => actor.name), ["Shop"]);
  }),
);

Deno.test(
  "audit:read alone tells which fields changed, but no URL or metadata",
  withScene(async (s) => {
    const { secret } = await s.api.key({ permissions: ["audit:read"] });
    await s.ok("PATCH", s.hook, { url: "https://example.com/new", enabled: false });
    assert.deepEqual(await s.last(secret), { url: ["***", "***"], enabled: [true, false] });
    await s.ok("PATCH", `/v1/tenants/${s.tenant}`, { metadata: { plan: "pro" } });
    assert.deepEqual(await s.last(secret), { "metadata.plan": [null, "***"] });
  }),
);

Deno.test(
  "the endpoint filter stays within the scope, and the page filters as the API does",
  withScene(async (s) => {
    const { w } = s,
      query = `webhook_id=${s.id}`,
      keys = [w.platform, w.p.key, w.p.tenantKey, w.q.key, w.loneKey];
    assert.deepEqual(await Promise.all(keys.map(async (key) => (await s.log(query, key)).length)), [
      1,
      1,
      1,
      0,
      0,
    ]);
    await s.ok("PUT", "/v1/tenants/customer_42", {});
    await s.portal("user_7");
    const admin = await signedIn(s.api, w.platform);
    for (const filter of [query, "tenant_id=customer_42", "actor=user_7", "action=webhook.created"]) {
      assert.equal(
        (await admin.get(`/console/platform/audit?${filter}`)).text.match(/"audit-entry"/g)?.length,
        1,
        filter,
      );
      assert.equal(
        (await admin.get(`/console/platform/audit/export?format=jsonl&${filter}`)).text.match(/\n/g)?.length,
        1,
      );
    }
    assert.match(
      (await admin.get("/console/platform/audit?tenant_id=nobody")).text,
      /value="nobody".*No tenant has this ID/s,
    );
  }),
);

Deno.test(
  "a support person in a customer's portal is not the customer, and keeps their name once signed out",
  withScene(async (s) => {
    const olga = await signedInPerson(s.api, "support", { name: "Olga Ops", email: "olga@example.com" });
    const { text } = await olga.post(`/console/${s.tenant}/access`, { mode: "operate", minutes: "60" });
    const portal = new Visitor(s.api);
    await portal.enter(/https?:[^"<> ]+portal\?token=[\w-]+/.exec(text)![0]);
    await portal.post(`${s.page}/pause`);
    assert.match(textOf((await portal.get(`${s.page}/history`)).text), /Endpoint paused A link from support/);
    await s.ok("DELETE", `/v1/sign-ins/${olga.id}`);
    assert.deepEqual((await s.last()).name, ["Olga Ops", null]);
    const log = await (await signedIn(s.api, s.w.platform)).get(`/console/platform/audit?actor=${olga.id}`);
    assert.match(textOf(log.text), /Endpoint paused .* Portal link of Olga Ops olga@example.com/);
  }),
);
