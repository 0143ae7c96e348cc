/** Input that Svix accepts, and that our own API would refuse. */
import assert from "node:assert/strict";
import { URL_OK } from "../../api/support.ts";
import { signedIn } from "../../console/support.ts";
import { invalidFields, succeeded } from "../support/api.ts";
import { pathOf, withApp } from "./support.ts";

Deno.test(
  "a URL's fragment is dropped, unless the # is in a password",
  withApp(async (api) => {
    const { id, url } = await api.create({ url: `${URL_OK}#prod` });
    assert.equal(url, URL_OK);
    for (const [method, ending] of [["PUT", "#"], ["PATCH", "#/a b#ann@example.com"]] as const) {
      const target = `${URL_OK}?by=${method}%23`;
      assert.equal(succeeded(await api.ep(method, `/${id}`, { url: target + ending })).url, target);
    }
    for (const userinfo of ["ann:pa#ss", "ann.example.com:443#ss"]) {
      const answer = await api.ep("POST", "", { url: `https://${userinfo}@hooks.example.com/` });
      assert.deepEqual(invalidFields(answer), ["body.url"]);
    }
  }),
);

Deno.test(
  "descriptions and metadata keep tabs and line breaks, and a name becomes one line",
  withApp(async (api) => {
    const lines = "one\r\n\ttwo\n", metadata = { [lines]: `${lines}\x1b`, empty: "" };
    const table: [given: string, shown: string][] = [[lines, lines], ["", ""], ["a\x1b[2J\x85b", "a [2J b"]];
    for (const [description, shown] of table) {
      const made = await api.create({ description, metadata });
      assert.deepEqual([made.description, made.metadata], [shown, metadata]);
      for (const method of ["PUT", "PATCH"]) {
        const changed = succeeded(await api.ep(method, `/${made.id}`, { url: URL_OK, description }));
        assert.equal(changed.description, shown);
      }
      const ours = await api.v1("GET", pathOf(made));
      await api.v1("PATCH", pathOf(made), { description: ours.description });
      const type = succeeded(await api.svix("PUT", "/event-type/order.paid", { description }));
      assert.equal(type.description, description);
    }
    for (const [method, path, status] of [["POST", "/app", 201], ["PATCH", "/app/acme", 200]] as const) {
      const app = succeeded(await api.svix(method, path, { name: "Acme\r\n\tEU", metadata }), status);
      assert.deepEqual([app.name, app.metadata], ["Acme EU", metadata]);
      assert.deepEqual(invalidFields(await api.svix(method, path, { name: "a\x08" })), ["body.name"]);
    }
    assert.deepEqual(invalidFields(await api.ep("POST", "", { url: URL_OK, description: "\0" })), [
      "body.description",
    ]);
  }),
);

Deno.test(
  "send-example uses the latest version that has examples",
  withApp(async (api) => {
    const { id } = await api.create();
    const schemas = {
      9: { examples: [{ v: 9 }] },
      10: { examples: [{ v: 10 }, { v: 10.5 }] },
      11: { examples: [] },
      12: {},
    };
    succeeded(await api.svix("PUT", "/event-type/order.paid", { description: "", schemas }));
    const send = (exampleIndex?: number) =>
      api.ep("POST", `/${id}/send-example`, { eventType: "order.paid", exampleIndex });
    assert.deepEqual(succeeded(await send(), 202).payload, { v: 10 });
    assert.deepEqual(succeeded(await send(1), 202).payload, { v: 10.5 });
    assert.deepEqual(invalidFields(await send(2)), ["body.exampleIndex"]);
  }),
);

Deno.test(
  "an endpoint over the limit gets a 400 that names the settings",
  withApp(async (api) => {
    await api.v1("PATCH", "/tenants/acme", { policy: { max_endpoints: 1 } });
    await api.create();
    const { detail } = succeeded(await api.ep("POST", "", { url: URL_OK }), 400);
    assert.match(detail, /policy\.max_endpoints.*PM_ENDPOINTS_PER_TENANT/);
  }),
);

Deno.test(
  "the endpoint's form keeps the lines of a description",
  withApp(async (api) => {
    const made = await api.create({ description: "one\n</textarea>" }),
      browser = await signedIn(api, api.token);
    const id = `whk_${made.id.slice(-26)}`, path = `/console/endpoints/${id}/settings`;
    const { text } = await browser.get(path);
    assert.match(text, /<textarea id="description"[^>]*>\none\n&lt;\/textarea&gt;<\/textarea>/);
    await browser.post(path, { url: made.url, description: "a\r\nb" });
    assert.match((await browser.get(path)).text, />\na\nb<\/textarea>/);
  }),
);
