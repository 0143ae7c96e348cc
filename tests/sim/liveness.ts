/**
 * V1: once the faults have ended, and with no restart,
 *
 * - every request that a client still repeats is accepted, and every emitted event reaches the store,
 * - a new event is accepted by each way into each isolate, and delivered, also for an ordered owner with a history,
 * - and no permit, lease or reservation is held for work that has ended.
 */
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { describeStuck } from "../../lib/runtime/background/runner.ts";
import { HTTP_WAYS } from "./ingest/clients.ts";
import type { Append } from "./ingest/producers.ts";
import { OWNERS } from "./ingest/steps.ts";
import { deliveryName } from "./job_index.ts";
import type { Cast } from "./setup.ts";
import type { World } from "./world.ts";

/** A call to a silent store may wait for a minute, and a client for half a minute more. */
const RESUME_MS = 90 * SECOND_MS;
const ACCEPT_MS = 10 * SECOND_MS;
/** An earlier event of an owner may wait for a claim to end, for the backoff of a job that threw, and for a sweep. */
const DELIVER_MS = 10 * MINUTE_MS;

/** The clock does not jump meanwhile. All relays have stopped when it returns. */
export async function checkLiveness(world: World, cast: Cast, broken: () => boolean): Promise<void> {
  const { clock, model, clients, outbox } = world;
  world.poisoned.clear();
  async function within(ms: number, what: string, isDone: () => boolean): Promise<void> {
    const end = clock.mono + ms;
    while (!broken() && !isDone() && clock.mono < end) await clock.run(SECOND_MS / 4, broken);
    if (!broken() && !isDone()) model.violated("V1", `${what} after ${ms} ms without a fault`);
  }
  const isAccepted = (): boolean => clients.pending.size === 0;
  const isRelayed = (): boolean => outbox.rows.length + outbox.missing().length === 0;

  await within(RESUME_MS, "an isolate does not serve", () => world.serving.length === world.config.isolates);
  await within(
    RESUME_MS,
    "an isolate still waits for the store",
    () => !world.serving.some(({ ingress }) => ingress!.waitsForStore),
  );
  await within(RESUME_MS, "a repeated request is not accepted", isAccepted);
  await within(RESUME_MS, "an emitted event is not in the store", isRelayed);

  const tenant = cast.tenants.at(-1)!.id, probes: Append[] = [];
  for (const isolate of world.serving) {
    for (const [i, way] of HTTP_WAYS.entries()) {
      probes.push(...clients.send(isolate, way, [{ tenant, owner: OWNERS[i % OWNERS.length]! }]));
    }
  }
  await within(ACCEPT_MS, "a new event is not accepted", isAccepted);
  // The relay that took an event stops, so that each one has to take one.
  for (const running = new Set(world.serving); running.size > 0 && !broken();) {
    probes.push(...outbox.emit([{ tenant, owner: OWNERS[0]! }]));
    await within(RESUME_MS, "a new event is not relayed", isRelayed);
    if (broken()) return;
    const isolate = outbox.lastRelay!;
    void isolate.ingress!.stop().then(() => running.delete(isolate));
    await within(RESUME_MS, `the relay of ${isolate.name} does not stop`, () => !running.has(isolate));
  }

  const numbers = new Set(probes.flatMap(({ numbers }) => numbers));
  const events = [...model.events.values()].filter(({ n }) => numbers.has(n!));
  // A dead letter holds up its owner until an operator acts. `final.ts` accounts for those.
  const needsOperator = (): boolean => model.jobs.dead.size > 0;
  await within(
    DELIVER_MS,
    "a new event is not delivered",
    () =>
      events.every(({ key, seq }) =>
        model.states.get(deliveryName(cast.probe!, key))?.succeeded || seq !== null && needsOperator()
      ),
  );
  world.tally.count("liveness_checked");
}

/** At the end of a run no work is left, so nothing may be held. */
export function checkReleased({ serving, model, outbox, reservations, tally }: World): void {
  // A task that fails on an unreadable row is rightly called stuck, and stays so for a while afterwards.
  const mayBeStuck = tally.counts.has("poisoned");
  for (const { name, system: { flow, background }, ingress, kv } of serving) {
    for (const task of mayBeStuck ? [] : background.stuck()) {
      model.violated("V1", `in ${name}, ${describeStuck(task)}`);
    }
    const held = {
      "deliveries in memory": flow.memory.size,
      "bytes of payloads": flow.memory.bytes,
      "attempts in flight": flow.lanes.inFlight,
      "deliveries at the order gate": flow.gate.waiting,
      "permits": ingress?.limiter.semaphore.taken ?? 0,
      "requests that wait for a rate limit": ingress?.limiter.held.used ?? 0,
      "requests that wait for the store": ingress?.away.underWay ?? 0,
      "reservations": [...reservations.values()].filter((holder) => holder === kv).length,
      "turns of the outbox": Number(outbox.turn?.isolate.name === name),
    };
    for (const [what, count] of Object.entries(held)) {
      if (count !== 0) model.violated("V1", `${name} rests with ${count} ${what}`);
    }
  }
}
