/**
 * K1: the clock of one instance, of all, or of the database is wrong for up to ten minutes. Nothing is deleted, ended or
 * disabled for it. Once it is right, every event arrives, no work stays postponed, and new events have the true time.
 */
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { ulidTime } from "../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import type { RetentionRow } from "../../../lib/store/rows/retention.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import type { Rng } from "../rng.ts";
import { type Customer, Installation, type Machine, missingAt, type TrialResult } from "./installation.ts";

const STEPS_MS = [
  2 * MINUTE_MS,
  8 * MINUTE_MS,
  45 * MINUTE_MS,
  3 * DAY_MS,
  365 * DAY_MS,
  365 * DAY_MS,
  7_300 * DAY_MS,
];
/** A last attempt that was excused waits for 15 minutes, which begin again at the correction. */
const RECOVERY_MS = 20 * MINUTE_MS;
const EVERY_MINUTE = { retry_schedule: Array<number>(25).fill(60) };

export async function runWrongClock(rng: Rng): Promise<TrialResult> {
  const whose = rng.pick(["one", "all", "database"] as const),
    errorMs = rng.pick(STEPS_MS) * rng.pick([1, 1, -1]);
  const site = new Installation(rng, whose === "database" || rng.chance(0.3) ? { errorMs: 0 } : null),
    { clock } = site;
  for (let i = whose === "one" ? 2 : rng.between(1, 2); i > 0; i--) await site.start();
  const machines: Machine[] = whose === "database"
    ? [site.database!]
    : site.instances.slice(0, whose === "one" ? 1 : undefined).map(({ machine }) => machine);
  const setClocks = async (ms: number): Promise<void> => {
    const set = (): void => machines.forEach((machine) => machine.errorMs = ms), restarts = rng.chance(0.35);
    site.note(`the clock of ${whose} is ${ms} ms ahead${restarts ? ", across a restart" : ""}`);
    if (!restarts) return set();
    site.result.counts.push("clock_step_across_restart");
    await site.restart(
      site.instances.filter(({ machine }) => whose !== "one" || machine === machines[0]),
      set,
    );
  };
  site.note(`${site.instances.length} instances, ${site.database ? "with" : "without"} a database's time`);
  site.result.counts.push(`clock_of_${whose}_${errorMs > 0 ? "ahead" : "behind"}`);

  const { healthy, paused } = await addCustomers(site);
  const sendToAll = async (): Promise<void> => {
    for (const customer of site.customers) await site.send(customer);
  };
  await sendToAll();
  await clock.run(rng.between(0, 70 * SECOND_MS));

  await setClocks(errorMs);
  const partMs = rng.pick([12 * SECOND_MS, MINUTE_MS, 195 * SECOND_MS, 195 * SECOND_MS]);
  for (let part = 0; part < 3; part++) {
    await sendToAll();
    await clock.run(partMs);
    if (part === 0) await site.addCustomer("newcomer", 204, EVERY_MINUTE);
    if (rng.chance(0.15)) await site.restart([rng.pick(site.instances)]);
  }
  await setClocks(0);

  await clock.run(10 * SECOND_MS);
  for (const { system } of site.instances) {
    const offMs = ulidTime(await site.send(healthy, system)) - clock.now();
    site.check("K1", Math.abs(offMs) < 2 * SECOND_MS, `a new event is dated ${offMs} ms ahead`);
  }
  for (const customer of site.customers) Object.assign(customer, { status: 204, retryAfter: null });
  await site.finish(updateEndpoint(site.system, paused.endpoint, { paused: false }, null));
  await sendToAll();
  await clock.run(11 * MINUTE_MS); // Retention looks once in ten minutes.
  await clock.run(RECOVERY_MS - 11 * MINUTE_MS, () => site.store.list(jobKeys.jobs()).next().done!);
  checkEnd(site);
  return site.result;
}

async function addCustomers(site: Installation): Promise<{ healthy: Customer; paused: Customer }> {
  const healthy = await site.addCustomer("healthy", 204), paused = await site.addCustomer("paused", 204);
  await site.finish(updateEndpoint(site.system, paused.endpoint, { paused: true }, null));
  await site.addCustomer("no-retries", 204, { retry_schedule: [] });
  await site.addCustomer("one-late-retry", 500, { retry_schedule: [15 * 60], catch_up: false });
  await site.addCustomer("ordered", 500, { ...EVERY_MINUTE, ordering: "owner" });
  (await site.addCustomer("throttling", 429, EVERY_MINUTE)).retryAfter = "90";
  const { endpoint } = await site.addCustomer("long-failing", 500, EVERY_MINUTE),
    at = site.clock.now() - 23 * HOUR_MS;
  const value: HealthRow = {
    consecutive_failures: 200,
    failing_since: at,
    last_failure_at: at,
    last_success_at: null,
  };
  site.store.seed([{ key: endpointKeys.health(endpoint), value }]);
  return { healthy, paused };
}

function checkEnd(site: Installation): void {
  const { store, clock } = site;
  for (const customer of site.customers) {
    const { host, sent, endpoint } = customer, missing = missingAt(customer);
    const deleted = [...sent.values()].filter((key) => store.value(eventKeys.event(key)) === null);
    site.check("K1", deleted.length === 0, `${deleted.length} events of ${host} were deleted`);
    site.check(
      "K1",
      store.value<EndpointRow>(endpointKeys.endpoint(endpoint))!.enabled,
      `${host} was disabled`,
    );
    site.check("K1", missing.length === 0, `${host} lacks ${missing}, of ${[...sent.keys()]}`);
  }
  for (const { key } of store.list(jobKeys.jobs())) {
    site.check("K1", false, `the job ${key} is left at ${clock.now()}`);
  }
  const dueInMs = (store.value<RetentionRow>(storeKeys.retention())?.due ?? 0) - clock.now();
  site.check("K1", dueInMs <= 2 * HOUR_MS, `retention is due in ${dueInMs} ms`);
  for (const { what, error } of site.faults) site.check("fault", false, `${what}: ${(error as Error).stack}`);
}
