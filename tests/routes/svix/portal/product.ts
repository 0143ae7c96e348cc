/** A product that uses svix-react: its page on another site, and its calls to `/api/v1`. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import type { Browser, Page } from "playwright-core";
import type { Json } from "../../api/support.ts";
import { newPage, type Served } from "../../console/browser/support.ts";

const HTML =
  '<!doctype html><title>Product</title><div id="root"></div><script type="module" src="/page.js"></script>';
const LOOPBACK = ["127.0.0.1", "localhost"];

let script: Promise<string> | undefined;

async function bundlePage(): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["bundle", "--platform=browser", fileURLToPath(new URL("product_page.js", import.meta.url))],
    env: { NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1" },
  }).output();
  assert.ok(success, new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout);
}

export interface Product extends AsyncDisposable {
  origin: string;
  page: Page;
  call(method: string, path: string, body?: unknown): Promise<Json>;
  /** The portal call. It creates the application, whose name is its uid. */
  access(uid: string, body?: Json): Promise<{ url: string; token: string }>;
  /** Loads the page anew, with a view of `product_page.js`. */
  show(view: "endpoints" | "portal", props: Json): Promise<void>;
}

export async function openProduct(browser: Browser, served: Served): Promise<Product> {
  const code = await (script ??= bundlePage());
  const server = Deno.serve({ port: 0, hostname: "127.0.0.1", onListen() {} }, ({ url }) => {
    const [text, type] = url.endsWith(".js") ? [code, "text/javascript"] : [HTML, "text/html"];
    return new Response(text, { headers: { "content-type": `${type}; charset=utf-8` } });
  });
  // For a browser, localhost is another site than 127.0.0.1.
  const origin = `http://localhost:${server.addr.port}`, faults: string[] = [];
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  await context.route(({ hostname }) => !LOOPBACK.includes(hostname), (route) => {
    faults.push(`a request to ${route.request().url()}`);
    return route.abort();
  });
  const page = await newPage(context);
  page.on("pageerror", ({ message }) => void faults.push(message));

  const call: Product["call"] = async (method, path, body) => {
    const response = await fetch(served.origin + path, {
      method,
      headers: { authorization: `Bearer ${served.key}`, "content-type": "application/json" },
      body: JSON.stringify(body),
    });
    const text = await response.text();
    assert.ok(response.ok, text);
    return JSON.parse(text || "null");
  };
  return {
    origin,
    page,
    call,
    async access(uid, body = {}) {
      const path = `/api/v1/auth/app-portal-access/${uid}`;
      const { url, token } = await call("POST", path, { application: { name: uid, uid }, ...body });
      const { pathname, search } = new URL(url);
      return { url: served.origin + pathname + search, token };
    },
    async show(view, props) {
      await page.goto(origin);
      await page.evaluate(`show(${JSON.stringify(view)}, ${JSON.stringify(props)})`);
    },
    async [Symbol.asyncDispose]() {
      await context.close();
      await server.shutdown();
      assert.deepEqual(faults, []);
    },
  };
}
