/** L1 from outside: what strangers send holds up nobody, while real deliveries go on. `main.ts` measures more, and longer. */
import assert from "node:assert/strict";
import { bestOf } from "../support/best_of.ts";
import { within } from "../support/within.ts";
import { corpusProblems, doors, readCorpus } from "./corpus.ts";
import { MAX_TEXT } from "./measure.ts";
import { type Recipe, written } from "./recipe.ts";
import { NO_LIMITS, openWorld, type World } from "./world.ts";

/** L1. */
const MAX_STALL_MS = 100;
/** So many callers send the text at once. */
const CALLERS = 4;

Deno.test("L1: every door has a hostile text, and every text a door", () => {
  assert.deepEqual(corpusProblems(), []);
});

/** @returns the longest stall that such texts cause each time, and how many of the neighbour's events arrived meanwhile. */
async function sent(send: (text: string) => Promise<unknown>, recipe: Recipe, world: World) {
  const text = written(recipe, MAX_TEXT);
  let arrived = 0;
  async function measure(): Promise<number> {
    await world.look();
    const all = Promise.allSettled(Array.from({ length: CALLERS }, () => send(text)));
    await within("the texts are answered", all);
    const seen = await world.look();
    arrived += seen.neighbour.delivery.count;
    return seen.computed; // by the clock, a busy machine stalls any process that has work
  }
  const stall = await bestOf(measure, MAX_STALL_MS);
  return { stall, arrived };
}

Deno.test("L1: no text of the corpus holds the event loop for more than 100 ms", async () => {
  await using world = await openWorld({ ...NO_LIMITS, PM_LOG: "off" });
  const corpus = readCorpus(), slow: string[] = [];
  let delivered = 0;
  for (const door of doors()) {
    // The first is the worst. `main.ts --texts` sends them all.
    const recipe = corpus[door.name]![0]!;
    const { stall, arrived } = await sent((text) => door.send(text, world), recipe, world);
    delivered += arrived;
    if (stall > MAX_STALL_MS) slow.push(`${stall} ms ${door.name}: ${JSON.stringify(recipe).slice(0, 100)}`);
  }
  assert.deepEqual(slow, []);
  assert.ok(delivered > 0, "the neighbour's events arrived meanwhile");
});
