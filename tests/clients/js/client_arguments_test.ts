/** Each argument of the JavaScript client and of its outbox has its effect or is refused. Only a slip that loses nothing warns. */
import assert from "node:assert/strict";
import { Outbox } from "../../../clients/js/durable_object.js";
import { Pylota, stringify } from "../../../clients/js/index.js";
import { clientCalls } from "../../../tools/clients/calls.ts";
import { type Json, withApi } from "../../routes/api/support.ts";
import { TENANT, TYPE, withRig } from "../../runtimes/workers/outbox/support/rig.ts";

const url = "http://127.0.0.1";
const OURS = { headers: { "request-id": "req_1" } };
const { signal } = new AbortController();

/** Makes each call twice. A case without a pattern must not warn. */
async function checkWarnings(cases: [call: () => unknown, warning?: RegExp][]): Promise<void> {
  const { warn } = console;
  try {
    for (const [call, warning] of cases) {
      const warnings: string[] = [];
      console.warn = (text: string) => warnings.push(text);
      await call();
      await call();
      assert.equal(warnings.length, warning ? 1 : 0, `${call} ${warnings}`);
      if (warning) assert.match(warnings[0]!, warning);
    }
  } finally {
    console.warn = warn;
  }
}

async function checkRefusals(cases: [call: () => unknown, message: RegExp][]): Promise<void> {
  for (const [call, message] of cases) {
    await assert.rejects(async () => await call(), { name: "TypeError", message }, String(call));
  }
}

Deno.test(
  "client: an argument without effect is refused, and an unusable limit gets one warning",
  withApi(async (api) => {
    const key = (await api.key()).secret,
      event = { tenant: "a", type: TYPE, data: 1 };
    const fetch = (target: string, init: RequestInit) => api.fetch(new Request(target, init));
    const client = (options: Json): Json => new Pylota(key, { url, fetch, ...options });
    const hooks = client({}),
      sendWith = (options: Json) => client(options).send("a", TYPE, 1);
    const warning = (version: string, bodyOf: (result: Json) => Json) => {
      const warnings = [{ path: `versions.${version}`, message: "is missing" }];
      return client({ fetch: () => Response.json(bodyOf({ event: {}, warnings }), OURS) });
    };
    await checkWarnings([
      [() => sendWith({ timeoutMs: "9000", totalMs: "10000", retries: "0", other: undefined })],
      [() => sendWith({ timeoutMs: 0 }), /timeoutMs must be .* uses 30000/],
      [() => sendWith({ totalMs: NaN }), /totalMs must be .* uses 60000/],
      [() => sendWith({ timeoutMs: 120_000 }), /totalMs ends a call after 60000 ms/],
      [() => sendWith({ retries: -1 }), /retries must be .* uses 0/],
      [() => sendWith({ retries: "many" }), /retries must be .* uses 4/],
      [() => sendWith({ url: `${url}?token=a` }), /ignores the user, password, query/],
      [() => warning("a", (one) => one).send("a", TYPE, 1), /accepted, but versions.a is missing/],
      [
        () => warning("b", (one) => ({ data: [one, one] })).sendBatch([event, event]),
        /but versions.b is missing/,
      ],
      [() => client({ fetch: {} }), /neither a function nor a service binding/],
      [() => hooks.send("a", TYPE, 1, { ...event, idempotencyKey: 7 })],
      [() => hooks.sendBatch(new Set([event]))],
      [() => hooks.portal("a", { expires_in_minutes: "30" })],
      [
        () => hooks.portalLinks.create("a", { mode: "read" }, { idempotencyKey: "k" }),
        /lacks its secret or url/,
      ],
      [() => Promise.all(["a"].map(hooks.tenants.get))],
      [() => Promise.all(["a"].map(hooks.webhooks.list))],
      [() => assert.equal(stringify(new Map([["\ud83d", "\ud83d"]])), '{"\ufffd":"\ufffd"}'), /surrogate/],
    ]);
    await checkRefusals([
      [() => sendWith({ timeout_ms: 1 }), /new Pylota\(\): "timeout_ms" .* Did you mean timeoutMs\?/],
      [() => sendWith({ maxRetries: 1 }), /"maxRetries" .* It takes url, timeoutMs, totalMs, retries/],
      [() => hooks.send("a", TYPE, 1, { tenant: "b" }), /send\(\): the option "tenant" contradicts/],
      [() => hooks.send("a", TYPE, 1, 1001), /send\(\): its options are not an object/],
      [() => hooks.send("a", TYPE, 1, {}, { idempotencyKey: "k" }), /send\(\): it takes 4 arguments/],
      [() => hooks.send("a", TYPE, 1, { idempotencyKey: { id: 1 } }), /idempotencyKey: .* not unique/],
      [() => hooks.send("a", TYPE, 1, { event_id: "a\ud83d" }), /event_id: it has half of a surrogate/],
      [() => hooks.send("a", TYPE, 1, { versions: { v1: "{}" } }), /versions.v1: it is JSON text/],
      [() => hooks.sendBatch(event), /not a list/],
      [() => hooks.sendBatch([event], { in_order: true }), /sendBatch\(\): it takes 1 argument\./],
      [() => hooks.portal("a", 5), /portal\(\): its options are not an object/],
      [() => hooks.portal("a", { expiresInMinutes: 2 }), /Did you mean expires_in_minutes\?/],
      [() => hooks.events.create(event, { idempotency_key: "k" }), /events.create\(\).* idempotencyKey\?/],
      [() => hooks.events.create(event, { signal }), /"signal" is not an option/],
      [() => hooks.events.create(event, signal), /not an object/],
      [() => hooks.tenants.get("a", { signal }), /tenants.get\(\): it takes 1 argument\./],
      [() => hooks.mail.domains.list("a", null, { limit: 1 }), /mail.domains.list\(\): it takes 2/],
      [() => hooks.tenants.list("limit=1"), /the query: it is of type String/],
      [() => hooks.tenants.list(new URLSearchParams("limit=1&limit=2")), /limit: it takes one value/],
      [() => hooks.webhooks.status(42), /the query: it is of type Number/],
      [() => hooks.events.list("a", { channel: 2 ** 53 }), /channel: .* not unique/],
      [() => (stringify as Json)({ a: 1 }, ["b"]), /stringify\(\): it takes 1 argument\./],
    ]);
  }, { unknownTypes: "register" }),
);

