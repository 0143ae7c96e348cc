/** Retry schedules as people write them, in `PM_RETRY_SCHEDULE`, the command and the form. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { DEFAULT_SCHEDULE } from "../../../../lib/retries/schedule.ts";
import { describeSchedule, formatSchedule, parseSchedule } from "../../../../lib/retries/schedule_text.ts";
import { VARIABLES } from "../../../../lib/settings/config_vars.ts";
import { pipelineOf } from "../../../../lib/settings/pipeline.ts";

Deno.test("schedule text: seconds, units, arrays and none are read", () => {
  const cases: [text: string, schedule: number[]][] = [
    ["5,300,1800", [5, 300, 1_800]],
    [" 30s, 5m ,2h,1d, ", [30, 300, 7_200, 86_400]],
    ["30 s, 2 min, 1 Hour, 1h30m, 1.1h", [30, 120, 3_600, 5_400, 3_960]],
    ['[5, "5m"]', [5, 300]],
    ["None", []],
    ["[]", []],
  ];
  for (const [text, schedule] of cases) assert.deepEqual(parseSchedule(text), { schedule }, text);
});

Deno.test("schedule text: what cannot be meant is refused with its cause", () => {
  const cases: [text: string, problem: RegExp][] = [
    ["30s 5m 2h", /separated by commas.*delay 1 is "30s 5m 2h"/],
    ["30;60", /separated by commas/],
    ["30,,60", /delay 2 is empty/],
    ["500ms", /delay 1 is "500ms"/],
    ["1h30", /delay 1 is "1h30"/],
    ["-5", /delay 1 is "-5"/],
    ["9".repeat(100_000), /delay 1 is too long/],
    ["0", /from 1 to 86400.*"none"/],
    ["5,0.5", /has the delay 0.5, but each must be a whole number/],
    ["25h", /has the delay 25h/],
    ["1,".repeat(31), /at most 30 delays/],
    ["24h,".repeat(14) + "1", /add up to at most 14 days/],
  ];
  for (const [text, problem] of cases) {
    const parsed = parseSchedule(text);
    assert.match("problem" in parsed ? parsed.problem : "accepted", problem);
  }
});

Deno.test("schedule text: any schedule is read back as it was written", async () => {
  const schedules = fc.array(fc.integer({ min: 1, max: 86_400 }), { maxLength: 14 });
  await fc.assert(
    fc.property(
      schedules,
      (schedule) => assert.deepEqual(parseSchedule(formatSchedule(schedule)), { schedule }),
    ),
    { seed: 1 },
  );
});

Deno.test("PM_RETRY_SCHEDULE: it reaches the pipeline, and the documented default is the real one", async () => {
  const scheduleOf = (env: object) => pipelineOf(VARIABLES.parse(env)).retrySchedule;
  assert.deepEqual(scheduleOf({ PM_RETRY_SCHEDULE: "10,1m" }), [10, 60]);
  assert.deepEqual(scheduleOf({}), DEFAULT_SCHEDULE);
  assert.throws(() => scheduleOf({ PM_RETRY_SCHEDULE: "soon" }), /such as 30s,5m,2h/);
  const read = (path: string) => Deno.readTextFile(new URL(`../../../../${path}`, import.meta.url));
  const example = /^#PM_RETRY_SCHEDULE=(.*)$/m.exec(await read(".env.example"))![1];
  assert.deepEqual(scheduleOf({ PM_RETRY_SCHEDULE: example }), DEFAULT_SCHEDULE);
  const guide = (await read("docs/guides/receive-and-verify.md")).replaceAll("\n", " ");
  assert.ok(guide.includes(describeSchedule(DEFAULT_SCHEDULE)));
});
