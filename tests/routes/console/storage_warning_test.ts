/** The dashboard warns every visitor of a full quota, and shows its figures only as the API would. */
import assert from "node:assert/strict";
import { withApi } from "../api/support.ts";
import { signedIn, Visitor } from "./support.ts";

Deno.test(
  "portal: a customer is warned of a full or nearly full quota, without its figures",
  withApi(async (api) => {
    const key = (await api.key()).secret, tenant = await api.tenant(key, "shop");
    const base = `/v1/tenants/${tenant}`, schema = { description: "x".repeat(400_000) };
    await api.call("PUT", `${base}/event-types/order.paid`, { key, body: { schema } });
    await api.call("PUT", `${base}/event-types/order.sent`, { key, body: { schema } });
    await api.call("PUT", `${base}/event-types/order.lost`, { key, body: { schema } });
    const link = await api.call("POST", `${base}/portal-links`, { key, body: { mode: "read" } });
    const customer = new Visitor(api), operator = await signedIn(api, key);
    const support = await signedIn(api, (await api.key({ permissions: ["webhooks:read"] })).secret);
    await customer.enter(link.body.url);
    const cases = [
      [1_000_000, "New events are rejected"],
      [1_250_000, "The storage is nearly full"],
      [9_000_000, undefined],
    ] as const;
    for (const [storage_quota_bytes, warning] of cases) {
      await api.call("PATCH", base, { key, body: { policy: { storage_quota_bytes } } });
      for (const visitor of [customer, support, operator]) {
        const { status, text } = await visitor.get(`/console/${tenant}`);
        assert.equal(status, 200);
        assert.equal(/New events are rejected|The storage is nearly full/.exec(text)?.[0], warning);
        assert.equal(/\d\s[kM]B|<meter/.test(text), visitor === operator && warning !== undefined);
      }
      assert.match((await operator.get(`/console/${tenant}/settings`)).text, /1\.2\sMB[^]*<meter/);
    }
  }),
);
