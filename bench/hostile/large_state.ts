/** The stalls of requests that are cheap alone, but not after a tenant has stored the most that it may. */
import { MAX_CUSTOM_TYPES } from "../../actors/event_types/custom_types.ts";
import { MAX_SCHEMA_BYTES } from "../../actors/event_types/documented.ts";
import type { Who } from "../../tests/routes/api/things.ts";
import { makeApi } from "../../tests/e2e/process/support/api.ts";
import { appendTo, ask, ownPath } from "../../tests/e2e/hostile/attacker.ts";
import type { World } from "../../tests/e2e/hostile/world.ts";

export interface LargeState {
  name: string;
  store(world: World): Promise<void>;
  /** By name. Each resolves to its response's status. */
  requests: Record<string, (world: World) => Promise<number>>;
}

const times = <T>(length: number, make: (i: number) => T): T[] => Array.from({ length }, (_, i) => make(i));
const named = (length: number, value: unknown): object =>
  Object.fromEntries(times(length, (i) => [`f${i.toString(36)}`, value]));
const longName = (end: string): string => `${"a.".repeat(120)}${end}`;

async function succeeding(status: Promise<number>): Promise<void> {
  if (await status >= 300) throw new Error(`Cannot prepare the measure: the response was ${await status}.`);
}

const register = (world: World, name: string, type: object): Promise<number> =>
  ask(world, "PUT", ownPath(world, `/event-types/${name}`), JSON.stringify(type));

async function putForAll(
  { victim }: World,
  path: string,
  body: object,
  key: Who = "platform",
): Promise<void> {
  const { status, text } = await makeApi(victim.port, victim.keys[key]!)("PUT", path, body);
  if (status >= 300) throw new Error(`Cannot prepare ${path}: ${status} ${text}`);
}

/** A host with little memory refuses some of the largest schemas. The statuses of the requests show which. */
function unlessForMemory(error: Error): void {
  if (!error.message.includes("MB of memory")) throw error;
}

function subscribe(world: World, events: string[], filter?: object): Promise<number> {
  const path = `/v1/webhooks/${world.victim.ids.webhook_id}`;
  return ask(world, "PATCH", path, JSON.stringify({ events, filter }));
}

const page = (world: World, path: string): Promise<number> =>
  ask(world, "GET", `/console/${world.attacker.tenant}${path}`, null, {
    authorization: "",
    cookie: world.victim.cookie,
  });

const FIELDS = 19_000, EXAMPLE = named(6_000, 1);
const LARGE_SCHEMAS: Record<string, object> = {
  wide: { properties: named(FIELDS, { type: "integer" }) },
  references: { properties: named(FIELDS - 1_000, { $ref: "#/$defs/a" }), $defs: { a: {} } },
  values: { default: times(MAX_SCHEMA_BYTES / 3 - 20, () => []) },
  markup: { description: "<".repeat(MAX_SCHEMA_BYTES - 20) },
  patterns: { properties: Object.fromEntries(times(9_000, (i) => [`p${i}`, { pattern: `^o_${i}$` }])) },
};
const LARGE_NAMES = Object.keys(LARGE_SCHEMAS);
const UNKNOWN_FIELDS = named(100, { $gte: 1 });

export const LARGE_STATES: LargeState[] = [
  {
    name: "3,000 long type names",
    async store(world) {
      for (let i = 0; i < MAX_CUSTOM_TYPES - 10; i++) {
        await Promise.all([
          succeeding(register(world, longName(`t${i}.x`), {})),
          putForAll(world, `/v1/event-types/${longName(`p${i}.x`)}`, {}, "own partner"),
          putForAll(world, `/v1/event-types/${longName(`a${i}.x`)}`, {}),
        ]);
      }
    },
    requests: {
      "200 wildcards that match none": (world) =>
        subscribe(world, times(200, (i) => `${"a.".repeat(60)}n${i}.*`)),
      "100 long wildcards and a filter": (world) =>
        subscribe(world, times(100, (i) => longName(`t${i}.*`)), { a: 1 }),
      "a batch of unknown types"(world) {
        const events = times(100, (i) => ({ type: longName(`n${i}`), data: 1 }));
        return ask(world, "POST", "/v1/events/batch", JSON.stringify({ events }));
      },
      "the console's list": (world) => page(world, "/event-types"),
      "the endpoint's form": (world) => page(world, "/endpoints/new"),
    },
  },
  {
    name: "types of 512 KiB",
    async store(world) {
      await putForAll(world, "/v1/branding", { name: "Shop" });
      for (const [name, schema] of Object.entries(LARGE_SCHEMAS)) {
        for (const end of ["", 1, 2, 3]) {
          await putForAll(world, `/v1/event-types/large.${name}${end}`, { schema, example: EXAMPLE })
            .catch(unlessForMemory);
        }
      }
      await succeeding(register(world, "large.any", {}));
      for (let i = 0; i < 5; i++) await succeeding(appendTo(world, "large.any", 1, named(45_000, {})));
    },
    requests: {
      ...Object.fromEntries(LARGE_NAMES.flatMap((name) => [
        [`register ${name}`, (world: World) => register(world, "own", { schema: LARGE_SCHEMAS[name] })],
        [`read ${name}`, (world: World) => ask(world, "GET", `/v1/event-types/large.${name}`)],
        [`the console's page of ${name}`, (world: World) => page(world, `/event-types/view/large.${name}`)],
        [`a filter for ${name}`, (world: World) => subscribe(world, [`large.${name}`], UNKNOWN_FIELDS)],
      ])),
      "a filter for large events": (world) => subscribe(world, ["large.any"], UNKNOWN_FIELDS),
      "a filter for all": (world) => subscribe(world, ["*"], UNKNOWN_FIELDS),
      "the API's list": (world) => ask(world, "GET", "/v1/event-types?limit=100"),
      "the console's list": (world) => page(world, "/event-types"),
      "the endpoint's form": (world) => page(world, "/endpoints/new"),
      "the customers' docs": (world) => ask(world, "GET", "/docs/event-types"),
      "a search of the docs": (world) => ask(world, "GET", "/docs/search?q=large+field"),
    },
  },
];
