/**
 * K3: rows of a few families are damaged while deliveries wait. Each one that is read gets a dead letter, no background
 * task fails for it, and every event arrives that needs none of those rows.
 */
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { DamagedRowError, keyText, skipDamaged, Undecodable } from "../../../lib/store/damage/damaged_row.ts";
import { encodeKey } from "../../../lib/store/drivers/key_bytes.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { type DeadLetter, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { type Loss, lossKeys } from "../../../lib/store/rows/losses.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import type { Rng } from "../rng.ts";
import { Installation, missingAt, type TrialResult } from "./installation.ts";

const SCHEDULE = { retry_schedule: Array<number>(20).fill(70) };
const FAMILIES_PER_TRIAL = 4;
/** These stages work for one job or one endpoint, so they may fail for a row that it needs. */
const OWN_STAGES = ["open", "fan_out", "deliver", "catch_ups", "exchange"];

export async function runDamagedRows(rng: Rng): Promise<TrialResult> {
  const site = new Installation(rng), { clock, store } = site;
  for (let i = rng.between(1, 2); i > 0; i--) await site.start();
  const paused = [];
  for (const name of ["a", "b"]) {
    await site.addCustomer(`healthy-${name}`, 204);
    await site.addCustomer(`failing-${name}`, 500, SCHEDULE);
    await site.addCustomer(`ordered-${name}`, 500, { ...SCHEDULE, ordering: "owner" });
    const { endpoint } = await site.addCustomer(`paused-${name}`, 204);
    await site.finish(updateEndpoint(site.system, endpoint, { paused: true }, null));
    paused.push(endpoint);
  }
  for (let i = 0; i < 4; i++) for (const customer of site.customers) await site.send(customer);
  await clock.run(rng.pick([0, 5 * SECOND_MS, 70 * SECOND_MS, 4 * MINUTE_MS]));

  const families = Map.groupBy(store.list(storeKeys.all()), ({ key }) => key[0]), damaged: KvKey[] = [];
  for (let i = 0; i < FAMILIES_PER_TRIAL; i++) {
    const family = i === 0
      ? rng.pick(["job", "parked", "ev", "endpoint", "tenant"])
      : rng.pick([...families.keys()]);
    const { key, value } = rng.pick(families.get(family) ?? families.get("ev")!);
    // Damage changes no version.
    store.get(encodeKey(key))!.value = value instanceof Uint8Array
      ? value.slice(0, rng.int(value.length))
      : new Undecodable(null);
    damaged.push(key);
    site.note(`${keyText(key)} is damaged`);
    site.result.counts.push("row_damaged");
  }
  const isDamaged = (family: string, id: string): boolean =>
    damaged.some((key) => key[0] === family && key.includes(id));
  if (rng.chance(0.5)) await site.restart(site.instances);
  await clock.run(90 * SECOND_MS);

  for (const customer of site.customers) {
    customer.status = 204;
    const isAccepted = await site.send(customer).catch(skipDamaged) !== undefined;
    const mayRefuse = isDamaged("tenant", customer.tenant) || isDamaged("seq", customer.tenant);
    site.check("K3", isAccepted || mayRefuse, `an event for ${customer.host} was refused`);
  }
  for (const id of paused) {
    await site.finish(updateEndpoint(site.system, id, { paused: false }, null)).catch(skipDamaged);
  }
  await clock.run(12 * MINUTE_MS); // Every periodic task runs in this time.

  const reported = Array.from(
    store.list<DeadLetter>(jobKeys.deadLetters()),
    ({ value }) => value.damage?.key ?? [],
  );
  const losses = [...store.list<Loss[]>(lossKeys.losses())].flatMap(({ value }) => value);
  // An event that is lost before its fan-out leaves a gap in its owner's order, which is skipped after an hour.
  // No loss is counted for it if its Fanout job is damaged too.
  const mayBeUncounted = ["ev", "job"].every((family) => damaged.some((key) => key[0] === family));
  if (mayBeUncounted || losses.some(({ endpoint }) => endpoint === null)) await clock.run(60 * MINUTE_MS);
  for (const customer of site.customers) {
    for (const id of missingAt(customer)) {
      const event = customer.sent.get(id)!, needs: unknown[] = [event, customer.tenant, customer.endpoint];
      const cause = reported.find(([family, id]) =>
        ["ev", "tenant", "endpoint"].includes(family as string) && needs.includes(id)
      );
      site.check(
        "K3",
        cause !== undefined,
        `${customer.host} (${customer.endpoint}) lacks ${id}, and no row that it needs is reported`,
      );
      if (isDamaged("tenant", customer.tenant) || isDamaged("endpoint", customer.endpoint)) continue;
      // Only its job knows that a damaged event had a delivery.
      if (damaged.some(([family]) => ["job", "parked", "place", "line"].includes(family as string))) continue;
      site.check(
        "K2",
        losses.some(({ tenant }) => tenant === customer.tenant),
        `the loss of ${id} is not counted`,
      );
    }
  }
  for (const key of reported.filter(({ length }) => length > 0)) {
    site.check(
      "K3",
      damaged.map(keyText).includes(keyText(key)),
      `${keyText(key)} is intact, but was reported`,
    );
  }
  for (const { what, error } of site.faults) {
    site.check(
      "K3",
      error instanceof DamagedRowError && OWN_STAGES.includes(what),
      `${what} failed: ${(error as Error).stack}`,
    );
  }
  return site.result;
}
