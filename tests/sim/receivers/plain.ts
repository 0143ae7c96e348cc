/** Builds a model from chosen parts, for the tests of single rules. */
import type { Model, ModelEvent } from "./model.ts";

/** @param each changes the n-th event. By default all are sent at once. */
export function plainModel(
  count: number,
  parts: Partial<Model> = {},
  each: (n: number) => Partial<ModelEvent> = () => ({}),
): Model {
  const { endpoints = 1, owners = 0 } = parts;
  const events = Array.from({ length: count }, (_, n): ModelEvent => {
    const owner = owners === 0 ? null : n % owners;
    return { n, at: 0, endpoint: n % endpoints, owner, isSlow: false, isPoison: false, ...each(n) };
  });
  return {
    ...{ seed: 1, capacity: { kind: "none" }, isShared: true, refusal: 429, retryAfter: false },
    ...{ responseTime: { kind: "constant", ms: 50 }, outages: [], errors: null, poison: null, change: null },
    ...{ penalty: null, badBackend: null, notReady: null, becomes: null },
    ...{ traffic: "burst", instances: 1, endpoints, owners, events },
    ...parts,
  };
}
