/** Endpoints subscribe to names and wildcards of every form, and get exactly those events. */
import assert from "node:assert/strict";
import { makeTelemetry } from "../../../lib/runtime/telemetry.ts";
import { HASH_KEY } from "../../support/isolate.ts";
import { AWKWARD_NAMES, LONGEST_NAME, REAL_NAMES } from "../../support/type_names.ts";
import { world as runningWorld } from "../../support/world.ts";
import {
  type Api,
  callsOf,
  type Json,
  refused,
  serve,
  URL_OK,
  withApi,
  world,
} from "../../routes/api/support.ts";

const NAMES = [...REAL_NAMES, ...AWKWARD_NAMES];

Deno.test("type names: registered, subscribed to and sent, each arrives with its type and can be found by it", () =>
  runningWorld(async (w) => {
    const { log, metrics } = makeTelemetry({ level: "error", now: w.now, write: () => {} });
    const served = serve(w.first.system, { hashKey: HASH_KEY, keyPepper: new Uint8Array(32), log, metrics });
    const api = callsOf({ ...served, kv: w.store }), { secret: key } = await api.key();
    const call = async (method: string, path: string, body?: unknown): Promise<Json> => {
      const answer = await w.done(api.call(method, path, { key, body }));
      assert.ok(answer.status < 300, `${path}: ${answer.text}`);
      return answer.body;
    };
    const { id: tenant } = await w.tenant(), all = [...NAMES, "orders", "Orders/create", "orders.create"];
    for (const name of all) await call("PUT", `/v1/event-types/${encodeURIComponent(name)}`, {});
    const table: [events: string[], receives: string[]][] = [
      [NAMES, NAMES],
      [["orders/*"], ["orders/create"]],
      [["jira:*", "PAYMENT.CAPTURE.*"], ["jira:issue_created", "PAYMENT.CAPTURE.COMPLETED"]],
      [["ORDER_*", "invoice.payment-*"], ["ORDER_PAID", "invoice.payment-failed"]],
    ];
    const urlOf = (i: number): string => `https://hooks.example.com/${i}`, ids: string[] = [];
    for (const [i, [events]] of table.entries()) {
      ids.push((await call("POST", `/v1/tenants/${tenant}/webhooks`, { url: urlOf(i), events })).id);
    }
    for (const type of all) await call("POST", "/v1/events", { tenant, type, data: {} });
    await w.advance(1_000);
    for (const [i, [, receives]] of table.entries()) {
      assert.deepEqual(
        w.net.to(urlOf(i)).map(({ body }) => JSON.parse(body).type).sort(),
        receives.toSorted(),
      );
    }
    for (const [asked, found] of [[LONGEST_NAME, LONGEST_NAME], ["orders/*", "orders/create"]] as const) {
      const events = await call("GET", `/v1/tenants/${tenant}/events?type=${asked}`);
      const attempts = await call("GET", `/v1/webhooks/${ids[0]}/deliveries?event_type=${asked}`);
      assert.deepEqual(events.data.map(({ type }: Json) => type), [found]);
      assert.deepEqual(attempts.data.map(({ event_type }: Json) => event_type), [found]);
    }
    await call("POST", `/v1/webhooks/${ids[0]}/test`, { type: "push" });
    const { type, data } = JSON.parse(w.net.to(urlOf(0)).at(-1)!.body);
    assert.deepEqual([type, data], ["push", {}], "a type without an example is tested with empty data");
  }));

/** Creates an endpoint. @returns the message of the refusal, or null */
async function subscribe(
  api: Api,
  key: string,
  events: string[],
  path = "/v1/webhooks",
): Promise<string | null> {
  const answer = await api.call("POST", path, { key, body: { url: URL_OK, events } });
  if (answer.status === 201) return null;
  refused(answer, 400, "invalid_request");
  return answer.body.error.message;
}

