/**
 * The pages of /docs in Chromium: no axe violation in light and dark, nothing that the policy refuses, no sideways
 * scrolling on a phone. All but copying works without a script.
 */
import assert from "node:assert/strict";
import type { BrowserContext, Page } from "playwright-core";
import { COLOUR_RULES, faults, type Look } from "../console/browser/page.ts";
import { inBrowser, newPage } from "../console/browser/support.ts";
import { sampled } from "../../support/sizes.ts";
import { eventually } from "../../support/within.ts";
import { docsPaths } from "../../docs/support/paths.ts";

const pathsOf = (origin: string): Promise<string[]> =>
  docsPaths({ call: async (_, path) => ({ text: await (await fetch(origin + path)).text() }) });

/** Opens pages of a context. Whatever the browser refuses or loads beside a page fails the test. */
async function strictly(
  context: BrowserContext,
  urls: readonly string[],
  look?: (page: Page) => Promise<void>,
): Promise<void> {
  const page = await newPage(context);
  const refused: string[] = [], loaded: string[] = [];
  page.on("console", (message) => void refused.push(message.text()));
  page.on("pageerror", (error) => void refused.push(error.message));
  page.on("request", (request) => void loaded.push(request.url()));
  for (const url of urls) {
    await page.goto(url);
    await look?.(page);
  }
  assert.deepEqual(refused, []);
  assert.deepEqual(
    loaded.filter((url) => !/\/favicon\.ico$|\/docs\/images\//.test(url)),
    urls,
    "a page loads only its pictures",
  );
}

/** Figures and short words in tables that stand on two lines. Code may break anywhere. */
const BROKEN_WORDS = `[...document.querySelectorAll("th, td")]
  .flatMap((cell) => [...cell.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE))
  .flatMap((node) => [...node.data.matchAll(/\\w+(,\\d+|\\.\\d+)*/g)].filter(({ 0: word, index }) => {
    const range = document.createRange();
    range.setStart(node, index);
    range.setEnd(node, index + word.length);
    return word.length <= 8 && range.getClientRects().length > 1;
  }).map(([word]) => word))`;

/** At the page's present width. */
async function brokenWords(page: Page): Promise<string[]> {
  const words = await page.evaluate<string[]>(BROKEN_WORDS), { width } = page.viewportSize()!;
  return words.length > 0 ? [`${page.url()}, ${width} px: a table breaks ${words.slice(0, 5)}`] : [];
}

const LOOKS: readonly Look[] = [["light", 1280], ["dark", 390]];

/** Each kind of visible element, with its ancestors and classes. The style sheet picks a colour by these. */
const ELEMENT_KINDS =
  `[...new Set([...document.body.querySelectorAll("*")].filter((one) => one.checkVisibility())
  .map(function kind(one) {
    return one === null ? "" : [kind(one.parentElement), one.tagName, one.classList, one.ariaCurrent].join();
  }))]`;

inBrowser("docs: every page in a browser, light and wide, dark and narrow", async (browser, { origin }) => {
  const urls = [...await pathsOf(origin), "/docs/search?q=replay"].map((path) => origin + path);
  const wrong: string[] = [], seen = new Set<string>();
  await strictly(await browser.newContext(), urls, async (page) => {
    const known = seen.size, name = new URL(page.url()).pathname.slice(1);
    // Each page begins with the look that the last one ended in, which saves a layout.
    const looks = page.viewportSize()!.width === LOOKS[0]![1] ? LOOKS : LOOKS.toReversed();
    for (const kind of await page.evaluate<string[]>(ELEMENT_KINDS)) seen.add(kind);
    const skipped = seen.size === known ? sampled("all", COLOUR_RULES) : [];
    for (const look of looks) {
      wrong.push(...await faults(page, name, [look], skipped), ...await brokenWords(page));
    }
  });
  assert.deepEqual(wrong, []);
});

inBrowser("docs: every page loads without JavaScript", async (browser, { origin }) => {
  const paths = await pathsOf(origin);
  const urls = sampled(paths.filter((_, i) => i % 5 === 0), paths).map((path) => origin + path);
  await strictly(await browser.newContext({ javaScriptEnabled: false }), urls);
});

inBrowser(
  "docs: languages switch, code is copied, and links from before lead on",
  async (browser, { origin }) => {
    const context = await browser.newContext({ permissions: ["clipboard-read", "clipboard-write"] });
    const page = await newPage(context);
    await page.goto(`${origin}/docs`);
    await page.locator("label", { hasText: "Python" }).click();
    await page.getByRole("button", { name: "Copy" }).click();
    const copied = await eventually(
      "it is copied",
      async () => await page.evaluate("navigator.clipboard.readText()") || null,
    );
    assert.match(String(copied), /^import os\nfrom pylota import Pylota\n/);

    await page.keyboard.press("/");
    await page.keyboard.type("dead letters\n");
    await page.getByRole("link", { name: "Dead letter" }).first().click();
    await page.waitForURL("**/docs/operate/*#dead-letter*");

    await page.goto(`${origin}/docs/api#post_webhooks_by_webhook_id_test`);
    await page.waitForURL("**/docs/api/webhooks#post_webhooks_by_webhook_id_test");
    await page.goto(`${origin}/docs/api/tenants#post_tenants_by_tenant_id_webhooks`, { waitUntil: "commit" });
    await page.waitForURL("**/docs/api/webhooks#post_tenants_by_tenant_id_webhooks");

    await page.goto(`${origin}/docs/reference/guarantees#retry-schedule`, { waitUntil: "commit" });
    await page.waitForURL("**/docs/guides/retries#retry-schedule");

    // That page has no link with the fragment.
    await page.goto(`${origin}/docs/operate/deploy#retry-schedule`);
    await page.getByRole("link", { name: "Search for it" }).click();
    await page.locator(".hits a").first().click();
    await page.waitForURL("**/docs/guides/retries#retry-schedule");
  },
);
