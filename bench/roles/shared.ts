/** Roles of one instance among several that share a store and its work. Whoever starts them counts by the receiver's clock. */
import type { Found, PhaseOptions } from "./role.ts";
import process from "node:process";
import type { Kv } from "../../lib/store/kv.ts";
import { inParallel, warmUp } from "../payload.ts";
import { openWorld } from "../world.ts";
import { arrived } from "./receipts.ts";

const CALLERS = 64;

/** Appends its part of `n` events and of the warm-up, to any owner, as behind a load balancer. Ends when all have arrived. */
export async function floodShare({ file, origin, n, instances = 1, owners }: PhaseOptions): Promise<Found> {
  const world = await openWorld({ file, origin, paths: ["/hook/0"], owners });
  const refused = countRefusals(world.kv);
  await world.system.start();
  const append = () => world.append(Math.floor(Math.random() * 1e6)), warm = warmUp(n, instances);
  await inParallel(warm / instances, CALLERS, append);
  await arrived(origin, warm);
  await inParallel(n / instances, CALLERS, append);
  await arrived(origin, warm + n);
  await world.close();
  return { recorded: world.recorded(), cpuMs: cpuMs(), refused: refused() };
}

/** Leaves `n` events due, and those of the warm-up. */
export async function backlog({ file, origin, n, instances }: PhaseOptions): Promise<Found> {
  const world = await openWorld({ file, origin, paths: ["/hook/0"], hotHandOff: false });
  await inParallel(n + warmUp(n, instances), CALLERS, world.append);
  await world.close();
  return { events: n };
}

/** Delivers what is due, until all of it has arrived. */
export async function drainShare({ file, origin, n, instances }: PhaseOptions): Promise<Found> {
  const world = await openWorld({ file, origin, paths: ["/hook/0"] });
  const refused = countRefusals(world.kv);
  await world.system.start();
  await arrived(origin, n + warmUp(n, instances));
  await world.close();
  return { recorded: world.recorded(), cpuMs: cpuMs(), refused: refused() };
}

/** Counts the commits whose checks fail from now on. */
function countRefusals(kv: Kv): () => number {
  const atomic = kv.atomic.bind(kv);
  let refused = 0;
  kv.atomic = () => {
    const operation = atomic(), commit = operation.commit.bind(operation);
    operation.commit = async () => {
      const result = await commit();
      if (!result.ok) refused++;
      return result;
    };
    return operation;
  };
  return () => refused;
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
