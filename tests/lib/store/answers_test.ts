/** How long the answers of a store behind a network are waited for. */
import assert from "node:assert/strict";
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { Answers } from "../../../lib/store/drivers/answers.ts";
import { turn, within } from "../../support/within.ts";
import { ManualTime } from "../../support/manual_time.ts";

Deno.test("a store that is silent for an hour is asked for one thing at a time, and for all a minute after it is back", async () => {
  const time = new ManualTime(), answers = new Answers(time.group().timers, () => time.now);
  let calls = 0, silent = true;
  const call = () => (calls++, silent ? new Promise<string>(() => {}) : Promise.resolve("row"));
  const reads = Array.from({ length: 100 }, () => answers.read(call));
  const pass = async (end: number) => {
    while (time.step(end)) await turn();
  };
  await pass(time.now + HOUR_MS);
  assert.ok(calls < 170, `${calls} calls`);
  silent = false;
  await pass(time.now + MINUTE_MS);
  assert.deepEqual(new Set(await within("all are answered", Promise.all(reads))), new Set(["row"]));
});
