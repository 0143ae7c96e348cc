/** What pages show and what their forms do. */
import assert from "node:assert/strict";
import type { GivenId } from "../../../lib/ids.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { erasureKeys, type PayloadErasureId } from "../../../lib/store/rows/erasures.ts";
import { deletionKeys } from "../../../lib/store/rows/tenants.ts";
import { consoleKeys } from "../../../lib/store/rows/console.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { consoleRows, openRows } from "../../../routes/console/rows.ts";
import { type Api, URL_OK, withApi, world } from "../api/support.ts";
import { seed, type Seeded } from "./seed.ts";
import { signedIn, Visitor } from "./support.ts";
import { followed, statesOf } from "./endpoint/support.ts";

const CSP =
  "default-src 'none'; style-src 'self'; script-src 'self'; font-src 'self'; img-src 'self' data:; " +
  "connect-src 'self'; frame-src 'self'; " +
  "form-action 'self'; frame-ancestors 'none'; base-uri 'none'";

const ERASURE = "per_7ZZZZZZZZZZZZZZZZZZZZZZZZZ" as PayloadErasureId;
const DELETED = "ten_7ZZZZZZZZZZZZZZZZZZZZZZZZZ" as TenantId;

/** The address of every page, for a visitor who sees everything. */
function addresses(
  { acme, endpoints, attempts, events }: Seeded,
  key_id: string,
  source_id: string,
): string[] {
  const values: Record<string, string> = {
    scope: acme.id,
    key_id,
    source_id,
    operator_id: key_id,
    payload_erasure_id: ERASURE,
    deleted_tenant_id: DELETED,
    webhook_id: endpoints.healthy.id,
    delivery_id: attempts[0]!.id,
    event_id: events[0]!.id,
    name: "message.received",
  };
  return consoleRows.filter(({ method }) => method === "GET")
    .map(({ path }) => path.replace(/(event-types\/\w+)\/\{name\}/, "$1/order.paid"))
    .map((path) => path.replace(/\{([a-z_]+)\}/g, (_, name) => values[name]!));
}

