/** Follows the links of console, portal and docs under a base path, with parsers that the rewriting does not use. */
import assert from "node:assert/strict";
import { Parser } from "htmlparser2";
import { marked } from "marked";
import { seed } from "../../console/seed.ts";
import type { Got, Visitor } from "../../console/support.ts";
import { BASE, KEY, ORIGIN, startSite } from "./support.ts";

const ROOT_PATH = /(^|["'`(=]|, )\/(console|docs|v1)\b/;

/** What a response leads to. It fails on any attribute, script or style that names a route from the root. */
function linksOf({ headers, text, location }: Got, from: string): string[] {
  const type = headers.get("content-type") ?? "", links = location === null ? [] : [location];
  if (/css|javascript/.test(type)) assert.doesNotMatch(text, ROOT_PATH, from);
  if (!/html|markdown/.test(type)) return links;
  let isCode = false;
  new Parser({
    onopentag(tag, { value: _sentBack, ...attributes }) {
      isCode = tag === "script" || tag === "style";
      for (const [name, value] of Object.entries(attributes)) {
        assert.doesNotMatch(value, ROOT_PATH, `${from}: ${name}="${value}"`);
        if (name === "href" || name === "src") links.push(value);
      }
    },
    ontext: (code) => isCode && assert.doesNotMatch(code, ROOT_PATH, from),
  }).end(type.includes("html") ? text : marked(text, { async: false }));
  return links;
}

/** Pages that differ only in ids, a type's name or the query's values are of one kind. */
const kindOf = ({ pathname, searchParams }: URL): string =>
  `${pathname.replace(/_\w{26,}/g, "").replace(/(catalogue\/).+/, "$1")}?${[...searchParams.keys()]}`;

/** Visits one page of each kind that `area` matches. @returns how many */
async function crawl(visitor: Visitor, area: RegExp, starts: string[]): Promise<number> {
  const pages = new Map(starts.map((path) => [path, new URL(BASE + path)]));
  for (const page of pages.values()) {
    const got = await visitor.get(page.pathname + page.search);
    assert.ok(got.status < 400, `${page} responds ${got.status}`);
    assert.doesNotMatch(got.text, /service\.invalid/, page.href);
    for (const link of linksOf(got, page.href)) {
      const url = new URL(link, page);
      if (url.origin !== ORIGIN) continue;
      assert.match(url.pathname, /^\/hooks\/(?!hooks)/, `${page} leads to ${link}`);
      // The customer's crawl covers the pages behind the preview's first one.
      if (area.test(url.pathname) && !/preview.*endpoints/.test(page.pathname) && !pages.has(kindOf(url))) {
        pages.set(kindOf(url), url);
      }
    }
  }
  return pages.size;
}

Deno.test("base path: no link of the console or the portal leaves it", async () => {
  await using site = await startSite();
  const { acme } = await seed(site.service.services), operator = site.visitor(), customer = site.visitor();
  await site.call("PUT", "/v1/branding", { name: "Northwind", color: "#0f766e" });
  await operator.signIn(KEY);
  await customer.enter(
    (await site.call("POST", `/v1/tenants/${acme.id}/portal-links`, { mode: "manage" })).url,
  );
  for (const [visitor, least] of [[site.visitor(), 4], [operator, 60], [customer, 30]] as const) {
    const pages = await crawl(visitor, /^\/hooks\/console/, ["/console"]);
    assert.ok(pages >= least, `only ${pages} pages`);
  }
});

Deno.test("base path: no link of the docs leaves it, in HTML or Markdown", async () => {
  await using site = await startSite();
  const pages = await crawl(site.visitor(), /./, ["", "/llms.txt", "/docs/search?q=replay"]);
  assert.ok(pages >= 80, `only ${pages} pages`);
});
