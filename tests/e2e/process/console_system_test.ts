/** A smoke test of the console and the docs as a process serves them: on Node, from the bundle. */
import assert from "node:assert/strict";
import { DomUtils, parseDocument } from "htmlparser2";
import { Visitor } from "../../routes/console/support.ts";
import { eventually, within } from "../../support/within.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "./support/api.ts";
import { FIRST_KEY, makePlace, startService } from "./support/process.ts";
import { startReceiver } from "./support/receiver.ts";
import { assertServesAssets } from "./support/served_assets.ts";

function linksIn(html: string, base: URL): URL[] {
  return DomUtils.findAll(() => true, parseDocument(html).children)
    .flatMap(({ attribs }) => attribs.href ?? attribs.src ?? [])
    .map((link) => new URL(link, base))
    .filter(({ origin, pathname }) => origin === base.origin && /^\/(console|docs)\b/.test(pathname));
}

/** Follows every link, to one page of each kind. Returns the texts by path, with `ID` for an id. */
async function crawl(visitor: Visitor, starts: string[]): Promise<Map<string, string>> {
  const pages = new Map<string, string>(), queue = starts.map((path) => new URL(path, visitor.origin));
  for (const url of queue) {
    const kind = url.pathname.replace(/_[0-9A-Z]{26}/g, "_ID").replace(
      /(?<=\/event-types\/view\/).+/,
      "TYPE",
    );
    if (pages.has(kind)) continue;
    const { status, headers, text, location } = await visitor.get(url.pathname + url.search);
    assert.ok(location !== null || (status === 200 && text !== ""), `${url}: ${status} ${text}`);
    pages.set(kind, text);
    if (location !== null) queue.push(new URL(location, url));
    else if (headers.get("content-type")!.startsWith("text/html")) queue.push(...linksIn(text, url));
  }
  return pages;
}

Deno.test("console: after a sign-in, every linked page, script and stylesheet of console and docs is served", async () => {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_REQUESTS_PER_MINUTE: "0" });
  await using service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "acme");
  const endpoint = await makeEndpoint(call, tenant, receiver.url("/acme"));
  const event = { type: TYPE, data: { n: "<b>Zoë</b>" } };
  await expecting(201, call("POST", `/v1/tenants/${tenant}/owners/order-1/events`, event));
  await eventually("the attempt is recorded", async () => {
    return (await expecting(200, call("GET", `/v1/webhooks/${endpoint.id}/deliveries`))).data.length > 0;
  });

  const visitor = new Visitor(
    { fetch: (request) => within(`${request.url} responds`, fetch(request, { redirect: "manual" })) },
    `http://127.0.0.1:${place.env.PM_PORT}`,
  );
  await visitor.signIn(FIRST_KEY);
  visitor.cookies.set("pm_zone", "Asia/Kathmandu");
  const pages = await crawl(visitor, ["/console", `/console/${tenant}`, "/docs", "/docs/search?q=verifying"]);
  // Both libraries are loaded on demand, from files of their own.
  assert.match(pages.get("/docs/search")!, /<mark>verify<\/mark>/i);
  assert.match(pages.get("/docs/receive")!, /<span class="hljs-keyword">/);
  await assertServesAssets(`http://127.0.0.1:${place.env.PM_PORT}`);

  const paths = [...pages.keys()];
  for (
    const expected of [
      /\/endpoints\/whk_ID\/settings$/,
      /^\/console\/.*\.css$/,
      /^\/console\/.*\.js$/,
      /^\/docs\/operate\/deploy$/,
    ]
  ) {
    assert.ok(paths.some((path) => expected.test(path)), `${expected} is among ${paths}`);
  }
  const eventPage = pages.get("/console/events/evt_ID")!;
  assert.ok(eventPage.includes("&lt;b&gt;Zoë&lt;/b&gt;") && !eventPage.includes("<b>Zoë"), "data stays text");
  assert.match(eventPage, /\d GMT\+5:45/);
  assert.match(eventPage, /<td data-label="Status">/);
  assert.equal((await service.end("SIGTERM")).code, 0);
  assert.doesNotMatch(service.output, /"level":"error"/);
});
