/** Request bodies that are made to be slow to read or to check. */
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { seeded } from "../../../support/manual_time.ts";
import { type Answer, type Api, world } from "../../api/support.ts";
import { sized } from "../../../support/sizes.ts";

/** Both sizes exceed the largest event, and the full one is the largest request. */
const BODY_CHARS = sized(540_000, 1_048_576);

const fill = (part: string, chars: number) => part.repeat(Math.floor(chars / part.length));
const listOf = (part: string) => `[${fill(`${part},`, BODY_CHARS - 200)}${part}]`;
const numbered = (member: (name: string) => string) => {
  let text = "";
  for (let i = 0; text.length < BODY_CHARS - 200; i++) text += `${member(i.toString(36))},`;
  return text.slice(0, -1);
};
const event = (data: string, type = "any.thing") => `{"type":"${type}","data":${data}}`;

/** One request. Each is refused: as too dear, as too large or for its fields. */
export interface CostlyBody {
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
const random = seeded(1);
/** Each text matches: a mismatch would end the check, on a fast machine within its deadline. */
const matchingText = () =>
  Array.from({ length: 7_700 }, () => random() < 0.5 ? "a" : "b").join("") + "a".repeat(301);

export const COSTLY_BODIES: CostlyBody[] = [
  { name: "empty lists in a list", body: event(listOf("[]")) },
  { name: "objects, each with a key of its own", body: event(`[${numbered((name) => `{"${name}":0}`)}]`) },
  { name: "one object of very many keys", body: event(`{${numbered((name) => `"${name}":0`)}}`) },
  { name: "spaces", body: event(`[${" ".repeat(BODY_CHARS - 100)}1]`) },
  { name: "a list of what is no event", batch: true, body: `{"events":${listOf("{}")}}` },
  { name: "unknown fields", body: `{${numbered((name) => `"${name}":0`)}}` },
  {
    name: "a pattern with a large count, for a hundred texts",
    schema: { pattern: "[ab]*a[ab]{300}$" },
    batch: true,
    body: JSON.stringify({
      events: Array.from({ length: 100 }, () => ({ type: "slow.type", data: matchingText() })),
    }),
  },
  {
    name: "choices in choices",
    schema: { $defs: nested, $ref: "#/$defs/d0" },
    body: event("1", "slow.type"),
  },
  {
    name: "a large value compared very often",
    schema: { allOf: Array.from({ length: 1_500 }, () => ({ uniqueItems: true })) },
    // No item twice: the first few errors would end the check, on a fast machine within its deadline.
    body: event(JSON.stringify(Array.from({ length: 16_000 }, (_, i) => [i, 2, 3])), "slow.type"),
  },
];

/** Registers the types that a body needs. @returns what sends it once */
export async function senderOf(
  api: Api,
  { schema, body, batch }: CostlyBody,
): Promise<() => Promise<Answer>> {
  const { lone: tenant, loneKey: key } = await world(api);
  const type = { description: "", schema: schema ?? {}, example: null, created_at: 0, updated_at: 0 };
  for (const name of ["any.thing", "slow.type"]) {
    await api.kv.set(eventKeys.eventType(tenant, name), { name, ...type });
  }
  return () =>
    api.call("POST", `/v1/tenants/${tenant}/owners/k/events${batch ? "/batch" : ""}`, { key, body });
}
