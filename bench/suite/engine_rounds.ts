/**
 * The phases of `deno task bench` without HTTP ingestion. Each runs in a fresh Deno process on a fresh file (fsync on),
 * between runs of their yardstick, a bare signing loop.
 */
import { startReceiver, startRemoteStore, stop } from "../children.ts";
import type { Round } from "../measures.ts";
import { makeOurs, type Ours, type PhaseRun } from "../ours.ts";
import { quiet } from "../quiet.ts";
import { recovery } from "../recovery.ts";
import { say } from "../report.ts";
import type { Found } from "../roles/role.ts";

export const ENGINE_PHASES: readonly string[] = [
  ...["bare", "flood", "flood_ordered", "flood_spread", "drain", "drain_ordered", "fan", "flood_remote"],
  ...["flood_beside", "append", "append_beside", "steady", "calm", "noisy", "missed", "recovery", "memory"],
];

export interface EnginePlan {
  rounds: number;
  phases: string[];
  n: number;
  steadyS: number;
  noisyS: number;
  backlog: number;
  missed: number;
  memoryS: number;
  quietMs: number;
}

export async function measureEngine(plan: EnginePlan, dir: string, signal: AbortSignal): Promise<Round[]> {
  const ours = makeOurs(dir, (await startReceiver()).origin), seeded = `${dir}/seeded.db`;
  const needsSeed = ["flood_beside", "append_beside", "memory"].some((phase) => plan.phases.includes(phase));
  const seeding = needsSeed ? ours.phase("seed", { file: seeded, n: plan.backlog }) : Promise.resolve({});
  const [store, recovered] = await Promise.all([seeding, recoverRounds(plan, ours)]);
  say({ phase: "seed", rows: plan.backlog, ...store });
  const measured: Round[] = [];
  for (let i = 1; i <= plan.rounds; i++) {
    signal.throwIfAborted();
    measured.push(await measureRound(i, plan, ours, seeded));
  }
  recovered.forEach((found, i) => measured[i]!.phases.recovery = found);
  if (plan.phases.includes("memory")) {
    const found = await ours.phase("memory", { n: 0, file: seeded, seconds: plan.memoryS });
    say({ phase: "memory", ...found });
    measured[0]!.phases.memory = found;
  }
  return measured;
}

async function measureRound(index: number, plan: EnginePlan, ours: Ours, seeded: string): Promise<Round> {
  const round: Round = { bare: [], phases: {} };
  const note = (name: string, found: Found) => {
    round.phases[name] = found;
    say({ round: index, phase: name, ...found });
  };
  const run = async (name: string, role = name, options: Partial<PhaseRun> = {}) => {
    if (!plan.phases.includes(name)) return;
    await quiet(plan.quietMs);
    note(name, await ours.phase(role, { n: plan.n, ...options }));
  };
  const yardstick = async () => {
    const found = await ours.bare(plan.n);
    round.bare.push(found.perSecond!);
    note("bare", found);
  };
  await yardstick();
  await run("flood");
  await run("flood_ordered", "flood", { ordered: true });
  await run("flood_spread");
  await yardstick();
  await run("drain");
  await run("drain_ordered", "drain", { ordered: true });
  await yardstick();
  await run("fan");
  if (plan.phases.includes("flood_remote")) {
    const { url, env, child } = await startRemoteStore();
    await run("flood_remote", "flood", { file: url, env });
    await stop(child);
  }
  await run("flood_beside", "flood", { file: seeded });
  await run("append");
  await run("append_beside", "append", { file: seeded });
  await run("steady", "steady", { seconds: plan.steadyS });
  await run("calm", "calm", { seconds: plan.noisyS });
  await run("noisy", "noisy", { seconds: plan.noisyS });
  await run("missed", "missed", { n: plan.missed, seconds: plan.noisyS });
  return round;
}

/** Mostly waiting, so they go on beside the seeding of the store. */
async function recoverRounds(plan: EnginePlan, ours: Ours): Promise<Found[]> {
  const found: Found[] = [];
  for (let i = 0; plan.phases.includes("recovery") && i < plan.rounds; i++) {
    const own = await startReceiver();
    found.push(await recovery({ file: ours.newFile(), origin: own.origin }));
    say({ round: i + 1, phase: "recovery", ...found.at(-1) });
  }
  return found;
}
