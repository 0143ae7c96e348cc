/** Catch-up and retry now against a real service, by the command line. */
import assert from "node:assert/strict";
import { json, pmail } from "../../../cli/support.ts";
import { expecting, makeApi, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../../e2e/process/support/process.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { eventually } from "../../../support/within.ts";

Deno.test("pmail: with catch-up off the backlog waits, show says so, and endpoints retry delivers it", async () => {
  let status = 502;
  await using receiver = startReceiver(() => status);
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCHEDULE: "1h" });
  await using _service = await startService({ ...place.env, PM_RETRY_SCALE: "1" });
  const env = { ...place.env, PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  const api = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(api, "acme");
  const create = [
    "endpoints",
    "create",
    "--tenant",
    tenant,
    "--url",
    receiver.url("/in"),
    "--catch-up",
    "off",
  ];
  const { id } = await json(env, create);
  const read = () => expecting(200, api("GET", `/v1/webhooks/${id}`));
  const send = () =>
    expecting(201, api("POST", `/v1/tenants/${tenant}/owners/o/events`, { type: TYPE, data: { n: "1" } }));

  for (let i = 0; i < 5; i++) await send();
  await eventually("five wait in backoff", async () => (await read()).backlog.in_backoff === 5);
  status = 204;
  await send();
  await eventually("it has recovered", async () => (await read()).consecutive_failures === 0);
  assert.match(
    (await pmail(env, "endpoints", "show", id)).stdout,
    /catch-up +off\n.*waiting +5\nin backoff +5\ndue +0\nnext attempt +20.*time left +unknown\n.*counted at +20/s,
  );

  assert.match((await pmail(env, "endpoints", "retry", id)).stdout, /^retrying 5 /);
  await eventually("nothing waits", async () => (await read()).backlog.waiting === 0);
  assert.equal(receiver.accepted("/in").length, 6);
});
