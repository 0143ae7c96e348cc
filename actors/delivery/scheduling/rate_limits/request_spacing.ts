/** Spaces the attempts of one lane by the endpoint's `max_per_second`. Pure: the caller passes the time, as monotonic ms. */

/** Timers are late, so a lane may catch up within this part of a second. Its steady rate is lower by the same part. */
const CATCH_UP = 1 / 20;
/** A gap of this length or more counts from the request's arrival. For shorter gaps that would cost too much of the rate. */
const STRICT_GAP_MS = 200;

export class RequestSpacing {
  /** The time between two starts. It is 0 without a rate limit. */
  gapMs = 0;
  #nextAt = -Infinity;
  #burst = 0;

  /** @param perSecond this instance's part of `max_per_second`, or Infinity */
  setRate(perSecond: number): void {
    this.#burst = perSecond === Infinity ? 0 : Math.floor(perSecond * CATCH_UP);
    const gapMs = 1_000 / (perSecond - this.#burst);
    if (gapMs < this.gapMs) this.#nextAt -= this.gapMs - gapMs;
    this.gapMs = gapMs;
  }

  /** How many attempts may start within `ms`. */
  startsWithin(ms: number): number {
    return ms < 0 ? 0 : this.gapMs === 0 ? Infinity : 1 + Math.floor(ms / this.gapMs);
  }

  /** How long no attempt may start. */
  waitMs(at: number): number {
    return this.gapMs === 0 ? 0 : Math.max(0, this.#nextAt - this.#burst * this.gapMs - at);
  }

  /** Whether a whole gap has passed unused. The next request may then have to open a connection. */
  isIdle(at: number): boolean {
    return at - this.#nextAt >= this.gapMs;
  }

  started(at: number): void {
    if (this.gapMs > 0) this.#nextAt = Math.max(this.#nextAt, at) + this.gapMs;
  }

  /** A request reached its receiver at about this time, which may be well after its attempt started. */
  arrived(at: number): void {
    if (this.gapMs >= STRICT_GAP_MS) this.#nextAt = Math.max(this.#nextAt, at + this.gapMs);
  }

  /** An attempt ended without a request, and returns its gap. */
  refund(): void {
    this.#nextAt -= this.gapMs;
  }
}
