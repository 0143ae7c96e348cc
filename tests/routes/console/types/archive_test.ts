/** Archiving and deleting a type in the console, and what the portal is shown. */
import assert from "node:assert/strict";
import { withApi, world } from "../../api/support.ts";
import { signedIn, Visitor } from "../support.ts";

Deno.test(
  "console: a type is archived, restored and deleted on its page, and a repeated form spares the wider type",
  withApi(async (api) => {
    const { platform: key, lone, p } = await world(api), visitor = await signedIn(api, key);
    const own = `/v1/tenants/${lone}/event-types/orders%2Fpayed`, wider = "/v1/event-types/orders%2Fpayed";
    for (const path of [own, wider]) await api.call("PUT", path, { key });
    const page = `/console/${lone}/event-types/view/orders%2Fpayed`;
    const act = (action: string) => visitor.post(page, { action, whose: lone });
    const offered = async () =>
      (await visitor.get(`/console/${lone}/endpoints/new`)).text.includes("orders/payed");
    await visitor.get(page);
    await act("archive");
    assert.match((await visitor.get(page)).text, /This type is archived/);
    assert.match((await visitor.get(`/console/${lone}/event-types`)).text, /Archived[^]*orders\/payed/);
    assert.equal(await offered(), false);
    await act("restore");
    assert.equal(await offered(), true);
    await act("delete");
    assert.equal((await act("delete")).status, 404);
    const statuses = await Promise.all(
      [own, wider].map(async (path) => (await api.call("GET", path, { key })).status),
    );
    assert.deepEqual(statuses, [404, 200]);

    const partner = await signedIn(api, p.key), theirs = `/console/${p.id}/event-types/view/orders%2Fpayed`;
    assert.doesNotMatch((await partner.get(theirs)).text, /event-types\/delete/);
    assert.equal((await partner.post(theirs, { action: "delete", whose: "platform" })).status, 404);
  }),
);

Deno.test(
  "portal and public docs: archived and flagged types are left out, and unenforced schemas are shown",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api), visitor = new Visitor(api);
    const types = {
      "order.gone": { archived: true },
      "order.secret": { feature_flags: ["beta"] },
      "order.old": {
        deprecated: true,
        schemas: { 1: { properties: { first_field: {} } }, 2: { properties: { later_field: {} } } },
      },
    };
    for (const [name, body] of Object.entries(types)) {
      await api.call("PUT", `/v1/event-types/${name}`, { key, body });
    }
    await api.call("PUT", "/v1/branding", { key, body: { name: "Shop" } });
    const link = await api.call("POST", `/v1/tenants/${lone}/portal-links`, {
      key,
      body: { mode: "manage" },
    });
    await visitor.enter(link.body.url);
    for (
      const path of [`/console/${lone}/event-types`, `/console/${lone}/endpoints/new`, "/docs/event-types"]
    ) {
      const { text } = await visitor.get(path);
      assert.deepEqual(Object.keys(types).filter((name) => text.includes(name)), ["order.old"], path);
    }
    for (const name of ["order.gone", "order.secret"]) {
      assert.equal((await visitor.get(`/console/${lone}/event-types/view/${name}`)).status, 404);
    }
    const { text } = await visitor.get(`/console/${lone}/event-types/view/order.old`);
    assert.match(text, /Deprecated[^]*version 2[^]*later_field[^]*version 1[^]*first_field/);
    assert.doesNotMatch(text, /event-types\/delete/);
    assert.match((await visitor.get("/docs/event-types")).text, /later_field/);
  }),
);
