/**
 * `--against --bursts N`: all services stay up and get short bursts in turn. A shared machine's speed drifts by a
 * quarter within a minute, and much less within a few seconds.
 */
import type { Found } from "../measures.ts";

export type Results = AsyncGenerator<[phase: string, found: Found]>;

/**
 * Advances one service at a time. Their order is random, so that no periodic disturbance keeps hitting the same one.
 * @returns each service's result for each phase
 */
export async function interleave(services: readonly Results[]): Promise<Map<string, Found>[]> {
  const bursts = services.map(() => new Map<string, Found[]>());
  try {
    for (let isDone = false; !isDone;) {
      const order = [...services.keys()];
      for (const i of Math.random() < 0.5 ? order : order.reverse()) {
        const { done, value } = await services[i]!.next();
        if (done) isDone = true;
        else bursts[i]!.set(value[0], [...bursts[i]!.get(value[0]) ?? [], value[1]]);
      }
    }
  } finally {
    await Promise.all(services.map((service) => service.return(undefined)));
  }
  return bursts.map((phases) => new Map(phases.entries().map(([phase, all]) => [phase, totalOf(all)])));
}

/** Of bursts of equal size. Percentiles do not add up, so latency is left out. */
function totalOf(bursts: readonly Found[]): Found {
  const mean = (of: (burst: Found) => number): number =>
    bursts.reduce((sum, one) => sum + of(one), 0) / bursts.length;
  return {
    ...bursts[0]!.perSecond !== undefined &&
      { perSecond: Math.round(1 / mean(({ perSecond }) => 1 / perSecond!)) },
    allCpuUs: Math.round(mean(({ allCpuUs }) => allCpuUs!)),
  };
}
