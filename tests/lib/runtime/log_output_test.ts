/** Log lines on their way to a console: few writes, and a console that takes nothing holds up nobody. */
import assert from "node:assert/strict";
import { LOG_GATHER_MS, LogOutput, MAX_LOG_WAITING } from "../../../lib/runtime/log_output.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { turn } from "../../support/within.ts";

/** A console that takes so many bytes a write, and nothing while `blocked` is there. */
function setup(bytes = Infinity) {
  const time = new ManualTime(), texts: string[] = [], lost: number[] = [];
  const console = {
    blocked: null as Promise<void> | null,
    async write(given: Uint8Array) {
      const taken = given.slice(0, bytes);
      texts.push(new TextDecoder().decode(taken));
      await this.blocked;
      return taken.length;
    },
  };
  const output = new LogOutput({
    to: console,
    timers: time.group().timers,
    lost: (count) => void lost.push(count),
  });
  const pass = async () => {
    await turn();
    time.step(time.now + LOG_GATHER_MS);
    await turn();
  };
  return { output, console, texts, lost, pass };
}

Deno.test("log output: lines of some ms are one write, in order, also when the console takes them in parts", async () => {
  const { output, texts, pass } = setup();
  for (const line of ["a", "b", "c"]) output.write(line);
  assert.deepEqual(texts, []);
  await pass();
  output.write("d");
  await pass();
  assert.deepEqual(texts, ["a\nb\nc\n", "d\n"]);
  await output.written();

  const slow = setup(4);
  slow.output.write("first");
  slow.output.write("second");
  await slow.pass();
  await slow.output.written();
  assert.equal(slow.texts.join(""), "first\nsecond\n");
});

Deno.test("log output: lines wait for a console that takes nothing, up to a limit, and what is lost is counted", async () => {
  const { output, console, texts, lost, pass } = setup();
  const { promise, resolve } = Promise.withResolvers<void>();
  console.blocked = promise;
  output.write("first");
  await pass();
  const line = "x".repeat(999), fit = MAX_LOG_WAITING / 1_000;
  for (let i = 0; i < fit + 3; i++) output.write(line);
  await pass();
  assert.deepEqual([texts.length, lost], [1, []]);
  console.blocked = null;
  resolve();
  await pass();
  assert.deepEqual([texts.length, texts[1]!.length, lost], [2, MAX_LOG_WAITING, [3]]);
  await output.written();
});

Deno.test("log output: a console that is gone ends nothing", async () => {
  const { output, console, pass } = setup();
  console.write = () => Promise.reject(new Deno.errors.BrokenPipe());
  output.write("a");
  await pass();
  await output.written();
  output.write("b");
  await pass();
  await output.written();
});
