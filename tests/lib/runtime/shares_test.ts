/** F1: the one rule by which tenants, and addresses, share what there is of a thing. */
import assert from "node:assert/strict";
import { Shares } from "../../../lib/runtime/fair/shares.ts";

Deno.test("F1: those who want all there is share it, and leave some", () => {
  const places = new Shares(50);
  const take = (whose: string): boolean => {
    const may = places.has(whose);
    if (may) places.take(whose, 1);
    return may;
  };
  const greedy = Array.from({ length: 20 }, (_, i) => `tenant ${i}`);
  for (let round = 0; round < 100; round++) greedy.forEach(take);
  const held = greedy.map((whose) => places.held(whose));
  assert(Math.min(...held) >= Math.max(...held) - 1);
  assert(take("newcomer"));
  for (const whose of [...greedy, "newcomer"]) places.take(whose, -places.held(whose));
  for (let i = 0; i < 50; i++) assert(take("newcomer"), "what was given back is there again");
});
