/** One attack beside a calm time just before it: what another customer, `/health` and the event loop noticed. */
import { pause } from "../../tests/support/within.ts";
import type { Case } from "./cases.ts";
import { becomeNew } from "../../tests/e2e/hostile/attacker.ts";
import type { MeasuredWorld as World } from "./world.ts";

export interface Measured {
  name: string;
  /** The longest stall of the service's event loop, and of an idle process beside it, ms. */
  stall: number;
  idleStall: number;
  health: { calm: number; attacked: number };
  delivery: { calm: number; attacked: number };
  memory: number;
  /** What the attacker was answered: `201: 40, 429: 3`. */
  answers: string;
}

export async function measureCase({ name, seconds, prepare, run }: Case, world: World): Promise<Measured> {
  await becomeNew(world);
  await prepare?.(world);
  await world.look();
  await pause(seconds * 1_000);
  const calm = await world.look();
  world.answers.clear();
  const until = performance.now() + seconds * 1_000;
  await run(world, () => performance.now() > until);
  const { stall, idle, neighbour } = await world.look();
  return {
    name,
    stall,
    idleStall: idle.stall,
    health: { calm: calm.neighbour.health.p99, attacked: neighbour.health.p99 },
    delivery: { calm: calm.neighbour.delivery.p99, attacked: neighbour.delivery.p99 },
    memory: await world.memory(),
    answers: [...world.answers].map(([status, count]) => `${status}: ${count}`).join(),
  };
}

/** What is not as promised: at most 100 ms of stall, and a p99 of twice the calm one or 50 ms more. */
export function broken({ stall, idleStall, health, delivery }: Measured): string[] {
  const slow = ({ calm, attacked }: Measured["health"]) => attacked > Math.max(2 * calm, calm + 50);
  return [
    ...stall > 100 + idleStall ? ["stall"] : [],
    ...slow(health) ? ["health"] : [],
    ...slow(delivery) ? ["delivery"] : [],
  ];
}
