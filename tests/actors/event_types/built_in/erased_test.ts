/** An erasure finds every event that carries its message, whatever command sent it. */
import assert from "node:assert/strict";
import { messages } from "./causes/messages.ts";
import { outcomes } from "./causes/outcomes.ts";
import { sentBy } from "./scene.ts";
import { sized } from "../../../support/sizes.ts";

for (const [type, causes] of Object.entries({ ...messages, ...outcomes })) {
  Deno.test(`an event that names a message is erased with it: ${type}`, async () => {
    for (const cause of Object.values(causes).slice(0, sized(1, Infinity))) {
      await sentBy(type, cause, async ({ call, tenant, identity }, { id, data }) => {
        const message_id = data.message?.id ?? data.message_id ?? data.source_message_id;
        if (message_id === null) return; // an address that was suppressed without one
        const erasure = { scope: "message", identity_id: identity, message_id, reason: "asked" };
        await call("POST", "/v1/erasure-requests", { tenant_id: tenant, ...erasure });
        await assert.rejects(call("GET", `/v1/events/${id}`), /event_not_found/);
      });
    }
  });
}
