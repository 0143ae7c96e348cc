/** Type names of every form in the console and on the docs site. */
import assert from "node:assert/strict";
import { AWKWARD_NAMES, REAL_NAMES } from "../../../support/type_names.ts";
import { type Api, URL_OK, withApi, world } from "../../api/support.ts";
import { ORIGIN, signedIn, Visitor } from "../support.ts";

const NAMES = [...REAL_NAMES, ...AWKWARD_NAMES];

async function withTypes(api: Api, names: readonly string[] = NAMES) {
  const { platform: key, lone: tenant } = await world(api);
  for (const name of names) {
    const answer = await api.call("PUT", `/v1/event-types/${encodeURIComponent(name)}`, { key, body: {} });
    assert.equal(answer.status, 201, answer.text);
  }
  return { key, tenant, visitor: await signedIn(api, key) };
}

const found = (html: string, pattern: RegExp): string[] =>
  [...html.matchAll(pattern)].map(([, text]) => text!);

Deno.test(
  "console: the catalogue and an event link to the page of their type, also across a sign-in",
  withApi(async (api) => {
    const { key, tenant, visitor } = await withTypes(api);
    const { text } = await visitor.get(`/console/${tenant}/event-types`);
    const linkTo = (name: string, html: string): string => {
      const links = html.matchAll(/href="([^"]+\/event-types\/view\/([^"]+))"/g);
      const link = links.find((a) => decodeURIComponent(a[2]!) === name)!;
      return new URL(link[1]!, ORIGIN).pathname;
    };
    for (const name of NAMES) {
      const page = await visitor.get(linkTo(name, text));
      assert.deepEqual(found(page.text, /<h1><code>([^<]+)/g), [name]);
      assert.match(page.text, /No schema[^]*No example/);
    }
    const sent = await api.call("POST", "/v1/events", { key, body: { tenant, type: "a/../b", data: {} } });
    const path = linkTo("a/../b", (await visitor.get(`/console/events/${sent.body.event.id}`)).text);
    assert.equal(path, linkTo("a/../b", text));
    const guest = new Visitor(api);
    await guest.get("/console/sign-in");
    assert.equal((await guest.post("/console/sign-in", { key, next: path })).location, path);
    assert.equal((await visitor.get(`/console/${tenant}/event-types/view/%E0`)).status, 404);
  }),
);

Deno.test(
  "console: the endpoint form offers each type and family once, and a family replaces its types",
  withApi(async (api) => {
    const { key, tenant, visitor } = await withTypes(api, [...NAMES, "tenant.moved"]);
    const path = `/console/${tenant}/endpoints/new`;
    const offered = found((await visitor.get(path)).text, /name="events" value="([^"]+)"/g);
    assert.equal(new Set(offered).size, offered.length);
    for (const name of [...NAMES, "orders/*", "jira:*", "ORDER_*", "tenant.*"]) {
      assert.ok(offered.includes(name), name);
    }
    const families = offered.filter((name) => name.endsWith("*"));
    const saved = await visitor.post(path, { url: URL_OK, events: offered.join("\n") });
    assert.ok(saved.status < 400, "every choice is valid");
    const [{ events }] = (await api.call("GET", `/v1/tenants/${tenant}/webhooks`, { key })).body.data;
    const alone = ["push", "__proto__", "constructor", "-x", "123", "//x.example", "ends/"];
    assert.deepEqual(events.sort(), [...families, ...alone].sort());
  }),
);

Deno.test(
  "console: the audit trail does not link a type that is named like an endpoint",
  withApi(async (api) => {
    const name = "whk_01K6H0Q2VA3B0000000000000A", { visitor } = await withTypes(api, [name]);
    assert.match(
      (await visitor.get("/console/platform/audit")).text,
      new RegExp(`<a(?![^>]*href)[^>]*>${name}</a>`),
    );
  }),
);

Deno.test(
  "docs: each type has an anchor of its own and its whole name in the contents",
  withApi(async (api) => {
    const names = [...NAMES, "Push", "orders:create"], { key } = await withTypes(api, names);
    await api.call("PUT", "/v1/branding", { key, body: { name: "Shop" } });
    const { text } = await api.call("GET", "/docs/event-types");
    for (const name of names) {
      assert.ok(text.includes(`<h2 id="event-${name}"><code>${name}</code></h2>`), name);
      assert.ok(text.includes(`href="#event-${name}">${name}</a>`), name);
    }
    assert.doesNotMatch(text, /<code>null|<summary>Fields/);
  }),
);
