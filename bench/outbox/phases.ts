/** The phases of `bench outbox`, and its rounds. One server holds the application's database and the store. */
import { mintKey } from "../../lib/api_key_text.ts";
import { realRandom } from "../../lib/runtime/ports.ts";
import { expecting, makeApi } from "../../tests/e2e/process/support/api.ts";
import { PgServer } from "../../tests/support/postgres.ts";
import type { NodeBinary } from "../../tools/test/nodes.ts";
import { spawn, startReceiver, stop } from "../children.ts";
import { DURABLE, inDatabase, run } from "../databases.ts";
import { packagedSide } from "../fleet/service/installation.ts";
import { type Build, commandOf } from "../fleet/service/packages.ts";
import { startProfile, summarize } from "../fleet/service/profile.ts";
import {
  readStatements,
  resetStatements,
  startPostgres,
  statementsTable,
} from "../fleet/service/statements.ts";
import { drive, type Load, measureArrivals } from "../http/loads.ts";
import { NO_LIMITS, STANDARD_TENANTS } from "../http/session.ts";
import { usageOf } from "../http/store_usage.ts";
import { createEndpoint, createEventType } from "../http/tenants.ts";
import { type Found, type Round, slot } from "../measures.ts";
import { quiet } from "../quiet.ts";
import { say } from "../report.ts";
import { serve } from "../serve.ts";
import { order, ORDER_TYPE } from "../standard/order.ts";
import { pgbench, TABLES } from "./pgbench.ts";

export const PHASES = ["transaction", "peak", "steady"] as const;
/** Who emits: the role that installed the outbox without `--application`, or the role that this flag named. */
export const CALLERS = ["owner", "application"] as const;
export type Caller = typeof CALLERS[number];

const ROLE = "shop", CLIENTS = 8, PEAK_CLIENTS = 16, PER_SECOND = 100, QUIET_MS = 3_000;
/** The two kinds of load take so many turns, so that a drift of the machine's speed affects both alike. */
const TURNS = 4;

export interface Plan {
  phases: typeof PHASES[number][];
  callers: Caller[];
  builds: Build[];
  rounds: number;
  /** Of each kind, in the phases without a fixed rate. */
  events: number;
  seconds: number;
  node: NodeBinary;
  profiles: string | undefined;
}

interface Setup extends Plan {
  dir: string;
  build: Build;
  server: string;
  /** The application's database, as its owner and as the role that emits. */
  database: string;
  asCaller: string;
  /** Names the files of a profile. */
  name: string;
}

/** @param dir the run's folder, with the packages built */
export async function runRounds(plan: Plan, dir: string): Promise<Round[]> {
  await using postgres = await (plan.profiles ? startPostgres() : PgServer.start({ settings: DURABLE }));
  const server = postgres.url(), rounds: Round[] = [];
  await run(server, `create role ${ROLE} login`);
  const sides = plan.callers.flatMap((caller) => plan.builds.map((build) => ({ caller, build })));
  for (let round = 1; round <= plan.rounds; round++, sides.reverse()) {
    rounds.push({});
    for (const { caller, build } of sides) {
      for (const measure of [measureTransactions, measureService]) {
        await inDatabase(server, async (database) => {
          const asCaller = caller === "owner" ? database : database.replace(/\/\/\w+@/, `//${ROLE}@`);
          const setup = {
            ...plan,
            dir,
            build,
            server,
            database,
            asCaller,
            name: `${caller}-${build}-${round}`,
          };
          await install(setup, caller);
          for await (const [phase, found] of measure(setup)) {
            rounds.at(-1)![slot(phase, `${caller} ${build}`)] = found;
            say({ round, phase, caller, build, ...found });
          }
        });
      }
    }
  }
  return rounds;
}

async function install({ node, build, dir, database }: Setup, caller: Caller): Promise<void> {
  const args = [commandOf(build, dir), "outbox", "install", "--postgres", database];
  if (caller === "application") args.push("--application", ROLE);
  const { success } = await spawn({ command: node.path, args, cwd: dir }).output();
  if (!success) throw new Error(`Cannot measure: ${build} did not install its outbox.`);
  await run(
    database,
    `${TABLES} grant all on all tables in schema public to ${ROLE};
      grant all on all sequences in schema public to ${ROLE}`,
  );
}

