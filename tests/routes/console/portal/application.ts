/** Northwind, an application on another site: its customers, and its page with the console's snippet. */
import assert from "node:assert/strict";
import type { Frame, Page } from "playwright-core";
import { portalSnippet } from "../../../../clients/portal_snippet.ts";
import type { Json } from "../../api/support.ts";
import type { Served } from "../browser/support.ts";

const LOGO =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 2"><circle cx="1" cy="1" r="1" fill="#0f766e"/></svg>';
export const BRANDING = {
  name: "Northwind",
  logo: `data:image/svg+xml;base64,${btoa(LOGO)}`,
  color: "#0f766e",
  back_url: "https://northwind.example/",
  support: "help@northwind.example",
};
export const TYPE = { schema: true, example: { order_id: "ord_1", amount: 42.5 } };
/** Its dark mode is a class, which no media query reveals. */
const HEAD = `<!doctype html><title>Northwind</title><link rel="icon" href="data:,">
<style>body { max-width: 1000px; margin: auto; font-family: sans-serif }
.night { color: oklch(0.95 0 0); background: #111827 }</style><h1>Northwind</h1><input aria-label="Notes">`;

export interface Application extends AsyncDisposable {
  origin: string;
  call(method: string, path: string, body: unknown): Promise<Json>;
  /** Creates a tenant that has an event type and no endpoint. */
  customer(name: string): Promise<string>;
  link(tenant: string): Promise<string>;
  /** Loads the application's page, with a portal for each tenant. */
  show(page: Page, tenants: string[], snippet?: string): Promise<Frame[]>;
  /** From now on, each load of the page has a new link, and a frame with `data-url-param="page"`. */
  keepPageInUrl(tenant: string, createdBy: "HTML" | "a script", linkQuery?: string): void;
}

export async function startApplication(served: Served): Promise<Application> {
  let body: string | (() => Promise<string>) = "";
  const server = Deno.serve(
    { port: 0, hostname: "127.0.0.1", onListen() {} },
    async () =>
      new Response(HEAD + (typeof body === "string" ? body : await body()), {
        headers: { "content-type": "text/html", "referrer-policy": "no-referrer" },
      }),
  );
  const app: Application = {
    // For a browser, localhost is another site than 127.0.0.1.
    origin: `http://localhost:${server.addr.port}`,
    async call(method, path, json) {
      const headers = { authorization: `Bearer ${served.key}`, "content-type": "application/json" };
      const response = await fetch(served.origin + path, { method, headers, body: JSON.stringify(json) });
      const text = await response.text();
      assert.ok(response.ok, text);
      return JSON.parse(text);
    },
    async customer(name) {
      const { id } = await app.call("PUT", `/v1/tenants/${name}`, { name });
      await app.call("PUT", `/v1/tenants/${id}/event-types/account.paid`, TYPE);
      return id;
    },
    link: async (tenant) =>
      (await app.call("POST", `/v1/tenants/${tenant}/portal-links`, { mode: "manage" })).url,
    async show(page, tenants, snippet = portalSnippet(served.origin)) {
      body = (await Promise.all(tenants.map(app.link))).map((url) => snippet.replace("PORTAL_URL", url)).join(
        "",
      );
      await page.goto(app.origin);
      const elements = await page.locator("iframe").elementHandles();
      return await Promise.all(elements.map(async (element) => (await element.contentFrame())!));
    },
    keepPageInUrl(tenant, createdBy, linkQuery = "") {
      body = async () => {
        const html = portalSnippet(served.origin).replace(
          '"PORTAL_URL"',
          `"${await app.link(tenant)}${linkQuery}" data-url-param="page"`,
        );
        return createdBy === "HTML" ? html : html.replace(
          /<iframe[^]*<\/iframe>/,
          "<script>document.body.insertAdjacentHTML('beforeend', `$&`)</script>",
        );
      };
    },
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
  await app.call("PUT", "/v1/branding", { ...BRANDING, embed_origins: [app.origin] });
  return app;
}
