/**
 * The store is away for a while. Callers learn meanwhile that nobody knows what became of their request, and how to
 * repeat it safely. Then work goes on by itself. `AWAY_S=20` keeps it away for at least so long.
 */
import assert from "node:assert/strict";
import { realIds } from "../../../../lib/runtime/ports.ts";
import type { Answer } from "../../../e2e/process/support/api.ts";
import type { Conditions } from "../../../support/kv_connect/faults.ts";
import { eventually, pause } from "../../../support/within.ts";
import { ARRIVES_MS, checkEvents, eventOf, startWorld, type World } from "./world.ts";

const AWAY_MS = Number(Deno.env.get("AWAY_S") ?? 0) * 1_000;

const AWAY: [how: string, conditions: Partial<Conditions>][] = [
  ["answers 503 to everything", { down: true }],
  ["answers nothing at all", { fault: { on: "any", when: "before", answer: "never" } }],
  ["writes and answers nothing", { fault: { on: "write", when: "after", answer: "never" } }],
];

/** A request, and its repeat with the same `Idempotency-Key` or `event_id`. */
function requests(world: World) {
  const ids = realIds();
  return [0, 1, 2, 3, 4, 5].map((i) => {
    const once = i % 2 === 0 ? { key: `key-${i}` } : { id: ids.next("event") };
    return { n: `during-${i}`, send: () => world.append(`during-${i}`, once) };
  });
}

/** Sends a request until it is taken, as long as the service says that it may be sent again. */
const taken = (send: () => Promise<Answer>): Promise<string> =>
  eventually("a request is taken", async () => {
    const { status, body, text } = await send();
    assert.ok(status < 300 || body.error.retryable, text);
    return status < 300 && body.event.id;
  }, ARRIVES_MS);

for (const [how, conditions] of AWAY) {
  Deno.test(`W1: a store that ${how}: a 503 meanwhile, a safe repeat, and work goes on`, async () => {
    await using world = await startWorld();
    const { store, service } = world, events = new Map<string, string>();
    events.set("before", await eventOf(world.append("before")));
    await checkEvents(world, events);
    Object.assign(store.conditions, conditions);
    const away = pause(AWAY_MS);

    const sent = requests(world);
    await Promise.all(sent.map(async ({ send }, i) => {
      await pause(i * 300);
      const { status, body, text } = await send();
      assert.equal(status, 503, text);
      assert.equal(body.error.retryable, true);
      for (const word of [/unknown|not known|nobody knows/i, /Idempotency-Key/, /event_id/]) {
        assert.match(text, word);
      }
    }));
    await away;
    Object.assign(store.conditions, { down: false, fault: null });

    for (const { n, send } of sent) events.set(n, await taken(send));
    events.set("after", await taken(() => world.append("after", { key: "after" })));
    await checkEvents(world, events);
    const lines = service.output.split("\n").filter((line) => line.startsWith("{"));
    const errors = lines.map((line) => JSON.parse(line).error).filter((error) => error !== undefined);
    assert.ok(errors.length > 0 && !errors.includes("Error"), `the log names the fault: ${errors}`);
  });
}

Deno.test("a store whose quota is used up (429): callers get a 503, and work goes on by itself", async () => {
  await using world = await startWorld();
  const events = new Map([["before", await eventOf(world.append("before"))]]);
  await checkEvents(world, events);
  world.store.conditions.fault = { on: "any", when: "before", answer: 429 };
  const { status, text } = await world.append("during");
  assert.equal(status, 503, text);
  world.store.conditions.fault = null;
  events.set("after", await taken(() => world.append("after", { key: "after" })));
  await checkEvents(world, events);
});
