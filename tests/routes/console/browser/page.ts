/** A page of a test: its errors fail the test, and axe looks for what keeps people out. */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { newPage, shoot } from "./support.ts";

const AXE = await Deno.readTextFile(createRequire(import.meta.url).resolve("axe-core/axe.min.js"));
/** The rules whose result depends on colours. They take most of axe's time. */
export const COLOUR_RULES = ["color-contrast", "link-in-text-block"];
const VISUAL_RULES = [...COLOUR_RULES, "scrollable-region-focusable"];

/** Opens a page. Its errors, and loads that the policy refuses, fail the test. */
async function open(context: BrowserContext, errors: string[]): Promise<Page> {
  const page = await newPage(context);
  page.on("pageerror", (error) => void errors.push(error.message));
  page.on("console", (message) => {
    if (message.type() === "error" && !/the server responded with a status of 4\d\d/.test(message.text())) {
      errors.push(message.text());
    }
  });
  return page;
}

export async function withPage(
  browser: Browser,
  options: Parameters<Browser["newContext"]>[0],
  body: (page: Page) => Promise<void>,
): Promise<void> {
  const context = await browser.newContext(options), errors: string[] = [];
  try {
    await body(await open(context, errors));
    assert.deepEqual(errors, []);
  } finally {
    await context.close();
  }
}

interface Violation {
  id: string;
  help: string;
  nodes: { html: string; failureSummary?: string }[];
}

/**
 * What axe finds, one line each. It runs through the debugger, which the page's policy does not bind. A dark page has
 * the markup of the light one, so only its visual rules are checked.
 */
export async function violations(page: Page, skipped: string[] = []): Promise<string[]> {
  if (!await page.evaluate("'axe' in window")) await page.evaluate(AXE);
  const isDark = await page.evaluate("matchMedia('(prefers-color-scheme: dark)').matches");
  const chosen = isDark
    ? { runOnly: VISUAL_RULES.filter((rule) => !skipped.includes(rule)) }
    : { rules: Object.fromEntries(skipped.map((rule) => [rule, { enabled: false }])) };
  const options = { resultTypes: ["violations"], ...chosen };
  const found = await page.evaluate(
    `axe.run(document, ${JSON.stringify(options)}).then(({ violations }) => violations)`,
  ) as Violation[];
  return found.map(({ id, help, nodes }) =>
    `${id}: ${help}: ${nodes.map(({ html }) => html.slice(0, 160)).join(" | ")}`
  );
}

export type Look = readonly [colorScheme: "light" | "dark", width: number];

/** What is wrong with the loaded page in each look: axe's violations, unless all rules are skipped, and sideways scrolling. */
export async function faults(
  page: Page,
  name: string,
  looks: readonly Look[],
  skipped: string[] | "all" = [],
): Promise<string[]> {
  const found: string[] = [];
  for (const [colorScheme, width] of looks) {
    await page.emulateMedia({ colorScheme, reducedMotion: "reduce" });
    await page.setViewportSize({ width, height: 900 });
    await shoot(page, `${name.replace(/\W+/g, "-")}-${colorScheme}-${width}`);
    const wide = await page.evaluate("document.documentElement.scrollWidth") as number;
    const texts = skipped === "all" ? [] : await violations(page, skipped);
    if (wide > width) texts.push(`it is ${wide} px wide`);
    found.push(...texts.map((text) => `${name}, ${colorScheme}, ${width} px: ${text}`));
  }
  return found;
}

/** Waits for a text, and looks at the page on a phone and on a desk. */
export const showing = (page: Page, name: string) => async (text: string, picture: string) => {
  await page.getByText(text).first().waitFor();
  await page.waitForLoadState();
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    await shoot(page, `${name}-${picture}-${width}`);
    assert.equal(await page.evaluate("document.documentElement.scrollWidth"), width, picture);
  }
  assert.deepEqual(await violations(page), [], picture);
};
