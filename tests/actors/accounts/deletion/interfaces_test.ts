/** Deleting a tenant in the console and through Svix's SDK. */
import assert from "node:assert/strict";
import { Svix } from "svix-1.99";
import { Visitor } from "../../../routes/console/support.ts";
import { world } from "../../../support/world.ts";
import { listen } from "../../../routes/svix/support/api.ts";
import { complete, firstSite } from "./support.ts";

Deno.test("console: a tenant is deleted only when its name is typed, and not by its own key", async () => {
  await world(async (w) => {
    const site = await firstSite(w), operator = new Visitor(site), customer = new Visitor(site);
    const { id } = await site.ok("PUT", "/v1/tenants/acme", { name: "<Acme>  Cafe\u0301" }),
      path = `/console/${id}/delete`;
    await operator.signIn(site.token);
    await customer.signIn((await site.key({ level: "tenant", tenant_id: id })).secret);
    assert.ok((await operator.get(`/console/${id}/settings`)).text.includes(path));
    assert.ok(!(await customer.get(`/console/${id}/settings`)).text.includes(path));
    assert.equal((await customer.post(path, { name: "<Acme> Café" })).status, 404);
    assert.match(
      (await operator.get(`${path}?name=%3CAcme%3E+Caf%C3%A9`)).text,
      /Type <b>&lt;Acme&gt; Café<\/b>/,
    );
    for (const name of ["", "acme", "<acme> café"]) {
      assert.equal((await operator.post(path, { name })).status, 400);
    }
    await site.ok("GET", "/v1/tenants/acme");

    const { location } = await operator.post(path, { name: " <Acme> Café " });
    assert.equal((await site.ask("GET", "/v1/tenants/acme")).status, 404);
    assert.match((await operator.get(location!)).text, /its data is being removed/);
    await complete(w);
    assert.match((await operator.get(location!)).text, /data is removed/);
  });
});

Deno.test("Svix's SDK: an application that is deleted and created again under its uid is empty", async () => {
  await world(async (w) => {
    const site = await firstSite(w), url = "https://acme.example.com/in";
    await using server = listen(site);
    const { application, endpoint, message, authentication } = new Svix(site.token, server);
    const old = await application.create({ name: "Acme", uid: "acme" });
    await endpoint.create("acme", { url, uid: "main" });
    await message.create("acme", { eventType: "order.paid", eventId: "one", payload: { n: 1 } });
    const { token } = await authentication.appPortalAccess("acme", {});
    await w.settle();

    assert.equal((await site.ask("DELETE", "/api/v1/app/acme", undefined, token)).status, 403);
    await application.delete("acme");
    await assert.rejects(application.delete("acme"), { code: 404 });
    assert.notEqual((await application.getOrCreate({ name: "Acme", uid: "acme" })).id, old.id);
    await assert.rejects(new Svix(token, server).endpoint.list("acme"), { code: 401 });
    assert.deepEqual([(await endpoint.list("acme")).data, (await message.list("acme")).data], [[], []]);
    await endpoint.create("acme", { url, uid: "main" });
    await message.create("acme", { eventType: "order.paid", eventId: "one", payload: { n: 2 } });
    await complete(w);
    assert.deepEqual(w.net.to(url).map(({ body }) => body), ['{"n":1}', '{"n":2}']);
    assert.equal((await message.list("acme")).data.length, 1);
  });
});
