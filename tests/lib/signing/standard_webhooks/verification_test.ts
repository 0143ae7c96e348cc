/** Endpoint verification: what waits, what passes, and that nothing else lets an event through. */
import assert from "node:assert/strict";
import { WebhookAsymmetric } from "standardwebhooks";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { formatSecret } from "../../../../lib/signing/signing.ts";
import type { Json } from "../../../routes/api/support.ts";
import { OTHER, type Scene, scene, URL } from "../../../actors/delivery/request_format/support.ts";
import { type Answer, refused, type Script } from "../../../support/network.ts";
import { holding, responseWith } from "./support.ts";

const SLACK_PATH = `/services/T00000000/B00000000/${"x".repeat(24)}`;

/** An endpoint that needs verification. The receivers at both URLs hold its secret. */
async function endpointOf(
  { w, api, key, call, create }: Scene,
  fields: Json = { require_verification: true },
) {
  const made = await create({ events: ["order.paid"], ...fields }), path = `/v1/webhooks/${made.id}`;
  for (const url of [URL, OTHER]) w.net.at(url, holding(made.secret));
  return {
    made,
    path,
    verify: (): Promise<Json> => call("POST", `${path}/verify`),
    patch: (body: Json): Promise<Json> => call("PATCH", path, body),
    statusOf: async (method: string, end: string, body?: Json): Promise<number> =>
      (await api.call(method, path + end, { key, body })).status,
    events: (url = URL): string[] =>
      w.net.to(url).filter(({ headers }) => !headers["webhook-challenge"]).map(({ id }) => id),
  };
}

Deno.test(
  "verification: events and retries wait for a new and for a changed URL, and all arrive",
  scene(async (s) => {
    const { w, send } = s, { made, verify, patch, events } = await endpointOf(s);
    assert.deepEqual(made.verification, { verified_at: null, failure: null });
    const first = await send();
    assert.deepEqual(w.net.received, []);
    await verify();
    assert.deepEqual(events(), [first]);
    assert.equal(
      (await patch({ url: URL, require_verification: true })).paused_at,
      null,
      "the same URL stays verified",
    );
    w.net.at(URL, 500);
    const retried = await send();
    await patch({ url: OTHER, paused: false });
    const later = await send();
    await w.advance(2 * MINUTE_MS);
    assert.deepEqual(w.net.to(OTHER), []);
    await verify();
    await w.advance(MINUTE_MS);
    assert.deepEqual(events(OTHER).sort(), [retried, later]);
  }),
);

Deno.test(
  "verification: resume, enable, test, retry, replay and rotation do not bypass it",
  scene(async (s) => {
    const { w, call } = s, { path, patch, statusOf, verify, events } = await endpointOf(s, {});
    const event = await s.send();
    await patch({ url: OTHER, require_verification: true });
    assert.equal(await statusOf("PATCH", "", { paused: false }), 409);
    assert.equal(await statusOf("POST", "/test"), 409);
    assert.equal(await statusOf("POST", "/retry-now"), 409);
    await call("POST", `${path}/replay`, { event_ids: [event] });
    for (const body of [{ paused: true }, { paused: false }]) await patch(body);
    await call("POST", `${path}/rotate-secret`, {});
    for (const enabled of [false, true]) await patch({ enabled });
    await w.advance(2 * MINUTE_MS);
    assert.deepEqual(w.net.to(OTHER), []);
    await verify();
    assert.deepEqual(events(OTHER), [event]);
  }),
);

Deno.test(
  "verification: each wrong response fails with its reason, and the endpoint keeps waiting",
  scene(async (s) => {
    const { made: { secret }, path, verify, events } = await endpointOf(s, {
      require_verification: true,
      success_statuses: [302],
    });
    await s.send();
    const mismatch = "challenge_response_mismatch";
    const cases: [why: string, Script | Answer, error: string][] = [
      ["a plain 200", 200, "challenge_response_missing"],
      [
        "an echo",
        ({ headers }) =>
          responseWith(200, { "webhook-challenge-response": `v1,${headers["webhook-challenge"]}` }),
        mismatch,
      ],
      ["an earlier challenge's response", () => holding(secret)(s.w.net.received[0]!), mismatch],
      ["another secret", holding(formatSecret(new Uint8Array(32))), mismatch],
      [
        "a list",
        holding(secret, 200, (proof) => `${proof} ${proof}`),
        mismatch,
      ],
      ["another identifier", holding(secret, 200, (proof) => proof.replace("v1", "v2")), mismatch],
      ["a success status that is no 2xx", holding(secret, 302), "redirect"],
      ["410", holding(secret, 410), "status_410"],
      ["no connection", refused, "connect"],
    ];
    for (const [why, script, error] of cases) {
      s.w.net.at(URL, script);
      const { passed, failure } = await verify(), shown = await s.call("GET", path);
      assert.deepEqual([passed, failure.error], [false, error], why);
      assert.deepEqual([shown.verification, shown.enabled, shown.consecutive_failures], [
        { verified_at: null, failure },
        true,
        0,
      ], why);
    }
    assert.deepEqual(events(), []);
  }),
);

