/** Draws a receiver and its traffic from a seed, by combining independent parts (F3, F4). Times are virtual ms. */
import { HOUR_MS, SECOND_MS } from "../../../lib/limits.ts";
import { Rng } from "../rng.ts";
import {
  type Behaviour,
  describeBehaviour,
  drawBehaviour,
  ERRORS,
  type Failure,
  logUniform,
  REFUSALS,
  throughputOf,
} from "./behaviour.ts";

export interface Outage {
  from: number;
  until: number;
  failure: Failure;
}

export interface ModelEvent {
  n: number;
  at: number;
  endpoint: number;
  /** Null at an unordered endpoint. */
  owner: number | null;
  isSlow: boolean;
  isPoison: boolean;
}

/** The receiver begins with this behaviour. */
export interface Model extends Behaviour {
  seed: number;
  /** Each endpoint has its own tenant, and all are on one host. */
  endpoints: number;
  /** Whether the endpoints share one capacity. Otherwise each has its own. */
  isShared: boolean;
  /** Every n-th event goes to the front of the queue, as at a lock that is not fair. Only plain models set it. */
  jumpsEvery?: number;
  outages: Outage[];
  /** From this time on the capacity is multiplied by the factor. */
  change: { at: number; factor: number } | null;
  /** From this time on the receiver has another behaviour. */
  becomes: { at: number; behaviour: Behaviour } | null;
  /** The owners of each endpoint. 0: the endpoints are unordered. */
  owners: number;
  traffic: "steady" | "burst" | "burst_then_steady" | "quiet";
  instances: number;
  events: ModelEvent[];
}

/**
 * - `scattered`: a share of the events is poison.
 * - `batch`: a run of poison events comes at once, between two good ones.
 * - `stretch`: for a while, every event of the usual traffic is poison.
 */
type PoisonPattern = "none" | "scattered" | "batch" | "stretch";

interface Arrival {
  at: number;
  isPoison: boolean;
}

const OUTAGE_FAILURES: readonly Failure[] = ["refused", "refused", 502, 502, 503, 503, 504, 500, 404, "hang"];
const MAX_OUTAGE_MS = 3 * HOUR_MS;
/** A slow receiver gets no more events than it takes in this time. */
const MAX_BUSY_MS = 3 * HOUR_MS;

/** Poisson arrivals. Steady traffic uses a part of the throughput. */
function drawTimes(traffic: Model["traffic"], throughput: number, rng: Rng): number[] {
  const most = Math.min(600, Math.ceil(throughput * MAX_BUSY_MS / SECOND_MS));
  const count = traffic === "quiet" ? rng.between(3, 30) : rng.between(40, Math.max(40, most));
  const inBurst = traffic === "burst" ? count : traffic === "burst_then_steady" ? rng.between(20, 40) : 0;
  const burstPerSecond = rng.pick([50, 1_000]);
  const perSecond = traffic === "quiet"
    ? 1 / logUniform(rng, 30, 600)
    : Math.min(throughput, logUniform(rng, 1, 30)) * (0.1 + 0.8 * rng.unit());
  let at = 0;
  return Array.from({ length: count }, (_, n) => {
    at -= Math.log(1 - rng.unit()) * SECOND_MS / (n < inBurst ? burstPerSecond : perSecond);
    return Math.round(at);
  });
}

function withPoison(times: readonly number[], pattern: PoisonPattern, rng: Rng): Arrival[] {
  const from = rng.int(times.length), share = rng.pick([0.01, 0.1, 0.5]);
  const length = rng.pick([12, 20, 60, 100, 300]);
  const until = from + Math.min(length, times.length / 2);
  const arrivals = times.map((at, n): Arrival => ({
    at,
    isPoison: pattern === "scattered" ? rng.chance(share) : pattern === "stretch" && n >= from && n < until,
  }));
  if (pattern !== "batch") return arrivals;
  return arrivals.toSpliced(from, 0, ...Array<Arrival>(length).fill({ at: times[from]!, isPoison: true }));
}

