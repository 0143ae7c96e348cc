/** One bad event of a batch is named in its place, and refuses no other. */
import assert from "node:assert/strict";
import { BATCH_SLOW_WORK_MS, eventBudgets } from "../../../../actors/ingest/event_budgets.ts";
import { invalidRequest } from "../../../../lib/errors.ts";
import { readItems } from "../../../../lib/json/items.ts";
import { PIECE_MS, QUICK_MS } from "../../../../lib/limits.ts";
import { type Budget, UNBOUNDED } from "../../../../lib/runtime/budget.ts";
import { fc, runs } from "../../../support/runs.ts";
import { type Json, refused, withApi } from "../support.ts";
import { paid, shop } from "./support.ts";
import { sized } from "../../../support/sizes.ts";

const BATCH = "/v1/events/batch";
const withData = (data: string) => `{"tenant":"customer_42","type":"order.paid","data":${data},"owner":"o"}`;
const nested = (levels: number) => "[".repeat(levels) + "]".repeat(levels);
const outcomes = ({ body }: Json) => body.data.map((one: Json) => one.error?.code ?? one.event.sequence);

const BAD = [
  [withData(nested(64)), /deeper than 64 levels: line 3/],
  [withData(nested(20_000)), /deeper than 64/],
  [withData('"\\ud83d"'), /lone surrogate/],
  [withData('"a\0b"'), /NUL character/],
  [withData('"C:\\dir"'), /backslash/],
  [withData("NaN"), /NaN is not a JSON number/],
  [withData('{"a":1,"a":2}'), /same key twice.*"a"/],
  [withData('1,"tenant":"other"'), /same key twice.*"tenant"/],
  [withData(JSON.stringify("x".repeat(600_000))), /at most 524288/],
  [withData('{"a":1,}'), /line 3, column 59: a trailing comma/],
  [withData("undefined"), /undefined is not JSON/],
  [withData("[True]"), /True is not JSON/],
  [withData("01"), /a number must be written like/],
  [withData('"one\n}, two"'), /line 3, column 56: a string holds a raw line break/],
  [withData('{"a":1 "b":2}'), /a comma or a closing } is missing/],
  [withData('"say "hi" twice"'), /a quote inside a string is not escaped/],
  [withData("{a: 'b'}"), /a key must be in double quotes/],
  [withData("1 /* one */"), /no comments/],
  [withData(`[${"1,".repeat(5_000)}]`), /a trailing comma/],
  ["{'tenant': 'customer_42'}", /single quotes/],
  ["undefined", /undefined is not JSON/],
  ["NaN", /NaN/],
  ["null", /must be an object/],
  [JSON.stringify(paid({ tenant: "customer_42 " })), /tenant: ends with a space/],
  [JSON.stringify(paid({ tenant: 42 })), /tenant: .* in quotes/],
  [JSON.stringify(paid({ type: "order\0paid" })), /type: /],
] as const;

Deno.test(
  "batch: an event that cannot be read or accepted is refused alone, with its cause",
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
  "batch: with in_order an unreadable event holds back its owner alone; a broken body refuses all",
  withApi(async (api) => {
    const { call, stored } = await shop(api);
    const events = [withData("NaN"), withData("1"), JSON.stringify(paid({ owner: "other" }))];
    const answer = await call("POST", BATCH, `{"in_order":true,"events":[${events}]}`);
    assert.deepEqual(outcomes(answer), ["invalid_request", "held_back", 1]);
    const good = withData("1");
    for (const body of [`{"events":[${good},${withData('"a"b"')}]}`, `{"events":[${good}],"events":[]}`]) {
      const broken = await call("POST", BATCH, body);
      refused(broken, 400, "invalid_request", ["body"]);
      assert.match(broken.body.error.message, /line 1, column \d+/);
    }
    refused(await call("POST", BATCH, `{"events":[${Array(1_001).fill("NaN")}]}`), 400, "invalid_request", [
      "events",
    ]);
    assert.equal(await stored(), 1);
  }),
);

Deno.test(
  "batch: a body that cannot be split with certainty is refused whole, and names the event",
  withApi(async (api) => {
    const { call, stored } = await shop(api), good = withData("1");
    const doubtful = [
      withData('{"a":1'),
      withData('{"a":1}}'),
      withData("[1}"),
      `${good.slice(0, -1)},,${good.slice(1)}`,
      withData('"open'),
      withData('"C:\\"'),
      `${withData('"a"b"')},${good},${withData('"c"d"')}`,
      `${withData('{"a":1')},${good},${withData("1}")}`,
      withData(`'},${good},{'`),
      withData(`1 /* },${good},{ */`),
      withData(`"a"b},${good},{c"d"`),
    ];
    for (const bad of doubtful) {
      const answer = await call("POST", BATCH, `{"events":[${good},${bad},${good}]}`);
      refused(answer, 400, "invalid_request", ["body"]);
      assert.match(answer.body.error.message, /line 1, column \d+: .* events\.1,/, bad);
    }
    assert.equal(await stored(), 0);
  }),
);

Deno.test(
  "batch: an event with a syntax error holds back its owner, and later errors keep their lines",
  withApi(async (api) => {
    const { call } = await shop(api);
    const broken = [
      withData('{"a":\n1,}'),
      '{"tenant":"customer_42" "data":{"owner":"x"}\n"owner" "o"}',
      "{tenant: 'customer_42', 'type': 'owner',\n'owner': 'o'}",
    ];
    for (const bad of broken) {
      const events = [bad, withData("1"), withData("01")];
      const answer = await call("POST", BATCH, `{"in_order":true,"events":[${events}]}`);
      assert.deepEqual(outcomes(answer), ["invalid_request", "held_back", "invalid_request"], bad);
      assert.match(answer.body.data[2].error.message, /line 2, /);
    }
  }),
);

Deno.test("batch: a typo in any events never moves, drops or invents another event", async () => {
  const good = withData('{"a":["x}",{"b":"y],{"}],"c":"z"}');
  const typo = fc.tuple(fc.nat(good.length - 1), fc.nat(1), fc.constantFrom("", ..."\"{}[],:'\\\n x"));
  const event = fc.option(typo, { freq: 2 }).map((typo) =>
    typo === null ? good : good.slice(0, typo[0]) + typo[2] + good.slice(typo[0] + typo[1])
  );
  const list = { key: "events", maxItems: 10, keeps: [] };
  await fc.assert(
    fc.property(fc.array(event, { minLength: 1, maxLength: 4 }), async (events) => {
      const read = await readItems(`{"events":[${events}]}`, list, UNBOUNDED.run).catch((error) => {
        assert.equal(error.status, 400);
      });
      if (!read || read.refused.size === 0) return;
      const found = (read.json.value as Json).events;
      assert.equal(found.length, events.length);
      for (const [i, text] of events.entries()) {
        if (text === good) assert.deepEqual(found[i], JSON.parse(good));
      }
    }),
    runs(sized(300, 3_000)),
  );
});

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
  // Enough for one pass over the body, and not for two.
  const budgetOf = (): Budget => {
    let pieces = 40;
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