Deno.test(
  "D3: a challenge passes the guard, and has the endpoint's headers and credentials",
  scene(async (s) => {
    // Redacting this password from the response would spoil its header.
    const auth = { type: "basic", username: "me", password: "v1" }, { net } = s.w;
    const { verify } = await endpointOf(s, {
      require_verification: true,
      auth,
      headers: { "x-team": "billing" },
      body: "data",
    });
    assert.equal((await verify()).passed, true);
    const { headers } = net.received[0]!;
    assert.deepEqual([headers.authorization, headers["x-team"]], [`Basic ${btoa("me:v1")}`, "billing"]);
    assert.equal(atob(headers["webhook-challenge"]!).length, 32);
    net.name("hooks.example.com", () => ({ a: ["127.0.0.1"], aaaa: [] }));
    assert.equal((await verify()).failure.error, "ssrf_blocked");
    assert.equal(net.received.length, 1);
  }),
);

Deno.test(
  "verification: the old URL's response does not verify a URL that was set meanwhile",
  scene(async (s) => {
    const { made, path, statusOf } = await endpointOf(s);
    s.w.net.at(URL, async (request) => {
      await statusOf("PATCH", "", { url: OTHER });
      return holding(made.secret)(request);
    });
    assert.equal(await statusOf("POST", "/verify"), 409);
    assert.equal((await s.call("GET", path)).verification.verified_at, null);
  }),
);

Deno.test(
  "verification: every active key passes, and a later failure does not pause the endpoint",
  scene(async (s) => {
    const { made, path, verify } = await endpointOf(s, {
      require_verification: true,
      signature_versions: ["v1", "v2a"],
    });
    const rotated = await s.call("POST", `${path}/rotate-secret`, { overlap_hours: 1 });
    const keys = [rotated, made].flatMap((
      { id, secret, public_key },
    ) => [secret, new WebhookAsymmetric(id, [public_key])]);
    for (const active of [4, 2]) {
      for (const [i, key] of keys.entries()) {
        s.w.net.at(URL, holding(key));
        assert.equal((await verify()).passed, i < active, `key ${i} of ${active}`);
      }
      await s.w.jump(HOUR_MS);
    }
    assert.equal((await s.call("GET", path)).paused_at, null);
  }),
);

Deno.test(
  "verification: a manual pause outlasts it, and turning it off releases what waits",
  scene(async (s) => {
    const { verify, patch, events } = await endpointOf(s), event = await s.send();
    await patch({ paused: true });
    await verify();
    await patch({ url: OTHER });
    await patch({ require_verification: false });
    await patch({ require_verification: true, paused: false });
    assert.deepEqual([...events(), ...events(OTHER)], []);
    await patch({ require_verification: false });
    assert.deepEqual(events(OTHER), [event]);
  }),
);

Deno.test(
  "verification: the policy binds every new URL but a chat service's, and its tenant cannot lift it",
  scene(async (s) => {
    const { api, tenant, create } = s, { patch, statusOf } = await endpointOf(s, {});
    await s.setPolicy({ require_verification: true });
    assert.equal((await patch({ url: URL, require_verification: false })).paused_at, null);
    assert.equal(await statusOf("PATCH", "", { url: OTHER, require_verification: false }), 400);
    assert.notEqual((await patch({ url: OTHER })).paused_at, null);
    assert.equal(await statusOf("PATCH", "", { require_verification: false }), 400);
    assert.equal((await create()).require_verification, true);
    assert.equal(
      (await patch({ url: `https://hooks.slack.com${SLACK_PATH}`, body: "data" })).paused_at,
      null,
    );
    assert.equal(await statusOf("PATCH", "", { require_verification: true }), 400);

    const { secret: key } = await api.key({ level: "tenant", tenant_id: tenant.id });
    for (const [require_verification, status] of [[false, 403], [true, 200]]) {
      const body = { policy: { require_verification } };
      for (const method of ["PATCH", "PUT"]) {
        assert.equal((await api.call(method, `/v1/tenants/${tenant.id}`, { key, body })).status, status);
      }
    }
  }),
);

Deno.test(
  "verification: a URL that imitates a chat's needs it, again when only its masked part changes",
  scene(async (s) => {
    const url = `https://hooks.example.com${SLACK_PATH}`,
      { made, verify, patch } = await endpointOf(s, { url, body: "data" });
    assert.equal(made.require_verification, true);
    s.w.net.at(url, holding(made.secret));
    await verify();
    for (const body of [{ url }, { description: "Billing" }]) {
      assert.equal((await patch(body)).paused_at, null);
    }
    assert.notEqual((await patch({ url: url.replace("xxx", "yyy") })).paused_at, null);
  }, { require_verification: true }),
);

Deno.test(
  "portal: a customer sees why verification failed, and tries again",
  scene(async (s) => {
    const { made, events } = await endpointOf(s), event = await s.send();
    const visitor = await s.portal(), path = `/console/endpoints/${made.id}`;
    assert.match((await visitor.get(path)).text, /data-cause="unverified"/);
    s.w.net.at(URL, 200);
    await visitor.post(`${path}/verify`, {});
    assert.match((await visitor.get(path)).text, /has no webhook-challenge-response.*\/verify"/s);
    s.w.net.at(URL, holding(made.secret));
    await visitor.post(`${path}/verify`, {});
    await s.w.advance(100);
    assert.deepEqual(events(), [event]);
  }),
);
