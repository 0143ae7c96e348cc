/** L1 at the API: nothing that a caller sends holds the event loop. What is too dear is refused, and by name. */
import assert from "node:assert/strict";
import { eventTypeRoutes } from "../../../routes/api/event_types.ts";
import { ownerRoutes } from "../../../routes/api/owners.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { longestStall, MAX_STALL_MS } from "../../support/stall.ts";
import { type Answer, withApi, world } from "../support.ts";

const CALLERS = 4;
const MEGABYTE = 1_048_576;

const fill = (part: string, chars: number) => part.repeat(Math.floor(chars / part.length));
const listOf = (part: string) => `[${fill(`${part},`, MEGABYTE - 200)}${part}]`;
const numbered = (member: (name: string) => string) => {
  let text = "";
  for (let i = 0; text.length < MEGABYTE - 200; i++) text += `${member(i.toString(36))},`;
  return text.slice(0, -1);
};
const event = (data: string, type = "any.thing") => `{"type":"${type}","data":${data}}`;

/** One request. Each is refused: as too dear, as too large or for its fields. */
interface Attack {
  name: string;
  /** Registered as `slow.type` by the release before, which took it at any price. */
  schema?: unknown;
  body: string;
  batch?: boolean;
}

const nested: Record<string, unknown> = { z: { type: "string" } };
for (let i = 0; i < 40; i++) {
  const next = { $ref: i === 39 ? "#/$defs/z" : `#/$defs/d${i + 1}` };
  nested[`d${i}`] = { anyOf: [next, next] };
}
const batch = (data: string) =>
  JSON.stringify({ events: Array.from({ length: 100 }, () => ({ type: "slow.type", data })) });

const ATTACKS: Attack[] = [
  { name: "empty lists in a list", body: event(listOf("[]")) },
  { name: "objects, each with a key of its own", body: event(`[${numbered((name) => `{"${name}":0}`)}]`) },
  { name: "one object of very many keys", body: event(`{${numbered((name) => `"${name}":0`)}}`) },
  { name: "spaces", body: event(`[${" ".repeat(MEGABYTE - 100)}1]`) },
  { name: "a list of what is no event", batch: true, body: `{"events":${listOf("{}")}}` },
  { name: "unknown fields", body: `{${numbered((name) => `"${name}":0`)}}` },
  {
    name: "a pattern with a large count, for a hundred texts",
    schema: { pattern: "[ab]*a[ab]{300}$" },
    batch: true,
    body: batch(
      Array.from({ length: 8_000 }, (_, i) => "ab"[Math.imul(i ^ i >> 3, 0x9e3779b1) >>> 31]).join("") + "c",
    ),
  },
  {
    name: "choices in choices",
    schema: { $defs: nested, $ref: "#/$defs/d0" },
    body: event("1", "slow.type"),
  },
  {
    name: "a large value compared very often",
    schema: { allOf: Array.from({ length: 1_500 }, () => ({ uniqueItems: true })) },
    body: event(`[${fill("[1,2,3],", 200_000)}1]`, "slow.type"),
  },
];

for (const { name, schema, body, batch } of ATTACKS) {
  Deno.test(
    `L1: callers at once do not hold the event loop: ${name}`,
    withApi(async (api) => {
      const { lone: tenant, loneKey: key } = await world(api);
      const type = { description: "", schema: schema ?? {}, example: null, created_at: 0, updated_at: 0 };
      for (const name of ["any.thing", "slow.type"]) {
        await api.kv.set(eventKeys.eventType(tenant, name), { name, ...type });
      }
      const path = `/v1/tenants/${tenant}/owners/k/events${batch ? "/batch" : ""}`;
      const answers: Answer[] = [];
      const stallMs = await longestStall(async () => {
        const send = () => api.call("POST", path, { key, body });
        answers.push(...await Promise.all(Array.from({ length: CALLERS }, send)));
      });
      assert.ok(stallMs <= MAX_STALL_MS, `the event loop stood still for ${stallMs} ms`);
      for (const { status, text } of answers) assert.equal(status, 400, text);
      for await (const _ of api.kv.list({ prefix: ["ev"] })) assert.fail("an event was stored");
    }, { extra: [...ownerRoutes, ...eventTypeRoutes] }),
  );
}

Deno.test(
  "L1: callers at once who each send a thousand events of a kilobyte do not hold the event loop",
  withApi(async (api) => {
    const { lone: tenant, loneKey: key } = await world(api);
    const schema = {
      type: "object",
      properties: { n: { type: "number" }, text: { type: "string", maxLength: 2_000 } },
    };
    const type = await api.call("PUT", `/v1/tenants/${tenant}/event-types/order.paid`, {
      key,
      body: { schema, example: {} },
    });
    assert.equal(type.status, 201, type.text);
    const text = "x".repeat(900);
    const events = Array.from(
      { length: 1_000 },
      (_, n) => ({ type: "order.paid", owner: `o${n % 300}`, data: { n, text } }),
    );
    const body = JSON.stringify({ events }), answers: Answer[] = [];
    const stallMs = await longestStall(async () => {
      api.now += MINUTE_MS; // each try has the tenant's whole allowance
      const send = () => api.call("POST", "/v1/events/batch", { key, body });
      answers.push(...await Promise.all(Array.from({ length: CALLERS }, send)));
    });
    assert.ok(stallMs <= MAX_STALL_MS, `the event loop stood still for ${stallMs} ms`);
    for (const { text } of answers) assert.ok(!text.includes("error"), text.slice(0, 500));
  }),
);
