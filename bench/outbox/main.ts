/**
 * `deno task bench outbox`: what an event costs in the application's transaction, and on its way through the relay.
 * Exits with 1 when a limit is exceeded, and with 2 when it cannot measure. `bench/README.md` explains the method.
 */
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { measurePackages } from "../fleet/namespace.ts";
import { baselineOfFlags, type Build, WORKING_TREE } from "../fleet/service/packages.ts";
import { conditions } from "../http/figures.ts";
import { postgresVersion } from "../databases.ts";
import { type Limit, NO_WORSE } from "../limits.ts";
import { judge, type Measure, of, relative, slot } from "../measures.ts";
import { report } from "../report.ts";
import { choiceOf, countOf, SWITCH, TEXT } from "../flags.ts";
import { findNode } from "../sides.ts";
import { type Caller, CALLERS, PHASES, type Plan } from "./phases.ts";

const FULL = { rounds: 3, events: 20_000, seconds: 30 }, QUICK = { rounds: 1, events: 2_000, seconds: 3 };
const OPTIONS = {
  baseline: TEXT,
  callers: TEXT,
  events: TEXT,
  "no-baseline": SWITCH,
  node: TEXT,
  only: TEXT,
  profile: TEXT,
  quick: SWITCH,
  rounds: TEXT,
  seconds: TEXT,
};

function measuresOf(caller: Caller, baseline: Build): Measure[] {
  const read = (phase: string, field: string, build: Build = WORKING_TREE): Measure["value"] =>
    of(slot(phase, `${caller} ${build}`), field);
  const toBaseline = (name: string, unit: string, phase: string, field: string, limit: Limit): Measure =>
    relative(`${name} / ${baseline}`, unit, read(phase, field), read(phase, field, baseline), limit);
  const toHttp = (name: string, unit: string, phase: string, field: string): Measure =>
    relative(`${name}, emitted / HTTP`, unit, read(`${phase} emitted`, field), read(`${phase} http`, field));
  return [
    relative("CPU of emit / insert", "µs", read("transaction", "emitUs"), read("transaction", "insertUs")),
    toHttp("all CPU at 100/s", "µs", "steady", "allCpuUs"),
    toHttp("highest rate", "/s", "peak", "perSecond"),
    toBaseline("CPU of emit", "µs", "transaction", "emitUs", NO_WORSE.cpu),
    toBaseline("all CPU at 100/s", "µs", "steady emitted", "allCpuUs", NO_WORSE.cpu),
    toBaseline("highest rate", "/s", "peak emitted", "perSecond", NO_WORSE.rate),
    toBaseline("p50 at 100/s", "ms", "steady emitted", "p50Ms", NO_WORSE.time),
    toBaseline("p99 at 100/s", "ms", "steady emitted", "p99Ms", NO_WORSE.p99),
  ].map((measure) => ({ ...measure, name: `${caller}: ${measure.name}` }));
}

/** @returns the exit code */
async function benchOutbox(): Promise<number> {
  const flags = parseArgs({ args: Deno.args, options: OPTIONS }).values, sizes = flags.quick ? QUICK : FULL;
  const baseline = await baselineOfFlags(flags);
  const plan: Plan = {
    phases: choiceOf("only", flags.only, PHASES) ?? [...PHASES],
    callers: choiceOf("callers", flags.callers, CALLERS) ?? [...CALLERS],
    builds: flags["no-baseline"] ? [WORKING_TREE] : [baseline, WORKING_TREE],
    rounds: countOf("rounds", flags.rounds, sizes.rounds),
    events: countOf("events", flags.events, sizes.events),
    seconds: countOf("seconds", flags.seconds, sizes.seconds),
    node: findNode(flags.node),
    profiles: flags.profile && resolve(flags.profile),
  };
  const rounds = await measurePackages(plan, import.meta.resolve("./phases.ts"));
  const versions = [`Node ${plan.node.version} and PostgreSQL ${await postgresVersion()}`];
  console.log(`\n${conditions(rounds.length, versions, ["outbox", ...Deno.args])}`);
  const missed = report(judge(plan.callers.flatMap((caller) => measuresOf(caller, baseline)), rounds));
  return missed.length > 0 ? 1 : 0;
}

Deno.exit(await benchOutbox());
