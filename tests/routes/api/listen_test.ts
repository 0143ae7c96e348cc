/** Events for a machine that cannot be reached: `GET /v1/listen`. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { createListenToken } from "../../../actors/accounts/sessions/listen_tokens.ts";
import {
  advance,
  CURSOR_TTL_MS,
  parsePlace,
  placeNow,
  placeText,
} from "../../../actors/delivery/listeners/place.ts";
import { LISTEN_MS, type Listeners } from "../../../actors/delivery/listeners/listeners.ts";
import { MAX_WAITING_OF_TENANT } from "../../../actors/delivery/listeners/waits.ts";
import { platformEvent } from "../../../actors/outbox/platform/platform_event.ts";
import { type Id, ulidFloor } from "../../../lib/ids.ts";
import { indexWrites } from "../../../lib/store/events/event_index.ts";
import { eventWrites } from "../../../lib/store/events/event_store.ts";
import { type Answer, type Api, type Json, refused, URL_OK, withApi, world } from "./support.ts";
import { within } from "../../support/within.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";

async function ready(api: Api) {
  const w = await world(api), { tenant, tenantKey: key } = w.p;
  for (const type of ["order.paid", "order.sent"]) {
    const body = { description: "", schema: true, example: {} };
    assert.ok(
      (await api.call("PUT", `/v1/tenants/${tenant}/event-types/${type}`, { key, body })).status < 300,
    );
  }
  const send = async (type: string, data: Json = {}): Promise<Json> => {
    const answer = await api.call("POST", `/v1/tenants/${tenant}/owners/order-1/events`, {
      key,
      body: `{"type":"${type}","data":${typeof data === "string" ? data : JSON.stringify(data)}}`,
    });
    assert.equal(answer.status, 201, answer.text);
    return answer.body.event;
  };
  const ask = (after?: string, events = "*", as = key): Promise<Answer> => {
    const query = new URLSearchParams({ events, ...after === undefined ? {} : { after } });
    return within("an answer", api.call("GET", `/v1/listen?${query}`, { key: as }));
  };
  const hear = async (after?: string, events?: string, as?: string): Promise<Json> => {
    const answer = await ask(after, events, as);
    assert.equal(answer.status, 200, answer.text);
    return answer.body;
  };
  return { ...w, tenant, key, send, ask, hear, listeners: api.services.listeners as Listeners };
}

/** Until it is disposed, the service's timers of a listener's length never fire. */
function withoutLongTimers() {
  const { after } = realTimers;
  realTimers.after = (ms, run) => after(ms, ms > LISTEN_MS / 2 ? () => {} : run);
  return { [Symbol.dispose]: () => void (realTimers.after = after) };
}

const idsOf = ({ requests }: Json): string[] => requests.map(({ headers }: Json) => headers["webhook-id"]);

Deno.test(
  "listen: each event comes as the request that an endpoint gets, with the very bytes (O3)",
  withApi(async (api) => {
    const { key, send, hear } = await ready(api);
    await send("order.paid");
    api.now += 1;
    const start = await hear();
    assert.deepEqual(start.requests, [], "it begins now");
    const sent = await send("order.paid", '{"amount":42.50,"name":"Zoë \\u0000 🙂"}');
    const heard = await hear(start.after), [request] = heard.requests;
    assert.deepEqual(idsOf(heard), [sent.id]);
    assert.equal(request.body, (await api.call("GET", `/v1/events/${sent.id}`, { key })).text);
    assert.match(request.body, /"amount":42\.50/);
    assert.deepEqual(Object.keys(request.headers).sort(), [
      "content-type",
      "user-agent",
      "webhook-id",
      "webhook-signature",
      "webhook-timestamp",
    ]);
    assert.equal(heard.signing_secret, start.signing_secret, "the secret stays");
    const { "webhook-id": id, "webhook-signature": signature } = request.headers;
    const now = String(Math.floor(api.now / 1_000));
    assert.equal(request.headers["webhook-timestamp"], now);
    const wanted = new Webhook(start.signing_secret).sign(id, new Date(api.now), request.body);
    assert.equal(signature, wanted);
  }),
);

