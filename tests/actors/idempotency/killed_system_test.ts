import assert from "node:assert/strict";
import { expecting, makeApi, makeEndpoint, makeTenant } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { freePort } from "../../support/free_port.ts";
import { eventually } from "../../support/within.ts";

Deno.test("V1: a key's lease holds while its instance lives, and the first repeat after a kill -9 succeeds", async () => {
  const held = Promise.withResolvers<number>();
  let requests = 0;
  await using receiver = startReceiver(() => requests++ === 0 ? held.promise : 204);
  using _release = { [Symbol.dispose]: () => held.resolve(204) };
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  const port = String(freePort());
  await using doomed = await startService(place.env);
  await using _survivor = await startService({ ...place.env, PM_PORT: port });
  const one = makeApi(place.env.PM_PORT!, FIRST_KEY), two = makeApi(port, FIRST_KEY);
  const { id } = await makeEndpoint(one, await makeTenant(one, "acme"), receiver.url("/slow"));
  const request = ["POST", `/v1/webhooks/${id}/test`, {}, { "idempotency-key": "k" }] as const;

  const first = assert.rejects(one(...request));
  await eventually("the test delivery hangs", () => requests === 1);
  assert.equal((await expecting(409, two(...request))).error.code, "request_in_progress");
  await doomed.end("SIGKILL");
  await first;
  await expecting(200, two(...request));
  assert.equal(requests, 2);
});
