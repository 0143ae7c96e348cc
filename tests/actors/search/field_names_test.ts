/** Lists say `owner_id` and `tenant_id` where a new event says `owner` and `tenant`. */
import assert from "node:assert/strict";
import { withApi } from "../../routes/api/support.ts";

Deno.test(
  "an unknown field or parameter: the refusal suggests the name that was meant",
  withApi(async (api) => {
    const key = (await api.key()).secret, event = { tenant: "shop", type: "shop.sale", data: {} };
    const cases: [method: string, path: string, body: unknown, said: string][] = [
      ["POST", "/v1/events", { ...event, owner_id: "o" }, 'field; did you mean "owner"?'],
      ["POST", "/v1/events", { ...event, eventId: "e" }, 'field; did you mean "event_id"?'],
      ["POST", "/v1/events", { ...event, colour: "red" }, "field"],
      ["POST", "/v1/events/batch", { events: [{ ...event, owner_id: "o" }] }, 'field; did you mean "owner"?'],
      ["GET", "/v1/events?owner=o", undefined, 'parameter; did you mean "owner_id"?'],
    ];
    for (const [method, path, body, said] of cases) {
      const { text } = await api.call(method, path, { key, body });
      assert.ok(text.includes(JSON.stringify(`is not a known ${said}`)), text);
    }
  }),
);
