/**
 * Two stores in one process, in turn for a moment each. So whatever else the machine does costs both alike, and a small
 * difference shows.
 */
import type { Found, PhaseOptions } from "./role.ts";
import { inParallel, warmUp } from "../payload.ts";
import { openWorld, type World } from "../world.ts";

const CALLERS = 64;
/** Events of one turn. */
const SLICE = 500;

/** Appends to both stores, then appends and delivers by way of their job rows. Finds events a second of each. */
export async function beside({ file, other, origin, n }: PhaseOptions): Promise<Found> {
  const open = (file: string) => openWorld({ file, origin, paths: ["/hook/0"], hotHandOff: false });
  const worlds = [await open(file), await open(other!)];
  const append = (world: World) =>
    inParallel(SLICE, CALLERS, () => world.append(Math.floor(Math.random() * 1e6)));
  const drain = async (world: World) => {
    const delivered = world.until(SLICE);
    await append(world);
    await delivered;
  };
  await inTurn(worlds, warmUp(n), append);
  const appended = await inTurn(worlds, n, append);
  await Promise.all(worlds.map(async (world) => {
    const delivered = world.until(SLICE * (Math.ceil(warmUp(n) / SLICE) + Math.ceil(n / SLICE)));
    await world.system.start();
    await delivered;
  }));
  await inTurn(worlds, warmUp(n), drain);
  const drained = await inTurn(worlds, n, drain);
  for (const world of worlds) await world.close();
  return {
    append: appended[0]!,
    appendOther: appended[1]!,
    drain: drained[0]!,
    drainOther: drained[1]!,
  };
}

/** @returns events a second of each */
async function inTurn(worlds: World[], n: number, work: (world: World) => Promise<void>): Promise<number[]> {
  const ms = worlds.map(() => 0), slices = Math.ceil(n / SLICE);
  for (let slice = 0; slice < slices; slice++) {
    for (const i of slice % 2 === 0 ? [0, 1] : [1, 0]) {
      const start = performance.now();
      await work(worlds[i]!);
      ms[i]! += performance.now() - start;
    }
  }
  return ms.map((ms) => Math.round(slices * SLICE / ms * 1_000));
}
