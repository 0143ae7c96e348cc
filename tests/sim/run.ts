/**
 * Runs simulations.
 *
 *   deno task sim --seeds 2000 [--from 1] [--threads 2]    many worlds, none of which may break a rule
 *   deno task sim --seed 77                                one world, with its trace
 *   deno task sim --script '…'                             one world, as a failure printed it
 *   deno task sim --fleet 80                               one fleet, with the service that its receivers got
 *   deno task sim --trial 83                               one trial of a wrong clock (odd) or damaged rows (even)
 *   deno task sim --receivers 2000 [--from 1]              many generated receivers, beside the plain and the ideal sender
 *   deno task sim --receiver 98                            one of them, with every request
 */
import { HOUR_MS } from "../../lib/limits.ts";
import { runBatch } from "./batch.ts";
import { fleetOf, hasFleet, runFleet } from "./fleet/service_rules.ts";
import { judge } from "./receivers/judge.ts";
import { drawModel } from "./receivers/model.ts";
import { judgeMany, lineOf, reportOf } from "./receivers/summary.ts";
import { runScript, scriptOf } from "./seed.ts";
import { shrink } from "./shrink.ts";
import { SOMETIMES } from "./sometimes.ts";
import type { Script } from "./script.ts";
import { hasTrial, runTrial } from "./trials/trials.ts";

const SHOWN_LINES = 60;
const SHRUNK_FAILURES = 3;
/** From this many seeds on, everything that should happen sometimes must have happened. */
const ENOUGH_SEEDS = 2_000;

function option(name: string): string | undefined {
  const at = Deno.args.indexOf(`--${name}`);
  return at < 0 ? undefined : Deno.args[at + 1];
}

async function commitId(): Promise<string> {
  try {
    const { stdout } = await new Deno.Command("git", { args: ["rev-parse", "--short", "HEAD"] }).output();
    return new TextDecoder().decode(stdout).trim();
  } catch {
    return "unknown";
  }
}

async function one(script: Script): Promise<boolean> {
  const result = await runScript(script);
  for (const line of result.lines) console.log(line);
  console.log(
    `seed ${result.seed}: trace ${result.hash.toString(16)}, ${result.commits} commits`,
    result.account ?? "",
  );
  if (result.violation) console.log(`${result.violation.rule} broken: ${result.violation.what}`);
  return result.violation === null;
}

async function oneBeside(kind: "fleet" | "trial", seed: number): Promise<boolean> {
  const { lines, violation } = await (kind === "fleet" ? runFleet(fleetOf(seed)) : runTrial(seed));
  console.log([`--- the ${kind} of seed ${seed} ---`, ...lines].join("\n"));
  if (violation) {
    console.log(`${violation.rule} broken: ${violation.what}\nagain: deno task sim --${kind} ${seed}`);
  }
  return violation === null;
}

/** Runs what a seed has beside its world. */
const allBeside = async (seed: number): Promise<boolean> =>
  (!hasFleet(seed) || await oneBeside("fleet", seed)) && (!hasTrial(seed) || await oneBeside("trial", seed));

async function explain(seed: number, rule: string): Promise<void> {
  if (!await allBeside(seed)) return;
  const small = await shrink(scriptOf(seed), rule);
  const { lines, violation } = await runScript(small);
  console.log(`\n--- seed ${seed}, shrunk to ${small.steps.length} steps ---`);
  for (const line of lines.slice(-SHOWN_LINES)) console.log(line);
  console.log(`${violation?.rule} broken: ${violation?.what}`);
  console.log(`again: deno task sim --seed ${seed}`);
  console.log(`small: deno task sim --script '${JSON.stringify(small)}'`);
}

async function many(from: number, count: number, threads: number): Promise<boolean> {
  const began = performance.now();
  const batch = await runBatch(from, count, threads, ({ seed, violation }) =>
    console.log(
      violation === null
        ? `seed ${seed}: two runs, two traces`
        : `seed ${seed}: ${violation.rule} broken: ${violation.what.split("\n")[0]}`,
    ));
  const seconds = (performance.now() - began) / 1_000;
  const missing = count < ENOUGH_SEEDS ? [] : batch.tally.missing(SOMETIMES);
  for (const { seed, violation } of batch.failed.slice(0, SHRUNK_FAILURES)) {
    if (violation !== null) await explain(seed, violation.rule);
  }
  for (const [what, times] of [...batch.tally.counts].sort()) {
    console.log(`${String(times).padStart(9)} ${what}`);
  }
  if (missing.length > 0) console.log(`never happened: ${missing.join(", ")}`);
  console.log(
    `${batch.reports} seeds (${from} to ${from + count - 1}) at ${await commitId()} in ${
      seconds.toFixed(1)
    } s: ` +
      `${batch.commits} commits, ${
        Math.round(batch.virtualMs / HOUR_MS)
      } virtual hours, ${batch.failed.length} failed`,
  );
  return batch.failed.length === 0 && missing.length === 0;
}

async function oneReceiver(seed: number): Promise<boolean> {
  const verdict = await judge(drawModel(seed), ({ receiver }) => {
    receiver.onResponse = ({ n, endpoint }, sentAt, response) =>
      console.log(`${sentAt} ms: event ${n} to endpoint ${endpoint}: ${response}`);
  });
  console.log(lineOf(verdict));
  return verdict.faults.length === 0;
}

async function manyReceivers(from: number, count: number, threads: number): Promise<boolean> {
  const summary = await judgeMany(from, count, threads, console.log);
  console.log(`${count} receivers from seed ${from} at ${await commitId()}:\n${reportOf(summary)}`);
  return summary.faults.length === 0;
}

const receiver = option("receiver"), receivers = option("receivers");
const from = Number(option("from") ?? 1), threads = Number(option("threads") ?? 2);
const script = option("script"), seed = option("seed"), fleet = option("fleet"), trial = option("trial");
const ok = script !== undefined
  ? await one(JSON.parse(script))
  : seed !== undefined
  ? await one(scriptOf(Number(seed))) && await allBeside(Number(seed))
  : fleet !== undefined
  ? await oneBeside("fleet", Number(fleet))
  : trial !== undefined
  ? await oneBeside("trial", Number(trial))
  : receiver !== undefined
  ? await oneReceiver(Number(receiver))
  : receivers !== undefined
  ? await manyReceivers(from, Number(receivers), threads)
  : await many(from, Number(option("seeds") ?? 200), threads);
Deno.exit(ok ? 0 : 1);
