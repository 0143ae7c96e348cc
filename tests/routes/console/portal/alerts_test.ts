/** Where the portal points to e-mail alerts. */
import assert from "node:assert/strict";
import { hosted } from "../../../support/hosted.ts";
import { Visitor } from "../support.ts";

/** Nobody adds an address, so the server is never dialled. */
const MAIL = {
  PM_SMTP_URL: "smtp://127.0.0.1:1",
  PM_SMTP_FROM: "alerts@example.com",
  PM_PUBLIC_URL: "https://hooks.example.com",
};

for (const hasServer of [false, true]) {
  Deno.test(`portal: e-mail alerts are ${hasServer ? "advertised with" : "not advertised without"} a mail server`, async () => {
    await using h = await hosted(hasServer ? MAIL : {});
    const id = await h.endpoint("acme"), origin = `http://127.0.0.1:${h.env.PM_PORT}`;
    const customer = new Visitor({ fetch: (request) => fetch(request, { redirect: "manual" }) }, origin);
    const { location } = await customer.enter(
      (await h.call("POST", "/v1/tenants/acme/portal-links", { mode: "manage" })).body.url,
    );
    for (const isOffered of [true, false]) {
      await h.call("PUT", "/v1/portal-options", { disabled_features: isOffered ? [] : ["email_alerts"] });
      for (const path of [location!, `/console/endpoints/${id}/settings/advanced`, "/console/help"]) {
        const { status, text } = await customer.get(path);
        assert.deepEqual([status, /e-mail\salerts/i.test(text)], [200, hasServer && isOffered], path);
      }
    }
  });
}
