/** What was sent and what came back: what is kept, how often, and how long. */
import assert from "node:assert/strict";
import { updateTenant } from "../../../../../actors/accounts/tenants/tenancy.ts";
import { KEPT_BODY_BYTES } from "../../../../../actors/delivery/model/exchange.ts";
import { requestErasure, runDueRequests } from "../../../../../actors/mail/erasure/requests.ts";
import { createIdentity } from "../../../../../actors/mail/mailbox/identity.ts";
import { receiveMessage } from "../../../../../actors/mail/mailbox/receive.ts";
import { retain } from "../../../../../actors/delivery/retention/retain.ts";
import type { EndpointId, IdentityId } from "../../../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../../../lib/limits.ts";
import type { DialResult } from "../../../../../lib/runtime/ports.ts";
import { attemptKeys } from "../../../../../lib/store/rows/attempts.ts";
import type { OwnerRef } from "../../../../../lib/store/rows/owners.ts";
import type { TenantRow } from "../../../../../lib/store/rows/tenants.ts";
import { mail, type MessageId } from "../../../mail/support.ts";
import { refused } from "../../../../support/network.ts";
import { attempts } from "../../../../support/rows.ts";
import { type World, world } from "../../../../support/world.ts";

const URL = "https://hooks.example.com/in";

const answer = (body: string | Uint8Array<ArrayBuffer>, status = 500): DialResult => ({
  kind: "response",
  status,
  retryAfter: null,
  body: typeof body === "string" ? new TextEncoder().encode(body) : body,
  headers: { "content-type": "text/plain", date: String(Math.random()) },
  steps: { connect_ms: 3, tls_ms: 9, first_byte_ms: 40 },
});

/** A world with a tenant and its endpoint, which answers with `body` from then on. */
const failing = (
  test: (w: World, s: { tenant: TenantRow; id: EndpointId }) => Promise<void>,
  first: DialResult = answer("no such relation"),
) =>
() =>
  world(async (w) => {
    const tenant = await w.tenant();
    const { id } = await w.endpoint(tenant, URL, { headers: { "x-token": "hunter2" } });
    w.net.at(URL, first);
    await test(w, { tenant, id });
  });

/** How many exchanges are stored of an endpoint. */
const stored = async (w: World, id: EndpointId): Promise<number> =>
  (await Array.fromAsync(w.store.list({ prefix: attemptKeys.exchangesOf(id) }))).length;

async function send(w: World, tenant: TenantRow, count = 1): Promise<void> {
  await w.append(tenant, count);
  await w.settle();
}

const exchangeOf = async (w: World, id: EndpointId, nth = -1) => {
  const row = (await attempts(w, id)).at(nth)!;
  return { row, exchange: await w.done(w.first.system.exchanges.of(id, row)) };
};

Deno.test(
  "exchange: a failed attempt keeps the URL, the headers without secrets, the answer and the timing",
  failing(async (w, { tenant, id }) => {
    await send(w, tenant);
    await w.first.system.directory.refresh();
    const { row, exchange } = await exchangeOf(w, id), [sent] = w.net.to(URL);
    assert.deepEqual({ ...exchange, answer: exchange!.answer!.body }, {
      url: URL,
      request: {
        headers: { ...sent!.headers, "x-token": "***", "webhook-signature": "***" },
      },
      answer: "no such relation",
      timing: { lookup_ms: 0, connect_ms: 3, tls_ms: 9, first_byte_ms: 40 },
      address: "93.184.216.34",
      same: { count: 1, since: row.created_at },
    });
    assert.equal(exchange!.answer!.headers["content-type"], "text/plain");
    assert.deepEqual(await w.done(w.first.system.exchanges.latest(id)), exchange);
  }),
);

Deno.test(
  "exchange: an answer that repeats the request's secrets is kept without them, also where it is cut",
  failing(async (w, { tenant }) => {
    const token = "eyJhbGciOiJIUzI1NiJ9.c2VjcmV0", url = "https://echo.example.com/in";
    const { id } = await w.endpoint(tenant, url, { headers: { authorization: `Bearer ${token}` } });
    w.net.at(url, ({ headers }) => {
      const text = `KeyError ${headers["webhook-signature"]} Authorization: ${headers["authorization"]} `;
      const cut = text + ".".repeat(KEPT_BODY_BYTES - text.length - 12) + token;
      return { ...answer(cut), headers: { "x-seen": headers["authorization"]! } } as DialResult;
    });
    await send(w, tenant);
    const { headers, body } = (await exchangeOf(w, id)).exchange!.answer!;
    assert.match(body, /^KeyError \*\*\* Authorization: Bearer \*\*\* \.+\*\*\*$/);
    assert.deepEqual(headers, { "x-seen": "Bearer ***" });
  }),
);

Deno.test(
  "exchange: it is sealed at rest, and in no log",
  failing(async (w, { tenant, id }) => {
    await send(w, tenant);
    assert.equal(await stored(w, id), 1);
    for await (const { key, value } of w.store.list({ prefix: [] })) {
      const text = Deno.inspect(value, { strAbbreviateSize: Infinity, iterableLimit: Infinity, depth: 9 });
      assert.ok(!text.includes("no such relation"), key.join(" "));
    }
    assert.ok(!JSON.stringify(w.first.lines).includes("no such relation"));
  }),
);

