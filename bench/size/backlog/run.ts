/**
 * The phase `backlog` of `bench size`: the real `serve` process works off a backlog on a file at the base load, and at
 * ten times the tenants, the event size and the deliveries pending.
 */
import { startReceiver, stop } from "../../children.ts";
import { cpuPerEvent, cpuTimeOf, peakRssMb } from "../../http/usage.ts";
import { atMost } from "../../limits.ts";
import { type Found, judge, type Measure, of, quotient, relative, type Round, slot } from "../../measures.ts";
import { quiet } from "../../quiet.ts";
import { report, say } from "../../report.ts";
import { addOrigins, arrived, forget, stats } from "../../receipts.ts";
import { countOf, runtimesOf } from "../../flags.ts";
import { serve } from "../../serve.ts";
import { type Runtime, RUNTIME_NAMES, type Side, sidesOf } from "../../sides.ts";
import type { Shape } from "./seed.ts";
import { fillStore } from "./store.ts";

const FULL: Shape = { tenants: 1_000, eventKb: 1, pending: 100_000 };
const QUICK: Shape = { tenants: 100, eventKb: 1, pending: 3_000 };
/** One variable has no room to allow 10,000 origins. */
const TENANTS_PER_ORIGIN = 10;
/** The share of the deliveries that warms up. Both loads are measured over the same number. */
const WARM_UP = 0.25;
const MAX_CPU_GROWTH = 1, MAX_MEMORY_GROWTH = 2.2, QUIET_MS = 3_000;

export type BacklogFlags =
  & { [name in "rounds" | "runtimes" | "node" | "deliveries" | "folder"]?: string }
  & { quick?: boolean; "seed-only"?: boolean };

const timesTen = ({ tenants, eventKb, pending }: Shape): Shape => ({
  tenants: 10 * tenants,
  eventKb: 10 * eventKb,
  pending: 10 * pending,
});

function measuresOf(runtime: Runtime): Measure[] {
  const name = RUNTIME_NAMES[runtime];
  const figure = (load: string, field: string) => of(slot(load, runtime), field);
  const perKb = (load: string) => quotient(figure(load, "cpuUs"), figure(load, "eventKb"));
  const memory = (load: string) => figure(load, "peakRssMb");
  return [
    ...["base", "tenfold"].map((load) => ({
      name: `${name}, ${load}: deliveries`,
      unit: "/s",
      value: figure(load, "perSecond"),
    })),
    relative(
      `${name}: CPU a KB delivered, tenfold / base`,
      "µs",
      perKb("tenfold"),
      perKb("base"),
      atMost(MAX_CPU_GROWTH),
    ),
    { name: `${name}, base: peak resident memory`, unit: "MB", value: memory("base") },
    relative(
      `${name}: peak resident memory, tenfold / base`,
      "MB",
      memory("tenfold"),
      memory("base"),
      atMost(MAX_MEMORY_GROWTH),
    ),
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

/** @returns the exit code */
export async function benchBacklog(flags: BacklogFlags, dir: string, signal: AbortSignal): Promise<number> {
  const count = countOf("rounds", flags.rounds, flags.quick ? 1 : 3),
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
  const sides = await sidesOf(chosen), rounds: Round[] = [];
  for (; rounds.length < count; sides.reverse(), loads.reverse()) {
    const round: Round = {};
    rounds.push(round);
    for (const side of sides) {
      for (const { name, file, origins, fill } of loads) {
        await fill();
        await quiet(QUIET_MS);
        signal.throwIfAborted();
        const found = round[slot(name, side.name)] = await workOff(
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
