/** Console and portal link to the documentation, every link arrives, and a customer's stay in their portal. */
import assert from "node:assert/strict";
import { customerOf } from "./portal/support.ts";
import { hrefOf, TOPICS } from "../../../routes/console/help/topics.ts";
import { type Api, URL_OK, withApi, world } from "../api/support.ts";
import { signedIn, Visitor } from "./support.ts";
import { withDocs } from "../docs/with_docs.ts";

const hrefsIn = (html: string): string[] =>
  Array.from(html.matchAll(/<a [^>]*?href="([^"]+)"/g), ([, href]) => href!);

/** The links to documentation on the pages of a tenant and of its endpoint. Each must arrive. */
async function helpLinks(visitor: Visitor, paths: readonly string[]): Promise<string[]> {
  const found = new Set<string>();
  for (const path of paths) {
    const { status, text } = await visitor.get(path);
    assert.equal(status, 200, path);
    for (const href of hrefsIn(text)) if (/^\/(docs|console\/help)/.test(href)) found.add(href);
  }
  for (const href of found) {
    const [path, anchor] = href.split("#"), { status, text } = await visitor.get(path!);
    assert.equal(status, 200, href);
    assert.equal(text.includes('id="dialog"'), href.includes("?section="), `${href}: no such section`);
    assert.ok(anchor === undefined || text.includes(` id="${anchor}"`), `${href}: no such heading`);
  }
  return [...found].sort();
}

async function pagesOf(api: Api, key: string, tenant: string): Promise<string[]> {
  const body = { url: URL_OK, events: ["*"] };
  const { id } = (await api.call("POST", `/v1/tenants/${tenant}/webhooks`, { key, body })).body;
  return [
    ...["verify", "event-types"].map((page) => `/console/${tenant}/${page}`),
    ...["events", "delivery", "signing", "authentication", "transformation"].map((page) =>
      `/console/endpoints/${id}/settings/${page}`
    ),
  ];
}

const hrefsOfTopics = (inPortal: boolean): string[] =>
  Object.values(TOPICS).flatMap((topic) => hrefOf(topic, inPortal) ?? []);

Deno.test(
  "console help: the frame and the pages link to every topic, and each page and anchor exists",
  withDocs(async (api) => {
    const { platform: key, lone } = await world(api);
    const paths = [
      ...await pagesOf(api, key, lone),
      `/console/${lone}/portal`,
      "/console/platform/portal",
      "/console/platform/sources",
      "/console/system",
    ];
    assert.deepEqual(
      await helpLinks(await signedIn(api, key), paths),
      ["/docs", ...hrefsOfTopics(false)].sort(),
    );
  }),
);

Deno.test(
  "portal help: it has the partner's branding, may be framed, and no link leaves the portal",
  withApi(async (api) => {
    const { p: { key, tenant } } = await world(api), origin = "https://app.reseller.example";
    await api.call("PUT", "/v1/branding", { key, body: { name: "Reseller", embed_origins: [origin] } });
    const enter = async (mode: string): Promise<Visitor> => {
      const link = await api.call("POST", `/v1/tenants/${tenant}/portal-links`, { key, body: { mode } });
      const visitor = new Visitor(api);
      await visitor.enter(link.body.url);
      return visitor;
    };
    const manager = await enter("manage"), reader = await enter("read");
    assert.deepEqual(
      await helpLinks(manager, await pagesOf(api, key, tenant)),
      ["/console/help", ...hrefsOfTopics(true)].sort(),
    );
    for (const visitor of [manager, reader]) {
      const { headers, text } = await visitor.get("/console/help");
      assert.match(text, /<title>Docs · Reseller<\/title>/);
      assert.doesNotMatch(text, /Pylota|Outpost|Deno\b|release \d|\bPM_|pmail/);
      assert.match(
        text,
        /<h1[^]*Using this portal[^]*Resend[^]*Requests, responses/,
      );
      assert.equal(text.match(/<h1/g)!.length, 1);
      for (const fact of ["$startsWith", "contentType", "structuredClone", "Europe/Berlin"]) {
        assert.ok(text.includes(fact), fact);
      }
      for (const href of hrefsIn(text).filter((href) => href.startsWith("#"))) {
        assert.ok(text.includes(` id="${href.slice(1)}"`), `${href}: no such heading`);
      }
      assert.ok(headers.get("content-security-policy")!.includes(`frame-ancestors ${origin}`));
      assert.deepEqual(hrefsIn(text).filter((href) => !/^(#|\/console\/)/.test(href)), []);
      assert.equal(
        hrefsIn(/<article[^]*/.exec(text)![0]).includes(`/console/${tenant}/verify`),
        true,
      );
    }
  }),
);

Deno.test(
  "portal help: it describes only the features that are offered",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api), customer = await customerOf(api, key, lone);
    const texts = {
      resend: ["Resend…"],
      filters: ["Filter events", "$startsWith"],
      transformations: ["Transform requests", "structuredClone"],
      authentication: ["Authenticate requests"],
      headers: ["Add custom headers"],
      delivery_settings: ["Tune delivery", "delivery-control", "turn on ordering", "max_per_second"],
      request_format: ["svix_headers", "asymmetric-signatures"],
    };
    for (const [feature, gone] of Object.entries(texts)) {
      await api.call("PUT", "/v1/portal-options", { key, body: { disabled_features: [feature] } });
      const { text } = await customer.get("/console/help");
      assert.deepEqual(Object.values(texts).flat().filter((one) => !text.includes(one)), gone);
    }
  }),
);