Deno.test(
  "listen: a request that waits is answered once the event is committed, and each event comes once",
  withApi(async (api) => {
    const { send, hear } = await ready(api);
    let { after } = await hear();
    const got: string[] = [], sent: string[] = [];
    for (let i = 0; i < 3; i++) {
      const waiting = hear(after);
      sent.push((await send("order.paid")).id);
      const heard = await waiting;
      got.push(...idsOf(heard));
      after = heard.after;
    }
    for (let i = 0; i < 25; i++) sent.push((await send("order.paid")).id);
    while (got.length < sent.length) {
      const heard = await hear(after);
      got.push(...idsOf(heard));
      after = heard.after;
    }
    assert.deepEqual(got, sent);
  }),
);

Deno.test(
  "listen: an event that is committed after a newer one is not skipped",
  withApi(async (api) => {
    const { tenant, send, hear } = await ready(api);
    const { after } = await hear();
    api.now += 5;
    const late = platformEvent(api.services.ids.next("event"), {
      type: "webhook.test",
      tenant,
      partner: null,
      data: {},
    });
    api.now += 5_000;
    const newer = await send("order.paid"), first = await hear(after);
    assert.deepEqual(idsOf(first), [newer.id]);
    await api.services.committer.commit({
      checks: [],
      writes: [...eventWrites(late), ...indexWrites([late])],
    });
    const second = await hear(first.after);
    const marks = [first, second].map(({ requests }) => requests[0].headers["webhook-test"]);
    assert.deepEqual(marks, [undefined, "true"], "a test event says so, as at an endpoint");
    assert.deepEqual(idsOf(second), [late.id]);
  }),
);

Deno.test(
  "listen: it hears what an endpoint with these event types would, and tests",
  withApi(async (api) => {
    const { tenant, key, identityKey, send, hear, ask } = await ready(api);
    const { after } = await hear();
    const endpoint = await api.call("POST", `/v1/tenants/${tenant}/webhooks`, {
      key,
      body: { url: URL_OK, events: ["order.sent"] },
    });
    await send("order.paid");
    const sent = await send("order.sent");
    const tested = await api.call("POST", `/v1/webhooks/${endpoint.body.id}/test`, { key });
    assert.deepEqual(idsOf(await hear(after, "order.sent")), [sent.id, tested.body.event_id]);

    assert.equal(idsOf(await hear(after, "order.*")).length, 3, "a family has both, and the test");
    const slip = await ask(undefined, "order.payd");
    refused(slip, 400, "invalid_request", ["events.0"]);
    assert.match(slip.body.error.message, /the nearest is "order.paid"/);

    const { body: { identity } } = await api.call("POST", `/v1/tenants/${tenant}/identities`, {
      key,
      body: { display_name: "ada" },
    });
    const own = (await api.key({ level: "identity", identity_id: identity.id })).secret;
    const seen = await hear(after, "*", own);
    assert.deepEqual(seen.requests.map(({ body }: Json) => JSON.parse(body).identity_id), [identity.id]);
    assert.notEqual(seen.signing_secret, (await hear()).signing_secret, "another key, another secret");
    assert.equal((await hear(undefined, "*", identityKey)).requests.length, 0);
  }),
);

Deno.test(
  "F1: a tenant has only so many listeners, and a stop of the service answers them all",
  withApi(async (api) => {
    const { hear, ask, listeners } = await ready(api);
    const { after } = await hear(), waiting: Promise<Answer>[] = [];
    using _ = withoutLongTimers(); // only the stop can end a wait
    for (let i = 0; i <= MAX_WAITING_OF_TENANT; i++) waiting.push(ask(after));
    const first = await Promise.race(waiting);
    refused(first, 429, "rate_limited");
    assert.equal(first.headers.get("retry-after"), "5");
    listeners.stop();
    const answers = await within("all are answered", Promise.all(waiting));
    const statuses = answers.map(({ status }) => status).sort();
    assert.deepEqual(statuses, [...Array(MAX_WAITING_OF_TENANT).fill(200), 429]);
  }),
);

