/** A form within the size limit is never refused for the time that it takes. */
import assert from "node:assert/strict";
import { eventBudgets } from "../../../../actors/ingest/event_budgets.ts";
import { extrasIn } from "../../../../actors/ingest/event_schema.ts";
import { elementsOf, membersOf } from "../../../../lib/json/json.ts";
import { parsePayload, readLargeJson } from "../../../../lib/json/large.ts";
import { BATCH_DATA, UnparsedJson } from "../../../../lib/json/reader/payloads.ts";
import { PIECE_MS } from "../../../../lib/limits.ts";
import { makeBudgets, REQUEST_BUDGET_MS, UNBOUNDED } from "../../../../lib/runtime/budget.ts";
import { realTimers } from "../../../../lib/runtime/ports.ts";
import { checkForm } from "../../../../actors/event_types/check_form.ts";
import { A, B, test, TYPE } from "./support.ts";

const numbers = (length: number): number[] => Array.from({ length }, (_, i) => i % 10);

Deno.test("L1: a request is read without parsing its forms, and each can be parsed by itself", async () => {
  const forms = {
    a: { n: numbers(9_000) },
    short: { n: 1 },
    'b"': [{ deep: numbers(9_000) }],
    c: "x".repeat(300),
  };
  const event = { versions: forms, data: { versions: { a: numbers(3_000) } } };
  for (const space of [0, 1]) {
    const text = JSON.stringify({ events: [event, event] }, null, space);
    const json = await readLargeJson(text, UNBOUNDED.run, BATCH_DATA);
    assert.ok(json.parsedChars < 500);
    for (const one of elementsOf(membersOf(json)!.get("events")!)!) {
      const members = membersOf(one)!,
        valueOf = (part) => part instanceof UnparsedJson ? parsePayload(part, UNBOUNDED.run) : part.value;
      assert.deepEqual(await valueOf(members.get("data")), event.data);
      const { versions } = extrasIn(members);
      assert.deepEqual([...versions.keys()], Object.keys(forms));
      for (const [name, form] of versions) assert.deepEqual(await valueOf(form), forms[name]);
    }
  }
});

test("payload versions: a form of 500 KB is sent and checked, and a substitute that is too costly to check is not sent", async (s) => {
  await s.list([A, B]);
  await s.endpoint("e", { payload_version: A });
  const v = numbers(250_000), send = (more: object) => s.w.done(s.ok("POST", "/v1/events", s.event(more)));
  assert.equal((await send({ versions: { [A]: { v } } })).warnings, undefined);
  assert.deepEqual(s.got("e"), [v]);

  await s.ok("PUT", TYPE, { schemas: { [A]: { required: ["total"] } } });
  assert.match(
    await s.refused(400, "POST", "/v1/events", s.event({ versions: { [A]: { v: numbers(9_000) } } })),
    /total is required/,
  );

  const costly = { allOf: Array.from({ length: 100 }, (_, i) => ({ items: { not: { const: -1 - i } } })) };
  await s.ok("PUT", TYPE, { schemas: { [A]: { properties: { v: costly } } } });
  const large = { v: numbers(50_000) }, [unchecked] = (await send({ versions: { [A]: large } })).warnings;
  assert.match(`${unchecked.path} ${unchecked.message}`, /^versions.2026-01 is not checked/);
  assert.equal(s.got("e").length, 2);
  const [missing] = (await send({ data: large })).warnings;
  assert.match(missing.message, /^is missing, .*its check takes too long/);
  assert.equal(s.got("e").length, 2, "the later form is not sent in its place");
});

Deno.test("L1: forms use up a budget of their own, and leave the request's to its data", async () => {
  const budgetOf = makeBudgets({ timers: realTimers, clock: () => 0, cpu: { isClockStill: true } });
  const greedy = {
    quickly: () => null,
    validate: (_value, _path, meter) => (meter.count(REQUEST_BUDGET_MS * 10_000), []),
  };
  for (const budget of [budgetOf("one"), eventBudgets(() => budgetOf("batch", true), () => 0)()]) {
    assert.equal(await checkForm(greedy, {}, "versions.a", budget), "valid");
    assert.equal(await budget.run(PIECE_MS, () => "data"), "data");
  }
  const budget = budgetOf("two");
  await checkForm(greedy, {}, "versions.a", budget);
  assert.equal(await checkForm(greedy, {}, "versions.b", budget), "unchecked");
});

Deno.test("payload versions: a batch that has used up its time puts an event off instead of skipping its check", async () => {
  const budgetOf = makeBudgets({ timers: realTimers, clock: () => 0, cpu: { isClockStill: true } });
  const slow = {
    quickly: () => null,
    validate: (_value, _path, meter) => (meter.count(REQUEST_BUDGET_MS * 10_000), []),
  };
  const next = eventBudgets(() => budgetOf("batch", true), () => 0);
  await assert.rejects(async () => {
    for (let i = 0; i < 1_000; i++) assert.equal(await checkForm(slow, {}, "data", next()), "valid");
  }, { code: "unavailable" });
});
