/** The service, its console and its doctor behind a real tinyproxy. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { Visitor } from "../../../routes/console/support.ts";
import { freePort } from "../../../support/free_port.ts";
import { eventually, within } from "../../../support/within.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../support/api.ts";
import { FIRST_KEY, makePlace, Process, run, spawnUnread, startService } from "../support/process.ts";
import { startReceiver } from "../support/receiver.ts";

const TINYPROXY = "/usr/bin/tinyproxy", PASSWORD = "correct-horse-7";

async function startTinyproxy(folder, port) {
  const file = `${folder}/tinyproxy.conf`;
  await Deno.writeTextFile(
    file,
    `Port ${port}\nListen 127.0.0.1\nBasicAuth egress ${PASSWORD}\nLogLevel Info\n`,
  );
  const proxy = new Process(spawnUnread([TINYPROXY, "-d", "-c", file], {}));
  await proxy.says(/Accepting connections/);
  return proxy;
}

Deno.test("D4: deliveries go through tinyproxy, and use no attempt while it is away", {
  ignore: !existsSync(TINYPROXY),
}, async () => {
  await using receiver = startReceiver();
  const proxyPort = freePort(), closed = `127.0.0.1:${freePort()}`;
  await using place = await makePlace({
    PM_ALLOWED_TARGETS: `${receiver.target},${closed}`,
    PM_EGRESS_PROXY: `http://egress:${PASSWORD}@127.0.0.1:${proxyPort}`,
    PM_EGRESS_ADDRESSES: "203.0.113.7,198.51.100.0/28",
    HTTPS_PROXY: `http://other:${PASSWORD}@${closed}`,
  });
  await using proxy = await startTinyproxy(place.folder, proxyPort);
  await using service = await startService(place.env);
  await service.says(/"proxy_variable_ignored","variable":"HTTPS_PROXY"/);
  const call = makeApi(place.env.PM_PORT, FIRST_KEY), tenant = await makeTenant(call, "acme");
  const endpoint = await makeEndpoint(call, tenant, receiver.url("/acme"));
  const send = () =>
    expecting(201, call("POST", `/v1/tenants/${tenant}/owners/o/events`, { type: TYPE, data: { n: "1" } }));
  const attempts = async () =>
    (await expecting(200, call("GET", `/v1/webhooks/${endpoint.id}/deliveries`))).data;
  await send();
  await eventually("it is delivered", async () => (await attempts())[0]?.status === "succeeded");
  await proxy.says(new RegExp(`CONNECT ${receiver.target} `));

  const down = await makeEndpoint(call, await makeTenant(call, "down"), `http://${closed}/`);
  assert.equal((await expecting(200, call("POST", `/v1/webhooks/${down.id}/test`))).error, "connect");

  const doctor = await run("pylota-webhooks", place.env, ["doctor", "--skip", "dns"]);
  assert.match(doctor.stdout, /! proxy: HTTPS_PROXY is set, and deliveries ignore it/);
  assert.match(doctor.stdout, /✓ proxy: 127\.0\.0\.1 port \d+ responds/);
  assert.match(doctor.stdout, new RegExp(`✗ endpoint: ${down.id}.*egress proxy cannot connect`));

  const origin = `http://127.0.0.1:${place.env.PM_PORT}`;
  const visitor = new Visitor({
    fetch: (request) => within("a page", fetch(request, { redirect: "manual" })),
  }, origin);
  await visitor.signIn(FIRST_KEY);
  const page = (await visitor.get(`/console/${tenant}/endpoints`)).text;
  assert.match(page, /IP addresses.*203\.0\.113\.7, 198\.51\.100\.0\/28/s);
  assert.match((await visitor.get(`/console/${tenant}/verify`)).text, /come from.*203\.0\.113\.7\n198/s);

  await proxy.end("SIGKILL");
  await send();
  await service.says(/"delivery_fault".*"proxy_unreachable"/);
  const refused = await expecting(503, call("POST", `/v1/webhooks/${endpoint.id}/test`));
  assert.equal(refused.error.details.reason, "proxy_unreachable");
  const health = await call("GET", "/health");
  assert.match(health.body.notes[0], /The egress proxy does not respond/);
  const pages = ["/console/platform", `/console/${tenant}`, `/console/endpoints/${endpoint.id}`];
  const namesFault = async (path) => /egress proxy does not respond/.test((await visitor.get(path)).text);
  for (const path of pages) assert.ok(await namesFault(path), path);
  assert.ok(!await namesFault(`/console/endpoints/${down.id}`));
  assert.match((await visitor.get("/console/platform")).text, /Affected:.{0,200}\/acme/s);
  const { backlog } = await expecting(200, call("GET", `/v1/webhooks/${endpoint.id}`));
  assert.equal(backlog.own_fault.code, "proxy_unreachable");
  assert.match(refused.error.message, /The egress proxy does not respond/);
  const tested = await visitor.post(`/console/endpoints/${endpoint.id}/test`, {});
  assert.match(tested.text, /id="test-result".*egress proxy does not respond.*proxy_unreachable/s);
  const metrics = (await call("GET", "/metrics")).text;
  assert.match(metrics, /^webhook_delivery_faults_total\{reason="proxy_unreachable"\} [1-9]/m);
  assert.equal((await attempts()).length, 1);
  assert.equal(receiver.arrivals.length, 1, "nothing bypasses the proxy");

  await using _again = await startTinyproxy(place.folder, proxyPort);
  assert.equal((await expecting(200, call("POST", `/v1/webhooks/${endpoint.id}/test`))).status, "succeeded");
  assert.doesNotMatch((await call("GET", "/health")).text, /egress proxy/);
  for (const path of pages) assert.ok(!await namesFault(path), path);
  const shown = [service.output, doctor.stdout, doctor.stderr, health.text, page].join();
  for (const secret of [PASSWORD, btoa(`egress:${PASSWORD}`)]) assert.ok(!shown.includes(secret));
});
