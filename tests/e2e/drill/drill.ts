/**
 * A drill: real processes under a steady load get one fault after another, and have to recover from each by
 * themselves (V1). Then every event is accounted for (J1, Q1). Read this first of this folder.
 */
import { MINUTE_MS } from "../../../lib/limits.ts";
import { openStore } from "../../support/deno_store.ts";
import { seeded } from "../../support/manual_time.ts";
import { pause } from "../../support/within.ts";
import { account } from "./accounting.ts";
import { type Cluster, createCluster } from "./cluster/cluster.ts";
import { createEvidenceFolder, describeInstance, explain, keepEvidence } from "./diagnosis.ts";
import { registerEndpoints, startEndpoints } from "./endpoints.ts";
import { FAULTS, schedule } from "./faults.ts";
import { Ledger } from "./ledger.ts";
import type { DrillOptions } from "./options.ts";
import { Producers } from "./producers.ts";
import { awaitRecovery, untilNoneLeft } from "./recovery.ts";
import { findRepairs } from "./repairs.ts";
import { pendingRows, storedEvents } from "./store_contents.ts";
import { type Episode, inSeconds, tableOf } from "./table.ts";

/** Undisturbed load between a recovery and the next fault. */
const CALM_MS = 3_000;
/** Time for the last deliveries of a drill that has already failed. */
const SETTLE_MS = 15_000;

interface Drill {
  options: DrillOptions;
  cluster: Cluster;
  ledger: Ledger;
  producers: Producers;
  episodes: Episode[];
  timeline: string[];
  folder: string;
}

/** Prints its progress and the table. @returns what went wrong, which is nothing if the drill passed. */
export async function runDrill(options: DrillOptions): Promise<string[]> {
  const ledger = new Ledger(), random = seeded(options.seed);
  await using receiver = startEndpoints(ledger, random);
  await using cluster = await createCluster(options.runtime, receiver.target);
  await using producers = await Producers.connect(ledger, cluster);
  const folder = await createEvidenceFolder(options.runtime);
  const drill: Drill = { folder, options, cluster, ledger, producers, episodes: [], timeline: [] };
  const problems: string[] = [];
  try {
    await Promise.all(cluster.instances.map((instance) => instance.start()));
    await registerEndpoints(cluster.instances[0]!, receiver);
    producers.start(options.eventsPerSecond, random);
    await injectFaults(drill);
  } catch (error) {
    problems.push(`The drill stopped after "${drill.timeline.at(-1) ?? "its start"}": ${error}`);
  }
  problems.push(...await producers.stop());
  const rows = await audit(drill, problems).catch((error) => {
    problems.push(`Cannot read the store: ${error}`);
    return [];
  });
  problems.push(
    ...cluster.instances.flatMap(({ crashes }) => crashes),
    ...await findRepairs(cluster.instances),
  );
  if (problems.length > 0) problems.push(...await Promise.all(cluster.instances.map(describeInstance)));
  if (problems.length > 0 || options.keepLogs) {
    await keepEvidence(folder, cluster, {
      "problems.txt": problems.join("\n"),
      "pending_rows.jsonl": rows.join("\n"),
      "ledger.json": JSON.stringify(ledger, (_, value) => value instanceof Set ? [...value] : value),
    });
    say(drill, `the logs are in ${folder}`);
  } else await Deno.remove(folder, { recursive: true });
  return problems;
}

/** The test runner may hold output back until the test ends. The file shows progress meanwhile. */
function say({ timeline, folder }: Drill, text: string): void {
  timeline.push(`${new Date().toISOString()} ${text}`);
  console.log(timeline.at(-1));
  Deno.writeTextFileSync(`${folder}/timeline.txt`, `${timeline.at(-1)}\n`, { append: true });
}

async function injectFaults(drill: Drill): Promise<void> {
  const { options, cluster, ledger, producers, episodes } = drill, { instances, store } = cluster;
  await store.ensureStandby();
  await awaitRecovery(instances, producers);
  const end = Date.now() + options.minutes * MINUTE_MS;
  for (const planned of schedule(options.seed, options.faults, instances.length)) {
    if (Date.now() >= end && episodes.length >= options.faults.length) return;
    const { kind, ms } = planned, victim = instances[planned.victim]!, from = Date.now();
    say(drill, `${kind} begins (${inSeconds(ms)}, victim ${victim.name})`);
    await FAULTS[kind].inject({ ...cluster, ledger, victim, ms });
    say(drill, `${kind} has ended, with ${ledger.outstanding(Infinity)} deliveries outstanding`);
    const recovery = await awaitRecovery(instances, producers);
    say(drill, `recovered: ${JSON.stringify(recovery)}`);
    await Promise.all([store.ensureStandby(), pause(CALM_MS)]);
    episodes.push({ kind, from, to: Date.now(), ...recovery });
  }
}

/** Lets the service finish, accounts for every event, and adds to `problems`. @returns the rows that are still pending. */
async function audit(drill: Drill, problems: string[]): Promise<string[]> {
  const { options, cluster, ledger, episodes } = drill;
  const { kv } = await openStore(cluster.store.primary.url());
  using _ = { [Symbol.dispose]: () => kv.close() };
  const unfinished = async () => ledger.outstanding(Infinity) + (await pendingRows(kv)).length;
  // What is stuck has been waited for once already.
  if (problems.length > 0) await pause(SETTLE_MS);
  else {await untilNoneLeft("deliveries and pending rows ends", unfinished).catch((error) =>
      problems.push(`${error}`)
    );}
  const rows = await pendingRows(kv), stored = await storedEvents(kv);
  const { violations, lost } = account(ledger, stored);
  problems.push(...explain(violations, rows));
  const minutes = episodes.reduce((sum, { from, to }) => sum + to - from, 0) / MINUTE_MS;
  const summary =
    `${options.runtime}, seed ${options.seed}: ${episodes.length} faults in ${minutes.toFixed(1)} minutes, ` +
    `${stored.length} events in the store, ${violations.length} violations`;
  say(drill, `${summary}\n\n${tableOf(episodes, ledger, lost)}\n`);
  return rows;
}
