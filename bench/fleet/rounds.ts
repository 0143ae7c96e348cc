/** Runs the rounds. In each phase the builds take turns, and their order alternates from round to round. */
import { seeded } from "../../tests/support/manual_time.ts";
import { type Found, type Round, slot } from "../measures.ts";
import { quiet } from "../quiet.ts";
import { say } from "../report.ts";
import { type PhaseName, PHASES, type Plan, sideOf } from "./plan.ts";
import { startReceivers } from "./receivers/client.ts";
import { Installation } from "./service/installation.ts";
import { startPostgres } from "./service/statements.ts";
import { Traffic } from "./traffic.ts";

interface Turn {
  round: number;
  phase: PhaseName;
  side: string;
}

/** @param dir the run's folder, with the packages and the receivers built */
export async function runRounds(plan: Plan, dir: string): Promise<Round[]> {
  await using server = plan.setups.some(({ store }) => store === "postgres") ? await startPostgres() : null;
  const common = { node: plan.node.path, dir, inspect: plan.profiles !== undefined };
  const sides = plan.setups.flatMap((setup) => {
    const options = {
      ...common,
      runtime: setup.runtime,
      postgres: setup.store === "file" ? undefined : server!.url(),
    };
    return plan.builds.map((build) =>
      [sideOf(setup, build), new Installation({ ...options, build })] as const
    );
  });
  const rounds: Round[] = [];
  for (let round = 1; round <= plan.rounds; round++, sides.reverse()) {
    const results: Round = {};
    for (const phase of plan.phases) {
      for (const [side, installation] of sides) {
        results[slot(phase, side)] = await runPhase(plan, installation, { round, phase, side });
      }
    }
    rounds.push(results);
  }
  return rounds;
}

async function runPhase(plan: Plan, installation: Installation, turn: Turn): Promise<Found> {
  const { tenants, timeScale, firstRate, profiles } = plan, { node, dir } = installation.options;
  const phase = PHASES[turn.phase], hosts = phase.hosts(tenants), seed = plan.seed + turn.round - 1;
  const profile = profiles && `${profiles}/${turn.phase}-${turn.side}-${turn.round}`;
  const note = (found: Found): void => say({ ...turn, ...printable(found) });
  await using receivers = await startReceivers(node, dir, hosts, seed);
  const found = await installation.withService(hosts.length, async (service) => {
    await quiet(plan.quietMs);
    using traffic = new Traffic(service, receivers);
    return await phase.run({
      service,
      receivers,
      traffic,
      profile,
      tenants,
      timeScale,
      firstRate,
      random: seeded(seed),
      note,
    });
  });
  const counts = (await receivers.counts()).hosts;
  if (counts.every(({ requests }) => requests === 0)) {
    throw new Error(`Cannot trust this run: ${turn.side} delivered nothing in the phase ${turn.phase}.`);
  }
  if (counts.some(({ badSignatures }) => badSignatures > 0)) {
    throw new Error(`Cannot trust this run: ${turn.side} sent a wrong signature in the phase ${turn.phase}.`);
  }
  note(found);
  return found;
}

/** Rounds to two decimals. JSON has no infinity, so that becomes a string. */
const printable = (found: Found): Record<string, number | string> =>
  Object.fromEntries(
    Object.entries(found).map(([name, x]) => [name, isFinite(x) ? Number(x.toFixed(2)) : `${x}`]),
  );
