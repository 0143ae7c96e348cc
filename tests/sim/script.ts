/**
 * What a seed makes of its world: a configuration and timed steps. Each step has a seed of its own, so steps
 * can be left out.
 */
import { LEAST_CHECKS_PER_COMMIT, MAX_CHECKS_PER_COMMIT } from "../../lib/store/kv.ts";
import type { Rng } from "./rng.ts";

export interface Config {
  isolates: number;
  /** How strong the store's faults are. 0: none. */
  severity: number;
  latencyMs: number;
  /** The store is behind a network, and has the faults of one. */
  remote: boolean;
  /** The remote store is a PostgreSQL: it has reservations, and an asynchronous standby that may take over. */
  postgres?: boolean;
  /** Each isolate has the HTTP app and a relay (`ingest/`), and `liveness.ts` probes them after the faults. */
  ingestion?: boolean;
  /** Jobs have format 7 until about then, monotonic ms. Absent: the store was created in the newest format. */
  upgradeAt?: number;
  hotHandOff: boolean;
  /** Successes wait to share a commit, as in a service. */
  lingers?: boolean;
  /** The check for dropped deliveries runs, and must find nothing. No seed draws this. */
  repairs?: boolean;
  doorbell: boolean;
  shards: number;
  commitsInFlight: number;
  /** Checks that the system may have in one commit. */
  checksPerCommit: number;
  maxInFlight: number;
  maxPerEndpoint: number;
  endpoints: number;
  /** The isolates' wall clocks differ by up to this. */
  skewMs: number;
  /** One receiver stays broken for days, so that its deliveries die. */
  oneStaysDown: boolean;
  /** The part of the endpoints that keep an order. */
  ordered?: number;
  /** The part of the endpoints that begin with an own retry schedule, timeout or success statuses. */
  ownRetries?: number;
  /** Each isolate has a `PM_RETRY_SCHEDULE` of its own. */
  serviceSchedules?: boolean;
  /** An outage and its catch-up follow the faults (`drill.ts`). */
  drill?: boolean;
  /** A suspended partner stays suspended to the end. */
  staysSuspended: boolean;
}

const STEPS = {
  append: 30,
  burst: 8,
  append_twice: 6,
  big: 1,
  create_endpoint: 3,
  disable: 3,
  enable: 3,
  pause: 3,
  go_on: 3,
  cancel: 2,
  reorder: 2,
  skip: 3,
  append_everywhere: 8,
  change_endpoint: 3,
  change_retries: 4,
  delete_endpoint: 2,
  rotate: 3,
  transform: 8,
  suspend: 3,
  reactivate: 4,
  replay_ids: 4,
  replay_window: 3,
  replay_now: 5,
  recover: 5,
  change_recovery: 3,
  receiver_outage: 4,
  retry_now: 3,
  switch_catch_up: 1,
  poison: 1,
  test: 2,
  erase: 2,
  delete_mailbox: 1,
  mood: 8,
  kill: 4,
  stop: 3,
  freeze: 3,
  jump: 3,
  cron_stops: 2,
  outage: 2,
  post: 20,
  emit: 10,
  long_outage: 3,
  failover: 9,
  failover_mid_job: 9,
} satisfies Record<string, number>;

export type StepKind = keyof typeof STEPS;
export const STEP_KINDS = Object.keys(STEPS) as StepKind[];

export interface Step {
  /** Monotonic ms. */
  at: number;
  kind: StepKind;
  seed: number;
}

export interface Script {
  seed: number;
  config: Config;
  steps: Step[];
}

export function makeScript(rng: Rng): Script {
  const config: Config = {
    isolates: rng.between(1, 3),
    severity: rng.pick([0, 0.5, 1, 1, 2.5]),
    latencyMs: rng.pick([0, 1, 3, 10]),
    remote: rng.chance(0.4),
    hotHandOff: rng.chance(0.85),
    doorbell: rng.chance(0.7),
    shards: rng.between(1, 3),
    commitsInFlight: rng.pick([1, 1, 3]),
    checksPerCommit: rng.pick([LEAST_CHECKS_PER_COMMIT, 10, 20, MAX_CHECKS_PER_COMMIT]),
    maxInFlight: rng.pick([2, 4, 16]),
    maxPerEndpoint: rng.pick([1, 2, 4]),
    endpoints: rng.pick([2, 3, 4, 5, 6, 14]),
    skewMs: rng.pick([0, 0, 40, 2_000]),
    oneStaysDown: rng.chance(0.3),
    staysSuspended: rng.chance(0.3),
    ordered: rng.pick([0, 0.3, 0.5, 1]),
    ownRetries: rng.pick([0, 0, 0.3, 0.8]),
    serviceSchedules: rng.chance(0.15),
    drill: rng.chance(0.06),
  };
  const kinds = rng.fork("kinds");
  config.postgres = config.remote && kinds.chance(0.65);
  config.ingestion = config.postgres || kinds.chance(config.remote ? 0.5 : 0.1);
  config.lingers = kinds.chance(0.7);
  // Each seed leaves out some kinds of steps. So the others meet more often (swarm testing).
  const weights = { ...STEPS };
  for (const kind of STEP_KINDS) if (kind !== "append" && rng.chance(0.25)) weights[kind] = 0;
  if (config.ingestion) weights.append /= 3;
  else weights.post = weights.emit = 0;
  if (!config.ingestion || !config.remote) weights.long_outage = 0;
  if (!config.postgres) weights.failover = weights.failover_mid_job = 0;
  const steps: Step[] = [];
  const pace = rng.pick([5, 60, 400, 2_500]);
  let at = 10;
  for (let i = rng.between(8, config.ingestion ? 40 : 60); i > 0; i--) {
    steps.push({ at, kind: rng.weighted(weights), seed: rng.int(2 ** 31) });
    at += rng.chance(0.1) ? rng.between(0, 20_000) : rng.between(0, pace);
  }
  if (kinds.chance(0.3)) config.upgradeAt = kinds.between(0, at + 30_000);
  return { seed: rng.seed, config, steps };
}
