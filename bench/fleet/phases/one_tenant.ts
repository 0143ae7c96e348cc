/** The phases that watch one tenant: its receiver rejects some events, has few workers, or has hanging neighbours. */
import { nowMs } from "../../payload.ts";
import type { Found } from "../../measures.ts";
import { delaysOf, percentWithin, type SentEvent } from "../delays.ts";
import { metered } from "../meter.ts";
import { HEALTHY } from "../receivers/hosts.ts";
import { GRACE_MS, type Phase } from "./phase.ts";

const watchedTenant = (): number => 0;
/** The time that an endpoint's concurrency gets to rise. It is part of the limits, so it is never scaled. */
const RAMP_SECONDS = 5;

const ERRORS = { perSecond: 200, seconds: 20, promptMs: 1_000 };

export const errors: Phase = {
  hosts: () => [{ ...HEALTHY, responseMs: 1_000, sigma: 0, rejects: { share: 0.05, status: 500 } }],
  async run(context) {
    const { traffic, receivers, timeScale } = context, { perSecond, seconds, promptMs } = ERRORS;
    const [sent, cost] = await metered(context, async () => {
      await traffic.offer(perSecond, RAMP_SECONDS, watchedTenant);
      return await traffic.offer(perSecond, seconds * timeScale, watchedTenant);
    });
    await traffic.settle(sent, GRACE_MS);
    const { maxOpen } = (await receivers.counts()).hosts[0]!;
    return { promptPercent: percentWithin(sent, promptMs), ...delaysOf(sent), maxOpen, ...cost };
  },
};

/** A sender without a limit fills a queue of 15 s within 10 s, so its first timeout comes 25 s after the start. */
const WORKERS = { count: 4, responseMs: 500, overload: 2.5, seconds: 30 };

export const workers: Phase = {
  hosts: () => [{ ...HEALTHY, responseMs: WORKERS.responseMs, sigma: 0, workers: WORKERS.count }],
  async run(context) {
    const { traffic, receivers, timeScale } = context, { count, responseMs, overload, seconds } = WORKERS;
    const perSecond = overload * count * 1_000 / responseMs;
    await traffic.offer(perSecond, RAMP_SECONDS, watchedTenant);
    const before = await receivers.counts();
    const [, cost] = await metered(
      context,
      () => traffic.offer(perSecond, seconds * timeScale, watchedTenant),
    );
    const after = await receivers.counts(), { busyMs, timeouts, maxOpen } = after.hosts[0]!;
    const usedPercent = 100 * (busyMs - before.hosts[0]!.busyMs) / (count * (after.atMs - before.atMs));
    return { usedPercent, timeouts, maxOpen, ...cost };
  },
};

/** The healthy tenant's shortest window has 1,000 events, and the last window spans two timeouts of 15 s. */
const HANGING = { eventsEach: 10, perSecond: 50, calmSeconds: 20, onsetSeconds: 40, steadySeconds: 30 };
const WARM_UP = { perSecond: 200, seconds: 8 };
/** A saturated service could take many minutes to accept the neighbours' events. */
const MAX_FLOOD_MS = 90_000;

export const hanging: Phase = {
  hosts: (tenants) => [HEALTHY, ...Array(2 * tenants).fill({ ...HEALTHY, state: "hanging" })],
  async run(context) {
    const { traffic, receivers, timeScale, profile } = context, neighbours = receivers.hosts.length - 1;
    const offer = (seconds: number) => traffic.offer(HANGING.perSecond, seconds * timeScale, watchedTenant);
    // Cold code would raise the calm p99.
    await traffic.settle(
      await traffic.offer(WARM_UP.perSecond, WARM_UP.seconds * timeScale, watchedTenant),
      GRACE_MS,
    );
    const calm = await offer(HANGING.calmSeconds);

    let flooding = true;
    // Every neighbour gets its first event before any gets its other events, so that all begin to hang together.
    const neighbourOf = (i: number): number =>
      1 + (i < neighbours ? i : Math.floor((i - neighbours) / (HANGING.eventsEach - 1)));
    const flood = async (): Promise<Found> => {
      const startMs = nowMs(), count = neighbours * HANGING.eventsEach;
      const sent = await traffic.batches(count, neighbourOf, MAX_FLOOD_MS).finally(() => flooding = false);
      return { floodSeconds: (nowMs() - startMs) / 1_000, floodPercent: 100 * sent.length / count };
    };
    const offerDuringOnset = async (): Promise<SentEvent[]> => {
      const sent = await offer(HANGING.onsetSeconds);
      while (flooding) sent.push(...await traffic.offer(HANGING.perSecond, 1, watchedTenant));
      return sent;
    };
    const [[onset, flooded], onsetCost] = await metered(
      { ...context, profile: profile && `${profile}-onset` },
      () => Promise.all([offerDuringOnset(), flood()]),
    );
    const [settled, cost] = await metered(context, () => offer(HANGING.steadySeconds));
    await traffic.settle([...calm, ...onset, ...settled], GRACE_MS);
    const { hosts } = await receivers.counts();
    return {
      calmP50Ms: delaysOf(calm).p50Ms,
      calmP99Ms: delaysOf(calm).p99Ms,
      onsetP99Ms: delaysOf(onset).p99Ms,
      onsetMaxMs: delaysOf(onset).maxMs,
      ...delaysOf(settled),
      ...flooded,
      neighboursTried: hosts.slice(1).filter(({ requests }) => requests > 0).length,
      ...cost,
      descriptors: Math.max(cost.descriptors!, onsetCost.descriptors!),
    };
  },
};
