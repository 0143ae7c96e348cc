/** A test delivery with the caller's own data. */
import assert from "node:assert/strict";
import { makeApi } from "../../e2e/process/support/api.ts";
import { hosted } from "../../support/hosted.ts";

Deno.test("a test sends its data as written, within the size of an event, and only with webhooks:manage", async () => {
  await using h = await hosted();
  const path = `/v1/webhooks/${await h.endpoint("acme", { body: "data" })}/test`;
  for (
    const data of [
      '{ "n": 12345678901234567890,\n"p": 1.50 }',
      `[ 1.0, "${"\\u00e9".repeat(99)}" ]`,
      "null",
      "0",
    ]
  ) {
    await h.call("POST", path, `{"data":${data}}`);
    assert.equal(h.receiver.arrivals.pop()?.body, data);
  }
  assert.match((await h.call("POST", path, { data: "a".repeat(530_000) })).text, /at most 524288/);
  const key = await h.call("POST", "/v1/keys", {
    name: "support",
    level: "platform",
    permissions: ["webhooks:operate"],
  });
  const asSupport = makeApi(h.env.PM_PORT, key.body.secret);
  assert.equal((await asSupport("POST", path, { data: {} })).status, 403);
  assert.equal((await asSupport("POST", path, {})).status, 200);
  assert.equal(h.receiver.arrivals.length, 1);
});
