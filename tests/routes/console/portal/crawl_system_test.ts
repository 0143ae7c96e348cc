/** Follows every kind of link in the portal, and reads the pages as a customer does. */
import assert from "node:assert/strict";
import { Parser } from "htmlparser2";
import { FEATURE_NAMES } from "../../../../lib/portal_features.ts";
import { startSite } from "../../server/public_url/support.ts";
import { seed } from "../seed.ts";
import type { Json } from "../../api/support.ts";

const INTERNAL = /\b(?:(?:ten|ptn|whk|dlv|key|plk|rec|alr|dlq)_[0-9A-Z]{6,}|p9[59]\b)/g;
const SPOKEN = ["title", "aria-label", "placeholder", "alt"];

interface Page {
  path: string;
  /** What is shown or read aloud, without code blocks: a payload is shown as the receiver gets it. */
  text: string;
  links: string[];
  /** The actions of its forms, and the names of their fields. */
  controls: string[];
}

function parse(path: string, html: string): Page {
  const page: Page = { path, text: "", links: [], controls: [] }, skipped: boolean[] = [];
  const show = (text = ""): void => void (page.text += skipped.includes(true) ? "" : ` ${text}`);
  new Parser({
    onopentag(tag, attributes) {
      const { href, type = "", value, action, formaction, name } = attributes;
      skipped.push(tag === "pre" || tag === "textarea" || "hidden" in attributes || type === "hidden");
      for (const spoken of SPOKEN) show(attributes[spoken]);
      if (tag === "input" && !/checkbox|radio/.test(type)) show(value);
      if (tag === "a" && href) page.links.push(href);
      page.controls.push(...[action, formaction, name].filter((control) => control !== undefined));
    },
    ontext: show,
    onclosetag: () => void skipped.pop(),
  }).end(html);
  return page;
}

/** One page of each kind, and each endpoint's own page. It fails on a link that is refused. */
async function crawlPortal(options: Json): Promise<Page[]> {
  await using site = await startSite();
  const { acme } = await seed(site.service.services), customer = site.visitor(), pages: Page[] = [];
  await site.call("PUT", "/v1/portal-options", options);
  await customer.enter(
    (await site.call("POST", `/v1/tenants/${acme.id}/portal-links`, { mode: "manage" })).url,
  );
  const queue = new Map([["", "/hooks/console"]]);
  for (const path of queue.values()) {
    const { status, headers, text, location } = await customer.get(path);
    assert.ok(status < 400, `${path} responds ${status}`);
    const page = parse(path, headers.get("content-type")?.includes("html") ? text : "");
    pages.push(page);
    for (const link of location === null ? page.links : [location]) {
      const { pathname, search, searchParams } = new URL(link, customer.origin + path);
      const kind = /whk_\w+$/.test(link)
        ? link
        : pathname.replace(/_\w{26,}|view\/.*/g, "") + [...searchParams.keys()].at(-1);
      if (pathname.startsWith("/hooks/console") && !queue.has(kind)) queue.set(kind, pathname + search);
    }
  }
  assert.ok(pages.length >= 25, `only ${pages.length} pages`);
  return pages;
}

const matches = (pages: Page[], pattern: RegExp, textOf: (page: Page) => string): string[] =>
  pages.flatMap((page) => [...new Set(textOf(page).match(pattern))].map((found) => `${page.path}: ${found}`));

Deno.test("portal: no page shows an internal id or a percentile", async () => {
  assert.deepEqual(matches(await crawlPortal({}), INTERNAL, ({ text }) => text), []);
});

Deno.test("portal: no page has a link, a form or a field for what the operator withholds", async () => {
  const pages = await crawlPortal({ disabled_features: FEATURE_NAMES, disabled_kinds: ["slack"] });
  const withheld =
    /\/(resend|export|transformation|email-alerts)|kind=slack|^(filter|headers|auth\w*|ordering|svix_headers)$/gm;
  assert.deepEqual(matches(pages, withheld, ({ links, controls }) => [...links, ...controls].join("\n")), []);
});
