/** A stop outlasts its usual deadlines for an attempt that has a longer timeout than the default. */
import assert from "node:assert/strict";
import { SECOND_MS, STOP_KILL_MS } from "../../../../lib/limits.ts";
import { allAttemptsOf } from "../../../support/rows.ts";
import { within } from "../../../support/within.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../support/process.ts";
import { startReceiver } from "../support/receiver.ts";

Deno.test("J2: a stop waits for a 302 that comes within the endpoint's 30 s, and records its success", async () => {
  const asked = Promise.withResolvers<void>(), response = Promise.withResolvers<number>();
  await using receiver = startReceiver(() => (asked.resolve(), response.promise));
  using _responded = { [Symbol.dispose]: () => response.resolve(500) };
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  await using service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "acme");
  const { id } = await makeEndpoint(call, tenant, receiver.url("/a"));
  await expecting(200, call("PATCH", `/v1/webhooks/${id}`, { timeout_seconds: 30, success_statuses: [302] }));
  await expecting(
    201,
    call("POST", `/v1/tenants/${tenant}/owners/o/events`, { type: TYPE, data: { n: "1" } }),
  );
  await within("the receiver is asked", asked.promise);
  setTimeout(() => response.resolve(302), STOP_KILL_MS + SECOND_MS);
  assert.equal((await service.end("SIGTERM")).code, 0, service.output);
  using kv = await Deno.openKv(place.env.PM_STORE);
  const rows = (await allAttemptsOf(kv)).map(({ value }) => [value.status, value.http_status]);
  assert.deepEqual(rows, [["succeeded", 302]]);
});
