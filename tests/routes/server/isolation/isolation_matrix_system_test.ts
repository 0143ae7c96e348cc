/**
 * Isolation as a matrix: every row of the route table × every kind of caller. For a caller, what is
 * out of reach is like what is missing: the same bytes, and the same reads of the store. A refused
 * request changes nothing.
 */
import assert from "node:assert/strict";
import type { Route } from "../../../../routes/server/table.ts";
import type { WatchedKv } from "../../../support/watched_kv.ts";
import { type Answer, type Api, sameBytes, URL_OK, withApi } from "../../api/support.ts";
import { type Good, goodRequest, nameOf, type Things, things, type Who } from "../../api/things.ts";
import { withThings } from "../../api/with_things.ts";
import { rowsOf, withWatchedApi } from "./watched_api.ts";

type Expected =
  | "answers"
  | "unauthenticated"
  | "key_revoked"
  | "key_expired"
  | "scope_denied"
  | "not_found"
  | "own";

const STATUS: Partial<Record<Expected, number>> = {
  unauthenticated: 401,
  key_revoked: 401,
  key_expired: 401,
  scope_denied: 403,
  not_found: 404,
};

/** Who reaches a thing of the tenant, by level; nobody else does. */
const OF_TENANT: Who[] = ["platform", "own partner", "own tenant"];
const IDENTITIES: Who[] = ["own identity", "other identity"];

/** Rows whose scope is the caller's own, but whose good request names something in its query or body. */
const NAMED: Record<string, { id: string; reached: Who[]; denied?: Who[] }> = {
  "POST /v1/keys": { id: "identity_id", reached: [...OF_TENANT, "own identity"] },
  "GET /v1/keys": { id: "tenant_id", reached: [...OF_TENANT, ...IDENTITIES] },
  "PUT /v1/tenants/{tenant_id}": { id: "tenant_id", reached: OF_TENANT, denied: IDENTITIES },
  "GET /v1/tenant-deletions/{deleted_tenant_id}": {
    id: "deleted_tenant_id",
    reached: ["platform", "own partner"],
    denied: ["own tenant", "sibling tenant", "other partner's tenant", "nobody's tenant", ...IDENTITIES],
  },
  "DELETE /v1/events/{event_id}/payload": { id: "custom_event_id", reached: OF_TENANT },
  "GET /v1/listen": { id: "tenant_id", reached: [...OF_TENANT, ...IDENTITIES] },
  "GET /v1/status": { id: "tenant_id", reached: OF_TENANT, denied: IDENTITIES },
  "GET /v1/usage": { id: "tenant_id", reached: OF_TENANT, denied: IDENTITIES },
  "GET /v1/rejected-events": { id: "tenant_id", reached: OF_TENANT, denied: IDENTITIES },
  "GET /v1/audit-events": { id: "tenant_id", reached: OF_TENANT, denied: IDENTITIES },
  "GET /v1/export/audit-events": { id: "tenant_id", reached: OF_TENANT, denied: IDENTITIES },
  "GET /v1/export/failed-attempts": { id: "tenant_id", reached: [...OF_TENANT, ...IDENTITIES] },
  "POST /v1/events": { id: "tenant_id", reached: OF_TENANT, denied: IDENTITIES },
};

function expected(row: Route, who: Who): Expected {
  if (row.permission === "public") return "answers";
  if (who === "no key") return "unauthenticated";
  if (who === "revoked key") return "key_revoked";
  if (who === "expired key") return "key_expired";
  const { scope } = row, named = NAMED[nameOf(row)];
  if (scope === "any") return "answers";
  if (scope === "platform") return who === "platform" ? "answers" : "scope_denied";
  if (named?.denied?.includes(who)) return "scope_denied";
  const to = (reached: Who[]): Expected => reached.includes(who) ? "answers" : "not_found";
  switch (scope.by) {
    case "caller":
      return named === undefined ? "own" : to(named.reached);
    case "partner":
      return to(["platform", "own partner"]);
    case "tenant":
    case "endpoint":
      if (who === "own tenant" && "tenantKeys" in scope && !scope.tenantKeys) return "scope_denied";
      if (!IDENTITIES.includes(who)) return to(OF_TENANT);
      return scope.identityKeys ? "answers" : "scope_denied";
    case "owner":
      return to(scope.thing === "identity" ? [...OF_TENANT, "own identity"] : OF_TENANT);
    case "event":
      return to(named?.reached ?? [...OF_TENANT, "own identity"]);
    case "key":
      return to(OF_TENANT);
  }
}

/** The parameter whose thing decides, or null when the row names none. */
function namedBy(row: Route): string | null {
  if (typeof row.scope === "object" && "param" in row.scope) return row.scope.param;
  return NAMED[nameOf(row)]?.id ?? null;
}

const missingOf = (id: string): string => `${id.slice(0, 4)}7ZZZZZZZZZZZZZZZZZZZZZZZZZ`;

