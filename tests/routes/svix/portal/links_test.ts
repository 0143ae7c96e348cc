/** The URL of the portal call, as a browser opens it: in frames, again, and after its end. */
import assert from "node:assert/strict";
import { createListenToken, keyOfListenToken } from "../../../../actors/accounts/sessions/listen_tokens.ts";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { readSession } from "../../../../actors/accounts/sessions/sessions.ts";
import { visitorOf } from "../../../../routes/console/session/visitor.ts";
import type { Json } from "../../api/support.ts";
import { ancestors } from "../../console/portal/support.ts";
import { type Got, Visitor } from "../../console/support.ts";
import { failed, succeeded, type SvixApi, withSvixApi } from "../support/api.ts";

const PARENT = "https://app.example.com";
const IN_FRAME = { "sec-fetch-dest": "iframe", "sec-fetch-site": "cross-site", referer: `${PARENT}/` };

async function access(api: SvixApi, uid: string, body: Json = {}) {
  const application = { name: `Customer ${uid}`, uid };
  const { url, token } = succeeded(
    await api.svix("POST", `/auth/app-portal-access/${uid}`, { application, ...body }),
  );
  return { url, token, path: url.slice(url.indexOf("/console")) as string };
}

const allowFrames = (api: SvixApi, embed_origins: string[]) =>
  api.call("PUT", "/v1/branding", { key: api.token, body: { name: "Northwind", embed_origins } });

const cookieOf = ({ mount }: Visitor): string => mount.replace("/console/p/", "pm_portal_");

function submit(visitor: Visitor, entry: Got): Promise<Got> {
  const action = /action="([^"]*)"/.exec(entry.text)![1]!.replaceAll("&amp;", "&");
  const token = /name="token" value="([^"]*)"/.exec(entry.text)![1]!;
  return visitor.post(action, { token }, { "sec-fetch-dest": "iframe" });
}

Deno.test(
  "a portal URL works again in the browser that used it, until that signs out, and in no other",
  withSvixApi(async (api) => {
    const { url } = await access(api, "a"), visitor = new Visitor(api);
    assert.equal((await visitor.enter(url)).status, 303);
    assert.ok(visitor.cookies.delete(cookieOf(visitor))); // the frame was removed before the response arrived
    assert.equal((await visitor.get((await visitor.enter(url)).location!)).status, 200);
    const stranger = new Visitor(api);
    await stranger.get("/console/sign-in");
    assert.match((await stranger.enter(url)).text, /This session has expired/);
    await visitor.post("/console/sign-out");
    assert.equal((await visitor.get(url.slice(url.indexOf("/console")))).status, 403);
  }),
);

Deno.test(
  "the cookie that binds a portal URL to its browser does not follow from an id of the same moment",
  withSvixApi(async (api) => {
    const { url, path } = await access(api, "a"), visitor = new Visitor(api);
    const requestId = (await visitor.get(path)).headers.get("request-id")!;
    await visitor.enter(url);
    // Ids of one millisecond differ only in their last characters.
    assert.ok(!visitor.cookies.get("pm_guest")!.includes(requestId.slice("req_".length, -4)));
  }),
);

Deno.test(
  "a URL that has ended never leads to the portal of another one",
  withSvixApi(async (api) => {
    await allowFrames(api, [PARENT]);
    const [own, other] = [await access(api, "a"), await access(api, "b", { expiry: 3_600 })];
    const visitor = new Visitor(api);
    await visitor.enter(own.url);
    api.now += HOUR_MS;
    for (const headers of [{}, IN_FRAME]) {
      const got = await visitor.get(other.path, headers);
      assert.equal(got.status, 403);
      assert.match(got.text, /This session has expired/);
      assert.equal(ancestors(got), headers === IN_FRAME ? "*" : "'none'");
    }
  }),
);

Deno.test(
  "a frame that is not allowed gets a notice without data or a form, and the link stays usable",
  withSvixApi(async (api) => {
    const { path } = await access(api, "a"), visitor = new Visitor(api);
    for (const origins of [[], ["https://other.example.com"]]) {
      await allowFrames(api, origins);
      const notice = await visitor.get(path, IN_FRAME);
      assert.equal(ancestors(notice), "*");
      assert.match(notice.text, /app\.example\.com<\/code> to <code>embed_origins/);
      assert.doesNotMatch(notice.text, /<form|csrf|Northwind|Customer a|other\.example/);
    }
    await allowFrames(api, [PARENT]);
    const entered = await submit(visitor, await visitor.get(path, IN_FRAME));
    assert.equal(ancestors(await visitor.get(entered.location!, IN_FRAME)), PARENT);
  }),
);