/** PostgreSQL's CPU time for a transaction of one statement. No service runs. */
async function* measureTransactions(setup: Setup): AsyncGenerator<[string, Found]> {
  if (!setup.phases.includes("transaction")) return;
  // Each turn has new connections, so it must be long enough that their start does not count.
  const { database, asCaller, dir } = setup, count = CLIENTS * Math.ceil(setup.events / CLIENTS);
  const cpuUs = { insert: 0, emit: 0 };
  await quiet(QUIET_MS);
  for (let turn = 0; turn < TURNS; turn++) {
    for (const script of ["insert", "emit"] as const) {
      const before = await usageOf(database);
      await pgbench(asCaller, dir, { script, count, clients: CLIENTS });
      cpuUs[script] += ((await usageOf(database)).serverCpuUs - before.serverCpuUs) / (TURNS * count);
    }
  }
  yield ["transaction", { insertUs: Math.round(cpuUs.insert), emitUs: Math.round(cpuUs.emit) }];
}

const OVER_HTTP: Load = {
  name: "events over HTTP",
  idempotent: true,
  event: (i) =>
    JSON.stringify({
      tenant: `${i % STANDARD_TENANTS}`,
      owner: `${Math.ceil(Math.random() * 1e12)}`,
      type: ORDER_TYPE,
      data: order(i),
    }),
};

/** From the commit, or from the request, to the receiver. */
async function* measureService(setup: Setup): AsyncGenerator<[string, Found]> {
  const phases = setup.phases.filter((phase) => phase !== "transaction");
  if (phases.length === 0) return;
  const { node, build, dir, server, database, asCaller, profiles } = setup;
  const key = mintKey("test", realRandom).text, { origin, child: receiver } = await startReceiver();
  const inspect = profiles !== undefined;
  const side = packagedSide({ build, runtime: "node", node: node.path, dir, postgres: server, inspect });
  const results = await inDatabase(server, async (store) => {
    const settings = { ...NO_LIMITS, PM_FIRST_KEY: key, PM_OUTBOX: database };
    const { child, port } = await serve(side, { file: store, origin }, settings);
    const call = makeApi(port, key), subject = { child, port, keys: [key], store };
    await createEventType(call);
    for (let tenant = 0; tenant < STANDARD_TENANTS; tenant++) {
      const { id } = await expecting(201, call("PUT", `/v1/tenants/${tenant}`, {}));
      await createEndpoint(call, id, `${origin}/hook/${tenant}`);
    }
    const ways = {
      http: (count: number, perSecond?: number) => drive(subject, origin, { ...OVER_HTTP, perSecond }, count),
      emitted(events: number, perSecond?: number) {
        const clients = perSecond ? CLIENTS : PEAK_CLIENTS, count = clients * Math.ceil(events / clients);
        const send = () => pgbench(asCaller, dir, { script: "checkout", count, clients, perSecond });
        return measureArrivals(subject, origin, { name: "emitted events", perSecond }, count, send);
      },
    };
    const results: [string, Found][] = [];
    for (const send of Object.values(ways)) await send(setup.events / 2);
    for (const phase of phases) {
      const size: [number, number?] = phase === "peak"
        ? [setup.events]
        : [PER_SECOND * setup.seconds, PER_SECOND];
      for (const [way, send] of Object.entries(ways)) {
        if (phase === "steady") await send(PER_SECOND * Math.min(setup.seconds, 5), PER_SECOND);
        await quiet(QUIET_MS);
        const profile = profiles && `${profiles}/${phase}-${way}-${setup.name}`;
        results.push([`${phase} ${way}`, await profiled(profile, [database, store], () => send(...size))]);
      }
    }
    await stop(child);
    return results;
  });
  await stop(receiver);
  yield* results;
}

/** Writes the event loop's profile, and a summary with the statements of the databases. */
async function profiled(
  path: string | undefined,
  databases: string[],
  work: () => Promise<Found>,
): Promise<Found> {
  if (path === undefined) return await work();
  const server = databases[0]!.replace(/\w+$/, "postgres"), end = await startProfile();
  await resetStatements(server);
  const found = await work(), profile = await end();
  const statements = await Promise.all(databases.map((database) => readStatements(server, database)));
  await Deno.writeTextFile(`${path}.cpuprofile`, JSON.stringify(profile));
  await Deno.writeTextFile(
    `${path}.txt`,
    [summarize(profile), ...statements.map(statementsTable)].join("\n\n"),
  );
  return found;
}
