/** Compares the service with the plain sender (F4) and with the ideal one (F3), on one generated receiver. */
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { HealthWatch } from "./health.ts";
import { runIdeal } from "./ideal.ts";
import { behavioursOf, type Model, type ModelEvent } from "./model.ts";
import { type Service, startService } from "./service.ts";

/** The receiver would accept an event if the ideal sender delivers it within this time after the last event and the last outage. */
const IDEAL_HORIZON_MS = 4 * HOUR_MS;
/** A wait is followed for this long beyond the ideal sender's horizon. A longer one counts as infinite. */
const EXTRA_HORIZON_MS = 12 * HOUR_MS;
const FIRST_RUNS_MS = 5 * MINUTE_MS;
/** The default schedule has ended by then. Only one seed in so many is followed to that end, because it takes long. */
const SCHEDULE_MS = 82 * HOUR_MS, FOLLOWED_EVERY = 50;

export interface Verdict {
  seed: number;
  /** The p95 of the waits of the events that the receiver would accept. */
  waitMs: number;
  idealMs: number;
  /** The plain sender is followed only until `waitMs` is known to be within its target, so this may be a lower bound. */
  plainMs: number;
  /** The most runs of the handler for one event: in the five minutes from its first one, and in all. */
  firstRuns: number;
  runs: number;
  /** Null unless the traffic has a burst and the receiver blocks or bans. */
  blocks: number | null;
  /** Refusals for capacity, for each event. */
  refusals: number;
  /** The service's own errors, and what it has wrongly said about the receiver (T2). */
  faults: string[];
}

const HARM_FACTOR = 1.25, HARM_MS = 10 * SECOND_MS;

export const isHarmed = ({ waitMs, plainMs }: Verdict): boolean => waitMs > HARM_FACTOR * plainMs + HARM_MS;
export const isBadlyHarmed = ({ waitMs, plainMs }: Verdict): boolean => waitMs > 2 * plainMs + MINUTE_MS;
export const isLate = ({ waitMs, idealMs }: Verdict): boolean => waitMs > 1.5 * idealMs + MINUTE_MS;
export const isRepeated = ({ firstRuns, runs }: Verdict): boolean => firstRuns > 10 || runs > 33;
export const isBlocked = ({ blocks }: Verdict): boolean => (blocks ?? 0) > 3;

const p95 = (waits: number[]): number => waits.sort((a, b) => a - b)[Math.ceil(0.95 * waits.length) - 1] ?? 0;

/** What both senders are judged by. */
export interface Trial {
  deliverable: ModelEvent[];
  idealMs: number;
  horizonMs: number;
}

export function trialOf(model: Model): Trial {
  const { events, outages } = model;
  const untilMs = Math.max(events.at(-1)!.at, ...outages.map(({ until }) => until)) + IDEAL_HORIZON_MS;
  const { waits, refusals } = runIdeal(model, untilMs);
  if (refusals > 0) throw new Error(`The ideal sender has exceeded the capacity of receiver ${model.seed}.`);
  const deliverable = events.filter(({ n }) => waits.has(n));
  return { deliverable, idealMs: p95([...waits.values()]), horizonMs: untilMs + EXTRA_HORIZON_MS };
}

/** Runs the clock until the p95 of the waits is known, or is known to reach `enoughMs`. */
export async function measureWait(
  { receiver, cluster: { clock } }: Service,
  { deliverable, horizonMs }: Trial,
  enoughMs: number = Infinity,
): Promise<number> {
  for (; receiver.now < horizonMs; await clock.run(Math.max(10 * SECOND_MS, receiver.now / 50))) {
    const least = p95(
      deliverable.map(({ n, at }) => receiver.waits.get(n) ?? Math.max(0, receiver.now - at)),
    );
    const most = p95(deliverable.map(({ n }) => receiver.waits.get(n) ?? Infinity));
    if (least === most || least >= enoughMs) return least;
  }
  return Infinity;
}

/** @param started may watch the run */
export async function judgeService(
  model: Model,
  trial: Trial,
  started: (service: Service) => void = () => {},
): Promise<Omit<Verdict, "plainMs">> {
  const { seed, events, traffic } = model;
  const service = await startService(model), { receiver, cluster: { clock, faults } } = service;
  const health = new HealthWatch(model, service, trial.deliverable);
  started(service);
  const waitMs = await measureWait(service, trial);
  const followedMs = seed % FOLLOWED_EVERY === 0 ? SCHEDULE_MS : FIRST_RUNS_MS;
  const untilMs = Math.max(receiver.now, events.at(-1)!.at) + followedMs;
  await clock.run(untilMs - receiver.now, () => receiver.waits.size === events.length);
  await health.awaitReturn();

  const runs = [...receiver.runs.values()];
  const canBlock = behavioursOf(model).some(({ penalty }) => penalty !== null && penalty.kind !== "counts");
  return {
    seed,
    waitMs,
    idealMs: trial.idealMs,
    firstRuns: Math.max(
      0,
      ...runs.map((times) => times.filter((at) => at < times[0]! + FIRST_RUNS_MS).length),
    ),
    runs: Math.max(0, ...runs.map(({ length }) => length)),
    blocks: canBlock && traffic.startsWith("burst") ? receiver.blocks : null,
    refusals: receiver.refusals / events.length,
    faults: [...faults, ...health.faults],
  };
}

/** @param started may watch the service's run */
export async function judge(model: Model, started?: (service: Service) => void): Promise<Verdict> {
  const trial = trialOf(model), verdict = await judgeService(model, trial, started);
  const enoughMs = Math.ceil((verdict.waitMs - HARM_MS) / HARM_FACTOR);
  const plainMs = enoughMs > 0 ? await measureWait(await startService(model, "plain"), trial, enoughMs) : 0;
  return { ...verdict, plainMs };
}
