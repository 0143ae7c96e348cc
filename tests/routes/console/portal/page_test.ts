/** The console's Portal page, and its preview. */
import assert from "node:assert/strict";
import { FEATURE_NAMES } from "../../../../lib/portal_features.ts";
import { portalSnippet } from "../../../../clients/portal_snippet.ts";
import { URL_OK, withApi, world } from "../../api/support.ts";
import { signedIn, Visitor } from "../support.ts";
import { ancestors, customerOf } from "./support.ts";

Deno.test(
  "Portal page: saves branding and options, and keeps what was typed after an error",
  withApi(async (api) => {
    const { platform: key } = await world(api), operator = await signedIn(api, key);
    const form = { name: "Northwind", embed_origins: "https://a.example/, https://B.example:443" };
    const refused = await operator.post("/console/platform/branding", { ...form, color: "teal" });
    assert.equal(refused.status, 400);
    assert.match(refused.text, /value="Northwind".*value="teal"[^>]*aria-invalid="true"/s);
    await operator.post("/console/platform/portal-options", { resend: "on", webhook: "on" });
    await operator.post("/console/platform/branding", form);
    const { body } = await api.call("GET", "/v1/portal-options", { key });
    assert.deepEqual(body.disabled_features, FEATURE_NAMES.filter((name) => name !== "resend"));
    const { text } = await operator.get("/console/platform/portal");
    assert.deepEqual(text.match(/\w+(?=" checked)/g), ["resend", "webhook"]);
    assert.ok(text.includes('value="https://a.example https://b.example"'));
  }),
);

Deno.test(
  "Portal page: the preview changes nothing, and needs the right to create that tenant's link",
  withApi(async (api) => {
    const { platform, identityKey, p, q } = await world(api), operator = await signedIn(api, p.key);
    const home = (await operator.get("/console")).location, mount = `/console/preview/${p.tenant}`;
    assert.ok((await operator.get(`${home}/portal`)).text.includes(`src="${mount}`));
    const path = `${mount}/${p.tenant}/endpoints/new`, preview = await operator.get(path);
    assert.deepEqual([preview.status, ancestors(preview)], [200, "'self'"]);
    assert.match(preview.text, /<body class="portal"/);
    for (const action of [path, `${mount}/sign-out`]) {
      assert.equal((await operator.post(action, { url: URL_OK, all: "1" })).status, 403);
    }
    const reader = (await api.key({ permissions: ["webhooks:read"] })).secret;
    for (const key of [q.key, identityKey, reader]) {
      assert.equal((await (await signedIn(api, key)).get(path)).status, 404);
    }
    for (const stranger of [new Visitor(api), await customerOf(api, platform, p.tenant)]) {
      assert.equal((await stranger.get(path)).location, `${mount}/portal`);
    }
  }),
);

Deno.test("the portal's guide has the console's snippet", async () => {
  const guide = await Deno.readTextFile(new URL("../../../../docs/guides/portal.md", import.meta.url));
  assert.ok(guide.includes(portalSnippet("https://hooks.example.com")));
});
