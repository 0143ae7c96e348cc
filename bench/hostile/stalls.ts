/** The longest stall that each hostile input causes, in CPU time, as a share of what L1 allows. */
import { parseMail } from "../../actors/mail/message/parse.ts";
import { makeBudgets } from "../../lib/runtime/budget.ts";
import type { CpuGuard } from "../../lib/runtime/cpu_guard.ts";
import { realClock, realTimers } from "../../lib/runtime/ports.ts";
import { onEventLoop } from "../../lib/runtime/sandbox/runners.ts";
import { cpuGuard } from "../../runtimes/shared/cpu_guard.ts";
import { COSTLY_BODIES, senderOf } from "../../tests/routes/server/limits/costly_bodies.ts";
import { withApi } from "../../tests/routes/api/support.ts";
import { doors, readCorpus } from "../../tests/e2e/hostile/corpus.ts";
import { MAX_TEXT, written } from "../../tests/e2e/hostile/recipe.ts";
import { NO_LIMITS } from "../../tests/e2e/hostile/world.ts";
import { ATTACKS, hostileMail } from "../../tests/actors/mail/hostile_mails.ts";
import type { Env } from "../../tests/e2e/process/support/process.ts";
import { MAX_STALL_MS } from "../../tests/support/deadlines.ts";
import { LARGE_STATES } from "./large_state.ts";
import type { Ratio, Wanted } from "./ratio.ts";
import { stallOf } from "./stall.ts";
import { type MeasuredWorld, openMeasuredWorld } from "./world.ts";

/** So many callers send an input at once. */
const CALLERS = 4;

const atOnce = (send: () => Promise<unknown>) => Promise.allSettled(Array.from({ length: CALLERS }, send));
export const ratioOf = (name: string, ms: number, most = 1): Ratio => ({
  name,
  ratio: ms / MAX_STALL_MS,
  of: `${MAX_STALL_MS} ms`,
  most,
});

/** Every text of each door, against a running service. */
export async function* doorStalls(wanted: Wanted, env: Env = {}): AsyncGenerator<Ratio> {
  const chosen = doors().filter(({ name }) => wanted(`door: ${name}`)), corpus = readCorpus();
  if (chosen.length === 0) return;
  await using world = await openMeasuredWorld({ ...NO_LIMITS, ...env, PM_LOG: "off" });
  for (const { name, send } of chosen) {
    for (const [i, recipe] of corpus[name]!.entries()) {
      const text = written(recipe, MAX_TEXT);
      yield await stallIn(world, `door: ${name}, text ${i + 1}`, () => send(text, world));
    }
  }
}

export async function* largeStateStalls(wanted: Wanted, env: Env = {}): AsyncGenerator<Ratio> {
  for (const { name, store, requests } of LARGE_STATES) {
    const chosen = Object.entries(requests).filter(([request]) => wanted(`${name}: ${request}`));
    if (chosen.length === 0) continue;
    await using world = await openMeasuredWorld({ ...NO_LIMITS, ...env, PM_LOG: "off" });
    await store(world);
    for (const [request, send] of chosen) {
      yield await stallIn(world, `${name}: ${request}`, () => send(world));
    }
  }
}

/** The name also gets the responses' statuses, which show whether the input reached the code that it is meant for. */
async function stallIn(world: MeasuredWorld, name: string, send: () => Promise<unknown>): Promise<Ratio> {
  await world.look();
  world.answers.clear();
  await atOnce(send);
  return ratioOf(`${name} (${[...world.answers.keys()].sort().join(", ")})`, (await world.look()).computed);
}

export async function* bodyStalls(wanted: Wanted, cpu: CpuGuard = cpuGuard): AsyncGenerator<Ratio> {
  for (const costly of COSTLY_BODIES) {
    const name = `body: ${costly.name}`;
    if (!wanted(name)) continue;
    let ms = NaN;
    await withApi(async (api) => {
      const send = await senderOf(api, costly);
      ms = await stallOf(() => atOnce(send));
    }, { budgetOf: makeBudgets({ timers: realTimers, clock: realClock, cpu }) })();
    yield ratioOf(name, ms);
  }
}

/** Mails and code where the platform has no threads. */
export async function* threadlessStalls(wanted: Wanted): AsyncGenerator<Ratio> {
  for (const [name, attack] of Object.entries(ATTACKS)) {
    if (!wanted(`mail: ${name}`)) continue;
    const raw = hostileMail(attack);
    // Without the request's budget, which would end it.
    yield ratioOf(`mail: ${name}`, await stallOf(() => parseMail(raw).catch(() => {})), 2);
  }
  const runner = onEventLoop(realTimers, cpuGuard);
  for (const recipe of readCorpus().transformation!) {
    const body = written(recipe, 1_000), name = `code: ${body.slice(0, 60)}`;
    if (!wanted(name)) continue;
    const order = { code: `export default (event) => { ${body} }`, event: "{}", maxBytes: 100 };
    yield ratioOf(name, await stallOf(() => runner.run(order)));
  }
  runner.close();
}
