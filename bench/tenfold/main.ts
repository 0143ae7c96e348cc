/**
 * `deno task bench tenfold [--quick] [--rounds N] [--runtimes deno,node] [--node PATH] [--deliveries N]
 * [--folder DIR] [--seed-only]`: the real `serve` process works off a backlog at the base load, and at ten times the tenants, the event size and the
 * deliveries pending. Needs Linux and 15 GB of disk. Exits 1 when a target is missed, and 2 when it cannot measure.
 *
 * `--folder` keeps the stores there for the next run, and `--seed-only` just fills them.
 */
import { parseArgs } from "node:util";
import { startReceiver, stop } from "../children.ts";
import { inFolder } from "../folder.ts";
import { addOrigins } from "../http/receivers.ts";
import { cpuPerEvent, cpuTimeOf } from "../http/usage.ts";
import { judge, type Measure, of, quotient, type Round, slot } from "../measures.ts";
import { quiet } from "../quiet.ts";
import { report, say } from "../report.ts";
import { peakRssMb } from "../roles/memory.ts";
import { arrived, forget, stats } from "../roles/receipts.ts";
import type { Found } from "../roles/role.ts";
import { type Runtime, RUNTIME_NAMES } from "../runtimes/faster.ts";
import { countOf, runtimesOf } from "../runtimes/flags.ts";
import { serve } from "../runtimes/serve.ts";
import { type Side, sidesOf } from "../runtimes/sides.ts";
import type { Shape } from "./seed.ts";
import { fillStore } from "./store.ts";

const FULL: Shape = { tenants: 1_000, eventKb: 1, pending: 100_000 };
const QUICK: Shape = { tenants: 100, eventKb: 1, pending: 3_000 };
/** One variable has no room to allow 10,000 origins. */
const TENANTS_PER_ORIGIN = 10;
/** The share of the deliveries that warms up. Both loads are measured over the same number. */
const WARM_UP = 0.25;
const MAX_MEMORY_MB = 300, QUIET_MS = 3_000;

const timesTen = ({ tenants, eventKb, pending }: Shape): Shape => ({
  tenants: 10 * tenants,
  eventKb: 10 * eventKb,
  pending: 10 * pending,
});

function measuresOf(runtime: Runtime): Measure[] {
  const name = RUNTIME_NAMES[runtime];
  const figure = (load: string, field: string) => of(slot(load, runtime), field);
  const perKb = (load: string) => quotient(figure(load, "cpuUs"), figure(load, "eventKb"));
  return [
    ...["base", "tenfold"].map((load) => ({
      name: `${name}, ${load}: deliveries`,
      unit: "/s",
      value: figure(load, "perSecond"),
    })),
    {
      name: `${name}: CPU a KB delivered, tenfold / base`,
      unit: "µs",
      value: perKb("tenfold"),
      ratio: quotient(perKb("tenfold"), perKb("base")),
      target: { kind: "at most", bound: 1 },
    },
    { name: `${name}, base: peak resident memory`, unit: "MB", value: figure("base", "peakRssMb") },
    {
      name: `${name}, tenfold: peak resident memory`,
      unit: "MB",
      value: figure("tenfold", "peakRssMb"),
      target: { kind: "at most", bound: MAX_MEMORY_MB },
    },
  ];
}

async function workOff(
  side: Side,
  file: string,
  origin: string,
  origins: string[],
  deliveries: number,
): Promise<Found> {
  await forget(origin);
  const PM_ALLOWED_TARGETS = origins.map((one) => new URL(one).host).join(",");
  const { child } = await serve(side, { file, origin }, { PM_ALLOWED_TARGETS });
  await arrived(origin, Math.ceil(deliveries * WARM_UP));
  const before = await stats(origin), cpu = cpuTimeOf(child.pid);
  await arrived(origin, deliveries);
  const after = await stats(origin), n = after.unique - before.unique;
  const found = { ...cpuPerEvent(child.pid, cpu, n), peakRssMb: peakRssMb(child.pid) };
  await stop(child);
  if (after.bad > 0) throw new Error(`Cannot trust this run: ${after.bad} signatures are wrong.`);
  return {
    perSecond: Math.round(n / (after.last - before.last) * 1_000),
    eventKb: Math.round((after.bytes - before.bytes) / n) / 1_000,
    ...found,
  };
}

/** The exit code. */
async function bench(dir: string, signal: AbortSignal): Promise<number> {
  const text = { type: "string" } as const, on = { type: "boolean" } as const;
  const { values: flags } = parseArgs({
    args: Deno.args,
    options: {
      quick: on,
      rounds: text,
      runtimes: text,
      node: text,
      deliveries: text,
      folder: text,
      "seed-only": on,
    },
  });
  if (flags["seed-only"] && flags.folder === undefined) {
    throw new Error("Cannot use --seed-only: the stores would be deleted at once. Give --folder.");
  }
  const count = countOf("rounds", flags.rounds, 1),
    chosen = runtimesOf(flags),
    base = flags.quick ? QUICK : FULL;
  const deliveries = countOf("deliveries", flags.deliveries, 0.8 * base.pending);
  if (deliveries < 1_000 || deliveries > base.pending) {
    throw new Error(
      `Cannot use --deliveries "${deliveries}": give 1000 to ${base.pending}, the base load's backlog.`,
    );
  }
  await Deno.mkdir(flags.folder ?? dir, { recursive: true });
  const folder = await Deno.realPath(flags.folder ?? dir);
  const { origin } = await startReceiver();
  const loads = await Promise.all(
    Object.entries({ base, tenfold: timesTen(base) }).map(async ([name, shape]) => {
      const file = `${folder}/${name}_${shape.pending}.db`;
      const origins = await addOrigins(origin, shape.tenants / TENANTS_PER_ORIGIN);
      const fill = async (): Promise<void> => {
        const start = performance.now(), added = await fillStore(file, shape, origins, signal);
        say({ phase: `seed ${name}`, added, seconds: Math.round((performance.now() - start) / 1_000) });
      };
      return { name, file, origins, fill };
    }),
  );
  if (flags["seed-only"]) {
    for (const { fill } of loads) await fill();
    return 0;
  }
  const sides = await sidesOf(chosen, dir), rounds: Round[] = [];
  for (; rounds.length < count; sides.reverse(), loads.reverse()) {
    const round: Round = { bare: [], phases: {} };
    rounds.push(round);
    for (const side of sides) {
      for (const { name, file, origins, fill } of loads) {
        await fill();
        await quiet(QUIET_MS);
        signal.throwIfAborted();
        const found = round.phases[slot(name, side.name)] = await workOff(
          side,
          file,
          origin,
          origins,
          deliveries,
        );
        say({ round: rounds.length, phase: name, side: side.name, ...found });
      }
    }
  }
  return report(judge(chosen.runtimes.flatMap(measuresOf), rounds)).length > 0 ? 1 : 0;
}

try {
  Deno.exit(await inFolder(bench));
} catch (error) {
  console.error((error as Error).message);
  Deno.exit(2);
}