Deno.test(
  "console pages: every answer carries the policy, and no page has a script, a style or an address from outside",
  withApi(async (api) => {
    const seeded = await seed(api.services), { healthy } = seeded.endpoints;
    const deletion = { tenant_id: DELETED, partner_id: null, requested_at: api.now, completed_at: null };
    await api.kv.set(deletionKeys.deletion(DELETED), deletion);
    const erasure = {
      id: ERASURE,
      tenant_id: seeded.acme.id,
      events: 0,
      requested_at: api.now,
      completed_at: null,
    };
    await api.kv.set(erasureKeys.status(seeded.acme.id, ERASURE), erasure);
    await api.kv.set(consoleKeys.replayRun(healthy.id, "7ZZZZZZZZZZZZZZZZZZZZZZZZZ"), {
      endpoint: healthy.id,
      events: [],
      created_at: api.now,
    });
    const key = await api.key(), visitor = await signedIn(api, key.secret);
    const source = await api.call("POST", `/v1/tenants/${seeded.acme.id}/sources`, {
      key: key.secret,
      body: { name: "github", provider: "github" },
    });
    const pages = [
      ...addresses(seeded, key.row.id, source.body.id),
      "/console/sign-in",
      "/console/portal?token=x",
      "/console/nothing",
      "/console/platform",
      `/console/${seeded.partner}`,
    ];
    assert.ok(openRows.length >= 5);
    let seen = 0;
    for (const path of pages) {
      const { status, headers, text } = await visitor.get(path);
      assert.equal(headers.get("content-security-policy"), CSP, path);
      assert.equal(headers.get("cache-control"), "no-store", path);
      assert.equal(headers.get("x-content-type-options"), "nosniff", path);
      assert.match(headers.get("request-id")!, /^req_/, path);
      if (status === 303 || path.includes("/find")) continue;
      assert.equal(status, path === "/console/nothing" ? 404 : path.includes("token=") ? 403 : 200, path);
      if (headers.has("content-disposition")) continue;
      assert.ok(text.startsWith('<!doctype html><html lang="en"'), path);
      assert.equal(/<script(?! src="\/console\/)/.test(text), false, path);
      assert.equal(/<style|\sstyle="|\son[a-z]+="|javascript:/.test(text), false, path);
      for (const [, address] of text.matchAll(/\s(?:src|href|action)="([^"]*)"/g)) {
        assert.match(address!, /^(\/console|\/docs|#|\?|data:,$)/, `${path} leads to ${address}`);
      }
      for (const [form] of text.matchAll(/<form method="post".*?<\/form>/gs)) {
        assert.match(form, /name="csrf" value="[\w-]{43}"/, path);
      }
      seen++;
    }
    assert.ok(seen >= 20, String(seen));
  }),
);

Deno.test(
  "console pages: assets are served with their type, answer 304 to what is known, and nothing else is there",
  withApi(async (api) => {
    const visitor = new Visitor(api);
    for (
      const [file, type] of [["console.css", "text/css"], ["console.js", "text/javascript"], [
        "icon.svg",
        "image/svg+xml",
      ]]
    ) {
      const got = await visitor.get(`/console/assets/${file}`);
      assert.equal(got.status, 200);
      assert.ok(got.headers.get("content-type")!.startsWith(type!));
      const again = await visitor.get(`/console/assets/${file}`, {
        "if-none-match": got.headers.get("etag")!,
      });
      assert.equal(again.status, 304);
    }
    for (const file of ["console.map", "..", "%2e%2e%2fconsole.tsx"]) {
      assert.notEqual((await visitor.get(`/console/assets/${file}`)).status, 200, file);
    }
  }),
);

Deno.test(
  "console pages: what people and events say is shown as text",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const visitor = await signedIn(api, loneKey),
      evil = `"><script>alert(1)</script><img src=x onerror=alert(1)>`;
    const made = await visitor.submit(`/console/${lone}/endpoints/new`, {
      url: URL_OK,
      all: "1",
      description: evil,
      once: api.services.ids.ulid(),
    });
    assert.equal(made.status, 200, made.text);
    const refused = await visitor.post(`/console/${lone}/endpoints/new`, {
      url: evil,
      all: "1",
      description: evil,
      once: api.services.ids.ulid(),
    });
    assert.equal(refused.status, 400);
    const pages = [
      made,
      refused,
      await visitor.get(`/console/${lone}/endpoints?q=${encodeURIComponent(evil)}`),
      await visitor.get(`/console/${lone}/events?type=${encodeURIComponent(evil)}`),
      await visitor.get(`/console/${lone}/endpoints`),
    ];
    for (const { text } of pages) assert.ok(!text.includes("<script>") && !text.includes("<img"), text);
  }),
);

Deno.test(
  "console pages: an endpoint is created, its secret shown once, changed, tested, rotated, disabled and deleted",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const visitor = await signedIn(api, loneKey), once = () => api.services.ids.ulid();
    const form = {
      url: URL_OK,
      events: "message.received",
      description: "Tickets",

      once: once(),
    };
    const made = await visitor.submit(`/console/${lone}/endpoints/new`, form);
    const secret = /whsec_[A-Za-z0-9+/=]+/.exec(made.text)?.[0];
    assert.ok(secret, made.text);
    const again = await visitor.submit(`/console/${lone}/endpoints/new`, form);
    assert.ok(again.text.includes(secret), "a form that is sent twice leads to the same endpoint");
    const { body: list } = await api.call("GET", `/v1/tenants/${lone}/webhooks`, { key: loneKey });
    assert.equal(list.data.length, 1);
    const [row] = list.data, base = `/console/endpoints/${row.id}`;
    assert.deepEqual(row.events, ["message.received"]);
    await visitor.post(`${base}/settings/request`, { headers: "X-Route: eu\nAuthorization: Bearer abc" });

    const page = await visitor.get(`${base}/settings/request`);
    assert.ok(page.text.includes("Remove Authorization") && !page.text.includes("abc"));
    const edit = { url: URL_OK, all: "1", description: "", v1a: "1", once: once() };
    for (const path of [`${base}/settings`, `${base}/settings/events`]) {
      assert.equal((await visitor.post(path, edit)).location, `${path}?done=saved`);
    }
    const old = {
      ...edit,
      legacy_header: "X-Old",
      legacy_value: "sha1=",
      legacy_algorithm: "sha1",
      legacy_secret: "x",
    };
    const refused = await visitor.post(`${base}/settings/signing`, old);
    assert.match(refused.text, /href="#legacy_value">Header value: must have \{hex\}/);
    await visitor.post(`${base}/settings/signing`, { ...old, legacy_value: "sha1={hex}" });
    await visitor.post(`${base}/settings/signing`, edit);
    assert.match(
      (await visitor.get(`${base}/settings/signing`)).text,
      /x-old: sha1=\{hex\}, sha1 of \{body\}/,
    );
    await visitor.post(`${base}/settings/signing`, { ...edit, no_legacy: "1" });
    assert.ok(!(await visitor.get(`${base}/settings/signing`)).text.includes("x-old"));
    const tested = await visitor.post(`${base}/test`, { once: once() });
    assert.equal(statesOf((await visitor.get(tested.location!)).text).test, "delivered");
    const rotated = await visitor.submit(`${base}/rotate-secret`, { overlap_hours: "24", once: once() });
    const next = /whsec_[A-Za-z0-9+/=]+/.exec(rotated.text)?.[0];
    assert.ok(next && next !== secret);
    const own = { secret: next, overlap_hours: "0", once: once() };
    assert.ok((await visitor.submit(`${base}/rotate-secret`, own)).text.includes(next), "one of his own");
    assert.equal((await visitor.post(`${base}/disable`)).location, base);
    const shown = (await api.call("GET", `/v1/webhooks/${row.id}`, { key: loneKey })).body;
    assert.deepEqual(
      [shown.events, shown.description, shown.enabled, shown.signature_versions, shown.headers["x-route"]],
      [["*"], null, false, ["v1", "v1a"], "***"],
    );
    assert.equal((await visitor.post(`${base}/delete`)).location, `/console/${lone}/endpoints?done=deleted`);
    assert.equal((await api.call("GET", `/v1/webhooks/${row.id}`, { key: loneKey })).status, 404);
    const { status, rows } = statesOf((await visitor.get(base)).text);
    assert.deepEqual([status, rows.length], ["deleted", 1], "its log stays readable");
  }),
);

