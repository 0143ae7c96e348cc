/**
 * `deno task bench workers [--rounds N] [--n EVENTS] [--seconds S] [--only startup,rate,hanging,bill,memory]`: the service in
 * workerd against its targets. Exits 1 when one is missed.
 */
import { parseArgs } from "node:util";
import { MAX_MEMORY_BYTES } from "../../runtimes/workers/platform.ts";
import { bundleWorker, WORKERS_MAIN } from "../../tools/workers/bundle_worker.ts";
import { startReceiver } from "../children.ts";
import { inFolder } from "../folder.ts";
import { type Load, LOADS } from "../http/loads.ts";
import { measureService, openReceivers } from "../http/session.ts";
import { median } from "../payload.ts";
import { figure, say, table } from "../report.ts";
import { choiceOf, countOf, orExit } from "../runtimes/flags.ts";
import { denoSide } from "../runtimes/sides.ts";
import { type Billed, measureBill, measureHanging, measureMemory, measureRate } from "./phases.ts";
import { buildReleasedWorker, measureStartup } from "./startup.ts";
import { startWorkerd } from "./workerd.ts";

/** The service under Cloudflare's limits, which counts what is billed. */
const LIMITED_WORKER = "tests/runtimes/workers/support/limited_worker.ts";
const PHASES = ["startup", "rate", "hanging", "bill", "memory"] as const;
const text = { type: "string" } as const;
const { values: flags } = orExit(() =>
  parseArgs({ options: { rounds: text, n: text, seconds: text, only: text } })
);
const rounds = orExit(() => countOf("rounds", flags.rounds, 5));
const n = orExit(() => countOf("n", flags.n, 10_000));
const seconds = orExit(() => countOf("seconds", flags.seconds, 8));
const phases = orExit(() => choiceOf("only", flags.only, PHASES)) ?? PHASES;

const ONE_BY_ONE: Load = { name: "5 a second without a key", perSecond: 5 };
/** The first has the target. */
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
}

type Verdict = [measure: string, measured: string, target: string, met: boolean];

async function inRounds<T extends object>(
  phase: string,
  measure: (round: number) => Promise<T>,
): Promise<T[]> {
  const found: T[] = [];
  while (found.length < rounds) {
    found.push(await measure(found.length));
    say({ phase, round: found.length, ...found.at(-1) });
  }
  return found;
}

const MEASURES: Record<(typeof PHASES)[number], (run: Run) => Promise<Verdict>> = {
  async startup({ dir, own }) {
    const released = await buildReleasedWorker("0.11.0", dir);
    const found = await inRounds("startup", async () => ({
      beforeMs: await measureStartup(released, dir),
      nowMs: await measureStartup(own, dir),
    }));
    const ratio = median(found.map(({ beforeMs, nowMs }) => nowMs / beforeMs));
    const ms = figure(median(found.map(({ nowMs }) => nowMs)));
    return ["CPU time to load the bundle / 0.11.0's", `${figure(ratio)} (${ms} ms)`, "< 0.4", ratio < 0.4];
  },
  async rate({ dir, origin, own }) {
    const receivers = await openReceivers(origin, ["http_key"], dir);
    const found = await inRounds("rate", async (round) => {
      const rates = { workers: 0, deno: 0 };
      const turns = [async () => {
        await using workerd = await startWorkerd(own, dir, origin);
        rates.workers = await measureRate(workerd, origin, n);
      }, async () => {
        const onDeno = measureService(denoSide(), `${dir}/${round}.db`, receivers, ["http_key"], {
          n,
          seconds,
          quietMs: 0,
        });
        for await (const [, { perSecond }] of onDeno) rates.deno = perSecond as number;
      }];
      for (const turn of round % 2 === 0 ? turns : turns.toReversed()) await turn();
      return rates;
    });
    const ratio = median(found.map(({ workers, deno }) => workers / deno));
    const rate = figure(median(found.map(({ workers }) => workers)));
    return ["rate through HTTP / Deno's", `${figure(ratio)} (${rate} a second)`, "≥ 0.5", ratio >= 0.5];
  },
  async hanging({ dir, origin, limited }) {
    const found = await inRounds("hanging", async () => {
      await using workerd = await startWorkerd(limited, dir, origin);
      return await measureHanging(workerd, origin, seconds);
    });
    const ratio = median(found.map(({ calm, beside }) => beside / calm));
    const ms = figure(median(found.map(({ beside }) => beside)));
    return ["p99 beside 12 hanging endpoints / calm", `${figure(ratio)} (${ms} ms)`, "≤ 2", ratio <= 2];
  },
  async bill({ dir, origin, limited }) {
    await using workerd = await startWorkerd(limited, dir, origin);
    await measureRate(workerd, origin, Math.ceil(n / 4)); // how many share a commit depends on the speed
    const bills: Billed[] = [];
    for (const [load, events] of BILLED) bills.push(await measureBill(workerd, origin, load, events));
    const rows = bills.map((bill, i) => [BILLED[i]![0].name, ...Object.values(bill).map(figure)]);
    console.log(table([["for each delivered event", ...Object.keys(bills[0]!)], ...rows]));
    const { rowsWritten } = bills[0]!;
    return ["rows written for an event of the standard load", figure(rowsWritten), "≤ 4", rowsWritten <= 4];
  },
  async memory({ dir, origin, own }) {
    await using workerd = await startWorkerd(own, dir, origin, true);
    const { idle, peak } = await measureMemory(workerd, origin), limit = MAX_MEMORY_BYTES / 1e6;
    return [
      "live memory with large events",
      `${figure(peak)} MB (idle ${figure(idle)})`,
      `< ${limit} MB`,
      peak < limit,
    ];
  },
};

await inFolder(async (dir, signal) => {
  const run = {
    dir,
    origin: (await startReceiver()).origin,
    own: `${dir}/own.js`,
    limited: `${dir}/limited.js`,
  };
  await bundleWorker(WORKERS_MAIN, run.own);
  await bundleWorker(LIMITED_WORKER, run.limited);
  const verdicts: Verdict[] = [];
  for (const phase of phases) {
    signal.throwIfAborted();
    verdicts.push(await MEASURES[phase](run));
  }
  const rows = verdicts.map((
    [measure, measured, target, met],
  ) => [measure, measured, target, met ? "yes" : "NO"]);
  console.log(`\n${table([["measure", "median", "target", "met"], ...rows])}`);
  if (verdicts.some(([, , , met]) => !met)) Deno.exitCode = 1;
});