/** Collects the first part of every key that was read, in order. */
async function reads(kv: WatchedKv, run: () => Promise<Answer>): Promise<{ answer: Answer; read: string[] }> {
  const read: string[] = [];
  kv.beforeRead = (key) => void read.push(String(key[0]));
  const answer = await run();
  kv.beforeRead = null;
  return { answer, read };
}

const ask = (api: Api, { method, path, body }: Good, key: string | undefined): Promise<Answer> =>
  api.call(method, path, { ...(key === undefined ? {} : { key }), ...(body === undefined ? {} : { body }) });

/** The same request for a thing that is not there. */
function forMissing(good: Good, id: string): Good {
  return JSON.parse(JSON.stringify(good).replaceAll(id, missingOf(id)));
}

async function refuses(
  api: Api,
  kv: WatchedKv,
  row: Route,
  t: Things,
  who: Who,
  want: Expected,
): Promise<void> {
  const what = `${nameOf(row)} for ${who}`, good = await goodRequest(row, t.ids), key = t.keys[who];
  await ask(api, { method: "GET", path: "/v1/keys" }, key); // so that the key itself is not read again below
  if (want === "not_found") await ask(api, good, key); // nor the key's own tenant
  // A request with events reads that tenant, which brings an old usage row up to date. That is done now.
  await api.services.owners.tenantOf(t.ids.tenant_id);
  await api.idle(); // what the request before caused is read in the background
  const before = await rowsOf(api);
  const out = await reads(kv, () => ask(api, good, key));
  assert.equal(out.answer.status, STATUS[want], `${what}: ${out.answer.text}`);
  if (want !== "not_found") assert.equal(out.answer.body.error.code, want, what);
  for (const id of Object.values(t.ids)) assert.ok(!out.answer.text.includes(id), `${what} tells of ${id}`);
  if (want === "not_found") {
    const missing = forMissing(good, t.ids[namedBy(row)!]!);
    await api.idle();
    const none = await reads(kv, () => ask(api, missing, key));
    assert.equal(sameBytes(out.answer), sameBytes(none.answer), what);
    assert.deepEqual(headersOf(out.answer), headersOf(none.answer), what);
    assert.deepEqual(out.read, none.read, `${what}: how long it takes would tell`);
  }
  await api.idle();
  assert.deepEqual((await rowsOf(api)).split("\n"), before.split("\n"), `${what} has an effect`);
}

const headersOf = ({ headers }: Answer) =>
  [...headers].filter(([name]) => name !== "request-id" && name !== "ratelimit-remaining");

const EVERYBODY: Who[] = [
  "no key",
  "revoked key",
  "expired key",
  "own identity",
  "other identity",
  "own tenant",
  "sibling tenant",
  "other partner's tenant",
  "nobody's tenant",
  "own partner",
  "other partner",
  "platform",
];

Deno.test(
  "isolation matrix: whoever does not reach a thing is told it is missing, byte for byte and read for read, and changes nothing",
  withWatchedApi(async (api, kv) => {
    const t = await things(api);
    let refusals = 0;
    for (const row of api.rows) {
      for (const who of EVERYBODY) {
        const want = expected(row, who);
        if (want === "answers" || want === "own") continue;
        api.now += 60_000; // room in every rate limit
        await refuses(api, kv, row, t, who, want);
        refusals++;
      }
    }
    assert.ok(refusals > 500, `${refusals} refusals`);
  }),
);

async function responds(api: Api, t: Things, name: string, who: Who): Promise<void> {
  const row = api.rows.find((other) => nameOf(other) === name)!, good = await goodRequest(row, t.ids);
  const prepares = expected(row, who) === "own" ? who : "platform";
  if (good.first !== undefined) await api.call(...good.first, { key: t.keys[prepares]! });
  const answer = await ask(api, good, t.keys[who]);
  if (expected(row, who) === "answers") return assert.ok(answer.status < 300, `${who}: ${answer.text}`);
  assert.ok(answer.status < 300 || answer.body.error.code === "scope_denied", `${who}: ${answer.text}`);
  if (["platform", "own partner", "own tenant", ...IDENTITIES].includes(who)) return;
  const mine = [
    t.ids.shared_type,
    t.ids.payload_version,
    ...who === "sibling tenant" ? [t.ids.partner_id] : [],
  ];
  for (const id of Object.values(t.ids)) {
    assert.ok(mine.includes(id) || !answer.text.includes(`"${id}"`), `${who} is told of ${id}`);
  }
}

Deno.test("isolation matrix: whoever reaches a thing gets an answer, and of what others hold none tells", async (step) => {
  for (const [row, callers] of await rowsAndCallers()) {
    // The callers of a read share a store. Each caller of a write needs one of its own.
    const groups = row.startsWith("GET ") ? [callers] : callers.map((who) => [who]);
    await step.step(row, async () => {
      for (const group of groups) {
        await withThings(async (api, t) => {
          for (const who of group) await responds(api, t, row, who);
        });
      }
    });
  }
});

