/** The phases of `bench footprint`, and its rounds. The builds take turns, in an order that alternates. */
import { mintKey } from "../../lib/api_key_text.ts";
import { realRandom } from "../../lib/runtime/ports.ts";
import { makeApi } from "../../tests/e2e/process/support/api.ts";
import { seeded } from "../../tests/support/manual_time.ts";
import type { NodeBinary } from "../../tools/test/nodes.ts";
import { spawn, startReceiver, stop } from "../children.ts";
import { inDatabase } from "../databases.ts";
import { delaysOf } from "../fleet/delays.ts";
import { startReceivers } from "../fleet/receivers/client.ts";
import { externalIdOf, HEALTHY, type Host, zipf } from "../fleet/receivers/hosts.ts";
import { Installation, packagedSide } from "../fleet/service/installation.ts";
import { type Build, commandOf, WORKING_TREE } from "../fleet/service/packages.ts";
import { startPostgres } from "../fleet/service/statements.ts";
import { Traffic } from "../fleet/traffic.ts";
import { drive, LOADS } from "../http/loads.ts";
import { NO_LIMITS, openReceivers, STANDARD_TENANTS } from "../http/session.ts";
import { createEventType, createTenants } from "../http/tenants.ts";
import { cpuPerEvent, cpuTimeOf } from "../http/usage.ts";
import { type Found, type Round, slot } from "../measures.ts";
import { median, sleep } from "../payload.ts";
import { say } from "../report.ts";
import { serve } from "../serve.ts";
import type { Runtime } from "../sides.ts";
import { order, ORDER_TYPE } from "../standard/order.ts";
import { backlog, type BacklogSizes } from "./backlog.ts";
import { memoryDuring } from "./memory.ts";

const COMMAND_RUNS = 9, STARTS = 5, IDLE_MS = 5_000, STANDARD_EVENTS = 10_000;
const FLEET_TENANTS = 1_000, FLEET_PER_SECOND = 100, FLEET_SECONDS = 30, DRAIN_MS = 60_000;
/** Every host keeps its connections, which costs the most memory. */
const FLEET_HOST: Host = { ...HEALTHY, responseMs: 100, sigma: 0 };

export const PHASES = { commands, ready, idle, standard, fleet, backlog };
export type PhaseName = keyof typeof PHASES;

export interface Plan extends BacklogSizes {
  phases: PhaseName[];
  runtimes: Runtime[];
  baseline: Build;
  rounds: number;
  node: NodeBinary;
}

export const sideOf = (runtime: Runtime, build: Build): string =>
  runtime === "node" ? build : `${runtime}-${build}`;

/** @param dir the run's folder, with the packages and the receivers built */
export async function runRounds(plan: Plan, dir: string): Promise<Round[]> {
  await using server = await startPostgres();
  const common = { node: plan.node.path, dir, postgres: server.url(), inspect: false };
  const sides = plan.runtimes.flatMap((runtime) =>
    [plan.baseline, WORKING_TREE].map((build) => new Installation({ ...common, runtime, build }))
  );
  const rounds: Round[] = [];
  for (let round = 1; round <= plan.rounds; round++, sides.reverse()) {
    const results: Round = {};
    for (const phase of plan.phases) {
      for (const installation of sides) {
        const { runtime, build } = installation.options, side = sideOf(runtime, build);
        if (phase === "commands" && runtime !== "node") continue;
        // The baseline may not be able to read the seeded rows.
        if (phase === "backlog" && build !== WORKING_TREE) continue;
        const found = await PHASES[phase](installation, plan);
        results[slot(phase, side)] = found;
        say({ round, phase, side, ...found });
      }
    }
    rounds.push(results);
  }
  return rounds;
}

function commands(installation: Installation): Promise<Found> {
  const { node, dir, build } = installation.options, command = commandOf(build, dir);
  return installation.withService(STANDARD_TENANTS, async ({ port, key }) => {
    const env = { PYLOTA_URL: `http://127.0.0.1:${port}`, PYLOTA_KEY: key };
    const timeOf = async (...args: string[]): Promise<number> => {
      const start = performance.now(),
        { code } = await spawn({ command: node, args, env, cwd: dir }).output();
      if (code !== 0) throw new Error(`Cannot measure: node ${args.join(" ")} exited with ${code}.`);
      return Math.round(performance.now() - start);
    };
    const bare: number[] = [], version: number[] = [], send: number[] = [];
    for (let run = 0; run < COMMAND_RUNS; run++) {
      bare.push(await timeOf("-e", "0"));
      version.push(await timeOf(command, "--version"));
      send.push(await timeOf(command, "send", externalIdOf(0), ORDER_TYPE, JSON.stringify(order(run))));
    }
    return { nodeMs: median(bare), versionMs: median(version), sendMs: median(send) };
  });
}

async function ready(installation: Installation): Promise<Found> {
  const uncached = new Installation({ ...installation.options, env: { NODE_DISABLE_COMPILE_CACHE: "1" } });
  return { readyMs: await timeUntilReady(installation), uncachedMs: await timeUntilReady(uncached) };
}

async function timeUntilReady(installation: Installation): Promise<number> {
  const times: number[] = [];
  while (times.length < STARTS) {
    times.push(await installation.withService(STANDARD_TENANTS, ({ readyMs }) => Promise.resolve(readyMs)));
  }
  return median(times);
}

function idle(installation: Installation): Promise<Found> {
  return installation.withService(STANDARD_TENANTS, ({ pid }) => memoryDuring(pid, sleep(IDLE_MS)));
}

/** The receiver speaks plain HTTP, so the service runs as in `bench standard`, outside production mode. */
function standard({ options }: Installation): Promise<Found> {
  const { postgres } = options, key = mintKey("test", realRandom).text, side = packagedSide(options);
  return inDatabase(postgres!, async (file) => {
    const { origin, child: receiver } = await startReceiver(),
      { urls } = await openReceivers(origin, []);
    const { child, port } = await serve(side, { file, origin }, { ...NO_LIMITS, PM_FIRST_KEY: key });
    try {
      const call = makeApi(port, key);
      await createEventType(call);
      const subject = { child, port, keys: await createTenants(call, "standard", urls.standard) };
      await drive(subject, origin, LOADS.http_key!, STANDARD_EVENTS);
      const load = drive(subject, origin, LOADS.http_key!, STANDARD_EVENTS);
      return { ...await memoryDuring(child.pid, load), ...await load };
    } finally {
      await Promise.all([stop(child), stop(receiver)]);
    }
  });
}

async function fleet(installation: Installation): Promise<Found> {
  const { node, dir, build } = installation.options, hosts = Array<Host>(FLEET_TENANTS).fill(FLEET_HOST);
  await using receivers = await startReceivers(node, dir, hosts, 1);
  return await installation.withService(FLEET_TENANTS, async (service) => {
    using traffic = new Traffic(service, receivers);
    const requireDelivered = async (): Promise<void> => {
      await traffic.settle(traffic.events, DRAIN_MS);
      if (delaysOf(traffic.events).p99Ms === Infinity) {
        throw new Error(`Cannot trust this run: ${build} delivered under 99 % of the fleet's events.`);
      }
    };
    await traffic.burst(FLEET_TENANTS, (tenant) => tenant);
    await requireDelivered();
    const before = cpuTimeOf(service.pid);
    const load = traffic.offer(FLEET_PER_SECOND, FLEET_SECONDS, zipf(FLEET_TENANTS, seeded(1)));
    const memory = await memoryDuring(service.pid, load);
    const cpu = cpuPerEvent(service.pid, before, (await load).length);
    await requireDelivered();
    return { ...memory, ...cpu };
  });
}
