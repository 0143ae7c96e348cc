/** In Chromium: from code that fails, over the incident and a try-out, to the request that was sent. */
import assert from "node:assert/strict";
import { showing, withPage } from "../../../routes/console/browser/page.ts";
import { inBrowser, signIn } from "../../../routes/console/browser/support.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import { eventually } from "../../../support/within.ts";

const CODE = `export default ({ data }) => ({
  body: { order: data.n, buyer: data.customer.name },
  headers: { "x-shop": "north" },
  status: 200,
});`;

inBrowser(
  "transformation: code that fails is an incident, and is corrected in the console",
  (browser, served) =>
    withPage(browser, {}, async (page) => {
      const { origin, key, server } = served,
        call = makeApi(server.port, key),
        tenant = await makeTenant(call, "north");
      const { id } = await makeEndpoint(call, tenant, `${served.receiver}/erp`),
        base = `${origin}/console/endpoints/${id}`;
      const press = (name: string) => page.getByRole("button", { name }).click(),
        editor = page.getByLabel("JavaScript");
      const shows = showing(page, "transformation");
      await signIn(page, origin, key);
      await page.goto(`${base}/settings/transformation?ready=slack`);
      await press("Test on the latest events");
      await shows("Output", "ready");
      await editor.fill("export default (</textarea>");
      await press("Save");
      await shows("does not load: SyntaxError", "refused");
      assert.equal(await editor.inputValue(), "export default (</textarea>");
      await editor.fill(CODE);
      await press("Save");
      await page.getByText("Version 1 is in use").waitFor();
      await shows('ignores "status"', "warned");

      const append = (data: unknown) =>
        expecting(201, call("POST", `/v1/tenants/${tenant}/owners/o/events`, { type: TYPE, data }));
      await append({ n: "1", customer: { name: "Ann" } });
      const { event } = await append({ n: "2" });
      await eventually(
        "it waits",
        async () => (await server.services.backlog.read()).endpoints.get(id)?.for_code,
      );
      await page.goto(`${origin}/console/events/${event.id}`);
      await shows("TypeError", "event");
      await page.goto(base);
      await shows("The transformation fails", "endpoint");
      assert.equal(await page.locator("#health [data-status=failing]").count(), 1, "its state says so");
      await page.goto(`${origin}/console/${tenant}/endpoints`);
      await shows("Failing", "list");
      await page.goto(`${origin}/console/${tenant}`);
      await shows("TypeError", "incident");
      await page.getByRole("link", { name: "Fix the code" }).click();
      await page.getByText("TypeError").waitFor();
      await press("Test on the latest events");
      await shows("waits for the code", "fails");
      await page.getByText("Works", { exact: true }).click();
      await shows('ignores "status"', "tried-warned");
      await editor.fill(CODE.replace(".name", '?.name ?? "a guest"'));
      await press("Save");
      await shows("Version 2 is in use", "saved");
      assert.match(await page.locator("ins").innerText(), /a guest/);
      await page.getByRole("link", { name: "Restore…" }).click();
      await page.getByText("Not saved").waitFor();
      assert.equal(await editor.inputValue(), CODE);

      const attempt = await eventually(
        "it is sent",
        async () =>
          (await expecting(200, call("GET", `/v1/webhooks/${id}/deliveries?event_id=${event.id}`))).data[0],
      );
      await page.goto(`${base}/deliveries/${attempt.id}`);
      await shows("Created by version 2", "delivery");
      assert.match(
        (await page.locator(".code:has(#request)").textContent())!,
        /"a guest"[^]*x-shop: north/,
      );

      await page.goto(`${base}/settings/transformation`);
      await editor.fill(
        'export default ({ data }) => { console.log("<b>seen</b>", data); return { cancel: true }; };',
      );
      await press("Test on the latest events");
      await shows("<b>seen</b>", "console");
      await press("Save");
      await page.getByText("Version 3 is in use").waitFor();
      const { event: skipped } = await append({ n: "3" });
      const skip = await eventually(
        "it is skipped",
        async () =>
          (await expecting(200, call("GET", `/v1/webhooks/${id}/deliveries?status=skipped`))).data[0],
      );
      await page.goto(`${base}/deliveries/${skip.id}`);
      await shows("change the code first", "skipped");
      await page.goto(`${origin}/console/events/${skipped.id}`);
      await shows("Deliveries", "skipped_event");
      assert.equal(await page.locator("[data-status=skipped]").first().isVisible(), true);
    }),
);
