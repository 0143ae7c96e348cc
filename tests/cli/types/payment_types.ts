/** Event types whose schemas share models in `$defs`, as pydantic writes them. */
import type { Definitions } from "../../../cli/types/definition.ts";

export const ref = (name: string): object => ({ $ref: `#/$defs/${name}` });
/** The first field is required. */
export const object = (properties: object): object => ({
  type: "object",
  properties,
  required: Object.keys(properties).slice(0, 1),
});
export const typesOf = (schemas: Record<string, unknown>): Definitions =>
  new Map(
    Object.entries(schemas).map(([name, schema]) => [name, { description: "", schema, example: null }]),
  );

const string = { type: "string" };
const $defs = {
  Card: object({ kind: { const: "card" }, last4: string }),
  Bank: object({ kind: { const: "bank" }, iban: string, currency: ref("Currency") }),
  Currency: { type: "string", enum: ["eur", "usd"] },
  User: object({ name: string, team: { anyOf: [ref("Team"), { type: "null" }] } }),
  Team: object({ users: { type: "array", items: ref("User") } }),
};

export const PAYMENT_TYPES: Definitions = typesOf({
  "order.paid": {
    $defs,
    ...object({
      order_id: string,
      amount: { type: "number" },
      at: { type: "string", format: "date-time" },
      method: { oneOf: [ref("Card"), ref("Bank")] },
      earlier: { type: "array", items: { anyOf: [ref("Card"), ref("Bank")] } },
    }),
  },
  "order.refunded": {
    $defs,
    ...object({ Card: { allOf: [ref("Card")] }, by: ref("User"), inputs: string, str: string }),
  },
  "team.created": { $defs, ...ref("Team") },
  "anything": true,
});