Deno.test(
  "console pages: an endpoint for many tenants takes the names of their own types, and keeps them when it is changed",
  withApi(async (api) => {
    const { platform, lone } = await world(api);
    const visitor = await signedIn(api, platform);
    const form = {
      url: URL_OK,
      events: "order.paid\nmessage.sent message.sent",
      once: api.services.ids.ulid(),
    };
    const made = await visitor.submit("/console/platform/endpoints/new", {
      ...form,
      all_customers: "confirmed",
    });
    assert.equal(made.status, 200, made.text);
    const [row] = (await api.call("GET", "/v1/webhooks", { key: platform })).body.data;
    assert.deepEqual(row.events, ["order.paid", "message.sent"]);
    const edit = await visitor.get(`/console/endpoints/${row.id}/settings/events`);
    assert.match(
      edit.text,
      /<textarea id="custom_events" name="events"[^>]*>order\.paid\nmessage\.sent<\/textarea>/,
    );
    const refused = await visitor.post(`/console/endpoints/${row.id}/settings/events`, {
      ...form,
      events: "message.snet",
    });
    assert.match(refused.text, /the nearest is &quot;message\.sent&quot;/);
    assert.match(refused.text, />message\.snet<\/textarea>/, "what was typed stays");
    const ofTenant = await visitor.get(`/console/${lone}/endpoints/new`);
    assert.ok(!ofTenant.text.includes("custom_events"), "a tenant's are all listed");
  }),
);

Deno.test(
  "console pages: what the API refuses is said beside its field, and what was typed stays",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api);
    const visitor = await signedIn(api, loneKey);
    const got = await visitor.post(`/console/${lone}/endpoints/new`, {
      url: "http://hooks.example.com/x",
      description: "kept text",
      identities: "idn_no",
      filter: "not JSON",
      once: api.services.ids.ulid(),
    });
    assert.equal(got.status, 400);
    assert.match(got.text, /id="filter-error"/);
    assert.ok(got.text.includes("kept text") && got.text.includes("http://hooks.example.com/x"));
    const more = await visitor.post(`/console/${lone}/endpoints/new`, {
      url: "http://hooks.example.com/x",
      all: "1",
      once: api.services.ids.ulid(),
    });
    assert.match(more.text, /aria-describedby="url-error" aria-invalid="true"/);
    assert.match(more.text, /href="#url">URL: /);
  }),
);

