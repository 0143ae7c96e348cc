/** One bad event of a batch is named in its place, and refuses no other. */
import assert from "node:assert/strict";
import { BATCH_SLOW_WORK_MS, eventBudgets } from "../../../../actors/ingest/event_budgets.ts";
import { invalidRequest } from "../../../../lib/errors.ts";
import { PIECE_MS, QUICK_MS } from "../../../../lib/limits.ts";
import { type Budget, UNBOUNDED } from "../../../../lib/runtime/budget.ts";
import { type Json, refused, withApi } from "../support.ts";
import { paid, shop } from "./support.ts";

const BATCH = "/v1/events/batch";
const withData = (data: string) => `{"tenant":"customer_42","type":"order.paid","data":${data},"owner":"o"}`;
const nested = (levels: number) => "[".repeat(levels) + "]".repeat(levels);
const outcomes = ({ body }: Json) => body.data.map((one: Json) => one.error?.code ?? one.event.sequence);

const BAD = [
  [withData(nested(64)), /deeper than 64 levels: line 1, column 115 of this item/],
  [withData(nested(20_000)), /deeper than 64/],
  [withData('"\\ud83d"'), /lone surrogate/],
  [withData('{"a":1,"a":2}'), /same key twice/],
  [withData('1,"tenant":"other"'), /same key twice/],
  [withData(JSON.stringify("x".repeat(600_000))), /at most 524288/],
  ["null", /must be an object/],
  [JSON.stringify(paid({ tenant: "customer_42 " })), /tenant: ends with a space/],
  [JSON.stringify(paid({ tenant: 42 })), /tenant: .* in quotes/],
  [JSON.stringify(paid({ type: "order\0paid" })), /type: /],
] as const;

Deno.test(
  "batch: an event that is valid JSON, but cannot be read or accepted, is refused alone, with its cause",
  withApi(async (api) => {
    const { call } = await shop(api);
    let sequence = 0;
    for (const [bad, cause] of BAD) {
      // As deep as a single event may be.
      const answer = await call(
        "POST",
        BATCH,
        `{"events":[\n${withData("1.50")},\n${bad},${withData(nested(63))}]}`,
      );
      assert.equal(answer.status, 200, answer.text);
      assert.deepEqual(outcomes(answer), [++sequence, "invalid_request", ++sequence]);
      assert.match(answer.body.data[1].error.message, cause);
      const read = await call("GET", `/v1/events/${answer.body.data[0].event.id}`);
      assert.ok(read.text.endsWith('"data":1.50}'), "O3");
    }
  }),
);

Deno.test(
  "batch: with in_order an unreadable event holds back its owner alone; a syntax error refuses all",
  withApi(async (api) => {
    const { call, stored } = await shop(api);
    for (const [i, data] of ['{"a":1,"a":2}', '"\\ud83d"', nested(20_000)].entries()) {
      const events = [withData(data), withData("1"), JSON.stringify(paid({ owner: "other" }))];
      const answer = await call("POST", BATCH, `{"in_order":true,"events":[${events}]}`);
      assert.deepEqual(outcomes(answer), ["invalid_request", "held_back", i + 1]);
    }
    const good = withData("1"), twice = withData('{"a":1,"a":2}');
    const brokenBodies = [
      [`{"events":[${good},${twice},\n${withData("NaN")}]}`, /line 2, column 52: expected a value/],
      [`{"events":[${good},\n${withData('{"a":1')}]}`, /line 2, column \d+: expected a comma or }/],
      [`{"events":[${good}],\n"events":[]}`, /same key twice: line 2, column 1/],
    ] as const;
    for (const [body, cause] of brokenBodies) {
      const broken = await call("POST", BATCH, body);
      refused(broken, 400, "invalid_request", ["body"]);
      assert.match(broken.body.error.message, cause);
    }
    refused(await call("POST", BATCH, `{"events":[${Array(1_001).fill(twice)}]}`), 400, "invalid_request", [
      "events",
    ]);
    assert.equal(await stored(), 3);
  }),
);

Deno.test(
  "batch: an event that its owner's command refuses leaves the others of that command alone",
  withApi(async (api) => {
    const { call } = await shop(api);
    await call("POST", "/v1/events", paid({ owner: "o", event_id: "known" }));
    api.services.storage.refusal = () => invalidRequest([{ path: "data", message: "has no room" }]);
    const events = [paid({ owner: "o" }), paid({ owner: "o", event_id: "known" })];
    assert.deepEqual(outcomes(await call("POST", BATCH, { events })), ["invalid_request", 1]);
    const ordered = await call("POST", BATCH, { events, in_order: true });
    assert.deepEqual(outcomes(ordered), ["invalid_request", "held_back"]);
  }),
);

Deno.test("L1: an event that spends its CPU budget spends none of its neighbours'", () => {
  let slowChecks = 0;
  // The first slow check uses up its budget.
  const budgetOf = (): Budget => {
    let spent = false;
    return {
      async run(worstMs, work) {
        if (worstMs >= PIECE_MS && slowChecks-- === 1) spent = true;
        if (spent) throw invalidRequest([{ path: "data", message: "takes too long" }]);
        return work();
      },
    };
  };
  return withApi(async (api) => {
    const { call } = await shop(api);
    await call("PUT", "/v1/event-types/order.listed", {
      schema: { items: { allOf: Array(5).fill({ minimum: 0 }) } },
    });
    slowChecks = 1;
    const events = [paid({ type: "order.listed", data: Array(50_000).fill(1) }), paid({ owner: "o" })];
    assert.deepEqual(outcomes(await call("POST", BATCH, { events })), ["invalid_request", 1]);
  }, { budgetOf })();
});

Deno.test("L1: finding the bad event of a large batch does not spend the request's budget", () => {
  // The body has 25 pieces, and finding its bad event takes several passes over them.
  const budgetOf = (): Budget => {
    let pieces = 60;
    return { run: async (_, work) => pieces-- > 0 ? work() : Promise.reject(invalidRequest([])) };
  };
  return withApi(async (api) => {
    const { call } = await shop(api);
    const events = [withData(`[${"1,".repeat(50_000)}1]`), withData('"\\ud83d"')];
    assert.deepEqual(outcomes(await call("POST", BATCH, `{"events":[${events}]}`)), [1, "invalid_request"]);
  }, { budgetOf })();
});

Deno.test("L1: past a batch's time for slow work, quick work goes on and slow work may be retried", async () => {
  let now = 0;
  const newBudget = eventBudgets(() => UNBOUNDED, () => now);
  await newBudget().run(PIECE_MS, () => now += BATCH_SLOW_WORK_MS);
  await assert.rejects(newBudget().run(PIECE_MS, () => 1), { code: "unavailable", retryable: true });
  assert.equal(await newBudget().run(QUICK_MS, () => 1), 1);
});

Deno.test("F1: waiting behind other tenants' slow work spends none of a batch's time", async () => {
  let now = 0;
  const queued: Budget = { run: async (_, work) => (now += BATCH_SLOW_WORK_MS, work()) };
  const newBudget = eventBudgets(() => queued, () => now);
  for (const n of [1, 2]) assert.equal(await newBudget().run(PIECE_MS, () => n), n);
});
