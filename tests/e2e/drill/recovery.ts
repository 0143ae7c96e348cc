/** Waits until the service has recovered from a fault by itself (V1), and measures how long that takes. */
import { attemptsOf } from "../process/support/api.ts";
import { statusOf } from "../process/support/process.ts";
import { eventually, pause } from "../../support/within.ts";
import type { Instance } from "./cluster/instance.ts";
import { hasArrived } from "./ledger.ts";
import { type Producers, TENANTS } from "./producers.ts";

/** Work is stuck when it makes no progress for two leases. */
const STUCK_AFTER_MS = 120_000;
const POLL_MS = 200;

/** Times since the end of the fault. */
export interface Recovery {
  /** Every instance has accepted an event of every tenant. */
  acceptsMs: number;
  /** A newly emitted event of every tenant has arrived. */
  relaysMs: number;
  /** Every event from before the end of the fault has arrived at every endpoint. */
  caughtUpMs: number;
}

const until = (what: string, isDone: () => boolean | Promise<boolean>): Promise<boolean> =>
  eventually(what, isDone, STUCK_AFTER_MS, () => pause(POLL_MS));

/** Waits for as long as the count keeps falling. */
export async function untilNoneLeft(what: string, count: () => number | Promise<number>): Promise<void> {
  for (let left = await count(); left > 0; left = await count()) {
    await until(`one of ${left} ${what}`, async () => await count() < left);
  }
}

export async function awaitRecovery(instances: readonly Instance[], producers: Producers): Promise<Recovery> {
  const endedAt = Date.now();
  const timed = (waits: Promise<unknown>[]) => Promise.all(waits).then(() => Date.now() - endedAt);
  const accepting = instances.flatMap((instance) =>
    TENANTS.map((tenant) =>
      until(
        `instance ${instance.name} accepts an event of ${tenant}`,
        () => producers.probe(instance, tenant),
      )
    )
  );
  const relaying = TENANTS.map(async (tenant) => {
    const event = await producers.emit(tenant, "probe-outbox");
    await until(`an emitted event of ${tenant} arrives`, () => hasArrived(event, "healthy"));
  });
  const catchingUp = untilNoneLeft(
    "outstanding deliveries arrives",
    () => producers.ledger.outstanding(endedAt),
  );
  const waits = [timed(accepting), timed(relaying), timed([catchingUp])] as const;
  await Promise.allSettled([...waits, ...accepting, ...relaying]); // no probe may outlive a failure
  const [acceptsMs, relaysMs, caughtUpMs] = await Promise.all(waits);
  await Promise.all(instances.map(untilDelivering));
  return { acceptsMs, relaysMs, caughtUpMs };
}

async function untilDelivering({ name, url, env }: Instance): Promise<void> {
  await until(`instance ${name} is ready`, async () => await statusOf(`${url}/ready`) === 200);
  const before = await attemptsOf(env.PM_PORT!);
  await until(`instance ${name} records an attempt`, async () => await attemptsOf(env.PM_PORT!) > before);
}
