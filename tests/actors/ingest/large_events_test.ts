/** Large events on each way in: ordinary ones start no watchdog, and all are checked as small ones are. */
import assert from "node:assert/strict";
import { makeRelayedEvents } from "../../../actors/ingest/relayed_events.ts";
import { checkData } from "../../../actors/event_types/check_data.ts";
import { ordersText } from "../../../bench/standard/order.ts";
import { UnparsedJson } from "../../../lib/json/reader/payloads.ts";
import { makeBudgets } from "../../../lib/runtime/budget.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { limiterOf } from "../../../routes/app.ts";
import { type Json, withApi, world } from "../../routes/api/support.ts";
import { compiled } from "../../lib/json_schema/support.ts";
import { events } from "../../support/rows.ts";

const ORDERS = ordersText(1, 40);

/** Describes every field, with a pattern for each id. */
function schemaOf(value: Json, name: string = ""): Json {
  if (Array.isArray(value)) return { type: "array", items: schemaOf(value[0]) };
  if (typeof value !== "object") {
    return { type: typeof value, ...name.endsWith("id") && { pattern: "^[\\w-]+$" } };
  }
  const properties = Object.fromEntries(Object.keys(value).map((key) => [key, schemaOf(value[key], key)]));
  return { type: "object", properties, required: Object.keys(value), additionalProperties: false };
}

/** The position of `/api/v1` among the ways in. */
const SVIX_WAY = 5;

interface Outcome {
  /** By way in. Null: it accepted the event. */
  refusals: (string | null)[];
  watchdogs: number;
  stored: string[];
}

async function sendEachWay(schema: Json, data: string): Promise<Outcome> {
  const outcome: Outcome = { refusals: [], watchdogs: 0, stored: [] };
  const budgetOf = makeBudgets({
    timers: realTimers,
    clock: () => 0,
    cpu: { processorTime: () => 0, runWithin: (_ms, work) => (outcome.watchdogs++, work()) },
  });
  await withApi(async (api) => {
    const { platform: key, lone: tenant } = await world(api);
    assert.equal((await api.call("PUT", "/v1/event-types/a.b", { key, body: { schema } })).status, 201);
    outcome.watchdogs = 0;
    const own = `{"type":"a.b","data":${data}}`, event = `{"tenant":"${tenant}",${own.slice(1)}`;
    const requests = {
      "/v1/events": event,
      "/v1/events/batch": `{"events":[${event}]}`,
      "/v1/relay/events": `{"after":null,"events":[${event}]}`,
      [`/v1/tenants/${tenant}/owners/o/events`]: own,
      [`/v1/tenants/${tenant}/owners/o/events/batch`]: `{"events":[${own}]}`,
      [`/api/v1/app/${tenant}/msg`]: `{"eventType":"a.b","payload":${data}}`,
    };
    for (const [path, body] of Object.entries(requests)) {
      const response = await api.call("POST", path, { key, body, headers: { "idempotency-key": path } });
      outcome.refusals.push(response.status >= 300 || response.body.data?.[0].error ? response.text : null);
    }
    const [refusal] = await makeRelayedEvents(api.services, limiterOf(api.services))([event]);
    outcome.refusals.push(refusal?.message ?? null);
    outcome.stored = (await events(api.kv)).map(({ row }) =>
      new TextDecoder().decode(row.body as Uint8Array)
    );
  }, { budgetOf, svixApi: true })();
  return outcome;
}

const FULL_SCHEMA = schemaOf(JSON.parse(ORDERS));

Deno.test("an ordinary event of 40 KB starts no watchdog on any way in, and is stored as written (O3)", async () => {
  for (const schema of [{ type: "object" }, FULL_SCHEMA, { anyOf: [FULL_SCHEMA, false] }]) {
    const { refusals, watchdogs, stored } = await sendEachWay(schema, ORDERS);
    assert.deepEqual([refusals, watchdogs], [Array(7).fill(null), 0]);
    assert.deepEqual(stored.map((body) => body.endsWith(`"data":${ORDERS}}`)), Array(7).fill(true));
  }
});

Deno.test("an ordinary large payload is checked in one piece of work, without being parsed", async () => {
  let pieces = 0;
  await checkData(compiled(FULL_SCHEMA), new UnparsedJson(ORDERS, []), "data", {
    run: async (_worstMs, work) => (pieces++, work()),
  }, () => assert.fail("too slow"));
  assert.equal(pieces, 1);
});

Deno.test("L1: a schema that takes many steps for each character is checked under a watchdog", async () => {
  const schema = { $defs: { all: FULL_SCHEMA }, allOf: Array(10).fill({ $ref: "#/$defs/all" }) };
  const { refusals, watchdogs } = await sendEachWay(schema, ORDERS);
  assert.deepEqual([refusals, watchdogs], [Array(7).fill(null), 7]);
});

const REFUSED: [reason: string, schema: Json, lastMember: string, message: RegExp][] = [
  ["a duplicate key", {}, '"n":2', /same key twice/],
  ["a lone surrogate", {}, '"z":"\\ud800"', /lone surrogate/],
  ["deep nesting", {}, `"z":${"[".repeat(64)}${"]".repeat(64)}`, /deeper than 64/],
  ["the wrong kind of data", { type: "array" }, '"z":1', /must be of type array/],
  ["an unknown field", FULL_SCHEMA, '"z":1', /is not allowed/],
  ["too many fields", { maxProperties: 3 }, '"z":1', /at most 3 properties/],
  ["an unevaluated field", { type: "object", unevaluatedProperties: false }, '"z":1', /is not allowed/],
];

for (const [reason, schema, lastMember, message] of REFUSED) {
  // Svix's API passes on as text what only our rules for JSON refuse.
  const isOpaque = Object.keys(schema).length === 0;
  Deno.test(`a large event with ${reason} is refused on every way in${isOpaque ? " but Svix's" : ""}`, async () => {
    const { refusals, stored } = await sendEachWay(schema, `${ORDERS.slice(0, -1)},${lastMember}}`);
    if (isOpaque) assert.deepEqual(refusals.splice(SVIX_WAY, 1), [null]);
    for (const refusal of refusals) assert.match(refusal ?? "accepted", message);
    assert.equal(stored.length, isOpaque ? 1 : 0);
  });
}
