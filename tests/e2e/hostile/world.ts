/** The service under attack as a program, and what its attacker has. */
import { type HostileReceiver, hostileReceiver } from "./attacker.ts";
import type { Victim } from "./victim.ts";
import { eventually } from "../../support/within.ts";
import { type Env, makePlace, type Process, spawnDeno } from "../process/support/process.ts";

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

export const startScript = (script: URL, env: Env, ...args: string[]): Process =>
  spawnDeno(["run", "--allow-all", "--frozen", script.pathname, ...args], env);

/**
 * @param env settings of the service, beside the defaults
 * @param neighbour `host:port` of the other customer's receiver
 * @param script a program that calls `runVictim`
 */
export async function openWorld(
  env: Env,
  neighbour: string,
  script = new URL("victim.ts", import.meta.url),
): Promise<World> {
  await using stack = new AsyncDisposableStack();
  const receiver = stack.use(hostileReceiver());
  const place = stack.use(await makePlace({ PM_PORT: "0", PM_SVIX_API: "on", ...env }));
  place.env.PM_ALLOWED_TARGETS = `${receiver.target},${neighbour}`;
  const process = stack.use(startScript(script, place.env));
  const victim = await firstLine<Victim>("the service is ready", process);
  const kept = stack.move();
  return {
    victim,
    receiver,
    attacker: { tenant: victim.ids.tenant_id!, key: victim.keys["own tenant"]! },
    made: new Set(),
    answers: new Map(),
    process,
    origin: `http://127.0.0.1:${victim.port}`,
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** The line of JSON that a program prints once it is ready. */
export async function firstLine<T>(what: string, process: Process): Promise<T> {
  const line = await eventually(what, () => {
    if (process.ended) throw new Error(`it ended: ${process.output}`);
    return /^(\{.*\})\n/m.exec(process.output)?.[1];
  });
  return JSON.parse(line);
}
