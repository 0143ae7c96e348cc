/** The phases that send to the whole fleet: at a steady rate, at the highest rates, and once to every quiet host. */
import { nowMs, sleep } from "../../payload.ts";
import type { Found } from "../../measures.ts";
import { countLate, delaysOf, rateOf, type SentEvent } from "../delays.ts";
import { metered } from "../meter.ts";
import {
  HEALTHY,
  type Host,
  isHealthy,
  LONG_KEEP_ALIVE_MS,
  standardFleet,
  zipf,
} from "../receivers/hosts.ts";
import { GRACE_MS, type Phase, type PhaseContext } from "./phase.ts";
import { highestRate, ratesDownFrom } from "./rate_search.ts";

/** These tenants come after the fleet. Their events compile the service's code, and leave the fleet's caches cold. */
const WARM_UP_TENANTS = 100, WARM_UP_EVENTS = 2_000;
const STEADY_PER_SECOND = 100, STEADY_SECONDS = 30;
const RAMP_SECONDS = 3, STEP_SECONDS = 10, P99_LIMIT_MS = 1_000;
/** Long enough for the first two retries. Their load is why it starts at a share of the peak's rate. */
const SUSTAINED_SECONDS = 300, SUSTAINED_SHARE = 0.85;
const DRAIN_MS = 60_000;
/** After the last arrival, this is the time for the responses and for recording them. */
const RECORDING_MS = 1_000;

const healthyHosts = (count: number): Host[] => Array(count).fill(HEALTHY);
const mixedHosts = (tenants: number): Host[] => [...standardFleet(tenants), ...healthyHosts(WARM_UP_TENANTS)];

const sentTo = (
  { receivers }: PhaseContext,
  events: SentEvent[],
  wanted: (host: Host) => boolean,
): SentEvent[] => events.filter(({ tenant }) => wanted(receivers.hosts[tenant]!));

async function warmUp({ traffic, tenants, timeScale }: PhaseContext): Promise<void> {
  const sent = await traffic.burst(
    Math.ceil(WARM_UP_EVENTS * timeScale),
    (i) => tenants + i % WARM_UP_TENANTS,
  );
  await traffic.settle(sent, DRAIN_MS);
}

export const steady: Phase = {
  hosts: mixedHosts,
  async run(context) {
    const { traffic, tenants, random, timeScale } = context, nextTenant = zipf(tenants, random);
    const offer = (seconds: number) => traffic.offer(STEADY_PER_SECOND, seconds * timeScale, nextTenant);
    await warmUp(context);
    // After this time, idle connections close as often as new ones open, and the first retries are due.
    await offer(LONG_KEEP_ALIVE_MS / 1_000);
    const [sent, cost] = await metered(context, () => offer(STEADY_SECONDS));
    const healthy = sentTo(context, sent, isHealthy);
    const rejecting = sentTo(context, sent, ({ rejects }) => rejects !== undefined);
    await traffic.settle([...healthy, ...rejecting], GRACE_MS);
    return { ...delaysOf(healthy), rejectingP99Ms: delaysOf(rejecting).p99Ms, ...cost };
  },
};

const onceToEachHost = (method: "burst" | "batches"): Phase => ({
  hosts: (tenants) => healthyHosts(tenants + WARM_UP_TENANTS),
  async run(context) {
    const { traffic, tenants } = context;
    await warmUp(context);
    await sleep(RECORDING_MS);
    const [sent, cost] = await metered(context, async () => {
      const sent = await traffic[method](tenants, (i) => i);
      await traffic.settle(sent, DRAIN_MS);
      await sleep(RECORDING_MS);
      return sent;
    });
    return { perSecond: rateOf(sent), ...delaysOf(sent), ...cost };
  },
});

export const quiet: Phase = onceToEachHost("burst"), announce: Phase = onceToEachHost("batches");

export const peak: Phase = {
  hosts: mixedHosts,
  async run(context) {
    await warmUpFleet(context);
    return await findPeak(context);
  },
};

export const sustained: Phase = {
  hosts: mixedHosts,
  async run(context) {
    await warmUpFleet(context);
    const first = context.firstRate ?? Math.round(SUSTAINED_SHARE * (await findPeak(context)).perSecond!);
    for (const perSecond of first > 0 ? ratesDownFrom(first) : []) {
      const found = await step(context, perSecond, SUSTAINED_SECONDS);
      // A backlog that grows slowly shows only at the end.
      if (found.p99Ms! < P99_LIMIT_MS && found.endP99Ms! < P99_LIMIT_MS) return { perSecond, ...found };
    }
    return { perSecond: 0 };
  },
};

/** A service that has run at a high rate for a minute has sent to nearly every host. */
async function warmUpFleet(context: PhaseContext): Promise<void> {
  const { traffic, tenants } = context;
  await warmUp(context);
  await traffic.settle(sentTo(context, await traffic.burst(tenants, (i) => i), isHealthy), DRAIN_MS);
}

async function findPeak(context: PhaseContext): Promise<Found> {
  const steps = new Map<number, Found>();
  const perSecond = await highestRate(async (rate) => {
    const found = await step(context, rate, STEP_SECONDS);
    steps.set(rate, found);
    return found.p99Ms! < P99_LIMIT_MS;
  });
  return { perSecond, ...steps.get(perSecond) };
}

/** Offers one rate, and then waits until the healthy hosts' backlog is gone. A step ends early once it has failed. */
async function step(context: PhaseContext, rate: number, seconds: number): Promise<Found> {
  const { traffic, tenants, random, timeScale } = context, nextTenant = zipf(tenants, random);
  const offer = async (seconds: number): Promise<SentEvent[]> =>
    sentTo(context, await traffic.offer(rate, seconds * timeScale, nextTenant), isHealthy);
  const measured: SentEvent[] = [], allowedLate = rate * seconds * timeScale / 100;
  const profile = context.profile && `${context.profile}-${Math.round(rate)}`;
  // The ramp is metered too: starting the meter after it would interrupt the load.
  const [{ ramp, tookMs }, cost] = await metered({ ...context, profile }, async () => {
    const startMs = nowMs(), ramp = await offer(RAMP_SECONDS);
    for (let second = 0; second < seconds; second++) {
      const collectedAtMs = nowMs(), [sent] = await Promise.all([offer(1), traffic.collect()]);
      measured.push(...sent);
      if (countLate(measured, P99_LIMIT_MS, collectedAtMs) > allowedLate) break;
    }
    return { ramp, tookMs: nowMs() - startMs };
  });
  await traffic.settle([...ramp, ...measured], DRAIN_MS);
  const found = {
    ...delaysOf(measured),
    endP99Ms: delaysOf(measured.slice(Math.floor(0.9 * measured.length))).p99Ms,
    sentPerSecond: 1_000 * cost.events! / tookMs,
    attempts: cost.requests! / cost.events!,
    ...cost,
  };
  context.note({ offered: rate, ...found });
  return found;
}
