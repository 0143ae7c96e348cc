/** Draws how a receiver treats its requests, by combining independent parts. Times are virtual ms. */
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Rng } from "../rng.ts";

/** An HTTP status, a connection that is refused or reset, or no response at all. */
export type Failure = number | "refused" | "reset" | "hang";

export type Capacity =
  | { kind: "none" }
  | { kind: "workers"; workers: number }
  | { kind: "bucket"; perSecond: number; burst: number }
  | { kind: "window" | "sliding"; limit: number; windowMs: number };

/** What a limiter does to a sender that exceeds it. */
export type Penalty =
  /** A refused request uses the allowance as an accepted one does. */
  | { kind: "counts" }
  /** One refusal closes the limiter for `ms`. Each request during a `renewing_block` begins that time again. */
  | { kind: "block" | "renewing_block"; ms: number }
  /** A firewall counts the refusals within `ms`, and then turns the sender away for as long. */
  | { kind: "ban"; after: number; ms: number; failure: Failure };

export type ResponseTime =
  | { kind: "constant" | "heavy_tail"; ms: number }
  /** A share of the events is slow. `by_type` gives those their own event type. */
  | { kind: "by_type" | "by_event"; ms: number; slowMs: number; share: number }
  /** After a minute without a request, all requests wait for the start. */
  | { kind: "cold_start"; ms: number; startMs: number };

export interface Behaviour {
  capacity: Capacity;
  /** What a request gets that exceeds the capacity. A queue keeps a request after its sender has given up. */
  refusal: 429 | 503 | "reset" | "queue";
  retryAfter: boolean;
  penalty: Penalty | null;
  responseTime: ResponseTime;
  /** The handler fails this share of its runs, after its work. */
  errors: { share: number; failure: Failure } | null;
  /** What a poison event always gets, after the handler's work. */
  poison: Failure | null;
  /** The backends take turns, and one of them fails every request at once. */
  badBackend: { among: number; failure: Failure; retryAfterS: number | null } | null;
  /** The handler refuses each event so many times, as if it waited for a record that it does not have yet. */
  notReady: { times: number; failure: Failure } | null;
}

export const COLD_AFTER_MS = MINUTE_MS;
export const REFUSALS: readonly Failure[] = [429, 503, "reset"];
export const ERRORS: readonly Failure[] = [400, 404, 422, 429, 500, 500, 502, 503, 504, "reset", "hang"];

export const logUniform = (rng: Rng, low: number, high: number): number => low * (high / low) ** rng.unit();

function drawCapacity(rng: Rng): Capacity {
  const perSecond = Number(logUniform(rng, 0.2, 30).toPrecision(2));
  const kind = rng.weighted({ none: 6, workers: 4, bucket: 4, window: 3, sliding: 3 });
  if (kind === "none") return { kind };
  if (kind === "workers") return { kind, workers: rng.pick([1, 2, 4, 8, 32]) };
  if (kind === "bucket") return { kind, perSecond, burst: rng.pick([1, 2, 5, 20, 100]) };
  const windowMs = rng.pick([1, 1, 10, 10, 60, 60, 600, 3_600]) * SECOND_MS;
  // At the rate of a short window, a long one would take all events of a model at once.
  const limit = windowMs > MINUTE_MS ? rng.pick([50, 100, 300]) : Math.ceil(perSecond * windowMs / SECOND_MS);
  return { kind, limit, windowMs };
}

function drawPenalty(rng: Rng): Penalty {
  const kind = rng.weighted({ counts: 3, block: 3, renewing_block: 1, ban: 2 });
  if (kind === "counts") return { kind };
  if (kind !== "ban") return { kind, ms: rng.pick([10, 60, 60, 300]) * SECOND_MS };
  const failure = rng.pick<Failure>(["refused", "refused", 403, "hang"]);
  return { kind, after: rng.pick([5, 10, 20]), ms: rng.pick([MINUTE_MS, HOUR_MS / 6]), failure };
}

function drawResponseTime(rng: Rng): ResponseTime {
  const ms = Math.round(logUniform(rng, 10, 2 * SECOND_MS));
  const kind = rng.pick(["constant", "heavy_tail", "by_type", "by_event", "cold_start"] as const);
  if (kind === "constant" || kind === "heavy_tail") return { kind, ms };
  if (kind === "cold_start") return { kind, ms, startMs: rng.between(3, 12) * SECOND_MS };
  return { kind, ms, slowMs: rng.between(3, 10) * SECOND_MS, share: rng.pick([0.05, 0.2, 0.5]) };
}

function drawBadBackend(rng: Rng): Behaviour["badBackend"] {
  const failure = rng.pick<Failure>([503, 503, 502, 500, "reset", "refused"]);
  const retryAfterS = failure === 503 ? rng.pick([null, 5, 30]) : null;
  return { among: rng.pick([2, 3, 5]), failure, retryAfterS };
}

export function drawBehaviour(root: Rng): Behaviour {
  const capacity = drawCapacity(root.fork("capacity")), rng = root.fork("parts");
  const refusal = rng.pick([429, 429, 429, 503, 503, "reset", "queue"] as const);
  const canPunish = capacity.kind !== "none" && capacity.kind !== "workers" && refusal !== "queue";
  const errors = { share: rng.pick([0.01, 0.05, 0.2, 0.5]), failure: rng.pick(ERRORS) };
  const notReady = { times: rng.pick([1, 1, 2]), failure: rng.pick(REFUSALS) };
  return {
    capacity,
    refusal,
    retryAfter: rng.chance(0.4) && typeof refusal === "number",
    penalty: rng.chance(0.4) && canPunish ? drawPenalty(root.fork("penalty")) : null,
    responseTime: drawResponseTime(root.fork("time")),
    errors: rng.chance(0.3) ? errors : null,
    poison: null,
    badBackend: rng.chance(0.08) ? drawBadBackend(root.fork("backend")) : null,
    notReady: rng.chance(0.04) ? notReady : null,
  };
}

/** The events that one capacity takes in a second. */
export function throughputOf({ capacity, responseTime: time }: Behaviour): number {
  if (capacity.kind === "none") return Infinity;
  if (capacity.kind === "bucket") return capacity.perSecond;
  if (capacity.kind !== "workers") return capacity.limit * SECOND_MS / capacity.windowMs;
  const meanMs = "slowMs" in time
    ? time.ms + time.share * (time.slowMs - time.ms)
    : time.ms * (time.kind === "heavy_tail" ? Math.exp(1 / 2) : 1);
  return capacity.workers * SECOND_MS / meanMs;
}

export function describeBehaviour(behaviour: Behaviour): string {
  const { capacity, refusal, retryAfter, penalty, responseTime, errors, poison, badBackend, notReady } =
    behaviour;
  const values = (part: object): string => Object.values(part).filter((value) => value !== null).join(" ");
  return [
    capacity.kind === "none"
      ? "no limit"
      : `${values(capacity)} ${refusal}${retryAfter ? " Retry-After" : ""}`,
    penalty && values(penalty),
    values(responseTime),
    errors && `errors ${values(errors)}`,
    poison && `poison ${poison}`,
    badBackend && `a bad backend among ${values(badBackend)}`,
    notReady && `not ready ${values(notReady)}`,
  ].filter(Boolean).join(", ");
}
