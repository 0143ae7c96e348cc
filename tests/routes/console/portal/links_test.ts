/** Portal links: they work once, grant no more than their maker has, and end with their maker's key. */
import assert from "node:assert/strict";
import { revokeKey } from "../../../../actors/accounts/keys/api_keys.ts";
import { PORTAL_SESSION_MS } from "../../../../actors/accounts/portal/portal.ts";
import { refused, URL_OK, withApi, world } from "../../api/support.ts";
import { ORIGIN, signedIn, Visitor } from "../support.ts";
import { link, SERVICE_NAME } from "./support.ts";

Deno.test(
  "portal link: signs one browser in to its tenant, once; looking at it does not use it up",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const made = await link(api, loneKey, lone);
    assert.match(made.url, new RegExp(`^${ORIGIN}/console/portal\\?token=[\\w-]{43}$`));
    assert.equal(made.expires_at, new Date(api.now + 3_600_000).toISOString());
    const { pathname, search } = new URL(made.url);
    const preview = new Visitor(api);
    for (let i = 0; i < 3; i++) assert.equal((await preview.get(pathname + search)).status, 200);
    const visitor = new Visitor(api);
    assert.equal((await visitor.enter(made.url)).location, `/console/${lone}/endpoints`);
    assert.equal((await visitor.get("/console")).location, `/console/${lone}/endpoints`);
    assert.equal((await visitor.get(`/console/${lone}/endpoints`)).status, 200);
    const second = await new Visitor(api).get(pathname + search);
    assert.equal(second.status, 403);
    assert.match(second.text, /This session has expired/);
    assert.equal(second.headers.getSetCookie().some((line) => /session|portal/.test(line)), false);
  }),
);

Deno.test(
  "portal link: of two browsers at once one gets in",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const { url } = await link(api, loneKey, lone);
    const answers = await Promise.all([1, 2, 3, 4].map(() => new Visitor(api).enter(url)));
    assert.deepEqual(answers.map(({ status }) => status).sort(), [303, 403, 403, 403]);
  }),
);

Deno.test(
  "portal link: expires unused, and its session ends after 8 hours",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const short = await link(api, loneKey, lone, { mode: "read", expires_in_minutes: 1 });
    const long = await link(api, loneKey, lone, { mode: "read", expires_in_minutes: 7 * 24 * 60 });
    api.now += 60_000;
    assert.equal((await new Visitor(api).enter(short.url)).status, 403);
    const visitor = new Visitor(api);
    assert.equal((await visitor.enter(long.url)).status, 303);
    api.now += PORTAL_SESSION_MS - 1;
    assert.equal((await visitor.get(`/console/${lone}/endpoints`)).status, 200);
    api.now += 1;
    assert.equal((await visitor.get(`/console/${lone}/endpoints`)).status, 303);
  }),
);

Deno.test(
  "portal link: read reads, manage manages, and neither makes links or sees the audit trail",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const made = await api.call("POST", `/v1/tenants/${lone}/webhooks`, {
      key: loneKey,
      body: { url: URL_OK, events: ["*"] },
    });
    const base = `/console/endpoints/${made.body.id}`;
    for (const mode of ["read", "manage"]) {
      const visitor = new Visitor(api);
      await visitor.enter((await link(api, loneKey, lone, { mode })).url);
      for (const path of [`/console/${lone}/endpoints`, base, `/console/${lone}/events`]) {
        assert.equal((await visitor.get(path)).status, 200, `${mode} ${path}`);
      }
      for (const action of ["disable", "enable", "test"]) {
        assert.equal(
          (await visitor.post(`${base}/${action}`)).status,
          mode === "read" ? 403 : 303,
          `${mode} ${action}`,
        );
      }
      const form = { url: URL_OK, all: "1", once: api.services.ids.ulid() };
      assert.equal(
        (await visitor.post(`/console/${lone}/endpoints/new`, form)).status,
        mode === "read" ? 403 : 303,
      );
      assert.equal(
        (await visitor.post(`/console/${lone}/access`, { mode, minutes: "15" })).status,
        403,
        mode,
      );
      assert.equal((await visitor.get(`/console/${lone}/audit`)).status, 403);
      assert.equal((await visitor.get(`/console/${lone}/portal`)).status, 403);
    }
  }),
);

