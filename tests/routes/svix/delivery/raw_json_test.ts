/** Filters and schemas read the JSON in a raw payload. */
import assert from "node:assert/strict";
import { expecting } from "../../../e2e/process/support/api.ts";
import { hosted } from "../../../support/hosted.ts";

const JSON_FORMS = [
  ['{"a":1}', "application/json; charset=utf-8"],
  ['{"a":1}\n', "application/json"],
  ['\ufeff {"a": 1.0}\r\n', "Application/JSON"],
  ['{"a":1}', "application/cloudevents+json"],
];

const send = (h, [rawPayload, type]) =>
  h.call("POST", "/api/v1/app/shop/msg", {
    eventType: "order.paid",
    payload: {},
    transformationsParams: { rawPayload, headers: { "content-type": type } },
  });

Deno.test("a filter passes raw JSON of any JSON media type, and its bytes arrive unchanged", async () => {
  await using h = await hosted({ PM_SVIX_API: "on" });
  const id = await h.endpoint("shop", { filter: { a: 1 }, body: "data" }), ids = [];
  for (
    const other of [['{"a":2}\n', "application/json"], ['{"a":1}', "text/plain"], ['{"a":1', "text/json"]]
  ) {
    await expecting(202, send(h, other));
  }
  for (const form of JSON_FORMS) ids.push((await expecting(202, send(h, form))).id);
  await h.arrive(ids);
  await h.idle();
  const arrived = h.receiver.accepted().map((
    { headers },
  ) => [headers["content-length"], headers["content-type"]]);
  assert.deepEqual(
    arrived.sort(),
    JSON_FORMS.map(([text, type]) => [`${new Blob([text]).size}`, type]).sort(),
  );
  const changed = await expecting(200, h.call("PATCH", `/v1/webhooks/${id}`, { filter: { a: "1" } }));
  assert.match(JSON.stringify(changed.warnings), /number/, "the review of a filter reads them, too");
});

Deno.test("a schema may describe the JSON in a raw payload, or its text", async () => {
  await using h = await hosted({ PM_SVIX_API: "on" });
  await h.endpoint("shop");
  for (const schema of [{ type: "string" }, { type: "object", required: ["a"] }]) {
    await h.call("PUT", "/v1/event-types/order.paid", { schema });
    for (const form of JSON_FORMS) await expecting(202, send(h, form));
  }
  assert.match((await send(h, ["{}\n", "application/json"])).text, /"a"\].*required/);
});
