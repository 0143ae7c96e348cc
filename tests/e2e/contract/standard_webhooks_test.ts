/** A receiver that has nothing but the `standardwebhooks` package, over real sockets. */
import assert from "node:assert/strict";
import { Webhook, WebhookAsymmetric } from "standardwebhooks";
import { expecting, type Json, listAll, makeTenant, TYPE } from "../process/support/api.ts";
import { freePort } from "../../support/free_port.ts";
import { eventually } from "../../support/within.ts";
import { made, running } from "./service.ts";

const port = freePort(), url = `http://127.0.0.1:${port}/hook`;
const at = running({ alsoAllowed: [`127.0.0.1:${port}`] });

/** The header comes after more headers than the service keeps, as behind a CDN. */
const respond = (status: number, name: string, value: string): Response =>
  new Response(null, {
    status,
    headers: [...Array.from({ length: 30 }, (_, i) => [`cdn-${i}`, "1"]), ["connection", "close"], [
      name,
      value,
    ]],
  });
const serve = (handler: Deno.ServeHandler): Deno.HttpServer =>
  Deno.serve({ hostname: "127.0.0.1", port, onListen() {} }, handler);
const send = async (tenant: string): Promise<string> =>
  (await made(at.call, "/v1/events", { tenant, type: TYPE, data: { n: "Grüße" } })).event.id;

for (const version of ["v1", "v2a"]) {
  Deno.test(`contract: standardwebhooks passes endpoint verification and verifies an event with ${version}`, async () => {
    const tenant = await makeTenant(at.call, `verified-${version}`);
    const { id, secret, public_key } = await made(at.call, `/v1/tenants/${tenant}/webhooks`, {
      url,
      events: [TYPE],
      signature_versions: ["v1", "v2a"],
      require_verification: true,
    });
    const library = version === "v1" ? new Webhook(secret) : new WebhookAsymmetric(id, [public_key]);
    const verified: Json[] = [];
    await using _receiver = serve(async (request) => {
      verified.push(library.verify(await request.bytes(), Object.fromEntries(request.headers)));
      const challenge = request.headers.get("webhook-challenge");
      return challenge === null
        ? respond(204, "x-received", "1")
        : respond(204, "webhook-challenge-response", library.endpointVerificationResponse(challenge));
    });
    const event = await send(tenant);
    assert.deepEqual(await made(at.call, `/v1/webhooks/${id}/verify`), {
      webhook_id: id,
      passed: true,
      failure: null,
    });
    await eventually("the event arrives", () => verified.some((one) => one.id === event));
    assert.deepEqual(verified.map(({ type }) => type), ["webhook.challenge", TYPE]);
  });
}

Deno.test("contract: webhook-delivery is read from a failure and from a success", async () => {
  const { call } = at, tenant = await makeTenant(call, "controlled");
  const { id } = await made(call, `/v1/tenants/${tenant}/webhooks`, {
    url,
    events: [TYPE],
    delivery_control: true,
  });
  let requests = 0;
  await using _receiver = serve(async (request) => {
    await request.bytes();
    return ++requests === 1
      ? respond(500, "webhook-delivery", "abort-message")
      : respond(200, "webhook-delivery", "disable");
  });
  await send(tenant);
  const first = await eventually(
    "an attempt",
    async () => (await listAll(call, `/v1/webhooks/${id}/deliveries`))[0],
  );
  assert.deepEqual([first.attempt, first.status, first.cause], [1, "dead", "aborted_by_receiver"]);
  await send(tenant);
  const reason = await eventually(
    "it is disabled",
    async () => (await expecting(200, call("GET", `/v1/webhooks/${id}`))).disabled_reason,
  );
  assert.equal(reason, "requested");
});
