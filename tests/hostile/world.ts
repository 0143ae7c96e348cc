/** The service under attack, another customer of it, and a process that does nothing: three programs, ended with the world. */
import { type HostileReceiver, hostileReceiver } from "./attacker.ts";
import type { Beside } from "./beside.ts";
import type { Victim } from "./victim.ts";
import { eventually, within } from "../support/within.ts";
import { type Env, makePlace, type Process, spawnDeno } from "../process/support/process.ts";
import { freePort } from "../support/free_port.ts";

export interface World extends AsyncDisposable {
  victim: Victim;
  origin: string;
  /** Who attacks: a tenant and its key. At first it is the one that has one of everything. */
  attacker: { tenant: string; key: string };
  /** What the attacker has made, so that it is made once. */
  made: Set<string>;
  /** How many answers of each status the attacker got. */
  answers: Map<number, number>;
  /** The attacker's. */
  receiver: HostileReceiver;
  /** What the neighbour, the idle process and the victim's own event loop saw since it was asked last. `computed`: see `victim.ts`. */
  look(): Promise<{ neighbour: Beside; idle: Beside; stall: number; computed: number }>;
  /** Of the victim, MB. */
  memory(): Promise<number>;
  /** The victim's process, to see whether it still ends. */
  process: Process;
}

/** So that each text is read, and none is answered for how many came before it. */
export const NO_LIMITS: Env = {
  PM_EVENTS_PER_SECOND: "0",
  PM_EVENT_BYTES_PER_SECOND: "0",
  PM_REQUESTS_PER_MINUTE: "0",
  PM_TENANT_REQUESTS_PER_MINUTE: "0",
};

/** @param env settings of the service, beside the defaults */
export async function openWorld(env: Env = {}): Promise<World> {
  const stack = new AsyncDisposableStack();
  const receiver = stack.use(hostileReceiver());
  const start = (script: string, env: Env, ...args: string[]) => {
    const url = new URL(script, import.meta.url).pathname;
    return stack.use(spawnDeno(["run", "--allow-all", "--frozen", url, ...args], env));
  };
  // A receiver's port is known when it listens, and the service wants to know it when it starts.
  const idle = start("beside.ts", {}, "idle");
  const neighbourPort = freePort();
  const place = stack.use(await makePlace({ PM_PORT: "0", ...env }));
  place.env.PM_ALLOWED_TARGETS = `${receiver.target},127.0.0.1:${neighbourPort}`;
  const process = start("victim.ts", place.env);
  const victim = await firstLine<Victim>("the service is ready", process);
  const { neighbour } = victim;
  const args = [victim.port, neighbour.tenant, neighbour.key, neighbourPort].map(String);
  const beside = start("beside.ts", {}, "neighbour", ...args);
  const ports = await Promise.all(
    [idle, beside].map((process) => firstLine<{ port: number }>("a process beside it is ready", process)),
  );
  const ask = async (port: number, path = "/") => {
    const asked = fetch(`http://127.0.0.1:${port}${path}`);
    const answer = await within("a measure is answered", asked, 120_000).catch((cause) => {
      const gone = [process, idle, beside].filter(({ ended }) => ended).map(({ output }) =>
        output.slice(-2_000)
      );
      throw new Error(`a measure is not answered\n${gone.join("\n")}`, { cause });
    });
    return await answer.json();
  };
  return {
    victim,
    receiver,
    attacker: { tenant: victim.ids.tenant_id!, key: victim.keys["own tenant"]! },
    made: new Set(),
    answers: new Map(),
    process,
    origin: `http://127.0.0.1:${victim.port}`,
    async look() {
      const [stall, quiet, other] = await Promise.all([
        ask(victim.port, "/stall"),
        ...ports.map(({ port }) => ask(port)),
      ]);
      return { ...stall, idle: quiet, neighbour: other };
    },
    memory: async () => {
      const status = await Deno.readTextFile(`/proc/${process.child.pid}/status`);
      return Math.round(Number(/VmRSS:\s+(\d+)/.exec(status)![1]) / 1024);
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}

/** The line of JSON that a program prints once it is ready. */
async function firstLine<T>(what: string, process: Process): Promise<T> {
  const line = await eventually(what, () => {
    if (process.ended) throw new Error(`it ended: ${process.output}`);
    return /^(\{.*\})\n/m.exec(process.output)?.[1];
  }, 60_000);
  return JSON.parse(line);
}
