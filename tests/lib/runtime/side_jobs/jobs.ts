/** Jobs that behave badly, each in a way of its own. */
import { readFileSync } from "node:fs";
import process from "node:process";
import { invalidRequest } from "../../../../lib/errors.ts";
import type { SideJob } from "../../../../lib/runtime/workers/side_work.ts";

function job<In, Out>(name: string, run: (input: In) => Out | Promise<Out>): SideJob<In, Out> {
  return { name, run, worstMs: () => Infinity };
}

const forEver = () => {
  for (;;);
};

export const echo = job("echo", (text: string) => text);
export const loop = job("loop", (_: null) => forEver());
/** The loop begins after the job has waited. */
export const lateLoop = job("late_loop", async (_: null) => {
  await null;
  forEver();
});
export const promises = job("promises", async (_: null) => {
  for (;;) await null;
});
export const pattern = job("pattern", (text: string) => /^(a+)+$/.test(text));
/** Ends about when its time is over. */
export const justInTime = job("just_in_time", (ms: number) => {
  for (const until = performance.now() + ms; performance.now() < until;);
  return "done";
});
export const refuses = job("refuses", (_: null): null => {
  throw invalidRequest([{ path: "x", message: "is refused" }]);
});
export const throws = job("throws", (text: string): null => {
  throw new TypeError(text);
});
export const waits = job("waits", (_: null) => new Promise<null>(() => {}));
/** Ends its worker before it can respond. Node has no `reportError`, and on Deno `exit` is not for a worker alone. */
export const dies = job("dies", (_: null) => {
  if (!("Deno" in globalThis)) process.exit(1);
  reportError(new Error("dies"));
  return null;
});
export const reads = job("reads", (path: string) => {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    return (error as { code?: string }).code ?? (error as Error).name;
  }
});
export const environment = job("environment", (_: null) => Object.keys(process.env));
/** Takes time without using the processor. */
export const sleeps = job("sleeps", (ms: number) => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  return "done";
});

export const all = [
  echo,
  loop,
  lateLoop,
  promises,
  pattern,
  justInTime,
  refuses,
  throws,
  waits,
  dies,
  reads,
  environment,
  sleeps,
];
