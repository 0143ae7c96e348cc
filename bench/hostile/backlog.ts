/** More due jobs than the service can take at once: the memory it needs, and how long a healthy endpoint waits behind them. */
import { HOUR_MS } from "../../lib/limits.ts";
import { openBacklog } from "../../tests/actors/delivery/scheduling/pump/backlog.ts";
import { eventually } from "../../tests/support/within.ts";
import type { Ratio, Wanted } from "./ratio.ts";

const JOBS = 5_000, ENDPOINTS = 100;
const MAX_GROWTH_MIB = 300;

function usedMib(): number {
  const { heapUsed, external } = Deno.memoryUsage();
  return (heapUsed + external) / 2 ** 20;
}

async function memory(): Promise<Omit<Ratio, "name">> {
  await using backlog = await openBacklog(ENDPOINTS, () => ({ ms: 10, status: 204 }));
  for (const endpoint of backlog.endpoints) await backlog.seed(endpoint, JOBS / ENDPOINTS);
  const before = usedMib();
  let most = before;
  await backlog.start();
  await eventually("all attempts are recorded", () => {
    most = Math.max(most, usedMib());
    return backlog.recorded() >= JOBS;
  });
  return { ratio: (most - before) / MAX_GROWTH_MIB, of: `${MAX_GROWTH_MIB} MiB`, most: 1 };
}

async function wait(): Promise<Omit<Ratio, "name">> {
  await using backlog = await openBacklog(2, (endpoint) => ({
    ms: endpoint === backlog.endpoints[0] ? HOUR_MS : 0,
    status: 204,
  }), { shards: 1 });
  const [dead, healthy] = backlog.endpoints, began = performance.now();
  await backlog.seed(dead!, JOBS);
  const seedMs = performance.now() - began;
  await backlog.seed(healthy!, 1);
  await backlog.start();
  const started = performance.now();
  await eventually("the healthy row is sent", () => backlog.sent.has(healthy!));
  return { ratio: (performance.now() - started) / seedMs, of: "the time to write them", most: 10 };
}

export async function* backlogs(wanted: Wanted): AsyncGenerator<Ratio> {
  for (
    const [what, measure] of [["memory for", memory], ["a healthy endpoint's wait behind", wait]] as const
  ) {
    const name = `backlog: ${what} ${JOBS} due jobs`;
    if (wanted(name)) yield { name, ...await measure() };
  }
}
