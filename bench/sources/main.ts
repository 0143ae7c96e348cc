/**
 * `deno task bench sources [--runtimes node,deno,workerd] [--node PATH] [--rounds N] [--ms N]`: the rate of
 * `POST /in/{token}` against that of `POST /v1/events`, on one real process with a file. Exits 1 when a limit is broken.
 *
 * Each phase sends for `--ms`, and their order is reversed from round to round, so that a drift affects all alike.
 */
import { parseArgs } from "node:util";
import { makeApi } from "../../tests/e2e/process/support/api.ts";
import { FIRST_KEY } from "../../tests/e2e/process/support/process.ts";
import { bundleWorker, WORKERS_MAIN } from "../../tools/workers/bundle_worker.ts";
import { startReceiver, stop } from "../children.ts";
import { inFolder } from "../folder.ts";
import { Producer } from "../http/producer.ts";
import { NO_LIMITS } from "../http/session.ts";
import { atLeast } from "../limits.ts";
import { judge, type Measure, of, quotient, type Round, slot } from "../measures.ts";
import { report, say } from "../report.ts";
import { choiceOf, countOf, TEXT } from "../flags.ts";
import { serve } from "../serve.ts";
import { buildNodeSide, denoSide, findNode } from "../sides.ts";
import { type Running, startWorkerd } from "../workers/workerd.ts";
import { createPhases } from "./phases.ts";

const RUNTIMES = ["node", "deno", "workerd"];
const flags = parseArgs({ options: { runtimes: TEXT, node: TEXT, rounds: TEXT, ms: TEXT } }).values;
const runtimes = choiceOf("runtimes", flags.runtimes, RUNTIMES) ?? RUNTIMES;
const count = countOf("rounds", flags.rounds, 6), ms = countOf("ms", flags.ms, 1_000);
const node = runtimes.includes("node") ? findNode(flags.node) : null;

function measuresOf(runtime: string): Measure[] {
  const row = (name: string, field: string, phase: string, other?: string): Measure => {
    const value = of(slot(phase, runtime), field);
    return {
      name: `${runtime}: ${name}`,
      unit: "/s",
      value,
      ...other && { ratio: quotient(value, of(slot(other, runtime), field)) },
    };
  };
  return [
    row("events with an event_id", "accepted", "events_id"),
    row("events without one", "accepted", "events"),
    { ...row("source / events with an event_id", "accepted", "source", "events_id"), limit: atLeast(0.7) },
    { ...row("source / events without one", "accepted", "source", "events"), limit: atLeast(0.4) },
    row("until delivered: source / events with an event_id", "delivered", "source", "events_id"),
  ];
}

async function start(
  runtime: string,
  dir: string,
  origin: string,
): Promise<Pick<Running, "child" | "port" | "call">> {
  if (runtime === "workerd") {
    await bundleWorker(WORKERS_MAIN, `${dir}/worker.js`);
    return await startWorkerd(`${dir}/worker.js`, dir, origin);
  }
  const side = runtime === "node" ? await buildNodeSide(node!) : denoSide();
  const env = { ...NO_LIMITS, PM_FIRST_KEY: FIRST_KEY };
  const { child, port } = await serve(side, { file: `${dir}/${runtime}.db`, origin }, env);
  return { child, port, call: makeApi(port, FIRST_KEY) };
}

const rounds = Array.from({ length: count }, (): Round => ({}));
await inFolder(async (dir, signal) => {
  const { origin } = await startReceiver();
  for (const runtime of runtimes) {
    signal.throwIfAborted();
    const { child, port, call } = await start(runtime, dir, origin);
    using producer = new Producer(port);
    const phases = await createPhases(call, producer, origin), names = Object.keys(phases);
    for (const warmUp of names) await phases[warmUp]!(2 * ms);
    for (const [index, round] of rounds.entries()) {
      for (const phase of names.reverse()) {
        const found = round[slot(phase, runtime)] = await phases[phase]!(ms);
        say({ runtime, round: index + 1, phase, ...found });
      }
    }
    await stop(child, "SIGKILL");
  }
});
Deno.exit(report(judge(runtimes.flatMap(measuresOf), rounds)).length > 0 ? 1 : 0);
