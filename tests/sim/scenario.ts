/**
 * A short script for the tests of crash points, which kill the isolate at each of its commits. One isolate,
 * no faults, and every part of the pipeline runs within seconds.
 */
import { LEAST_CHECKS_PER_COMMIT } from "../../lib/store/kv.ts";
import { Rng } from "./rng.ts";
import type { Config, Script, Step, StepKind } from "./script.ts";

export const CONFIG: Config = {
  isolates: 1,
  severity: 0,
  latencyMs: 1,
  remote: false,
  hotHandOff: true,
  doorbell: true,
  shards: 2,
  commitsInFlight: 1,
  checksPerCommit: LEAST_CHECKS_PER_COMMIT,
  maxInFlight: 4,
  maxPerEndpoint: 2,
  endpoints: 5,
  skewMs: 0,
  oneStaysDown: false,
  staysSuspended: false,
};

const STEPS: StepKind[] = [
  ...([
    "append",
    "append_twice",
    "burst",
    "create_endpoint",
    "append",
    "replay_ids",
    "suspend",
    "suspend",
  ] as const),
  ...([
    "burst",
    "test",
    "rotate",
    "reactivate",
    "reactivate",
    "erase",
    "disable",
    "append",
    "enable",
  ] as const),
  ...([
    "replay_window",
    "mood",
    "burst",
    "replay_now",
    "delete_endpoint",
    "append",
    "stop",
    "append",
  ] as const),
];
const STEP_EVERY_MS = 130;

/** @param seed chooses owners, endpoints and moods @param ordered the part of the endpoints that keep an order */
export function scenario(seed: number, ordered = 0): Script {
  const rng = new Rng(seed);
  const steps = STEPS.map((kind, i): Step => ({ at: 40 + i * STEP_EVERY_MS, kind, seed: rng.int(2 ** 31) }));
  return { seed, config: { ...CONFIG, ordered }, steps };
}
