/** L1 where no work can be timed or ended: input is refused by its steps or its size, and ordinary input is not. */
import assert from "node:assert/strict";
import { readMail } from "../../../actors/mail/message/jobs.ts";
import { readOpenApi } from "../../../actors/event_types/openapi/read_openapi.ts";
import type { ApiError } from "../../../lib/errors.ts";
import {
  type CompiledSchema,
  compileSchema,
  MAX_METERED_SCHEMA_STEPS,
  TOO_COSTLY,
} from "../../../lib/json_schema/compile.ts";
import { PIECE_MS } from "../../../lib/limits.ts";
import { makeBudgets } from "../../../lib/runtime/budget.ts";
import { STILL_CLOCK } from "../../../lib/runtime/cpu_guard.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { makeSideWork, type SideJob } from "../../../lib/runtime/workers/side_work.ts";
import { StepMeter, STEPS_PER_MS } from "../../../lib/step_meter.ts";
import { COSTLY_BODIES, senderOf } from "../../routes/server/limits/costly_bodies.ts";
import { withApi } from "../../routes/api/support.ts";
import { ATTACKS, hostileMail } from "../../actors/mail/hostile_mails.ts";
import { COSTLY_CHECKS, COSTLY_DOCUMENTS, named, openApiWith, times } from "./costly_work.ts";
import { fullSizeTest } from "../../support/sizes.ts";

/** Its gates open at once. */
const timers = { ...realTimers, after: (_ms: number, run: () => void) => realTimers.after(0, run) };
const budgetOf = makeBudgets({ timers, clock: () => 0, cpu: STILL_CLOCK });
const sideJob = <In, Out>(job: SideJob<In, Out>, input: In): Promise<Out> =>
  makeSideWork(null).run(job, input, { stranger: "a", budget: budgetOf("a") });
const saying = (words: RegExp) => (error: ApiError): boolean => {
  assert.match(JSON.stringify(error.details), words);
  return error.status === 400;
};

function check(schema: object, data: unknown): { errors: string[]; steps: number } {
  const meter = new StepMeter(PIECE_MS), compiled = compileSchema(schema) as CompiledSchema;
  const errors = compiled.validate(data, "data", meter).map(({ message }) => message);
  return { errors, steps: meter.countedMs * STEPS_PER_MS };
}

fullSizeTest("L1, still clock: a check ends with its steps, also where RE2 would do the work", () => {
  for (const [name, make] of Object.entries(COSTLY_CHECKS)) {
    assert.deepEqual(check(...make()), { errors: [TOO_COSTLY], steps: MAX_METERED_SCHEMA_STEPS }, name);
  }
});

Deno.test("still clock: events of 512 KiB are checked, and a pattern that needs RE2 gets its verdict", () => {
  const uuid = "^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$";
  const item = {
    type: "object",
    required: ["id"],
    properties: { id: { type: "integer" }, name: { type: ["string", "null"] } },
  };
  const ordinary: [object, unknown][] = [
    [{ pattern: "^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$" }, "abcd".repeat(128_000)],
    [{ items: { pattern: uuid } }, Array(13_000).fill("123e4567-e89b-12d3-a456-426614174000")],
    [{ items: item, uniqueItems: true }, times(16_000, (id) => ({ id, name: `name ${id}` }))],
    [{ items: { type: "integer", minimum: 0 } }, Array(260_000).fill(0)],
    [{ not: { pattern: "^(\\w+\\s?)*$" } }, `${"word ".repeat(200)}!`],
  ];
  for (const [schema, data] of ordinary) {
    assert.deepEqual(check(schema, data).errors, [], JSON.stringify(schema));
  }
});

Deno.test("L1, still clock: bodies that are costly for their schema are refused", async () => {
  for (const costly of COSTLY_BODIES.filter(({ schema }) => schema !== undefined)) {
    await withApi(async (api) => {
      const { status, text } = await (await senderOf(api, costly))();
      assert.deepEqual([status, /takes too long to check/.test(text)], [400, true], costly.name);
    }, { budgetOf })();
  }
});

Deno.test("L1, still clock: a mail's headers have a lower limit, which the refusal names", async () => {
  await assert.rejects(
    sideJob(readMail, hostileMail(ATTACKS["addresses: groups"]!)),
    saying(/has headers over 65536 bytes/),
  );
  const raw = new TextEncoder().encode(
    `From: a@x.example\r\nSubject: Hi\r\n\r\n${"Some text.\r\n".repeat(9_000)}`,
  );
  assert.deepEqual(await sideJob(readMail, raw), await readMail.run(raw));
});

Deno.test("L1, still clock: an OpenAPI document is refused by the limit that it exceeds", async () => {
  for (const [name, make] of Object.entries(COSTLY_DOCUMENTS)) {
    if (name.startsWith("dense")) continue; // they are slow, and within the limits
    const [text, refusal] = make();
    await assert.rejects(sideJob(readOpenApi, { text, path: "spec" }), saying(refusal), name);
  }
});

Deno.test("still clock: an OpenAPI document is read in pieces as in one, with its exact numbers and faults", async () => {
  const schema = { properties: named(400, { type: "integer", maximum: "MAX" }) };
  const text = openApiWith({ schema: { $ref: "#/components/s" } }, { s: schema }, 3).replaceAll(
    '"MAX"',
    "9223372036854775807",
  );
  const read = await sideJob(readOpenApi, { text, path: "spec" });
  assert.deepEqual(read, await readOpenApi.run({ text, path: "spec" }));
  assert.match(read[2]!.schemaText!, /9223372036854775807/);
  await assert.rejects(
    sideJob(readOpenApi, { text: text.slice(0, -1), path: "spec" }),
    saying(/"spec".*line 1/),
  );
});