Deno.test(
  "subscriptions: a wrong name or wildcard is refused with the rule, or with the nearest name",
  withApi(async (api) => {
    const { platform, lone } = await world(api), own = `/v1/tenants/${lone}/webhooks`;
    const twin = LONGEST_NAME.slice(0, -9) + "-the-twin";
    for (const name of [...REAL_NAMES, "order.pair", "Order.Paid", LONGEST_NAME, twin]) {
      await api.call("PUT", `/v1/event-types/${name}`, { key: platform, body: {} });
    }
    const table: [name: string, path: string, message: string][] = [
      ["order.paid", own, 'the nearest is "Order.Paid"'],
      ["payment.capture.completed", "/v1/webhooks", 'the nearest is "PAYMENT.CAPTURE.COMPLETED"'],
      ["WEBHOOK.DISABLED", "/v1/webhooks", 'the nearest is "webhook.disabled"'],
      ["Orders/*", "/v1/webhooks", 'the nearest is "orders/*"'],
      ["orders.*", own, 'the nearest is "orders/*"'],
      [twin.slice(0, -1), own, `the nearest is "${twin}"`],
      ["push*", own, "after one of . / : _ -"],
      ["orders/*/x", "/v1/webhooks", "after one of . / : _ -"],
      ["order paid", "/v1/webhooks", "A name must be letters"],
    ];
    for (const [name, path, wanted] of table) {
      const message = await subscribe(api, platform, [name], path);
      assert.ok(message?.includes(wanted), `${name}: ${message}`);
    }
    const tooMany = Array.from({ length: 200 }, (_, i) => `${i}`.padEnd(256, "x"));
    assert.match((await subscribe(api, platform, tooMany))!, /at most 25600 characters in all/);
  }),
);

Deno.test(
  "subscriptions: a name that resembles a built-in one is accepted once the scope or one of its tenants has it",
  withApi(async (api) => {
    const { platform, p, q } = await world(api), events = ["message.send", "members.*"];
    assert.match((await subscribe(api, platform, events))!, /the nearest is "message.sent"/);
    for (const name of ["message.send", "members.added"]) {
      await api.call("PUT", `/v1/tenants/${p.tenant}/event-types/${name}`, { key: p.key, body: {} });
    }
    assert.equal(await subscribe(api, p.key, events, `/v1/tenants/${p.tenant}/webhooks`), null);
    assert.equal(await subscribe(api, p.key, events), null);
    assert.equal(await subscribe(api, platform, events), null);
    assert.notEqual(await subscribe(api, q.key, events), null, "another partner's types do not count");
  }),
);

Deno.test(
  "subscriptions: where types are registered on first use, a tenant subscribes before the first event",
  withApi(async (api) => {
    const { loneKey, lone } = await world(api), own = `/v1/tenants/${lone}/webhooks`;
    const events = ["orders/create", "jira:*", "message.send"];
    assert.notEqual(await subscribe(api, loneKey, events, own), null);
    Object.assign(api.services.eventTypes, { registersUnknown: () => Promise.resolve(true) });
    assert.equal(await subscribe(api, loneKey, events, own), null);
    assert.match((await subscribe(api, loneKey, ["endpoint.failng"], own))!, /"endpoint.failing"/);
  }),
);

Deno.test(
  "an endpoint and a recovery take a wildcard that ends in a slash",
  withApi(async (api) => {
    const { platform: key } = await world(api);
    await api.call("PUT", "/v1/event-types/orders/create", { key, body: {} });
    const create = (events: string[]) =>
      api.call("POST", "/v1/webhooks", { key, body: { url: URL_OK, events } });
    const { id } = (await create(["Order.*", "orders/create"])).body;
    const recover = () =>
      api.call("POST", `/v1/webhooks/${id}/recoveries`, { key, body: { types: ["orders/*"] } });
    assert.equal((await create(["orders/*"])).status, 201);
    assert.deepEqual((await recover()).body.types, ["orders/*"]);
  }),
);
