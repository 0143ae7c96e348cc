/** Causes as a real process finds them, with no more permissions than the service has. */
import assert from "node:assert/strict";
import { inDays, issue } from "../mutual_tls/certificates.ts";
import { tlsReceiver } from "../mutual_tls/receiver.ts";
import { expecting, makeApi, makeEndpoint, makeTenant } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../../e2e/process/support/process.ts";

Deno.test("an expired certificate is named by the service, also the second time", async () => {
  const issuer = issue("Root", { isAuthority: true });
  const { key, cert } = issue("localhost", { issuer, until: inDays(-1) });
  using rx = await tlsReceiver({ key, cert, maxVersion: "TLSv1.2" });
  await using place = await makePlace({ PM_ALLOWED_TARGETS: `localhost:${rx.port}` });
  await using _service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY);
  const { id } = await makeEndpoint(call, await makeTenant(call, "acme"), `https://localhost:${rx.port}/`);
  for (let i = 0; i < 2; i++) {
    const { error, cause } = await expecting(200, call("POST", `/v1/webhooks/${id}/test`));
    assert.deepEqual([error, cause], ["tls", "certificate_expired"]);
  }
  assert.deepEqual(rx.visits, []);
});