Deno.test(
  "console pages: an event shows its bytes as sent and who receives it; a delivery every attempt and its words",
  withApi(async (api) => {
    const seeded = await seed(api.services), { events, endpoints } = seeded;
    const visitor = await signedIn(api, (await api.key()).secret);
    const event = await visitor.get(`/console/events/${events[20]!.id}`);
    assert.match(event.text, /&quot;amount&quot;:<\/span> <span class="number">42.5</);
    assert.match(event.text, /not subscribed to this event type/);
    assert.match(event.text, /The endpoint is disabled/);
    const retried = seeded.attempts.find(({ status }) => status === "failed")!;
    const delivery = await followed(
      visitor,
      `/console/endpoints/${endpoints.healthy.id}/deliveries/${retried.id}`,
    );
    assert.match(delivery.text, /The receiver responded with 500 Internal Server Error/);
    assert.match(
      statesOf(delivery.text).text("detail"),
      /Delivered.*Attempt 3 204.*Attempt 2 503.*Attempt 1 500/,
    );
  }),
);

Deno.test(
  "console pages: a delivery that succeeded at once is over until it is resent, and then waits for attempt 2",
  withApi(async (api) => {
    const { endpoints: { healthy }, attempts } = await seed(api.services);
    const visitor = await signedIn(api, (await api.key()).secret);
    const { event_id } = attempts.find((row) => row.attempt === 1 && row.status === "succeeded")!;
    const base = `/console/endpoints/${healthy.id}`;
    const timeline = async () => statesOf((await visitor.get(`${base}?event=${event_id}`)).text).attempts;
    assert.deepEqual(await timeline(), ["attempt-1"]);
    await visitor.post(`${base}/events/${event_id}/resend`, { once: api.services.ids.ulid() });
    assert.deepEqual(await timeline(), ["next-attempt", "attempt-1"]);
  }),
);

Deno.test(
  "console pages: either id of an event leads to it, and one that several owners gave to their list",
  withApi(async (api) => {
    const { acme } = await seed(api.services);
    const visitor = await signedIn(api, (await api.key()).secret);
    const append = (id: string, event_id: string) =>
      api.services.owners.run(
        { kind: "custom", tenant: acme.id, id },
        (tx) => tx.append({ type: "order.paid", data: {}, event_id: event_id as GivenId }),
      );
    const made = [await append("a", "paid 1"), await append("b", "paid 1"), await append("b", "paid 2")];
    const page = `/console/events/${made[2]!.id}`;
    for (const id of [made[2]!.id, "paid+2"]) {
      assert.equal((await visitor.get(`/console/find?q=${id}`)).location, page);
    }
    assert.ok((await visitor.get(page)).text.includes("paid 2"));
    const { status, text } = await visitor.get("/console/find?q=paid+1");
    assert.equal(status, 200);
    assert.deepEqual(made.map(({ id }) => text.includes(`/console/events/${id}`)), [true, true, false]);
  }),
);

Deno.test(
  "console pages: dead letters are redriven",
  withApi(async (api) => {
    await seed(api.services);
    const visitor = await signedIn(api, (await api.key()).secret);
    const id = api.services.ids.next("deadLetter"), event = api.services.ids.ulid();
    await api.kv.set(jobKeys.deadLetter(id), {
      id,
      job: { v: 1, kind: "fanout", events: [event], throws: 13 },
      error: "TypeError",
      created_at: api.now,
    });
    assert.ok((await visitor.get("/console/system")).text.includes(id));
    const done = await visitor.post(`/console/dead-letters/${id}/redrive`, { once: api.services.ids.ulid() });
    assert.equal(done.location, "/console/system?done=redriven");
    assert.ok(!(await visitor.get(done.location!)).text.includes(id));
  }),
);

Deno.test(
  "console pages: logs and metrics name the row, never the address",
  withApi(async (api: Api) => {
    const { acme, endpoints } = await seed(api.services);
    const visitor = await signedIn(api, (await api.key()).secret);
    await visitor.get(`/console/endpoints/${endpoints.healthy.id}`);
    await visitor.get(`/console/${acme.id}/endpoints?q=canary`);
    const told = api.lines.join("\n");
    assert.match(told, /"route":"\/console\/endpoints\/\{webhook_id\}"/);
    assert.ok(!told.includes("canary") && !told.includes(endpoints.healthy.id));
  }),
);