Deno.test(
  "a wildcard allows the subdomains of its scheme and port, and a long list each of its origins",
  withSvixApi(async (api) => {
    const { path } = await access(api, "a");
    const many = Array.from({ length: 60 }, (_, i) => `https://customer-${i}.shop.example.org`);
    succeeded(
      await allowFrames(api, [
        "HTTPS://*.Example.com:443/",
        "https://*.shop.example.net",
        "http://app.localhost:3000",
        ...many,
      ]),
    );
    const framedBy = (origin: string) => new Visitor(api).get(path, { ...IN_FRAME, referer: `${origin}/` });
    for (const origin of [PARENT, "https://a.b.example.com", "http://app.localhost:3000", many[59]!]) {
      assert.match(ancestors(await framedBy(origin)), /^https:\/\/\*\.example\.com https:/, origin);
    }
    for (
      const origin of [
        "https://example.com",
        "https://myshop.example.net",
        "http://a.example.com",
        `${PARENT}:8443`,
      ]
    ) {
      assert.match((await framedBy(origin)).text, /cannot be shown here/, origin);
    }
    for (
      const [origins, cause] of [
        [["https://app-*.example.com"], /first label/],
        [["https://*.*.example.com"], /first label/],
        [["http://localhost:*"], /first label/],
        [["https://*.com"], /your own domain/],
        [["https://*.127.0.0.1"], /your own domain/],
        [["http://*.example.com"], /must be an origin/],
        [[...many, ...many], /at most 100/],
        [[...many, ...many.slice(30)], /2600 characters.*wildcard/],
      ] as const
    ) assert.match((await allowFrames(api, [...origins])).body.error.message, cause);
  }),
);

Deno.test(
  "a frame whose guest cookie was replaced starts again once; one without cookies is offered a tab",
  withSvixApi(async (api) => {
    await allowFrames(api, [PARENT]);
    const { path } = await access(api, "a"), visitor = new Visitor(api);
    const entry = await visitor.get(path, IN_FRAME);
    visitor.cookies.clear();
    assert.match((await submit(visitor, entry)).text, /keeps no cookies.*Open in a new tab/);
    visitor.cookies.set("pm_guest", "of-the-other-frame");
    const again = await visitor.get((await submit(visitor, entry)).location!, { "sec-fetch-dest": "iframe" });
    assert.match(again.headers.get("set-cookie")!, /Partitioned/);
    assert.match((await submit(visitor, again)).location!, /\/endpoints$/);
  }),
);

Deno.test(
  "what a product adds to the URL sets mode, colour and first page, or is ignored",
  withSvixApi(async (api) => {
    await allowFrames(api, [PARENT]);
    const table: [added: string, page: string, scheme: string, color?: string][] = [
      ["", "endpoints", "light"],
      ["&darkMode=true&primaryColor=%230F766E&next=/messages", "events", "dark", "0f766e"],
      ["?darkMode=auto&next=%2Fevent-types", "event-types", "light dark"],
      ["&darkMode=true&primaryColorLight=111111&primaryColorDark=eeeeee", "endpoints", "dark", "eeeeee"],
      ["&primaryColor=red%22%3E&next=//evil.example&icon=x&noGutters=true", "endpoints", "light"],
    ];
    for (const [added, page, scheme, color] of table) {
      const visitor = new Visitor(api), { path } = await access(api, "a");
      const { location } = await submit(visitor, await visitor.get(path + added, IN_FRAME));
      assert.match(location!, new RegExp(`^/console/ten_\\w+/${page}$`), added);
      const { text } = await visitor.get(location!);
      const found = [/"color-scheme" content="(.*?)"/, /theme-(\w+)\.css/].map((part) =>
        part.exec(text)?.[1]
      );
      assert.deepEqual(found, [scheme, color], added);
    }
  }),
);

Deno.test(
  "expire-all ends tokens, links, visits and listen tokens: of the named sessions, or all of the application",
  withSvixApi(async (api) => {
    const d = { ...api.services, pepper: api.services.config.keyPepper };
    const user = async (app: string, sessionId?: string) => {
      const [used, unused] = [await access(api, app, { sessionId }), await access(api, app, { sessionId })];
      const browser = new Visitor(api), { location } = await browser.enter(used.url);
      const visitor =
        (await visitorOf(api.services, await readSession(d, browser.cookies.get(cookieOf(browser))!)))!;
      const listen = await createListenToken(d, visitor.key.tenant_id!, visitor);
      return async () =>
        new Set([
          (await api.svix("GET", `/app/${app}`, undefined, used.token)).status === 200,
          (await browser.get(location!)).status === 200,
          (await browser.get(used.path)).status === 200,
          (await new Visitor(api).get(unused.path)).status === 200,
          await keyOfListenToken(d, listen.token) !== null,
        ]);
    };
    const users = [await user("a", "ann"), await user("a", "bob"), await user("a"), await user("b", "ann")];
    const working = async () => (await Promise.all(users.map((works) => works()))).flatMap((all) => [...all]);
    const expire = (body: Json, token?: string) => api.svix("POST", "/auth/app/a/expire-all", body, token);

    failed(await expire({}, (await access(api, "a")).token), 403, "insufficient access");
    succeeded(await expire({ sessionIds: ["ann"] }), 204);
    assert.deepEqual(await working(), [false, true, true, true]);
    for (let i = 0; i < 12; i++) await access(api, "a"); // more than one commit ends
    const last = await access(api, "a");
    for (const expiry of [60, 600]) succeeded(await expire({ expiry }), 204);
    assert.deepEqual(await working(), [false, true, true, true]);
    const later = await access(api, "a");
    api.now += MINUTE_MS;
    assert.deepEqual(await working(), [false, false, false, true]);
    failed(await api.svix("GET", "/app/a", undefined, last.token), 401, "authentication_failed");
    succeeded(await api.svix("GET", "/app/a", undefined, later.token));
  }),
);
