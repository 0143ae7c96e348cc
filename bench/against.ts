/**
 * `deno task bench --against [COMMIT]`: the working tree and another commit in turn, so that a drift of the machine's
 * speed hits both alike. Each side runs its own engine and its own service; today's load generator drives both.
 */
import { compare, pairedOn } from "./changes.ts";
import { startReceiver } from "./children.ts";
import { inFolder } from "./folder.ts";
import { HTTP_PHASES, LOADS } from "./http/loads.ts";
import { type HttpSizes, measureService, openReceivers } from "./http/session.ts";
import { PHASES, type Round, slot } from "./measures.ts";
import { removeStore } from "./ours.ts";
import { quiet } from "./quiet.ts";
import { reportChanges, say } from "./report.ts";
import type { Found } from "./roles/role.ts";
import { RUNTIME_NAMES, type Runtimes } from "./sides.ts";
import { countOf, runtimesOf } from "./flags.ts";
import { findCommit, listTags } from "./snapshots.ts";
import { interleave } from "./suite/bursts.ts";
import { prepareCopies } from "./suite/copies.ts";
import { type Flags, GROUPS } from "./suite/plan.ts";
import { lastRelease } from "../tests/support/releases.ts";

/** Many short rounds tell more than a few long ones: what disturbs a machine comes and goes. */
const FULL = { rounds: 8, n: 10_000, seconds: 8, quietMs: 3_000 };
const QUICK = { rounds: 6, n: 3_000, seconds: 3, quietMs: 1_000 };

interface Plan extends HttpSizes, Runtimes {
  rounds: number;
  bursts: number;
  phases: string[];
}

/** @param commit empty for the last release. @returns the exit code: 1 when something is worse, else 0 */
export async function against(commit: string, flags: Flags): Promise<number> {
  if (flags.stores !== undefined) {
    throw new Error("Cannot use --stores with --against: it compares on a file.");
  }
  const sizes = flags.quick ? QUICK : FULL, known = [...PHASES, ...HTTP_PHASES];
  const only = flags.only?.split(",").flatMap((name) => name === "engine" ? PHASES : GROUPS[name] ?? name);
  const unknown = only?.find((phase) => !known.includes(phase));
  if (unknown !== undefined) {
    throw new Error(`Cannot compare "${unknown}": the phases are ${known.join(", ")}.`);
  }
  const id = await findCommit(commit || lastRelease(await listTags())), short = id.slice(0, 7);
  const plan: Plan = {
    ...runtimesOf(flags),
    rounds: countOf("rounds", flags.rounds, sizes.rounds),
    n: countOf("events", flags.events, sizes.n),
    seconds: countOf("seconds", flags.seconds, sizes.seconds),
    bursts: countOf("bursts", flags.bursts, 1),
    quietMs: sizes.quietMs,
    phases: only ?? known.filter((phase) => LOADS[phase]?.measures !== "bytes"),
  };
  const rounds = await inFolder((dir, signal) => measure(id, plan, dir, signal));
  const failed = plan.runtimes.flatMap((runtime) => {
    const on = RUNTIME_NAMES[runtime];
    return reportChanges(compare(pairedOn(runtime, rounds)), `${short} on ${on}`, `this tree on ${on}`);
  });
  return failed.length > 0 ? 1 : 0;
}

async function measure(id: string, plan: Plan, dir: string, signal: AbortSignal): Promise<Round[]> {
  const { origin } = await startReceiver();
  const copies = await prepareCopies(id, plan, { dir, origin, signal });
  const isHttp = (phase: string): boolean => HTTP_PHASES.includes(phase);
  const receivers = await openReceivers(origin, plan.phases.filter(isHttp), dir);

  const measured: Round[] = [];
  const note = (phase: string, side: string, found: Found): void => {
    measured.at(-1)!.phases[slot(phase, side)] = found;
    say({ round: measured.length, phase, side, ...found });
  };
  const measureInBursts = async (phases: string[]): Promise<void> => {
    signal.throwIfAborted();
    const files = copies.map((_, i) => `${dir}/bursts-${i}.db`);
    const results = await interleave(
      copies.map(({ side }, i) => measureService(side, files[i]!, receivers, phases, plan)),
    );
    copies.forEach(({ name }, i) => results[i]!.forEach((found, phase) => note(phase, name, found)));
    await Promise.all(files.map(removeStore));
  };
  const measureInTurn = async (phases: string[]): Promise<void> => {
    for (const { name, side, ours } of copies) {
      signal.throwIfAborted();
      const file = ours.newFile();
      for await (const [phase, found] of measureService(side, file, receivers, phases, plan)) {
        note(phase, name, found);
      }
      await removeStore(file);
    }
  };
  const measureRounds = async (phases: string[]): Promise<void> => {
    const overHttp = phases.filter(isHttp);
    // Who goes second may find the machine warmer, or the disk busier.
    for (let i = 0; i < plan.rounds; i++, copies.reverse()) {
      measured.push({ bare: [], phases: {} });
      for (const phase of phases.filter((phase) => !isHttp(phase))) {
        for (const { name, side: { engine }, ours } of copies) {
          await quiet(plan.quietMs);
          signal.throwIfAborted();
          note(phase, name, await ours.phase(phase, { n: plan.n, seconds: plan.seconds, engine }));
        }
      }
      if (overHttp.length > 0) await (plan.bursts > 1 ? measureInBursts : measureInTurn)(overHttp);
    }
  };
  await measureRounds(plan.phases);
  // One look is too few to call a thing worse: among so many measures, chance alone makes one look so.
  const changes = plan.runtimes.flatMap((runtime) => compare(pairedOn(runtime, measured)));
  const again = [...new Set(changes.filter(({ held }) => held === "NO").map(({ phase }) => phase))];
  if (again.length > 0) {
    say({ again });
    await measureRounds(again);
  }
  return measured;
}
