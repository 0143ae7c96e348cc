/** Cookies, redirects, absolute links and users' text under a base path. */
import assert from "node:assert/strict";
import { stripBasePath } from "../../../../lib/listen/base_path.ts";
import { realClock, realTimers } from "../../../../lib/runtime/ports.ts";
import { serveWithDeno } from "../../../../runtimes/deno/serve.ts";
import { fill } from "../../console/management/support.ts";
import { makeApi } from "../../../e2e/process/support/api.ts";
import { BASE, KEY, ORIGIN, startSite } from "./support.ts";

Deno.test("base path: only whole leading segments are stripped, and only once", () => {
  const table: [target: string, stripped?: string][] = [
    ["/hooks", "/"],
    ["/hooks?a=/hooks", "/?a=/hooks"],
    ["/hooks/hooks/a%2Fb", "/hooks/a%2Fb"],
    ["http://hooks/hooks/ready", "http://hooks/ready"],
    ["/hooks2/ready"],
    ["/v1/tenants/hooks/webhooks"],
  ];
  for (const [target, stripped = target] of table) assert.equal(stripBasePath(target, "/hooks"), stripped);
});

Deno.test("base path: the server of Deno Deploy strips it, and keeps the body", async () => {
  const server = await serveWithDeno({
    host: "127.0.0.1",
    port: 0,
    proxies: [],
    basePath: "/hooks",
    timers: realTimers,
    clock: realClock,
    answer: async (request) => new Response(`${new URL(request.url).pathname} ${await request.text()}`),
    refuse: () => assert.fail(),
    failed: assert.ifError,
  });
  const { text } = await makeApi(server.port, null)("POST", "/hooks/v1/events", "{}").finally(server.close);
  assert.equal(text, "/v1/events {}");
});

Deno.test("base path: the session's cookie is limited to it, and ignores a service at the root", async () => {
  await using site = await startSite();
  const visitor = site.visitor();
  visitor.cookies.set("__Host-pm_session", "a".repeat(32));
  const { headers, location } = await visitor.signIn(KEY);
  assert.equal(location, "/hooks/console");
  assert.match(headers.get("set-cookie")!, /^__Secure-pm_session=[\w-]+; Path=\/hooks; .*HttpOnly.*Secure/);
  assert.equal((await visitor.get("/hooks/console/platform")).status, 200);
  const signedOut = await visitor.post("/hooks/console/sign-out");
  assert.match(signedOut.headers.get("set-cookie")!, /^__Secure-pm_session=; Path=\/hooks; Max-Age=0/);
});

Deno.test("public URL: without Sec-Fetch-Site, a form must come from its origin, port included", async () => {
  await using site = await startSite();
  const visitor = site.visitor(), path = "/hooks/console/sign-in";
  for (const [origin, status] of [["https://example.com", 403], [ORIGIN, 303]] as const) {
    await visitor.get(path);
    const headers = { origin, "content-type": "application/x-www-form-urlencoded" };
    assert.equal(
      (await visitor.send("POST", path, headers, `csrf=${visitor.csrf}&key=${KEY}`)).status,
      status,
    );
  }
});

Deno.test("public URL: OpenAPI, the listen command and the advice for a package name it", async () => {
  await using site = await startSite();
  const visitor = site.visitor(), { id } = await site.call("PUT", "/v1/tenants/acme", { name: "Acme" });
  assert.equal(JSON.parse((await visitor.get("/hooks/openapi.json")).text).servers[0].url, BASE);
  assert.match((await visitor.get("/hooks/pylota-0.0.1.tgz")).text, /Use \/hooks\/pylota-/);
  await visitor.signIn(KEY);
  const { text } = await visitor.post(`/hooks/console/${id}/verify`, { listen: "1" });
  assert.ok(text.includes(`${BASE}/pylota-cli-`), text);
});

Deno.test("base path: users' text that looks like a link stays as it is", async () => {
  await using site = await startSite();
  const own = '` <a href="/console/mine"> </textarea> <img src="/console/mine"> [a](/console/mine)';
  const visitor = site.visitor(), schema = { properties: { [own]: { description: own } } };
  await site.call("PUT", "/v1/event-types/order.paid", { description: own, schema, example: { own } });
  await site.call("PUT", "/v1/branding", { name: own.slice(0, 80) });
  await visitor.signIn(KEY);
  const pages = [
    await fill(visitor, "/console/platform/event-types/new", { name: "a.b", example: own, description: own }),
    await visitor.get(`/console/find?q=${encodeURIComponent(own)}`),
    await visitor.get(`/docs/search?q=${encodeURIComponent(own)}`),
    await visitor.get("/docs/event-types"),
    await visitor.get("/docs/event-types.md"),
  ];
  for (const { text } of pages) {
    assert.match(text, /\/console\/mine/);
    assert.doesNotMatch(text, /hooks\/console\/mine/);
  }
});