Deno.test(
  "portal: its pages of events leave out what only the application and operators know",
  withApi(async (api) => {
    const { platform, loneKey: key, lone } = await world(api);
    const type = { schema: true, example: {} };
    await api.call("PUT", `/v1/tenants/${lone}/event-types/order.paid`, { key, body: type });
    const customer = new Visitor(api), operator = await signedIn(api, key);
    await customer.enter((await link(api, key, lone)).url);
    const home = `/console/${lone}`,
      read = async (visitor: Visitor, path: string) => {
        const { text, status } = await visitor.get(path);
        assert.equal(status, 200, path);
        return text.slice(text.indexOf("<main"));
      };
    const empty = await read(customer, `${home}/events`);
    assert.match(empty, /They appear here as soon as something happens/);
    const body = { tenant: lone, type: "order.paid", data: {} };
    const sent = await api.call("POST", "/v1/events", { key, body });
    assert.ok(sent.status < 300, sent.text);
    const list = await read(customer, `${home}/events`);
    const [path] = /\/console\/events\/evt_\w+/.exec(list)!;
    const event = await read(customer, path);
    for (const text of [list, event]) {
      assert.doesNotMatch(text, />(Owner|Sequence|Tenant|Event id)<\/(th|dt)/);
    }
    assert.doesNotMatch(await read(customer, `${home}/endpoints`), />Storage</);

    assert.match(await read(operator, `${home}/events`), />Owner</);
    assert.match(await read(operator, path), />Tenant</);
    assert.match(await read(await signedIn(api, platform), `${home}/settings`), />Storage</);
  }),
);

Deno.test(
  "portal: its first page shows which endpoint is paused or disabled, and leads to it",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const made = await api.call("POST", `/v1/tenants/${lone}/webhooks`, {
      key: loneKey,
      body: { url: URL_OK, events: ["*"], description: "Order desk" },
    });
    const visitor = new Visitor(api),
      { location } = await visitor.enter((await link(api, loneKey, lone)).url);
    const states = { new: {}, paused: { paused: true }, disabled: { paused: false, enabled: false } };
    for (const [status, body] of Object.entries(states)) {
      await api.call("PATCH", `/v1/webhooks/${made.body.id}`, { key: loneKey, body });
      const { text } = await visitor.get(location!);
      assert.ok(text.includes(`data-status="${status}"`), status);
      assert.ok(text.includes(`href="/console/endpoints/${made.body.id}"`));
    }
  }),
);

Deno.test(
  "portal link: grants nothing its maker lacks, and nothing outside its maker's reach",
  withApi(async (api) => {
    const { lone, p, q, identityKey } = await world(api);
    const narrow = await api.key({ level: "tenant", tenant_id: lone, permissions: ["webhooks:manage"] });
    const visitor = new Visitor(api);
    await visitor.enter((await link(api, narrow.secret, lone)).url);
    assert.equal((await visitor.get(`/console/${lone}/endpoints`)).status, 200);
    assert.equal((await visitor.get(`/console/${lone}/events`)).status, 403, "no events:read to give");

    const ask = (key: string, tenant: string, body: unknown = { mode: "read" }) =>
      api.call("POST", `/v1/tenants/${tenant}/portal-links`, { key, body });
    refused(await ask(p.key, q.tenant), 404, "tenant_not_found");
    refused(await ask(identityKey, p.tenant), 403, "scope_denied");
    const reader =
      (await api.key({ level: "tenant", tenant_id: lone, permissions: ["webhooks:read"] })).secret;
    refused(await ask(reader, lone), 403, "permission_denied");
    refused(await ask(narrow.secret, lone, { mode: "own" }), 400, "invalid_request", ["mode"]);
    refused(await ask(narrow.secret, lone, { mode: "read", expires_in_minutes: 0 }), 400, "invalid_request", [
      "expires_in_minutes",
    ]);
    refused(
      await ask(narrow.secret, lone, { mode: "read", expires_in_minutes: 10_081 }),
      400,
      "invalid_request",
      ["expires_in_minutes"],
    );
  }),
);

Deno.test(
  "portal link: revoking the maker's key ends its links and its sessions",
  withApi(async (api) => {
    const { lone } = await world(api);
    const maker = await api.key({ level: "tenant", tenant_id: lone });
    const used = await link(api, maker.secret, lone), unused = await link(api, maker.secret, lone);
    const visitor = new Visitor(api);
    await visitor.enter(used.url);
    assert.equal((await visitor.get(`/console/${lone}/endpoints`)).status, 200);
    const { services } = api;
    const deps = { ...services, pepper: services.config.keyPepper, mode: "test" as const };
    services.keyCache.forget((await revokeKey(deps, maker.row.id, null)).lookup);
    assert.equal((await visitor.get(`/console/${lone}/endpoints`)).status, 303);
    assert.equal((await new Visitor(api).enter(unused.url)).status, 403);
  }),
);

Deno.test(
  "portal link: is stored as a hash, audited when made and used, and what is done through it names it",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const made = await link(api, loneKey, lone);
    const token = new URL(made.url).searchParams.get("token")!;
    for await (const entry of api.kv.list({ prefix: [] })) {
      assert.ok(!Deno.inspect(entry, { depth: 9 }).includes(token), String(entry.key));
    }
    const visitor = new Visitor(api);
    await visitor.enter(made.url);
    await visitor.post(`/console/${lone}/endpoints/new`, {
      url: URL_OK,
      all: "1",
      once: api.services.ids.ulid(),
    });
    const { body } = await api.call("GET", "/v1/audit-events", { key: loneKey });
    const told = body.data.slice(0, 3).map((
      row: { action: string; key_id: string },
    ) => [row.action, row.key_id.slice(0, 3)]);
    assert.deepEqual(told, [["webhook.created", "plk"], ["portal_link.used", "plk"], [
      "portal_link.created",
      "key",
    ]]);
    assert.ok(!api.lines.join("\n").includes(token));
  }),
);

