/**
 * `deno task bench fairness`: another tenant's p99 from an event's request to its receipt, beside a load and calm, in
 * turns. Exits 1 if a load's rounds are beyond its limit. It takes about five minutes.
 *
 *   --runtime deno|node     default: both
 *   --row saves|fan-out     8 callers who save filters or code without pause, or 1,000 filters at 100 events a second
 *   --only WORDS            the loads that have them in their name
 *   --rounds 5 --seconds 3  each round measures a calm time and each load for so long, at 100 samples a second
 */
import { parseArgs } from "node:util";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Runtime } from "../../../tests/support/runtime.ts";
import { pause } from "../../../tests/support/within.ts";
import { type Load, loads, type Round } from "./loads.ts";
import { openService } from "./service.ts";
import { atMost, verdictOnRatios } from "../../limits.ts";
import { median, spread } from "../../payload.ts";
import { countOf, TEXT } from "../../flags.ts";

/** Code that is not compiled yet would make the first calm time slow, and its ratios small. */
const WARM_UP_MS = 3 * SECOND_MS;

const flags =
  parseArgs({ options: { runtime: TEXT, row: TEXT, only: TEXT, rounds: TEXT, seconds: TEXT } }).values;
const rounds = countOf("rounds", flags.rounds, 5), seconds = countOf("seconds", flags.seconds, 3);
const runtimes = (["deno", "node"] as const).filter((name) => name === (flags.runtime ?? name));
const chosenLoads = (): Load[] =>
  loads().filter(({ name, row }) => row === (flags.row ?? row) && name.includes(flags.only ?? ""));

/** The other tenant's times in ms, for each round. */
type Samples = number[][];

function p99(values: readonly number[]): number {
  if (values.length === 0) throw new Error("Cannot measure: the other tenant has sent no event.");
  return spread(values).p99;
}
const ms = (value: number): string => value.toFixed(2);

/** CPU time that a hypervisor has given to others, in ms. While it grows, every p99 is the machine's own. */
const stolenMs = (): number => 10 * Number(Deno.readTextFileSync("/proc/stat").split(/\s+/)[8]);

/** @returns how many loads break their limits */
async function measure(runtime: Runtime): Promise<number> {
  await using service = await openService({ runtime });
  const calm: Samples = [], measured: { load: Load; prepare(): Promise<Round>; loaded: Samples }[] = [];
  for (const load of chosenLoads()) {
    measured.push({ load, prepare: await load.setUp(service), loaded: [] });
  }
  const takeSamples = await service.startNeighbour();
  const sample = async (): Promise<number[]> => {
    await takeSamples();
    await pause(seconds * SECOND_MS);
    return await takeSamples();
  };
  await pause(WARM_UP_MS);
  for (let i = 0; i < rounds; i++) {
    const began = performance.now(), stolen = stolenMs();
    calm.push(await sample());
    for (const { load: { name }, prepare, loaded } of measured) {
      const round = await prepare();
      service.answers.clear();
      const running = round.run(seconds);
      loaded.push(await sample());
      const responses = [...service.answers].map(([status, count]) => `${count} × ${status}`).join(", ");
      console.log(
        `  ${runtime} · ${name}: p99 ${ms(p99(calm[i]!))} → ${ms(p99(loaded[i]!))} ms (${responses})`,
      );
      await Promise.all([running, round.finish()]);
    }
    const tookS = Math.round((performance.now() - began) / SECOND_MS);
    console.log(`  round ${i + 1} took ${tookS} s, with ${stolenMs() - stolen} ms of steal time`);
  }
  return measured.filter(({ load, loaded }) =>
    !report(`${runtime} · ${load.name}`, load.maxRatio, calm, loaded)
  ).length;
}

/** @returns false if the limit is broken */
function report(name: string, maxRatio: number, calm: Samples, loaded: Samples): boolean {
  const ratios = loaded.map((samples, i) => p99(samples) / p99(calm[i]!)),
    met = verdictOnRatios(atMost(maxRatio), ratios);
  const allCalm = calm.flat(), allLoaded = loaded.flat();
  console.log(
    `${median(ratios).toFixed(2)} × calm · ${name} · at most ${maxRatio}: ${met}`,
    `· all ${allLoaded.length} samples: p99 ${ms(p99(allCalm))} → ${ms(p99(allLoaded))} ms,`,
    `p50 ${ms(median(allCalm))} → ${ms(median(allLoaded))} ms`,
  );
  return met !== "NO";
}

if (runtimes.length === 0 || chosenLoads().length === 0) {
  console.error(
    "Usage: [--runtime deno|node] [--row saves|fan-out] [--only WORDS] [--rounds N] [--seconds S]",
  );
  Deno.exit(2);
}
let missed = 0;
for (const runtime of runtimes) missed += await measure(runtime);
Deno.exitCode = missed === 0 ? 0 : 1;
