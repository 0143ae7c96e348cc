/** L1 at the API: a body is read in small pieces or under a deadline. What costs too much is refused, and by name. */
import assert from "node:assert/strict";
import { type Budget, makeBudgets } from "../../../../lib/runtime/budget.ts";
import { realClock, realTimers } from "../../../../lib/runtime/ports.ts";
import { cpuGuard } from "../../../../runtimes/shared/cpu_guard.ts";
import { MAX_STALL_MS, watchDeadlines } from "../../../support/deadlines.ts";
import { refused, withApi, world } from "../../api/support.ts";
import { COSTLY_BODIES, senderOf } from "./costly_bodies.ts";

/** No deadline interrupts `JSON.parse`. So many characters take it 2 ms at the worst. */
const MAX_PARSED_CHARS = 10_000;

/** Records the longest text that `JSON.parse` is given, until it is disposed. */
function watchParser() {
  const real = JSON.parse, parser = { longest: 0, [Symbol.dispose]: () => void (JSON.parse = real) };
  JSON.parse = (text, reviver) => {
    // The test's own reading of an answer does not count.
    if (!/^\{"(error"|data":\[)/.test(text)) parser.longest = Math.max(parser.longest, text.length);
    return real(text, reviver);
  };
  return parser;
}

for (const costly of COSTLY_BODIES) {
  Deno.test(
    `L1: a costly body is read in pieces, checked under a deadline, and refused: ${costly.name}`,
    withApi(async (api) => {
      const send = await senderOf(api, costly);
      using deadlines = watchDeadlines(), parser = watchParser();
      const answer = await send();
      refused(answer, 400, "invalid_request");
      assert.deepEqual(deadlines.askedMs.filter((ms) => ms > MAX_STALL_MS), []);
      if (costly.schema !== undefined) assert.match(answer.text, /takes too long/);
      else assert.ok(parser.longest <= MAX_PARSED_CHARS, `${parser.longest} characters were parsed at once`);
      for await (const _ of api.kv.list({ prefix: ["ev"] })) assert.fail("an event was stored");
    }, { budgetOf: makeBudgets({ timers: realTimers, clock: realClock, cpu: cpuGuard }) }),
  );
}

let pieces = 0;
const counting: Budget = { run: async (_worstMs, work) => (pieces++, work()) };

Deno.test(
  "L1: a thousand events of a kilobyte are accepted, each checked as a piece of its own",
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
    using parser = watchParser();
    pieces = 0;
    const answer = await api.call("POST", "/v1/events/batch", { key, body: { events } });
    assert.ok(!answer.text.includes("error"), answer.text.slice(0, 500));
    assert.ok(pieces > events.length, `${pieces} pieces`);
    assert.ok(parser.longest <= MAX_PARSED_CHARS, `${parser.longest} characters were parsed at once`);
  }, { budgetOf: () => counting }),
);
