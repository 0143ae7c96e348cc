/** The service under attack, another customer of it, and a process that does nothing: three programs, ended with the world. */
import { firstLine, openWorld, startScript, type World } from "../../tests/e2e/hostile/world.ts";
import type { Env } from "../../tests/e2e/process/support/process.ts";
import { freePort } from "../../tests/support/free_port.ts";
import { within } from "../../tests/support/within.ts";
import type { Beside } from "./beside.ts";

export interface MeasuredWorld extends World {
  /** What the neighbour, the idle process and the victim's event loop saw since the last call. `computed` is the stall in CPU time. */
  look(): Promise<{ neighbour: Beside; idle: Beside; stall: number; computed: number }>;
  /** Of the victim, MB. */
  memory(): Promise<number>;
}

const BESIDE = new URL("beside.ts", import.meta.url), VICTIM = new URL("victim.ts", import.meta.url);

async function ask(port: number, path = "/") {
  return await (await within("a measure is answered", fetch(`http://127.0.0.1:${port}${path}`))).json();
}

/** @param env settings of the service, beside the defaults */
export async function openMeasuredWorld(env: Env = {}): Promise<MeasuredWorld> {
  await using stack = new AsyncDisposableStack();
  const idle = stack.use(startScript(BESIDE, {}, "idle"));
  // A receiver's port is known when it listens, and the service wants to know it when it starts.
  const neighbourPort = freePort();
  const world = stack.use(await openWorld(env, `127.0.0.1:${neighbourPort}`, VICTIM));
  const { port, neighbour: { tenant, key } } = world.victim;
  const neighbour = stack.use(
    startScript(BESIDE, {}, "neighbour", `${port}`, tenant, key, `${neighbourPort}`),
  );
  const others = await Promise.all(
    [idle, neighbour].map((process) => firstLine<{ port: number }>("a process beside it is ready", process)),
  );
  const kept = stack.move();
  return {
    ...world,
    async look() {
      const [stall, idle, neighbour] = await Promise.all([
        ask(port, "/stall"),
        ...others.map(({ port }) => ask(port)),
      ]);
      return { ...stall, idle, neighbour };
    },
    async memory() {
      const status = await Deno.readTextFile(`/proc/${world.process.child.pid}/status`);
      return Math.round(Number(/VmRSS:\s+(\d+)/.exec(status)![1]) / 1024);
    },
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}
