/**
 * The pages of /docs in Chromium: no axe violation in light and dark, nothing that the policy refuses, no sideways
 * scrolling on a phone. All but copying works without a script.
 */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import type { BrowserContext } from "playwright-core";
import { inBrowser, newPage } from "../console/browser/support.ts";
import { docsPaths } from "./support/paths.ts";

const AXE = createRequire(import.meta.url).resolve("axe-core/axe.min.js");
const ARTIFACTS = new URL("../artifacts/docs/", import.meta.url);

const pathsOf = (origin: string): Promise<string[]> =>
  docsPaths({ call: async (_, path) => ({ text: await (await fetch(origin + path)).text() }) });

inBrowser("docs: every page in a browser, light and wide, dark and narrow", async (browser, { origin }) => {
  await Deno.mkdir(ARTIFACTS, { recursive: true });
  const paths = [...await pathsOf(origin), "/docs/search?q=replay"];
  for (const [colorScheme, width] of [["light", 1440], ["dark", 390]] as const) {
    // axe is a script that the policy does not know.
    const context = await browser.newContext({
      colorScheme,
      viewport: { width, height: 900 },
      bypassCSP: true,
    });
    const page = await newPage(context);
    for (const path of paths) {
      const where = `${path}, ${colorScheme}, ${width} px`;
      await page.goto(origin + path);
      const name = `${path.slice(1).replace(/\W+/g, "-")}-${colorScheme}-${width}.png`;
      await page.screenshot({ path: new URL(name, ARTIFACTS).pathname });
      const wide = await page.evaluate("document.documentElement.scrollWidth > innerWidth");
      assert.equal(wide, false, `${where} scrolls sideways`);
      await page.addScriptTag({ path: AXE });
      // deno-lint-ignore no-explicit-any
      const { violations }: any = await page.evaluate("axe.run(document, { resultTypes: ['violations'] })");
      assert.deepEqual(
        // deno-lint-ignore no-explicit-any
        violations.map((v: any) => `${v.id}: ${v.nodes.slice(0, 3).map((n: any) => n.html).join(" ")}`),
        [],
        where,
      );
    }
    await context.close();
  }
});

/** Opens pages of a context. Whatever the browser refuses or loads beside the page fails the test. */
async function strictly(context: BrowserContext, paths: readonly string[], origin: string): Promise<void> {
  const page = await newPage(context);
  const refused: string[] = [], loaded: string[] = [];
  page.on("console", (message) => void refused.push(message.text()));
  page.on("pageerror", (error) => void refused.push(error.message));
  page.on("request", (request) => void loaded.push(new URL(request.url()).pathname));
  for (const path of paths) await page.goto(origin + path);
  assert.deepEqual(refused, []);
  assert.deepEqual(loaded.filter((path) => path !== "/favicon.ico"), paths, "a page is one request");
  await page.close();
}

inBrowser(
  "docs: languages switch, code is copied, and links from before lead on",
  async (browser, { origin }) => {
    const paths = await pathsOf(origin);
    const without = await browser.newContext({ javaScriptEnabled: false });
    await strictly(without, paths, origin);
    await without.close();

    const context = await browser.newContext({ permissions: ["clipboard-read", "clipboard-write"] });
    await strictly(context, paths, origin);
    const page = await newPage(context);
    await page.goto(`${origin}/docs`);
    await page.locator("label", { hasText: "Python" }).click();
    await page.getByRole("button", { name: "Copy" }).click();
    assert.match(
      await page.evaluate("navigator.clipboard.readText()"),
      /^import os\nfrom pylota import Pylota\n/,
    );

    await page.keyboard.press("/");
    await page.keyboard.type("dead letters\n");
    await page.getByRole("link", { name: "Dead letters" }).click();
    await page.waitForURL("**/docs/guides/operate#dead-letters");

    await page.goto(`${origin}/docs/api#post_webhooks_by_webhook_id_test`);
    await page.waitForURL("**/docs/api/webhooks#post_webhooks_by_webhook_id_test");
    await context.close();
  },
);