function drawOutages(busyMs: number, rng: Rng): Outage[] {
  return Array.from({ length: rng.pick([0, 0, 0, 1, 1, 2]) }, (): Outage => {
    const from = Math.round(Math.max(0, 1.1 * rng.unit() - 0.1) * busyMs);
    const until = from + Math.round(logUniform(rng, 5 * SECOND_MS, MAX_OUTAGE_MS));
    return { from, until, failure: rng.pick(OUTAGE_FAILURES) };
  });
}

export function drawModel(seed: number): Model {
  const root = new Rng(seed).fork("receiver"), rng = root.fork("parts");
  const first = drawBehaviour(root.fork("first")), second = drawBehaviour(root.fork("second"));
  const endpoints = rng.chance(0.2) ? rng.pick([3, 10, 30, 100]) : 1, isShared = rng.chance(0.75);
  const traffic = rng.weighted({ steady: 4, burst: 3, burst_then_steady: 1, quiet: 2 });
  const owners = rng.chance(0.3) ? rng.pick([1, 1, 5, 50]) : 0, instances = rng.pick([1, 1, 2, 3]);
  const throughput = throughputOf(first) * (isShared ? 1 : endpoints);
  const times = drawTimes(traffic, throughput, root.fork("times"));

  const trouble = root.fork("trouble");
  const busyMs = Math.max(times.at(-1)!, times.length / throughput * SECOND_MS);
  const pattern = trouble.weighted<PoisonPattern>({ none: 14, scattered: 3, batch: 2, stretch: 1 });
  const poison = pattern === "none" ? null : trouble.pick(pattern === "scattered" ? ERRORS : REFUSALS);
  const change = { at: Math.round(trouble.unit() * busyMs), factor: trouble.pick([1 / 4, 1 / 2, 2, 4]) };
  const becomes = { at: change.at, behaviour: { ...second, poison: trouble.chance(0.5) ? poison : null } };
  const turn = trouble.weighted({ none: 13, change: 3, becomes: 4 });

  const arrivals = withPoison(times, pattern, root.fork("poison")), { responseTime } = first;
  const each = root.fork("events"), slowShare = "share" in responseTime ? responseTime.share : 0;
  // Slow events of a type come in a block, as those of an export do.
  const slowFrom = each.unit() * (1 - slowShare) * arrivals.length;
  const events = arrivals.map((arrival, n): ModelEvent => ({
    ...arrival,
    n,
    endpoint: each.int(endpoints),
    owner: owners === 0 ? null : each.int(owners),
    isSlow: responseTime.kind === "by_type"
      ? n >= slowFrom && n < slowFrom + 1.25 * slowShare * arrivals.length && each.chance(0.8)
      : each.chance(slowShare),
  }));
  return {
    ...first,
    ...{ seed, endpoints, isShared, poison, owners, traffic, instances, events },
    outages: drawOutages(busyMs, root.fork("outages")),
    change: turn === "change" ? change : null,
    becomes: turn === "becomes" ? becomes : null,
  };
}

export const behavioursOf = (model: Model): Behaviour[] =>
  model.becomes === null ? [model] : [model, model.becomes.behaviour];

/** One line that names the model's parts. */
export function describe(model: Model): string {
  const { capacity, endpoints, outages, change, becomes, owners, events } = model;
  const seconds = (ms: number): number => Math.round(ms / SECOND_MS);
  const poison = events.filter(({ isPoison }) => isPoison);
  return [
    describeBehaviour(model),
    poison.length > 0 && `${poison.length} poison events among ${poison[0]!.n} to ${poison.at(-1)!.n}`,
    endpoints > 1 && `${endpoints} endpoints${model.isShared ? " sharing" : ""}`,
    ...outages.map(({ from, until, failure }) => `${failure} from ${seconds(from)} to ${seconds(until)} s`),
    capacity.kind !== "none" && change && `times ${change.factor} at ${seconds(change.at)} s`,
    becomes && `at ${seconds(becomes.at)} s becomes (${describeBehaviour(becomes.behaviour)})`,
    owners > 0 && `${owners} owners`,
    `${model.traffic} ${events.length} in ${seconds(events.at(-1)!.at)} s`,
    model.instances > 1 && `${model.instances} instances`,
  ].filter(Boolean).join(", ");
}