async function rowsAndCallers(): Promise<[row: string, callers: Who[]][]> {
  const found: [string, Who[]][] = [];
  await withApi((api) => {
    for (const row of api.rows) {
      const callers = EVERYBODY.filter((who) => ["answers", "own"].includes(expected(row, who)));
      found.push([nameOf(row), row.permission === "public" ? ["no key"] : callers]);
    }
    return Promise.resolve();
  })();
  return found;
}

Deno.test(
  "isolation: of an event out of reach no part of its payload is read, by its id or by replay",
  withWatchedApi(async (api, kv) => {
    const t = await things(api), { tenant_id } = t.ids, key = t.keys["own tenant"]!;
    const big = await api.call("POST", `/v1/tenants/${tenant_id}/owners/o/events`, {
      key,
      body: { type: "order.paid", data: "x".repeat(200_000) },
    });
    assert.equal(big.status, 201, big.text);
    const event: string = big.body.event.id, stranger = t.keys["other partner"]!;
    const made = await api.call("POST", "/v1/webhooks", {
      key: stranger,
      body: { url: URL_OK, events: ["*"] },
    });
    const asked = async (who: string, id: string) => {
      await api.call("GET", "/v1/keys", { key: who });
      const byId = await reads(kv, () => api.call("GET", `/v1/events/${id}`, { key: who }));
      const traced = await reads(kv, () => api.call("GET", `/v1/events/${id}/trace`, { key: who }));
      const path = `/v1/webhooks/${made.body.id}/replay`;
      const replayed = await reads(kv, () => api.call("POST", path, { key: who, body: { event_ids: [id] } }));
      return { byId, traced, replayed };
    };
    assert.ok((await asked(key, event)).byId.read.includes("ev_chunk"));
    await asked(stranger, missingOf(event)); // what is cached then is cached for both
    const out = await asked(stranger, event), none = await asked(stranger, missingOf(event));
    for (const name of ["byId", "traced", "replayed"] as const) {
      assert.deepEqual(out[name].read, none[name].read, name);
      assert.equal(sameBytes(out[name].answer), sameBytes(none[name].answer), name);
    }
  }),
);

Deno.test(
  "isolation: an event of a batch for a tenant out of reach is answered as for a missing one, and is not written",
  withWatchedApi(async (api, kv) => {
    const t = await things(api), { tenant_id } = t.ids;
    const reached: Who[] = [...OF_TENANT, ...IDENTITIES],
      strangers = EVERYBODY.slice(3).filter((who) => !reached.includes(who));
    const send = (key: string, tenant: string) => {
      const body = { events: [{ type: "order.paid", data: 1, tenant }] };
      return reads(kv, () => api.call("POST", "/v1/events/batch", { key, body }));
    };
    for (const who of strangers) {
      const key = t.keys[who]!;
      await send(key, tenant_id!); // what is cached then is cached for both
      await api.idle();
      const before = await rowsOf(api);
      const out = await send(key, tenant_id!), none = await send(key, missingOf(tenant_id!));
      assert.equal(out.answer.body.data[0].error.code, "tenant_not_found", who);
      assert.equal(out.answer.text, none.answer.text, who);
      assert.deepEqual(out.read, none.read, `${who}: how long it takes would tell`);
      assert.equal(await rowsOf(api), before, who);
    }
    assert.equal(strangers.length, 4);
  }),
);

Deno.test(
  "isolation: a slug, a name or an id that another holds answers as if nobody did",
  withApi(async (api) => {
    const t = await things(api), stranger = t.keys["other partner's tenant"]!;
    const { body: { id } } = await api.call("GET", "/v1/tenants", { key: t.keys["other partner"]! })
      .then(({ body }) => ({ body: body.data[0] }));
    const free: [what: string, key: string, method: string, path: string, body: unknown][] = [
      ["a slug", t.keys["other partner"]!, "POST", "/v1/tenants", { slug: "pp-one", name: "n" }],
      ["a domain", stranger, "POST", `/v1/tenants/${id}/domains`, { name: "example.com" }],
      ["an address", stranger, "POST", `/v1/tenants/${id}/identities`, {
        display_name: "n",
        address: "ada@example.com",
      }],
      ["a type", stranger, "PUT", `/v1/tenants/${id}/event-types/order.paid`, { schema: true, example: 1 }],
      ["an event id", stranger, "POST", `/v1/tenants/${id}/owners/cart-1/events`, {
        type: "order.paid",
        data: 1,
        event_id: t.ids.event_id,
      }],
    ];
    for (const [what, key, method, path, body] of free) {
      const answer = await api.call(method, path, { key, body });
      assert.equal(answer.status, 201, `${what}: ${answer.text}`);
    }
  }),
);
