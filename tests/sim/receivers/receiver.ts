/**
 * A generated receiver at work. Each sender gets its own. An event's errors and response times depend only on the seed and on
 * how often the event has failed in the handler, so all senders draw the same.
 */
import { HOUR_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { DialResult } from "../../../lib/runtime/ports.ts";
import type { SimClock } from "../clock.ts";
import { Rng } from "../rng.ts";
import { type Behaviour, COLD_AFTER_MS, type Failure } from "./behaviour.ts";
import { Limiter } from "./limiter.ts";
import { behavioursOf, type Model, type ModelEvent, type Outage } from "./model.ts";

/** A refusal, or a failure during an outage, takes this long. */
const QUICK_MS = 8;

type Respond = (response: Failure, retryAfterS?: number | null) => void;

export class GeneratedReceiver {
  requests = 0;
  /** Requests that exceeded the capacity, and were not queued. */
  refusals = 0;
  /** By event: how long it waited until the handler began the request that the sender saw succeed. */
  readonly waits = new Map<number, number>();
  /** By event: when each request was sent that ran the handler. A failure in an outage counts too, except a failed connection and a 429. */
  readonly runs = new Map<number, number[]>();
  /** Called with each response that its sender sees. */
  onResponse: (event: ModelEvent, sentAt: number, response: Failure) => void = () => {};
  readonly #limiters: Map<Behaviour, Limiter[]>;
  readonly #failures = new Map<number, number>();
  readonly #rng: Rng;
  /** The clock's time at the model's time 0. */
  readonly #origin: number;
  #usedAt = -Infinity;
  #warmAt = 0;
  /** Counts the requests that the load balancer has passed on. */
  #balanced = 0;

  constructor(readonly model: Model, readonly clock: SimClock) {
    const rng = this.#rng = new Rng(model.seed).fork("handler"),
      length = model.isShared ? 1 : model.endpoints;
    this.#origin = clock.mono;
    this.#limiters = new Map(
      behavioursOf(model).map((behaviour) => [
        behaviour,
        Array.from({ length }, () => new Limiter(behaviour, model.change, rng.int(HOUR_MS))),
      ]),
    );
  }

  get now(): number {
    return this.clock.mono - this.#origin;
  }

  get outage(): Outage | undefined {
    return this.model.outages.find(({ from, until }) => from <= this.now && this.now < until);
  }

  /** The most blocks and bans of one limiter. */
  get blocks(): number {
    return Math.max(...[...this.#limiters.values()].flat().map(({ blocks }) => blocks));
  }

  get #behaviour(): Behaviour {
    const { becomes } = this.model;
    return becomes !== null && this.now >= becomes.at ? becomes.behaviour : this.model;
  }

  limiterOf({ endpoint }: ModelEvent): Limiter {
    const limiters = this.#limiters.get(this.#behaviour)!;
    return limiters[endpoint % limiters.length]!;
  }

  receive(event: ModelEvent, timeoutMs: number, done: (result: DialResult) => void): void {
    this.requests++;
    const { clock, now: sentAt } = this, limiter = this.limiterOf(event);
    let isOver = false, beganAt = 0;
    const end: Respond = (response, retryAfterS = null) => {
      if (isOver) return;
      isOver = true;
      clock.cancel(deadline);
      if (response === 204 && !this.waits.has(event.n)) this.waits.set(event.n, beganAt - event.at);
      this.onResponse(event, sentAt, response);
      done(resultOf(response, retryAfterS === null ? null : `${retryAfterS}`));
    };
    const deadline = clock.after(timeoutMs, () => end("hang"));
    const respond = (ms: number, ...[response, retryAfterS]: Parameters<Respond>): void => {
      if (response !== "hang") clock.after(ms, () => end(response, retryAfterS));
    };
    const failure = this.#turnAway(event, limiter);
    if (failure !== null) return respond(QUICK_MS, ...failure);
    const handle = (): void => {
      const { ms, response } = this.#draw(event, timeoutMs);
      beganAt = this.now;
      limiter.take(beganAt, beganAt + ms);
      this.#countRun(event, response, sentAt);
      respond(ms, response);
    };
    const jumps = event.n % (this.model.jumpsEvery ?? NaN) === 0;
    if (limiter.queue[jumps ? "unshift" : "push"](handle) === 1) this.#serve(limiter);
  }

  /** @returns the response, if the request fails on its way to the handler */
  #turnAway(event: ModelEvent, limiter: Limiter): Parameters<Respond> | null {
    const { outage, now } = this, { refusal, retryAfter, badBackend } = this.#behaviour;
    const banFailure = limiter.banFailure(now);
    if (banFailure !== null) return [banFailure];
    if (outage !== undefined) {
      this.#countRun(event, outage.failure, now);
      return [outage.failure];
    }
    if (limiter.waitMs(now) > 0 && refusal !== "queue") {
      this.refusals++;
      limiter.refuse(now);
      return [refusal, retryAfter ? Math.ceil(limiter.waitMs(now) / SECOND_MS) : null];
    }
    const hitsBadBackend = badBackend !== null && ++this.#balanced % badBackend.among === 0;
    return hitsBadBackend ? [badBackend.failure, badBackend.retryAfterS] : null;
  }

  #countRun({ n }: ModelEvent, response: Failure, sentAt: number): void {
    if (response === "refused" || response === 429) return;
    this.runs.set(n, [...this.runs.get(n) ?? [], sentAt]);
  }

  #serve(limiter: Limiter): void {
    while (limiter.queue.length > 0) {
      const waitMs = limiter.waitMs(this.now);
      if (waitMs > 0) return void this.clock.after(waitMs, () => this.#serve(limiter));
      limiter.queue.shift()!();
    }
  }

  #draw({ n, isSlow, isPoison }: ModelEvent, timeoutMs: number): { ms: number; response: Failure } {
    const { responseTime: time, errors, poison, notReady } = this.#behaviour;
    const failures = this.#failures.get(n) ?? 0, rng = this.#rng.fork(`${n} ${failures}`);
    const byChance = errors !== null && rng.chance(errors.share) ? errors.failure : 204;
    const tooEarly = notReady !== null && failures < notReady.times ? notReady.failure : null;
    const response = (isPoison ? poison : null) ?? tooEarly ?? byChance;
    const normal = Math.sqrt(-2 * Math.log(1 - rng.unit())) * Math.cos(2 * Math.PI * rng.unit());
    const ms = time.kind === "heavy_tail"
      ? Math.ceil(time.ms * Math.exp(normal))
      : "slowMs" in time && isSlow
      ? time.slowMs
      : time.ms;
    if (response !== 204 || ms >= timeoutMs) this.#failures.set(n, failures + 1);
    if (time.kind === "cold_start" && this.now - this.#usedAt > COLD_AFTER_MS) {
      this.#warmAt = this.now + time.startMs;
    }
    this.#usedAt = this.now;
    return { ms: ms + Math.max(0, this.#warmAt - this.now), response };
  }
}

function resultOf(response: Failure, retryAfter: string | null): DialResult {
  switch (response) {
    case "hang":
      return { kind: "failed", error: "timeout", detail: "deadline" };
    case "reset":
      return { kind: "failed", error: "connect", detail: "ECONNRESET" };
    case "refused":
      return { kind: "failed", error: "connect", detail: "ECONNREFUSED", cause: "connection_refused" };
    default:
      return { kind: "response", status: response, body: new Uint8Array(0), retryAfter };
  }
}
