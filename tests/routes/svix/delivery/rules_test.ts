/** The policy field `delivery_rules`. */
import assert from "node:assert/strict";
import { DEFAULT_POLICY, patchedPolicy, SVIX_POLICY } from "../../../../actors/accounts/tenants/policy.ts";
import { withPolicy } from "../../../../actors/delivery/model/endpoint_policy.ts";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { deliveryRulesOf, type Policy, tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import { scene } from "../history/scene.ts";
import { sentTo, setPolicy, svixScene, v1, WAIT_AN_HOUR } from "./support.ts";
import { hosted } from "../../../support/hosted.ts";

/** As release 0.11.0 stored it for an application. */
const EARLIER: Policy = {
  ...DEFAULT_POLICY,
  readable_secrets: true,
  endpoint_defaults: { body: "data", svix_headers: true },
  endpoint_events: false,
  unknown_types: "register",
};

Deno.test("an earlier release's application has Svix's rules, and only their own field changes them", () => {
  const { delivery_rules: _, ...others } = SVIX_POLICY;
  const table: [string, Policy, string][] = [
    ["as created", EARLIER, "svix"],
    ["an operator has hidden its secrets", { ...EARLIER, readable_secrets: undefined }, "svix"],
    ["a tenant of /v1", { ...EARLIER, readable_secrets: undefined, unknown_types: undefined }, "standard"],
    ["another format", patchedPolicy(EARLIER, { endpoint_defaults: { body: "envelope" } }), "svix"],
    ["switched off", patchedPolicy(EARLIER, { delivery_rules: "standard" }), "standard"],
    ["only the other fields", patchedPolicy(DEFAULT_POLICY, others), "standard"],
  ];
  for (const [reason, policy, rules] of table) assert.equal(deliveryRulesOf(policy), rules, reason);
});

Deno.test(
  "a receiver has 30 s, unless the endpoint has its own timeout",
  scene(async (s) => {
    await s.w.store.set(tenantKeys.tenant(s.tenant.id), { ...s.tenant, policy: EARLIER });
    const slow = await s.endpoint("slow"), strict = await s.endpoint("strict", { timeout_seconds: 10 });
    for (const { url } of [slow, strict]) s.w.net.at(url, "hang");
    await s.send();
    await s.w.advance(31_000);
    for (const [{ id }, seconds] of [[slow, 30], [strict, 10]] as const) {
      assert.equal((await v1(s, "GET", `/webhooks/${id}/deliveries`)).data[0].duration_ms, seconds * 1_000);
      assert.equal((await v1(s, "GET", `/webhooks/${id}`)).effective_timeout_seconds, seconds);
    }
    assert.equal(
      withPolicy({ ...slow, integration: "slack" }, EARLIER).rules,
      undefined,
      "a chat keeps its rules",
    );
  }),
);

Deno.test(
  "410 is retried, and disables the endpoint only under the standard rules",
  svixScene(async (s) => {
    const endpoint = await s.endpoint("a", { retry_schedule: [5] });
    s.w.net.at(endpoint.url, 410);
    const [id] = await s.send();
    await s.w.advance(10_000);
    assert.deepEqual(sentTo(s, endpoint), [id, id]);
    assert.equal((await s.get(`/endpoint/${endpoint.id}`)).disabled, false);
    await setPolicy(s, { delivery_rules: "standard" });
    await s.send();
    assert.equal((await s.get(`/endpoint/${endpoint.id}`)).disabled, true);
  }),
);

Deno.test(
  "Retry-After delays only its own message",
  svixScene(async (s) => {
    const endpoint = await s.endpoint("a");
    s.w.net.at(endpoint.url, (_, nth) => nth === 1 ? WAIT_AN_HOUR : 200);
    const [refused] = await s.send(), [next] = await s.send();
    await s.w.advance(2 * MINUTE_MS);
    assert.deepEqual(sentTo(s, endpoint), [refused, next]);
    await s.w.jump(HOUR_MS);
    assert.deepEqual(sentTo(s, endpoint), [refused, next, refused]);
  }),
);

for (const change of [{ events: ["t.b"] }, { channels: ["us"] }]) {
  for (const order of [{}, { ordering: "owner", on_dead: "stop" }] as const) {
    Deno.test(
      `T1, Q1: unsubscribing cancels what waits: ${JSON.stringify({ ...change, ...order })}`,
      svixScene(async (s) => {
        const endpoint = await s.endpoint("a", { retry_schedule: [5, 5], ...order });
        const unwanted = { type: "t.a", channels: ["eu"] };
        s.w.net.at(endpoint.url, 500);
        const [first, second, wanted] = await s.send([unwanted, unwanted, { type: "t.b", channels: ["us"] }]);
        const before = sentTo(s, endpoint).length;
        assert.equal(before, "ordering" in order ? 1 : 3);
        await s.patch(endpoint, change);
        s.w.net.at(endpoint.url, 200);
        await s.w.advance(20_000);
        assert.deepEqual(sentTo(s, endpoint).slice(before), [wanted]);
        for (const id of [first, second]) {
          assert.equal(
            (await s.get(`/msg/${id}/endpoint`)).data[0].statusText,
            "fail",
          );
          assert.match((await s.get(`/attempt/msg/${id}`)).data[0].response, /no longer subscribes/);
        }
        assert.equal((await v1(s, "GET", `/webhooks/${endpoint.id}`)).backlog.waiting, 0);
      }),
    );
  }
}

Deno.test(
  "under the standard rules retries outlast a subscription",
  scene(async (s) => {
    const endpoint = await s.endpoint("a", { retry_schedule: [5] });
    s.w.net.at(endpoint.url, 500);
    const [id] = await s.send();
    await s.patch(endpoint, { channels: ["us"] });
    await s.w.advance(10_000);
    assert.deepEqual(sentTo(s, endpoint), [id, id]);
  }),
);

for (const [version, rules] of [[7, "standard"], [8, "svix"]]) {
  Deno.test(`an application from a store of version ${version} keeps the rules ${rules}`, async () => {
    await using h = await hosted();
    const endpoint = await h.endpoint("shop"), [{ key, value }] = await h.rows("tenant");
    const schema = await h.service.system.kv.get(["schema"]), older = { ...value, policy: EARLIER };
    const rulesNow = async () => (await h.get("/v1/tenants/shop")).policy.delivery_rules;
    await h.stop();
    {
      using kv = await Deno.openKv(h.env.PM_STORE);
      await kv.atomic().set(key, older).set(schema.key, { ...schema.value, version }).commit();
      await kv.set(["tenant", "ten_0"], "A damaged row does not prevent the start.");
    }
    await h.start();
    assert.equal(await rulesNow(), rules);
    assert.equal(
      (await h.get(`/v1/webhooks/${endpoint}`)).effective_timeout_seconds,
      rules === "svix" ? 30 : 15,
    );
  });
}
