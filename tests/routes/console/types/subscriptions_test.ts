/** Deleted and misspelt types in the endpoint form, and families in the catalogue. */
import assert from "node:assert/strict";
import { shop } from "../../api/inputs/support.ts";
import { URL_OK, withApi } from "../../api/support.ts";
import { signedIn } from "../support.ts";

Deno.test(
  "console: the endpoint form shows and keeps a deleted type, and its errors name the type",
  withApi(async (api) => {
    const { call, key, register, endpoint } = await shop(api), visitor = await signedIn(api, key);
    await register("kw");
    const path = await endpoint(),
      edit = `${path.replace("/v1/webhooks", "/console/endpoints")}/settings/events`;
    await call("PATCH", path, { events: ["kw"] });
    await call("DELETE", "/v1/event-types/kw");
    assert.match((await visitor.get(edit)).text, /<textarea[^>]*name="events"[^>]*>kw</);
    await visitor.post(edit, { url: URL_OK, events: "kw", channels: "new" });
    const { events, channels } = (await call("GET", path)).body;
    assert.deepEqual([events, channels], [["kw"], ["new"]]);
    for (
      const [entry, error] of [
        ["nope", /Event types: unknown event type &quot;nope&quot;/],
        ["order*", /Event types: &quot;order\*&quot; may have/],
      ] as const
    ) assert.match((await visitor.post(edit, { url: URL_OK, events: `kw\n${entry}` })).text, error);
  }),
);

Deno.test(
  "console: warnings of types and of the filter each have their own note",
  withApi(async (api) => {
    const { call, key } = await shop(api), visitor = await signedIn(api, key);
    const form = { url: URL_OK, events: "order.payed\norder.paid", filter: '{"a.b":1}' };
    const created = await visitor.submit("/console/platform/endpoints/new", {
      ...form,
      all_customers: "confirmed",
    });
    const [{ id }] = (await call("GET", "/v1/webhooks")).body.data;
    const saved = await visitor.post(`/console/endpoints/${id}/settings/events`, form);
    for (const { text } of [created, await visitor.get(saved.location!)]) {
      assert.match(text, /may be misspelt[^]*order\.payed&quot; matches no[^]*may not match[^]*>a\.b</);
      assert.equal(text.split("matches no known").length, 2);
    }
  }),
);

Deno.test(
  "console: the catalogue's headings tell families apart",
  withApi(async (api) => {
    const { key, tenant, register } = await shop(api), visitor = await signedIn(api, key);
    for (const name of ["a.b", "a%2Fb", "a_b"]) await register(name);
    const { text } = await visitor.get(`/console/${tenant}/event-types`);
    const headings = [...text.matchAll(/data-group="(a[^"]*)/g)].map(([, heading]) => heading);
    assert.deepEqual(headings.sort(), ["a.*", "a/*", "a_*"]);
  }),
);
