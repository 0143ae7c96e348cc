/**
 * `deno task bench workers [--rounds N] [--n EVENTS] [--seconds S] [--only startup,rate,hanging,bill,memory]`: the service in
 * workerd against its limits. Exits 1 when one is broken.
 */
import { parseArgs } from "node:util";
import { MAX_MEMORY_BYTES } from "../../runtimes/workers/platform.ts";
import { bundleWorker, WORKERS_MAIN } from "../../tools/workers/bundle_worker.ts";
import { startReceiver } from "../children.ts";
import { baselineOf } from "../fleet/service/packages.ts";
import { inFolder } from "../folder.ts";
import { type Load, LOADS } from "../http/loads.ts";
import { atMost, NO_WORSE } from "../limits.ts";
import { type Found, judge, type Measure, of, relative, type Round } from "../measures.ts";
import { figure, report, say, table } from "../report.ts";
import { choiceOf, countOf, TEXT } from "../flags.ts";
import { type Billed, measureBill, measureHanging, measureMemory, measureRate } from "./phases.ts";
import { buildReleasedWorker, measureStartup } from "./startup.ts";
import { startWorkerd } from "./workerd.ts";

/** The service under Cloudflare's limits, which counts what is billed. */
const LIMITED_WORKER = "tests/runtimes/workers/support/limited_worker.ts";
const PHASES = ["startup", "rate", "hanging", "bill", "memory"] as const;
const flags = parseArgs({ options: { rounds: TEXT, n: TEXT, seconds: TEXT, only: TEXT } }).values;
const rounds = countOf("rounds", flags.rounds, 5), n = countOf("n", flags.n, 10_000);
const seconds = countOf("seconds", flags.seconds, 8), phases = choiceOf("only", flags.only, PHASES) ?? PHASES;

const ONE_BY_ONE: Load = { name: "5 a second without a key", perSecond: 5 };
/** The first has the limit. */
const BILLED: [load: Load, events: number][] = [
  [LOADS.http_key!, n],
  [LOADS.http!, n],
  [LOADS.http_batch!, n],
  [{ ...ONE_BY_ONE, name: "5 events a second", idempotent: true }, 5 * seconds],
  [ONE_BY_ONE, 5 * seconds],
];

interface Run {
  dir: string;
  origin: string;
  /** The service's own bundle, and the one under Cloudflare's limits. */
  own: string;
  limited: string;
  /** The last release's bundle. */
  released: string;
}

const baseline = await baselineOf();

const MEASURES: Measure[] = [
  relative(
    `CPU time to load the bundle / ${baseline}`,
    "ms",
    of("startup", "nowMs"),
    of("startup", "beforeMs"),
    NO_WORSE.time,
  ),
  relative(
    `rate through HTTP / ${baseline}`,
    "/s",
    of("rate", "workers"),
    of("rate", "before"),
    NO_WORSE.rate,
  ),
  relative(
    "p99 beside 12 hanging endpoints / calm",
    "ms",
    of("hanging", "beside"),
    of("hanging", "calm"),
    atMost(2),
  ),
  {
    name: "written for an event of the standard load",
    unit: "rows",
    value: of("bill", "rowsWritten"),
    limit: atMost(4),
  },
  { name: "live memory when idle", unit: "MB", value: of("memory", "idle") },
  {
    name: "live memory with large events",
    unit: "MB",
    value: of("memory", "peak"),
    limit: atMost(MAX_MEMORY_BYTES / 1e6),
  },
];

/** Measures each bundle, in an order that alternates from round to round. */
async function inTurn(
  bundles: Record<string, string>,
  round: number,
  measure: (bundle: string) => Promise<number>,
): Promise<Found> {
  const found: Found = {}, turns = Object.entries(bundles);
  for (const [name, bundle] of round % 2 === 0 ? turns : turns.toReversed()) {
    found[name] = await measure(bundle);
  }
  return found;
}

const RUNS: Record<(typeof PHASES)[number], (run: Run, round: number) => Promise<Found>> = {
  startup: ({ dir, own, released }, round) =>
    inTurn({ beforeMs: released, nowMs: own }, round, (bundle) => measureStartup(bundle, dir)),
  rate: ({ dir, origin, own, released }, round) =>
    inTurn({ before: released, workers: own }, round, async (bundle) => {
      await using workerd = await startWorkerd(bundle, dir, origin);
      return await measureRate(workerd, origin, n);
    }),
  async hanging({ dir, origin, limited }) {
    await using workerd = await startWorkerd(limited, dir, origin);
    return await measureHanging(workerd, origin, seconds);
  },
  async bill({ dir, origin, limited }) {
    await using workerd = await startWorkerd(limited, dir, origin);
    await measureRate(workerd, origin, Math.ceil(n / 4)); // how many share a commit depends on the speed
    const bills: Billed[] = [];
    for (const [load, events] of BILLED) bills.push(await measureBill(workerd, origin, load, events));
    const rows = bills.map((bill, i) => [BILLED[i]![0].name, ...Object.values(bill).map(figure)]);
    console.log(table([["for each delivered event", ...Object.keys(bills[0]!)], ...rows]));
    return { ...bills[0]! };
  },
  async memory({ dir, origin, own }) {
    await using workerd = await startWorkerd(own, dir, origin, true);
    return await measureMemory(workerd, origin);
  },
};

await inFolder(async (dir, signal) => {
  const isCompared = phases.some((phase) => phase === "startup" || phase === "rate");
  const run = {
    dir,
    origin: (await startReceiver()).origin,
    own: `${dir}/own.js`,
    limited: `${dir}/limited.js`,
    released: isCompared ? await buildReleasedWorker(baseline, dir) : "",
  };
  await bundleWorker(WORKERS_MAIN, run.own);
  await bundleWorker(LIMITED_WORKER, run.limited);
  const measured = Array.from({ length: rounds }, (): Round => ({}));
  for (const phase of phases) {
    // Counts and sizes hardly vary, so one round is enough.
    for (
      const [i, round] of measured.slice(0, phase === "bill" || phase === "memory" ? 1 : rounds).entries()
    ) {
      signal.throwIfAborted();
      round[phase] = await RUNS[phase](run, i);
      say({ phase, round: i + 1, ...round[phase] });
    }
  }
  if (report(judge(MEASURES, measured)).length > 0) Deno.exitCode = 1;
});
