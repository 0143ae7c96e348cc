/** Offers a steady rate of events to one lane with a simulated receiver, in virtual time. */
import { Lanes } from "../../../../../actors/delivery/scheduling/lanes.ts";
import { MemoryBudget } from "../../../../../actors/delivery/scheduling/memory_budget.ts";
import { HostGate } from "../../../../../actors/delivery/scheduling/adaptive_rate/host_gate.ts";
import { makeIds } from "../../../../../lib/ids.ts";
import { DEADLINE_MS } from "../../../../../lib/limits.ts";
import { SimClock } from "../../../../sim/clock.ts";
import { Receiver } from "../../../../sim/fleet/receiver.ts";
import { Rng } from "../../../../sim/rng.ts";

const ROW = { id: "whk_1", tenant_id: "ten_a", partner_id: null };

export function offeredLoad(behaviour, { seed = 1, instances = 1 } = {}) {
  const clock = new SimClock(),
    rng = new Rng(seed).fork("load"),
    receiver = new Receiver(behaviour, clock, rng);
  const ids = makeIds(clock.now, () => 0.5);
  const run = async (delivery) => {
    const at = delivery.sentAt = clock.mono, { status, error } = await receiver.receive(DEADLINE_MS);
    return {
      delivery,
      kind: status === 204 ? "succeeded" : "failed",
      error: error ?? `status_${Math.floor(status / 100)}xx`,
      httpStatus: status ?? null,
      durationMs: clock.mono - at,
    };
  };
  const start = (index = instances - 1) =>
    new Lanes({
      hosts: new HostGate({ clock: () => clock.mono }),
      learnsRates: true,
      leads: () => index === 0,
      maxInFlight: 512,
      maxAttempts: 1_024,
      maxPerEndpoint: Infinity,
      instances: () => instances,
      now: clock.now,
      clock: () => clock.mono,
      timers: clock,
      memory: new MemoryBudget(512, () => {}),
      run,
      record() {},
      evicted: (delivery) => clock.after(500, () => rng.pick(all).push(delivery)),
    });
  const all = Array.from({ length: instances }, (_, index) => start(index)), offered = [];
  return {
    receiver,
    lanes: all[0],
    /** The last instance forgets what it has learned, and keeps its backlog. */
    restart() {
      const old = all.pop();
      all.push(start());
      for (const delivery of offered.flat()) if (old.remove(delivery)) all.at(-1).push(delivery);
    },
    /** Events arrive at random, in batches. @returns the figures of this period */
    async offer(perSecond, seconds, batch = 1) {
      const deliveries = [], ms = seconds * 1_000;
      offered.push(deliveries);
      receiver.requests =
        receiver.shed =
        receiver.timeouts =
        receiver.busyMs =
          0;
      for (let i = 0; i < perSecond * seconds; i += batch) {
        clock.after(batch === 1 ? rng.int(ms) : i / perSecond * 1_000, () => {
          for (let n = 0; n < batch; n++) {
            const item = { event: ids.ulid(), attempt: 1, first: 1 };
            deliveries.push({
              target: { row: ROW },
              item,
              claim: { until: Infinity },
              event: null,
              at: clock.mono,
            });
            rng.pick(all).push(deliveries.at(-1));
          }
        });
      }
      await clock.run(ms);
      const waits = deliveries.map(({ at, sentAt = clock.mono }) => sentAt - at).sort((a, b) => a - b);
      return {
        p99WaitMs: waits[Math.floor(waits.length * 0.99)],
        shedShare: receiver.shed / receiver.requests,
        timeouts: receiver.timeouts,
        utilization: receiver.busyMs / ms / receiver.behaviour.workers,
      };
    },
  };
}
