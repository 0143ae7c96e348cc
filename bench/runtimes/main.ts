/**
 * `deno task bench runtimes [--quick] [--rounds N] [--only flood,drain,ready,memory] [--node PATH]`: Node beside Deno,
 * in turn, each with its own host and its own store on a file (fsync on). Needs Linux, and 6 GB of disk without
 * `--quick`. Exits 1 when Node misses a target, naming it, and 2 when it cannot be measured.
 *
 * - flood, drain: the phases of `deno task bench`
 * - ready: from the `serve` command to the first 200 of `/ready`, on a new store
 * - memory: `serve` on a store in which 1,000,000 deliveries are due; once, since each side needs a copy of it
 */
import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { startReceiver } from "../children.ts";
import { inFolder } from "../folder.ts";
import { judge, type Round, slot } from "../measures.ts";
import { makeOurs, removeStore } from "../ours.ts";
import { quiet } from "../quiet.ts";
import { report, say } from "../report.ts";
import type { Found } from "../roles/role.ts";
import { overBacklog, startUp } from "./serve.ts";
import { buildSides, findNode, type Side } from "./sides.ts";
import { measuresOf } from "./targets.ts";

const PHASES = ["flood", "drain", "ready", "memory"];
/** `memoryS` includes one of the sweeps that run every minute. */
const FULL = { rounds: 8, n: 20_000, backlog: 1_000_000, memoryS: 60, quietMs: 3_000 };
const QUICK = { rounds: 2, n: 2_000, backlog: 20_000, memoryS: 3, quietMs: 0 };

type Plan = typeof FULL & { phases: string[]; node: string | undefined };

function planOf(args: string[]): Plan {
  const { values: flags } = parseArgs({
    args,
    options: {
      quick: { type: "boolean", default: false },
      rounds: { type: "string" },
      only: { type: "string" },
      node: { type: "string" },
    },
  });
  const sizes = flags.quick ? QUICK : FULL;
  const rounds = Number(flags.rounds ?? sizes.rounds), phases = flags.only?.split(",") ?? PHASES;
  if (!Number.isInteger(rounds) || rounds < 1) {
    throw new Error(`Cannot measure "${flags.rounds}" rounds: give a whole number, 1 or more.`);
  }
  const unknown = phases.find((phase) => !PHASES.includes(phase));
  if (unknown !== undefined) {
    throw new Error(`Cannot measure "${unknown}": the phases are ${PHASES.join(", ")}.`);
  }
  return { ...sizes, rounds, phases, node: flags.node };
}

async function measure(plan: Plan, dir: string, signal: AbortSignal): Promise<Round[]> {
  const sides = await buildSides(findNode(plan.node), dir);
  say(Object.fromEntries(sides.map(({ name, version }) => [name, version])));
  const { origin } = await startReceiver(), ours = makeOurs(dir, origin);
  const rounds = Array.from({ length: plan.rounds }, (): Round => ({ bare: [], phases: {} }));

  /** Runs `work` for each side on a store of its own. The sides take turns at going first. */
  const inTurn = async (
    index: number,
    phase: string,
    work: (side: Side, file: string) => Promise<Found>,
    seeded?: string,
  ): Promise<void> => {
    if (!plan.phases.includes(phase)) return;
    for (const side of index % 2 === 0 ? sides : sides.toReversed()) {
      const file = ours.newFile();
      if (seeded !== undefined) await copyStore(seeded, file);
      await quiet(plan.quietMs);
      signal.throwIfAborted();
      const found = rounds[index]!.phases[slot(phase, side.name)] = await work(side, file);
      say({ round: index + 1, phase, side: side.name, ...found });
      await removeStore(file);
    }
  };

  for (const index of rounds.keys()) {
    for (const phase of ["flood", "drain"]) {
      await inTurn(index, phase, ({ engine }, file) => ours.phase(phase, { n: plan.n, file, engine }));
    }
    await inTurn(index, "ready", (side, file) => startUp(side, { file, origin }));
  }
  if (plan.phases.includes("memory")) {
    const seeded = ours.newFile();
    signal.throwIfAborted();
    say({ phase: "seed", ...await ours.phase("seed_due", { n: plan.backlog, file: seeded }) });
    await inTurn(0, "memory", (side, file) => overBacklog(side, { file, origin }, plan.memoryS), seeded);
  }
  return rounds;
}

async function copyStore(from: string, to: string): Promise<void> {
  for (const suffix of ["", "-wal"]) {
    if (existsSync(from + suffix)) await Deno.copyFile(from + suffix, to + suffix);
  }
}

try {
  const plan = planOf(Deno.args);
  const rounds = await inFolder((dir, signal) => measure(plan, dir, signal));
  Deno.exit(report(judge(measuresOf(plan.backlog), rounds)).length > 0 ? 1 : 0);
} catch (error) {
  console.error((error as Error).message);
  Deno.exit(2);
}
