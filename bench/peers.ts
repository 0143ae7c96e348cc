/**
 * `deno task bench peers [--quick] [--rounds N] [--only phase,…] [--peers name,…] [--runtimes deno,node] [--node PATH]
 * [--events N] [--seconds N]`: the same work on BullMQ (Redis) and on graphile-worker and pg-boss (PostgreSQL), phase by
 * phase in turn with ours, on each runtime, on a file and on the same PostgreSQL server. The peers run on the same Node
 * as ours, with the best of several settings, printed. `--quick` tries no settings. Exits 1 when a target is missed, and
 * 2 when it cannot measure.
 *
 * `deno task bench peers --only flood,drain --peers ours-on-postgres,graphile-worker,pg-boss`: PostgreSQL alone.
 */
import { parseArgs } from "node:util";
import { startReceiver } from "./children.ts";
import { inDatabase } from "./databases.ts";
import { inFolder } from "./folder.ts";
import type { Found } from "./roles/role.ts";
import { judge, type Round, slot } from "./measures.ts";
import { makeOurs } from "./ours.ts";
import { install } from "./peers/install.ts";
import { Peer } from "./peers/peer.ts";
import { type Service, startPostgres, startRedis } from "./peers/services.ts";
import { measuresOf, OURS, OURS_ON_POSTGRES, PEERS, PHASES } from "./peers/targets.ts";
import { quiet } from "./quiet.ts";
import { report, say } from "./report.ts";
import { choiceOf, countOf, type Runtimes, runtimesOf } from "./runtimes/flags.ts";
import { sidesOf } from "./runtimes/sides.ts";

const FULL = { rounds: 5, n: 20_000, seconds: 12, tune: 4_000 };
const QUICK = { rounds: 1, n: 2_000, seconds: 3, tune: 0 };
/** The longest wait for a quiet machine before each side of a phase. */
const QUIET_MS = 6_000;

type Plan = typeof FULL & Runtimes & { phases: readonly string[]; chosen: readonly string[] };

/** What is measured in turn. */
interface Side {
  name: string;
  phase(role: string, options: { n: number; seconds: number }): Promise<Found>;
}

try {
  const plan = planOf(Deno.args);
  const rounds = await inFolder((dir, signal) => measure(plan, dir, signal));
  Deno.exit(report(judge(measuresOf(rounds), rounds)).length > 0 ? 1 : 0);
} catch (error) {
  console.error((error as Error).message);
  Deno.exit(2);
}

function planOf(args: string[]): Plan {
  const text = { type: "string" } as const;
  const { values: flags } = parseArgs({
    args,
    options: {
      quick: { type: "boolean" },
      rounds: text,
      only: text,
      peers: text,
      runtimes: text,
      node: text,
      events: text,
      seconds: text,
    },
  });
  const sizes = flags.quick ? QUICK : FULL, peers = [OURS_ON_POSTGRES, ...PEERS];
  return {
    ...runtimesOf(flags),
    rounds: countOf("rounds", flags.rounds, sizes.rounds),
    n: countOf("events", flags.events, sizes.n),
    seconds: countOf("seconds", flags.seconds, sizes.seconds),
    tune: sizes.tune,
    phases: choiceOf("only", flags.only, PHASES) ?? PHASES,
    chosen: choiceOf("peers", flags.peers, peers) ?? peers,
  };
}

async function measure(plan: Plan, dir: string, signal: AbortSignal): Promise<Round[]> {
  const services: Service[] = [], rounds: Round[] = [];
  try {
    const sides = await startSides(plan, dir, services);
    for (; rounds.length < plan.rounds; sides.reverse()) {
      const round: Round = { bare: [], phases: {} };
      rounds.push(round);
      for (const phase of plan.phases) {
        for (const side of sides) {
          await quiet(QUIET_MS);
          signal.throwIfAborted();
          const found = await side.phase(phase, { n: plan.n, seconds: plan.seconds });
          round.phases[slot(phase, side.name)] = found;
          say({ round: rounds.length, phase, side: side.name, ...found });
        }
      }
    }
    return rounds;
  } finally {
    // Services first, each in its own way; whatever is left is killed.
    await Promise.allSettled(services.map((service) => service.stop()));
  }
}

/** @param services gets those that were started, also if a later one fails */
async function startSides(plan: Plan, dir: string, services: Service[]): Promise<Side[]> {
  const { chosen, node } = plan, { origin } = await startReceiver(), ours = makeOurs(dir, origin);
  const installed = await install(), runtimes = await sidesOf(plan, dir);
  if (node !== null) installed.node = node.path;
  const ownVersions = Object.fromEntries(runtimes.map(({ name, version }) => [name, version]));
  say({ versions: { ...installed.versions, ...ownVersions }, peersRunOn: installed.node });
  const start = async (service: Promise<Service>): Promise<Service> => {
    const started = await service;
    services.push(started);
    return started;
  };
  const sides = runtimes.map(({ name, engine }): Side => ({
    name: `${OURS}/${name}`,
    phase: (role, options) => ours.phase(role, { ...options, engine }),
  }));
  const list: Peer[] = [];
  const add = (name: string, module: string, service: Service, choices: Record<string, number>[]) =>
    list.push(new Peer(name, module, service, installed, origin, choices));
  const concurrency = [{ concurrency: 64 }, { concurrency: 128 }, { concurrency: 256 }];
  for (const policy of ["always", "everysec"] as const) {
    const name = `bullmq-${policy}`;
    if (chosen.includes(name)) add(name, "bullmq", await start(startRedis(installed, policy)), concurrency);
  }
  if ([OURS_ON_POSTGRES, "graphile-worker", "pg-boss"].some((name) => chosen.includes(name))) {
    const postgres = await start(startPostgres(installed));
    if (chosen.includes(OURS_ON_POSTGRES)) {
      for (const { name, engine } of runtimes) {
        const phase: Side["phase"] = (role, options) =>
          inDatabase(postgres.env.PG_URL!, (file) => ours.phase(role, { ...options, file, engine }));
        sides.push({ name: `${OURS_ON_POSTGRES}/${name}`, phase });
      }
    }
    if (chosen.includes("graphile-worker")) {
      add("graphile-worker", "graphile", postgres, [
        { concurrentJobs: 64, localQueue: 500 },
        { concurrentJobs: 128, localQueue: 500 },
        { concurrentJobs: 64, localQueue: 0 },
      ]);
    }
    if (chosen.includes("pg-boss")) {
      add("pg-boss", "pgboss", postgres, [
        { batchSize: 100, localConcurrency: 4 },
        { batchSize: 64, localConcurrency: 8 },
        { batchSize: 500, localConcurrency: 2 },
      ]);
    }
  }
  for (const peer of list) {
    if (plan.tune > 0) await peer.tune(plan.tune);
    say({ peer: peer.name, settings: peer.settings, service: peer.service.settings });
  }
  return [...sides, ...list];
}
