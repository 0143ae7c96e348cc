/** Starts Chromium and signs in to the console, for tests and for the manual's pictures. */
import { type Browser, chromium, type Page } from "playwright-core";
import { PATIENCE_MS } from "../../../support/within.ts";

const PLACES = [
  Deno.env.get("CHROMIUM"),
  // The same engine without the browser's own interface, which costs more than most pages do.
  "/usr/bin/chromium-headless-shell",
  "/usr/bin/chromium",
  "/usr/bin/chromium-browser",
  "/usr/bin/google-chrome",
];

/** Where a Chromium is, or null. */
function findChromium(): string | null {
  for (const path of PLACES) {
    try {
      if (path && Deno.statSync(path).isFile) return path;
    } catch {
      // look on
    }
  }
  return null;
}

const CHROMIUM = findChromium();
export const HAS_CHROMIUM = CHROMIUM !== null;

/** Starts a Chromium that resolves no name but localhost. @throws Error if there is none */
export const launch = (): Promise<Browser> =>
  chromium.launch({
    executablePath: CHROMIUM!,
    timeout: PATIENCE_MS,
    args: [
      "--no-sandbox",
      "--disable-gpu",
      "--js-flags=--max-opt=1", // No page stays open long enough to repay the optimizing compilers.
      "--disable-quic",
      "--no-first-run",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
      "--no-proxy-server",
      "--host-resolver-rules=MAP *.localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
    ],
  });

export async function signIn(page: Page, origin: string, key: string): Promise<void> {
  await page.goto(`${origin}/console/sign-in`);
  await page.getByLabel("API key").fill(key);
  await page.getByRole("button", { name: "Sign in" }).click();
  await page.waitForURL(/\/console\/(platform|ptn_|ten_)/);
}
