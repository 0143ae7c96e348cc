/** Runs the HTTP phases: each runtime on each store, the working tree and the baseline in alternating order. */
import { PgServer } from "../../tests/support/postgres.ts";
import { startReceiver } from "../children.ts";
import { createDatabase, dropDatabase, DURABLE, postgresVersion } from "../databases.ts";
import { type Build, commitOf } from "../fleet/service/packages.ts";
import { type Found, type Round, slot } from "../measures.ts";
import { say } from "../report.ts";
import { removeStore } from "../serve.ts";
import { RUNTIME_NAMES, type Runtimes, type Side, sidesOf, type Store } from "../sides.ts";
import { copyWorkingTree, makeCacheIn, unpackCommit } from "../snapshots.ts";
import { interleave, type Results } from "./bursts.ts";
import { type HttpSizes, measureService, openReceivers, sessionsOf } from "./session.ts";
import { baselineName, sideName } from "./targets.ts";

export interface HttpPlan extends HttpSizes, Runtimes {
  rounds: number;
  phases: string[];
  stores: Store[];
  /** Null: only the working tree is measured. */
  baseline: Build | null;
}

export interface HttpRun {
  rounds: Round[];
  /** Of what was measured, for people. */
  versions: string[];
}

/** One build on one runtime and store. */
interface Contender {
  name: string;
  side: Side;
  store: Store;
}

/** @param phasesToRepeat chooses, after the planned rounds, the phases that get as many rounds again */
export async function measureHttp(
  plan: HttpPlan,
  dir: string,
  signal: AbortSignal,
  phasesToRepeat: (rounds: readonly Round[]) => string[],
): Promise<HttpRun> {
  const [sides, older] = await buildSides(plan, dir);
  const versions = sides.map(({ name, version }) => `${RUNTIME_NAMES[name]} ${version}`);
  signal.throwIfAborted();
  await using postgres = plan.stores.includes("postgres")
    ? await PgServer.start({ settings: DURABLE })
    : null;
  if (postgres !== null) versions.push(`PostgreSQL ${await postgresVersion()}`);
  const receivers = await openReceivers((await startReceiver()).origin, plan.phases);
  const pairs = plan.stores.flatMap((store) =>
    sides.map((side, i): Contender[] => {
      const own = { name: sideName(side.name, store), side, store };
      return older[i] === undefined ? [own] : [{ name: baselineName(own.name), side: older[i], store }, own];
    })
  );

  async function* resultsOf({ name, side, store }: Contender, session: string[]): Results {
    signal.throwIfAborted();
    const at = store === "file"
      ? `${dir}/${name.replaceAll("/", "-")}.db`
      : await createDatabase(postgres!.url());
    try {
      yield* measureService(side, at, receivers, session, plan);
    } finally {
      await (store === "file" ? removeStore(at) : dropDatabase(postgres!.url(), at));
    }
  }

  const rounds: Round[] = [];
  function note({ name }: Contender, phase: string, found: Found): void {
    rounds.at(-1)![slot(phase, name)] = found;
    say({ round: rounds.length, phase, side: name, ...found });
  }

  async function measurePair(pair: Contender[], session: string[]): Promise<void> {
    if (plan.bursts > 1) {
      const totals = await interleave(pair.map((one) => resultsOf(one, session)));
      pair.forEach((one, i) => totals[i]!.forEach((found, phase) => note(one, phase, found)));
      return;
    }
    for (const one of pair) {
      for await (const [phase, found] of resultsOf(one, session)) note(one, phase, found);
    }
  }

  async function measureRounds(phases: string[]): Promise<void> {
    for (let i = 0; i < plan.rounds; i++) {
      rounds.push({});
      for (const pair of pairs) for (const session of sessionsOf(phases)) await measurePair(pair, session);
      // The side that goes second may find the machine warmer, or the disk busier.
      for (const pair of pairs.reverse()) pair.reverse();
    }
  }

  await measureRounds(plan.phases);
  const again = phasesToRepeat(rounds);
  if (again.length > 0) {
    say({ again });
    await measureRounds(again);
  }
  return { rounds, versions };
}

/** Beside a baseline, the working tree runs from a copy too, so that edits during the run do not reach it. */
async function buildSides(plan: HttpPlan, dir: string): Promise<[own: Side[], baseline: Side[]]> {
  if (plan.baseline === null) return [await sidesOf(plan), []];
  const own = `${dir}/now/`, baseline = `${dir}/baseline/`;
  await Promise.all([copyWorkingTree(own), unpackCommit(commitOf(plan.baseline), baseline)]);
  Deno.env.set("DENO_DIR", await makeCacheIn(dir));
  return [await sidesOf(plan, own), await sidesOf(plan, baseline)];
}
