/** Lanes alone, with time and receivers in the test's hands. */
import type { Delivery, Result } from "../../../../../actors/delivery/model/delivery.ts";
import { Lanes } from "../../../../../actors/delivery/scheduling/lanes.ts";
import { MemoryBudget } from "../../../../../actors/delivery/scheduling/memory_budget.ts";
import { HostGate } from "../../../../../actors/delivery/scheduling/adaptive_rate/host_gate.ts";
import type { EndpointId } from "../../../../../lib/ids.ts";
import { DEADLINE_MS } from "../../../../../lib/limits.ts";
import { ManualTime } from "../../../../support/manual_time.ts";

export interface Sent {
  endpoint: string;
  /** Whose event it is. */
  tenant: string;
  replay: boolean;
  /** When it began, in ms since the start. */
  at: number;
}

/** What a receiver does with the n-th of the requests that it has now. */
export type Receive = (open: number) => { ms: number; failed?: boolean };

/** A receiver that works on so many requests at once, each for so long. Others wait for their turn, at most until the deadline. */
export const working = (workers: number, ms: number): Receive => (open) => {
  const needed = ms * Math.max(1, open / workers);
  return { ms: Math.min(needed, DEADLINE_MS), failed: needed > DEADLINE_MS };
};
export const hangs: Receive = () => ({ ms: DEADLINE_MS, failed: true });

export interface Push {
  endpoint: string;
  /** Of the endpoint. Null: it is the platform's. */
  owner?: string | null;
  /** Of the event. Default: the endpoint's. */
  tenant?: string;
  replay?: boolean;
  perSecond?: number;
  bytes?: number;
  /** Makes it a retry that a catch-up has brought forward from this time, Unix ms. */
  scheduledAt?: number;
}

export function lanesWorld(
  options: { maxInFlight?: number; maxAttempts?: number; maxPerEndpoint?: number; instances?: number } = {},
) {
  const time = new ManualTime(), start = time.now, { timers } = time.group();
  const receivers = new Map<string, Receive>(), open = new Map<string, number>();
  const sent: Sent[] = [], hadRoom: string[] = [];
  let skewMs = 0;
  const run = (delivery: Delivery) => {
    const endpoint = delivery.target.row.id, count = (open.get(endpoint) ?? 0) + 1;
    open.set(endpoint, count);
    const tenant = delivery.event!.tenant!, at = time.now - start;
    sent.push({ endpoint, tenant, replay: delivery.item.replay, at });
    const { ms, failed = false } = (receivers.get(endpoint) ?? working(Infinity, 10))(count);
    const began = time.now;
    return new Promise<Result>((resolve) =>
      timers.after(ms, () => {
        open.set(endpoint, open.get(endpoint)! - 1);
        const error = ms >= DEADLINE_MS ? "timeout" : "status_5xx";
        resolve(
          { kind: failed ? "failed" : "succeeded", error, delivery, durationMs: time.now - began } as Result,
        );
      })
    );
  };
  const { maxInFlight = 512, maxPerEndpoint = Infinity, instances = 1, maxAttempts = 2 * maxInFlight } =
    options;
  const memory = new MemoryBudget(maxInFlight, () => {}, {}, maxAttempts);
  const clock = () => time.now - start, leads = () => true;
  const lanes = new Lanes({
    hosts: new HostGate({
      clock,
      leads,
      timers,
      memory,
      pass() {},
      postpone() {},
    }),
    leads,
    maxInFlight,
    maxAttempts,
    maxPerEndpoint,
    learnsRates: true,
    instances: () => instances,
    now: () => time.now + skewMs,
    clock,
    timers,
    memory,
    run,
    record() {},
    evicted() {},
    rateChanged() {},
    hasRoom: (endpoint) => void hadRoom.push(endpoint),
  });
  return {
    lanes,
    memory,
    sent,
    /** Endpoints of lanes that sent something away and have room again. */
    hadRoom,
    open,
    now: () => time.now + skewMs,
    /** The wall clock goes to another time; timers go on as ever. */
    shift: (ms: number) => void (skewMs += ms),
    /** This process does nothing for so long. Then all that is late happens at once. */
    stall: async (ms: number) => {
      time.jump(time.now + ms);
      await turns();
    },
    at: (endpoint: string, receive: Receive) => void receivers.set(endpoint, receive),
    push(count: number, { endpoint, owner = "ten_a", tenant = owner ?? "ten_a", ...more }: Push) {
      for (let i = 0; i < count; i++) {
        const row = {
          id: endpoint,
          tenant_id: owner,
          partner_id: null,
          max_per_second: more.perSecond ?? null,
        };
        const event = { tenant, partner: null, body: { length: more.bytes ?? 0 } };
        const early = more.scheduledAt && { forward: time.now, backoff: { due: more.scheduledAt } };
        const item = { replay: more.replay ?? false, ...early };
        lanes.push({ target: { row }, item, event, claim: { until: Infinity } } as unknown as Delivery);
      }
    },
    async pass(ms: number) {
      const end = time.now + ms;
      while (time.step(end)) await turns();
      time.now = end;
    },
    /** So many are always waiting, for `ms`. */
    async press(ms: number, count: number, push: Push) {
      for (let passed = 0; passed < ms; passed += 10) {
        const missing = count - lanes.waiting;
        if (missing > 0) this.push(missing, push);
        await this.pass(10);
      }
    },
  };
}

export const id = (name: string) => name as EndpointId;

/** What follows from a promise has happened. */
async function turns(): Promise<void> {
  for (let i = 0; i < 8; i++) await undefined;
}
