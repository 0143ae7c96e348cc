/** A running service on a machine with another time zone and language sends what the code says, and signs it. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../../e2e/process/support/process.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { eventually } from "../../../support/within.ts";

const CODE = `export default async ({ data }) => {
  console.log("for the try-out alone");
  const at = new Date(data.at);
  return {
    cancel: data.draft,
    body: new URLSearchParams({ hour: at.getHours(), day: at.toLocaleDateString(), sum: data.sum.toLocaleString() }),
  };
};`;

Deno.test("P1: code goes by UTC and en-US on any machine, its form is signed, and its console is not logged", async () => {
  await using receiver = startReceiver();
  const machine = { TZ: "America/Los_Angeles", LC_ALL: "de_DE.UTF-8", PM_LOG: "debug" };
  await using place = await makePlace({
    ...machine,
    PM_ALLOWED_TARGETS: receiver.target,
    PM_FIRST_KEY: FIRST_KEY,
  });
  await using service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "acme");
  const { id, secret } = await makeEndpoint(call, tenant, receiver.url("/in"));
  await expecting(200, call("PATCH", `/v1/webhooks/${id}`, { ordering: "owner" }));
  await eventually(
    "the code is taken",
    async () => (await call("PUT", `/v1/webhooks/${id}/transformation`, { code: CODE })).status === 200,
  );
  for (const draft of [true, false]) {
    const data = { n: "1", draft, at: "2026-03-02T01:15:00Z", sum: 4321.5 };
    await expecting(201, call("POST", `/v1/tenants/${tenant}/owners/o/events`, { type: TYPE, data }));
  }
  const { body, headers } = await eventually("a request arrives", () => receiver.arrivals[0]);
  assert.equal(body, "hour=1&day=3%2F2%2F2026&sum=4%2C321.5");
  assert.equal(headers["content-type"], "application/x-www-form-urlencoded");
  const signedAt = new Date(Number(headers["webhook-timestamp"]) * 1_000);
  assert.equal(
    headers["webhook-signature"],
    new Webhook(secret).sign(headers["webhook-id"]!, signedAt, body),
  );
  await service.end("SIGTERM");
  assert.equal(receiver.arrivals.length, 1);
  assert.match(service.output, /webhook_skipped/);
  assert.doesNotMatch(service.output, /try-out alone/);
});