Deno.test("client: portal() sends every field of its route, and an event's getters are read", async () => {
  const bodies: unknown[] = [];
  const fetch = (_target: unknown, init?: RequestInit): Promise<Response> => {
    bodies.push(JSON.parse(init!.body as string));
    return Promise.resolve(Response.json({ data: [{}] }, OURS));
  };
  const hooks = new Pylota("pmk_test", { url, fetch });
  const schema: Json = (await clientCalls()).find(({ group }) => group === "portalLinks")!.body!
    .schema;
  const fields = Object.fromEntries(Object.keys(schema.properties).map((name) => [name, name]));
  class Paid {
    type = TYPE;
    data = 1;
    get owner(): string {
      return "order-1";
    }
  }
  await hooks.portal("a", fields);
  await hooks.portal("a", "read");
  await hooks.sendBatch([new Paid()]);
  assert.deepEqual(bodies, [fields, { mode: "read" }, {
    events: [{ type: TYPE, data: 1, owner: "order-1" }],
  }]);
});

Deno.test(
  "outbox: an argument without effect is refused, and an unusable limit gets one warning",
  withRig(async (rig) => {
    const outbox: Json = rig.outbox;
    const create = (options: Json) => new Outbox(rig.storage, "pmk_test", { url, ...options });
    await checkWarnings([
      [() => create({ timeoutMs: 120_000 })],
      [() => create({ timeoutMs: NaN }), /timeoutMs must be .* uses 15000/],
    ]);
    await checkRefusals([
      [() => create({ retries: 3 }), /new Outbox\(\): "retries" is not an option/],
      [() => outbox.emit(null, TYPE, 1, { tenant: TENANT }), /emit\(\): the option "tenant" contradicts/],
      [() => outbox.emit(TENANT, TYPE, 1, new Map([["owner", "a"]])), /emit\(\): .* not an object/],
      [() => outbox.parked({ owner: "a" }), /parked\(\): "owner" is not an option/],
      [() => outbox.retry("a", () => ({ data: 1 })), /retry\(\): .* not an object/],
      [() => outbox.retryAll("a"), /retryAll\(\): it takes 0 arguments/],
      [() => outbox.discard("a", "b"), /discard\(\): it takes 1 argument\./],
    ]);
  }),
);
