/** Compares how long a generated receiver's events wait with the service and with the reference sender (F3). */
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { HealthWatch } from "./health.ts";
import type { Model } from "./model.ts";
import { runReference } from "./reference.ts";
import { type Service, startService } from "./service.ts";

/** An event can be delivered if the reference delivers it within this time after the last event and the last outage. */
const HORIZON_MS = 4 * HOUR_MS;
/** The refusals are counted until none has come for this time. */
const SETTLED_MS = 3 * MINUTE_MS;
const MIN_EVENTS_FOR_REFUSALS = 200, MAX_REFUSALS_PER_EVENT = 0.5;

export interface Verdict {
  seed: number;
  /** The p95 of the waits of the events that can be delivered. The service's is Infinity beyond `limitMs`. */
  waitMs: number;
  referenceMs: number;
  /** Refusals for capacity, for each event. Null: the model has too few events. */
  refusals: number | null;
  /** The service's own errors, and what it has wrongly said about the receiver (T2). */
  faults: string[];
}

/** The wait that nearly all seeds must keep, and the one that every seed must keep. */
export const targetMs = (referenceMs: number): number => 1.5 * referenceMs + MINUTE_MS;
export const limitMs = (referenceMs: number): number => 4 * referenceMs + 10 * MINUTE_MS;

export const isLate = ({ waitMs, referenceMs }: Verdict): boolean => waitMs > targetMs(referenceMs);
export const isStuck = ({ waitMs, referenceMs }: Verdict): boolean => waitMs > limitMs(referenceMs);
export const isFlooded = ({ refusals }: Verdict): boolean => (refusals ?? 0) > MAX_REFUSALS_PER_EVENT;

const p95 = (waits: number[]): number => waits.sort((a, b) => a - b)[Math.ceil(0.95 * waits.length) - 1] ?? 0;

/** @param started may watch the run */
export async function judge(model: Model, started: (service: Service) => void = () => {}): Promise<Verdict> {
  const { seed, events, outages } = model, lastAt = events.at(-1)!.at;
  const reference = runReference(
    model,
    Math.max(lastAt, ...outages.map(({ until }) => until)) + HORIZON_MS,
  );
  const deliverable = events.filter(({ n }) => reference.waits.has(n));
  const referenceMs = p95([...reference.waits.values()]);
  const service = await startService(model), { receiver, cluster: { clock, faults } } = service;
  const health = new HealthWatch(model, service, deliverable);
  started(service);
  if (reference.refusals > 0) faults.push("The reference sender has exceeded the capacity.");

  const waitMs = (): number => p95(deliverable.map(({ n }) => receiver.waits.get(n) ?? Infinity));
  const isKnown = (ms: number): boolean =>
    deliverable.every(({ n, at }) => receiver.waits.has(n) || receiver.now - at > ms) &&
    receiver.now - receiver.lastRefusalAt > SETTLED_MS;
  await clock.run(lastAt);
  while (receiver.now <= lastAt + limitMs(referenceMs) && !isKnown(waitMs())) await clock.run(MINUTE_MS);
  const refusals = events.length >= MIN_EVENTS_FOR_REFUSALS ? receiver.refusals / events.length : null;
  const measured = { seed, waitMs: waitMs(), referenceMs, refusals };
  await health.awaitReturn();
  return { ...measured, faults: [...faults, ...health.faults] };
}
