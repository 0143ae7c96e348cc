/** Branding over HTTP: whose it is, and that any colour leaves text that can be read. */
import assert from "node:assert/strict";
import { contrast, READABLE } from "../../../lib/colour.ts";
import css from "../../../routes/console/assets/styles/tokens.css" with { type: "text" };
import { themeOf } from "../../../routes/console/theme.ts";
import { refused, withApi, world } from "./support.ts";
import { fc } from "../../support/runs.ts";

const PNG = `data:image/png;base64,${btoa("\x89PNG\r\n\x1a\n")}`;

Deno.test(
  "branding: a partner's customers see the partner's, and the platform's while it has none",
  withApi(async (api) => {
    const { platform, p, q, loneKey } = await world(api);
    const seen = async (key: string) => {
      const { body } = await api.call("GET", "/v1/branding", { key });
      return [body.name, body.set_by];
    };
    assert.deepEqual(await seen(platform), [null, null]);
    const whole = {
      name: "Northwind",
      logo: PNG,
      color: "#0F766E",
      back_url: "https://northwind.example/settings",
      support: "help@northwind.example",
      embed_origins: ["https://app.northwind.example", "http://localhost:3000"],
    };
    const set = await api.call("PUT", "/v1/branding", { key: platform, body: whole });
    assert.equal(set.status, 200, set.text);
    const { updated_at: _, ...shown } = set.body;
    assert.deepEqual(shown, { ...whole, color: "#0f766e", set_by: "platform" });
    await api.call("PUT", "/v1/branding", { key: p.key, body: { name: "Contoso" } });
    for (const key of [p.key, p.tenantKey]) assert.deepEqual(await seen(key), ["Contoso", "partner"]);
    for (const key of [platform, q.key, q.tenantKey, loneKey]) {
      assert.deepEqual(await seen(key), ["Northwind", "platform"]);
    }
    refused(
      await api.call("PUT", "/v1/branding", { key: p.tenantKey, body: { name: "x" } }),
      403,
      "scope_denied",
    );
    assert.equal((await api.call("DELETE", "/v1/branding", { key: p.key })).status, 204);
    assert.deepEqual(await seen(p.key), ["Northwind", "platform"]);
    const { body } = await api.call("GET", "/v1/audit-events", { key: p.key });
    const actions = body.data.map((row: { action: string }) => row.action);
    assert.deepEqual(actions.slice(0, 2), ["branding.removed", "branding.set"]);
  }),
);

Deno.test("branding: whatever colour is chosen, text in it and on it can be read, in light and dark", async () => {
  const backgrounds = [
    ...css.matchAll(/--(?:[\w-]*bg|surface|sunken|raised): light-dark\((#\w+), (#\w+)\)/g),
  ];
  assert.ok(backgrounds.length >= 8);
  const part = fc.integer({ min: 0, max: 255 }).map((n) => n.toString(16).padStart(2, "0"));
  await fc.assert(fc.property(fc.tuple(part, part, part), (parts) => {
    const { light, dark } = themeOf(`#${parts.join("")}`);
    for (const [i, { text, fill, onFill, hover }] of [light, dark].entries()) {
      const grounds = backgrounds.map((pair) => pair[i + 1]!.replace(/^#fff$/, "#ffffff"));
      for (const ground of grounds) assert.ok(contrast(text, ground) >= READABLE, `${text} on ${ground}`);
      for (const below of [fill, hover]) {
        assert.ok(contrast(onFill, below) >= READABLE, `${onFill} on ${below}`);
      }
    }
  }));
});