Deno.test(
  "exchange: an answer like the one before is counted and not stored again, until a success",
  failing(async (w, { tenant, id }) => {
    await send(w, tenant, 3);
    await w.advance(MINUTE_MS);
    const all = await attempts(w, id);
    assert.ok(all.length > 3);
    assert.equal(await stored(w, id), 1);
    const { row, exchange } = await exchangeOf(w, id);
    assert.deepEqual(exchange!.same, { count: all.length, since: all[0]!.created_at });
    assert.equal(exchange!.request.headers["webhook-id"], row.event_id);
    assert.equal(exchange!.request.headers["webhook-timestamp"], String(Math.floor(row.created_at / 1_000)));

    w.net.at(URL, 200);
    await send(w, tenant);
    w.time.now++; // so that the next attempt is the last one
    w.net.at(URL, answer("no such relation"));
    await send(w, tenant);
    assert.equal((await exchangeOf(w, id)).exchange!.same!.count, 1);
    assert.equal(await stored(w, id), 1);
  }),
);

Deno.test(
  "exchange: two ways to fail by turns are two answers",
  failing(async (w, { tenant, id }) => {
    w.net.at(URL, (_, nth) => nth % 2 === 0 ? refused : answer("no such relation"));
    for (let i = 0; i < 6; i++) {
      await send(w, tenant);
      w.time.now++;
    }
    assert.equal(await stored(w, id), 2);
    assert.equal((await exchangeOf(w, id)).exchange!.answer, null);
    assert.equal((await exchangeOf(w, id, -2)).exchange!.same!.count, 3);
  }),
);

Deno.test(
  "exchange: a success keeps nothing, and neither does a fault of ours (D4)",
  failing(async (w, { tenant, id }) => {
    w.net.at(URL, (_, nth) => nth === 1 ? { kind: "failed", error: "connect", detail: "EMFILE" } : 200);
    await send(w, tenant);
    await w.advance(MINUTE_MS);
    const [row, ...more] = await attempts(w, id);
    assert.deepEqual([row!.status, row!.exchange, more], ["succeeded", undefined, []]);
    assert.equal(await stored(w, id), 0);
  }),
);

Deno.test(
  "exchange: a test keeps it also when it succeeds",
  failing(async (w, { id }) => {
    const { row } = await w.done(w.first.system.deliveries.test(id));
    const exchange = await w.done(w.first.system.exchanges.of(id, row));
    assert.deepEqual([exchange!.answer!.status, exchange!.answer!.body, exchange!.same], [
      200,
      "thank you",
      null,
    ]);
  }, answer("thank you", 200)),
);

Deno.test(
  "exchange: a tenant's policy turns it off, and on again within a minute",
  failing(async (w, { tenant, id }) => {
    const keepAnswers = (keep_answers: boolean) =>
      w.done(updateTenant(w.first.system, tenant.id, { policy: { keep_answers } }, null));
    await keepAnswers(false);
    await send(w, tenant);
    await w.done(w.first.system.deliveries.test(id));
    assert.equal(await stored(w, id), 0);
    assert.equal((await exchangeOf(w, id)).exchange, null);
    await keepAnswers(true);
    await w.advance(MINUTE_MS);
    await send(w, tenant);
    assert.equal((await exchangeOf(w, id)).exchange!.answer!.body, "no such relation");
  }),
);

Deno.test("exchange: whatever bytes come, 2 KB of text are kept without control characters", async () => {
  const cases: [reason: string, body: Uint8Array<ArrayBuffer>, kept: string][] = [
    ["no text", Uint8Array.of(0xff, 0x41, 0x00, 0x1b, 0x42), "\ufffdAB"],
    ["a letter that is cut", new TextEncoder().encode("a" + "ü".repeat(4_000)), "a" + "ü".repeat(1_023)],
  ];
  for (const [reason, body, kept] of cases) {
    await failing(async (w, { tenant, id }) => {
      await send(w, tenant);
      const { exchange } = await exchangeOf(w, id);
      assert.equal(exchange!.answer!.body, kept, reason);
      assert.ok(new TextEncoder().encode(exchange!.answer!.body).length <= KEPT_BODY_BYTES);
    }, answer(body))();
  }
});

Deno.test(
  "exchange: it leaves with its event, also when the tenant keeps events for less time than before",
  failing(async (w, { tenant, id }) => {
    await send(w, tenant);
    const isThere = async () => (await w.store.get(first)).value !== null;
    const first = attemptKeys.exchange(id, (await exchangeOf(w, id)).row.exchange!.id!);
    w.net.at(URL, 200);
    await w.jump(3 * DAY_MS + HOUR_MS);
    await w.done(retain(w.first.system));
    assert.ok(await isThere());
    await w.done(
      updateTenant(w.first.system, tenant.id, { policy: { retention: { events_days: 1 } } }, null),
    );
    await w.done(retain(w.first.system));
    assert.ok(!await isThere());
  }),
);

Deno.test(
  "exchange: an erasure takes the answers to the events of the identity, also one that comes late",
  failing(async (w, { tenant, id }) => {
    const { system } = w.first;
    const owner = { kind: "mailbox", tenant: tenant.id, id: w.first.ids.next("identity") } as OwnerRef;
    await w.done(system.owners.run(owner, (tx) => createIdentity(tx, { display_name: "Noor" })));
    w.net.at(URL, ({ body }) => answer(body));
    const receive = () => system.owners.run(owner, (tx) => receiveMessage(tx, mail({ text: "canary" })));
    await w.done(receive());
    assert.ok(await stored(w, id) > 0);

    const late = Promise.withResolvers<DialResult>();
    w.net.at(URL, () => late.promise);
    const { state: message } = await w.done(receive());
    const request = { identity_id: owner.id as IdentityId, scope: "message", reason: "wish" } as const;
    await w.done(requestErasure(system, tenant, { ...request, message_id: message.id as MessageId }, null));
    await w.done(runDueRequests({ ...system, stopping: () => false }));
    assert.equal(await stored(w, id), 0);
    late.resolve(answer("canary"));
    await w.settle();
    assert.equal(await stored(w, id), 0);
  }),
);
