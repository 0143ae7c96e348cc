/** The binary search finds the same types as matching each one does. */
import assert from "node:assert/strict";
import { takes } from "../../../lib/events/match.ts";
import { typesTaken } from "../../../actors/accounts/subscriptions/sorted_types.ts";

const TYPES = ["push", "order.sent", "orders/create", "order", "pushed", "order.item.added", "Order.paid"];
const LISTS = [["*"], ["push", "order.*"], ["order.item.*", "orders/*"], ["order", "none", "none.*"], [
  "push",
]];

Deno.test("sorted types: names, wildcards and * take what they match", () => {
  for (const events of LISTS) {
    assert.deepEqual(typesTaken(events, TYPES).sort(), TYPES.filter((type) => takes(events, type)).sort());
  }
});