Deno.test("listen: a place names what is done for as long as an older event may still come", () => {
  const now = Date.UTC(2026, 9, 9), key = (at: number) => ulidFloor(at).slice(0, 25) + "A";
  const keys = Array.from({ length: 30 }, (_, i) => key(now - 30_000 + i * 1_000));
  const all = advance(placeNow(now - 40_000), keys, true, now);
  assert.deepEqual([...all.done], keys.filter((key) => key > ulidFloor(now - 20_000)));
  assert.deepEqual(parsePlace(placeText(all), now), all);
  const some = advance(placeNow(now - 40_000), keys.slice(0, 5), false, now);
  assert.deepEqual(some, { upTo: keys[4], done: new Set() }, "never past what is still to come");
  const many = Array.from({ length: 500 }, (_, i) => key(now - 500 + i));
  const crowded = advance(placeNow(now - 1_000), many, true, now);
  assert.deepEqual([crowded.upTo, crowded.done.size], [many[399], 100]);
  assert.throws(() => parsePlace("x", now), { code: "invalid_request" });
  assert.throws(() => parsePlace(placeText(placeNow(now)), now + CURSOR_TTL_MS + 1), {
    code: "cursor_expired",
  });
  assert.ok(LISTEN_MS < 30_000, "proxies cut off what is silent for 30 s");
});

Deno.test(
  "listen: a token of the portal reads one tenant's events, until it or the key behind it ends",
  withApi(async (api) => {
    const { tenant, p, q, hear, ask, send } = await ready(api);
    const maker = await api.key({ level: "partner", partner_id: p.id });
    const nobody = await ask(undefined, "*", maker.secret);
    refused(nobody, 400, "invalid_request", ["tenant_id"]);
    assert.match(nobody.body.error.fix, /--tenant/, "whoever types pylota listen reads it");
    const lookup = maker.secret.split("_")[2]!;
    const visitor = {
      key: maker.row,
      session: {
        lookup,
        portal: { link: api.services.ids.next("portalLink"), tenant_id: tenant, permissions: [] },
        created_at: api.now,
        expires_at: api.now + 1,
      },
    };
    const d = { ...api.services, pepper: api.services.config.keyPepper };
    const { token } = await createListenToken(d, tenant, visitor);
    const { after, signing_secret } = await hear(undefined, "*", token);
    const sent = await send("order.paid");
    assert.deepEqual(idsOf(await hear(after, "*", token)), [sent.id]);

    const another = await createListenToken(d, tenant, {
      ...visitor,
      session: { ...visitor.session, portal: null },
    });
    assert.equal(
      (await hear(undefined, "*", another.token)).signing_secret,
      signing_secret,
      "the next day's has its secret",
    );
    const elsewhere = await api.call("GET", `/v1/listen?tenant_id=${q.tenant}`, { key: token });
    refused(elsewhere, 404, "tenant_not_found");
    const writes = await api.call("POST", `/v1/tenants/${tenant}/webhooks`, {
      key: token,
      body: { url: URL_OK, events: ["*"] },
    });
    refused(writes, 403, "permission_denied");
    refused(
      await ask(after, "*", token.slice(0, -1) + (token.endsWith("A") ? "B" : "A")),
      401,
      "unauthenticated",
    );
    await assert.rejects(
      createListenToken(d, tenant, { ...visitor, key: { ...maker.row, permissions: ["webhooks:read"] } }),
      { code: "permission_denied" },
    );

    const { status } = await api.call("DELETE", `/v1/keys/${maker.row.id as Id<"key">}`, { key: p.key });
    assert.equal(status, 204);
    refused(await ask(after, "*", token), 401, "unauthenticated");
  }),
);