Deno.test(
  "portal link: it leads where the settings say, whatever host is asked, and is not made when they do not",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    Object.assign(api.services.config, { consoleUrl: "https://console.pylota.dev" });
    assert.ok(
      (await link(api, loneKey, lone)).url.startsWith("https://console.pylota.dev/console/portal?token="),
    );
    Object.assign(api.services.config, { consoleUrl: null });
    const call = { key: loneKey, body: { mode: "read" }, headers: { host: "evil.example.com" } };
    const answer = await api.call("POST", `/v1/tenants/${lone}/portal-links`, call);
    refused(answer, 409, "invalid_state");
    assert.match(answer.body.error.fix, /PM_PUBLIC_URL/);
  }),
);

Deno.test(
  "portal link: a form sent twice makes one link and shows it once",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const visitor = await signedIn(api, loneKey), once = api.services.ids.ulid();
    const first = await visitor.post(`/console/${lone}/access`, { mode: "read", minutes: "60", once });
    assert.match(first.text, /console\/portal\?token=/);
    const second = await visitor.post(`/console/${lone}/access`, { mode: "read", minutes: "60", once });
    assert.ok(!second.text.includes("token="));
    assert.match(second.text, /the link was shown then/);
  }),
);

const NORTHWIND = { name: "North<wind>", color: "#0f766e", support: "help@northwind.example" };

Deno.test(
  "portal look: the application's on every page, escaped, also when the visit is over",
  withApi(async (api) => {
    const { platform, loneKey, lone } = await world(api);
    await api.call("PUT", "/v1/branding", { key: platform, body: NORTHWIND });
    const visitor = new Visitor(api), { url } = await link(api, loneKey, lone);
    const { pathname, search } = new URL(url);
    const pages = [await visitor.get(pathname + search)];
    await visitor.enter(url);
    for (
      const path of ["/verify", "/endpoints", "/endpoints/new", "/events", "/event-types", "/none"]
    ) {
      pages.push(await visitor.get(`/console/${lone}${path}`));
    }
    await visitor.post("/console/sign-out");
    assert.equal((await visitor.get(`/console/${lone}/endpoints`)).location, "/console/portal");
    pages.push(await visitor.get("/console/portal"));
    for (const { text } of pages) {
      assert.match(text, /<title>[^<]* · North&lt;wind&gt;<\/title>/);
      assert.match(text, /theme-0f766e\.css/);
      assert.doesNotMatch(text, SERVICE_NAME);
      assert.doesNotMatch(text, /North<wind/);
    }
    assert.match(pages.at(-1)!.text, /help@northwind\.example/);
    const operator = await signedIn(api, loneKey);
    assert.match((await operator.get(`/console/${lone}`)).text, / · Pylota webhooks<\/title>/);
  }),
);

Deno.test(
  "portal frame: the origins that are named may show it, and there alone cookies are for frames",
  withApi(async (api) => {
    const { platform, loneKey, lone } = await world(api), origin = "https://app.northwind.example";
    const enter = async (headers: Record<string, string>) => {
      const visitor = new Visitor(api), { url } = await link(api, loneKey, lone);
      const { pathname, search, searchParams } = new URL(url);
      const door = await visitor.get(pathname + search, { ...headers, "sec-fetch-site": "cross-site" });
      const abroad = /name="abroad" value="(1?)"/.exec(door.text)![1]!;
      const form = { token: searchParams.get("token")!, abroad };
      const entered = await visitor.post("/console/portal", form, headers);
      const cookies = [door, entered].flatMap((got) => got.headers.getSetCookie());
      assert.equal(cookies.length, 2);
      const page = await visitor.get(`/console/${lone}/endpoints`);
      assert.equal(page.status, 200);
      return {
        frames: /frame-ancestors ([^;]*)/.exec(page.headers.get("content-security-policy")!)![1],
        old: page.headers.get("x-frame-options"),
        cookies: cookies.map((line) => /SameSite=.*/.exec(line)![0]),
      };
    };
    const inFrame = { "sec-fetch-dest": "iframe" }, onTop = { "sec-fetch-dest": "document" };
    const plain = ["SameSite=Lax", "SameSite=Lax"];
    assert.deepEqual(await enter(onTop), { frames: "'none'", old: "DENY", cookies: plain });
    const body = { ...NORTHWIND, embed_origins: [origin] };
    await api.call("PUT", "/v1/branding", { key: platform, body });
    assert.deepEqual(await enter(onTop), { frames: origin, old: null, cookies: plain });
    const framed = "SameSite=None; Secure; Partitioned";
    assert.deepEqual(await enter(inFrame), { frames: origin, old: null, cookies: [framed, framed] });
    const operator = await signedIn(api, loneKey);
    assert.equal((await operator.get(`/console/${lone}`)).headers.get("x-frame-options"), "DENY");
  }),
);
