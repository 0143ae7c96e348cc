/** `serve --no-deliveries` on a real store, with a receiver, and a socket in the place of every other server. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { jobKeys } from "../../lib/store/rows/jobs.ts";
import { deletionKeys } from "../../lib/store/rows/tenants.ts";
import { Visitor } from "../routes/console/support.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../e2e/process/support/api.ts";
import { FIRST_KEY } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { eventually, within } from "../support/within.ts";
import { World } from "../actors/transfer/support.ts";

Deno.test("no deliveries: nothing leaves, the backlog stays as it is, and a normal start sends it", async () => {
  await using receiver = startReceiver();
  let connections = 0;
  await using other = createServer((socket) => (connections++, socket.destroy())).listen(0, "127.0.0.1");
  await within("it listens", once(other, "listening"));
  const address = `127.0.0.1:${(other.address() as AddressInfo).port}`;
  await using world = new World();
  const env = {
    PM_ALLOWED_TARGETS: `${receiver.target},${address}`,
    PM_SMTP_URL: `smtps://${address}`,
    PM_SMTP_FROM: "alerts@example.com",
  };
  const copy = await world.start("pm", {
    ...env,
    PM_DELIVERIES: "off",
    PM_FIRST_KEY: FIRST_KEY,
    PM_OUTBOX: `postgres://a:b@${address}/shop`,
  });
  const api = makeApi(copy.port, FIRST_KEY), tenant = await makeTenant(api, "acme");
  const { id } = await makeEndpoint(api, tenant, receiver.url("/in"));
  const auth = { type: "oauth2", token_url: `http://${address}/token`, client_id: "a", client_secret: "b" };
  const body = { url: `http://${address}/in`, events: ["*"], auth };
  const withToken = await expecting(201, api("POST", `/v1/tenants/${tenant}/webhooks`, body));
  const { event } = await expecting(201, api("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }));
  await expecting(409, api("POST", `/v1/webhooks/${withToken.id}/replay`, { event_ids: [event.id] }));
  await expecting(
    200,
    api("POST", `/v1/webhooks/${id}/alert-recipients`, { addresses: ["ops@example.com"] }),
  );
  const jobs = (): Promise<unknown[]> =>
    Array.fromAsync(copy.service.system.kv.list({ prefix: jobKeys.jobs() }));
  const backlog = await jobs();
  assert.equal(backlog.length, 1);

  await copy.restart();
  await copy.service.sweep();
  await expecting(409, api("POST", `/v1/webhooks/${withToken.id}/test`));
  const report = { waiting: 0, oldest_at: null, refused: { count: 0, events: [] }, fault: null };
  await expecting(409, api("PUT", "/v1/outboxes/shop", report));
  await expecting(409, api("GET", "/v1/service"));
  const events = [{ tenant, type: TYPE, data: { n: "2" } }], receipt = `${"0".repeat(26)}.${"0".repeat(26)}`;
  await expecting(409, api("POST", "/v1/relay/events", { after: null, events }));
  await expecting(409, api("POST", "/v1/relay/check", { receipt, tenants: [] }));
  for (
    const response of [api("GET", "/ready"), api("GET", "/health"), api("POST", "/v1/platform/doctor", {})]
  ) {
    assert.match(JSON.stringify(await expecting(200, response)), /Deliveries are off/);
  }
  const visitor = new Visitor(copy.service, `http://127.0.0.1:${copy.port}`);
  await visitor.signIn(FIRST_KEY);
  assert.match((await visitor.get(`/console/${tenant}`)).text, /Deliveries are off/);
  await within("it is idle", copy.service.system.idle());
  assert.deepEqual(await jobs(), backlog);
  await copy.service.stop();
  assert.deepEqual([receiver.arrivals.length, connections], [0, 0]);

  const live = await world.start("pm", env);
  const attempt = await eventually(
    "it is delivered",
    async () => (await expecting(200, live.api("GET", `/v1/webhooks/${id}/deliveries`))).data[0],
  );
  assert.deepEqual([attempt.attempt, attempt.status], [1, "succeeded"]);
  await eventually("the token and the e-mail are tried", () => connections >= 2);
});

Deno.test("no deliveries: a deletion that the backup had begun waits until another is requested", async () => {
  await using world = new World();
  const copy = await world.start("pm", { PM_DELIVERIES: "off", PM_FIRST_KEY: FIRST_KEY });
  const api = makeApi(copy.port, FIRST_KEY), { kv } = copy.service.system;
  const key = deletionKeys.purge(await makeTenant(api, "begun")), other = await makeTenant(api, "other");
  await kv.set(deletionKeys.deletion(key[1]), {
    tenant_id: key[1],
    partner_id: null,
    requested_at: 0,
    completed_at: null,
  });
  await kv.set(deletionKeys.deletionsUsed(), "known");
  const { versionstamp } = await kv.set(key, { stage: "scan", round: 1, due: 0 });
  await copy.service.sweep();
  await within("it is idle", copy.service.system.idle());
  assert.equal((await kv.get(key)).versionstamp, versionstamp);
  await expecting(202, api("DELETE", `/v1/tenants/${other}`));
  await eventually("the deletion goes on", async () => (await kv.get(key)).versionstamp !== versionstamp);
});

Deno.test("no deliveries: a backup is copied into the service, whose API then works on it", async () => {
  await using world = new World();
  const live = await world.start("live"), tenant = await makeTenant(live.api, "acme");
  assert.equal((await world.copy(live.url, world.path("backup"))).error, undefined);
  const restored = await world.start("restored", { PM_DELIVERIES: "off" });
  assert.equal((await world.copy(world.path("backup"), restored.url)).error, undefined);
  assert.equal((await expecting(200, restored.api("GET", "/v1/status"))).delivering, false);
  await expecting(200, restored.api("GET", `/v1/tenants/${tenant}`));
});
