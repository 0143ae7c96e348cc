/** Entries of an endpoint's `events` whose type is deleted, misspelt or a family. */
import assert from "node:assert/strict";
import { shop } from "../../routes/api/inputs/support.ts";
import { type Json, refused, URL_OK, withApi } from "../../routes/api/support.ts";

const OWN = "/v1/tenants/customer_42/webhooks";

Deno.test(
  "subscriptions: an endpoint may keep a deleted type or an emptied family, and no other may add one",
  withApi(async (api) => {
    const { call, register, endpoint } = await shop(api), events = ["kw", "gone.*"];
    for (const name of ["kw", "gone.soon"]) await register(name);
    const [kept, other] = [await endpoint(), await endpoint()];
    assert.equal((await call("PATCH", kept, { events })).status, 200);
    for (const name of ["kw", "gone.soon"]) await call("DELETE", `/v1/event-types/${name}`);
    const longer = ["order.paid", ...events];
    assert.deepEqual((await call("PATCH", kept, { events: longer })).body.events, longer);
    refused(await call("PATCH", kept, { events: [...events, "new"] }), 400, "invalid_request", ["events.2"]);
    refused(await call("PATCH", other, { events }), 400, "invalid_request", ["events.0", "events.1"]);
  }),
);

Deno.test(
  "subscriptions: an accepted entry that is almost a known type gets a warning",
  withApi(async (api) => {
    const { call, register, endpoint } = await shop(api);
    await register("order.paie", {}, "/v1/tenants/customer_42");
    await register("parcel.sent", {}, "/v1/tenants/customer_42");
    const path = await endpoint("/v1/webhooks");
    for (
      const [entry, near] of [
        ["order.payed", "order.paid"],
        ["parcel.snet", "parcel.sent"],
        ["ordr.*", "order.*"],
        ["parcel", "parcel.*"],
        ["order.paie", null],
        ["order.refunded", null],
        ["order.*", null],
      ]
    ) {
      const events = ["webhook.disabled", entry];
      const message = `"${entry}" matches no known event type; the nearest is "${near}"`;
      const created = await call("POST", "/v1/webhooks", { url: URL_OK, events });
      for (const { body } of [created, await call("PATCH", path, { events })]) {
        assert.deepEqual(body.events, events);
        assert.deepEqual(body.warnings, near === null ? undefined : [{ path: "events.1", message }]);
      }
    }
    Object.defineProperty(api.services.eventTypes, "registersUnknown", {
      value: () => Promise.resolve(true),
    });
    const own = await call("POST", OWN, { url: URL_OK, events: ["order.payed"] });
    assert.deepEqual(own.body.warnings.map(({ path }: Json) => path), ["events.0"]);
  }),
);

Deno.test(
  "subscriptions: the name of a family is refused with its wildcard",
  withApi(async (api) => {
    const { call, register } = await shop(api);
    for (const name of ["ark", "orders/create", "PAY_DONE", "order.item.sent"]) await register(name);
    const meant = {
      order: "order.*",
      "order.": "order.*",
      Orders: "orders/*",
      PAY: "PAY_*",
      "order.item": "order.item.*",
      arc: "ark",
    };
    for (const [entry, near] of Object.entries(meant)) {
      const { body } = await call("POST", OWN, { url: URL_OK, events: [entry] });
      assert.ok(body.error.message.includes(`the nearest is "${near}"`), body.error.message);
    }
  }),
);
