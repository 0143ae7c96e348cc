import assert from "node:assert/strict";
import { openApi } from "../../../cli/api.ts";
import { RemoteService } from "../../../cli/remote_service.ts";
import { asService, lineWith } from "../../support/command_line.ts";

Deno.test("relay: behind a proxy that allows only the batch route, events are still relayed", async () => {
  let status = 502, batches = 0;
  await using proxy = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    (request) =>
      request.url.endsWith("/v1/events/batch")
        ? (batches++, asService(Response.json({ data: [{}] })))
        : new Response("<h1>No</h1>", { status }),
  );
  const env = { PYLOTA_URL: `http://127.0.0.1:${proxy.addr.port}`, PYLOTA_KEY: "key" };
  const remote = new RemoteService(openApi(lineWith(env), null), () => 0);
  const send = () => remote.send(["{}"], { after: null, issued: () => assert.fail("a receipt") });
  await assert.rejects(send, /status 502/, "an outage is no reason to go without receipts");
  status = 403;
  assert.deepEqual([await send(), batches], [[null], 1]);
});
