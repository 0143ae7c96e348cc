/**
 * Adaptive concurrency for one endpoint: slow start, then AIMD, as in TCP. Each response that is as fast as usual
 * widens the window. A failed or slow one narrows it by a half, so a round of them halves it. An endpoint that
 * keeps failing gets one attempt at a time, with a pause between, until one succeeds. `max_per_second` spaces
 * the attempts.
 *
 * "Slow" is relative to the endpoint's own latency with a single attempt in flight: one that always takes a second
 * may have many. One slow round may be a pause of this process, so only the second in a row counts.
 *
 * Times are monotonic ms. Pure: the caller passes the time.
 */

/** Attempts an endpoint may have under way that nobody knows yet. */
export const FIRST_WINDOW = 16;
/**
 * So many attempts for each ms that an answer usually takes bring 15,000 answers a second, as many as one process gets. More would only
 * cost connections. The quickest endpoints wait for this process, not it for them: they may have as many as the last figure says.
 */
const ENOUGH_FOR_A_MS = 15, ENOUGH_AT_LEAST = 64;
/** So many failures in a row: it is down. */
const DOWN_AFTER = 10;
/** The pause after a failure of an endpoint that is down: doubles from the first to the last. */
const FIRST_PAUSE_MS = 25, LAST_PAUSE_MS = 200;
/** What this process may add to an answer's time: more attempts bring more up to the first, and up to the second nothing is slow. */
const SLACK_MS = 250, SLOW_SLACK_MS = 1_000;
/** `max_per_second` may be made up for within this part of a second: timers are late. The rate in between is less by as much. */
const CATCH_UP = 1 / 20;
/** From this gap on, it counts from a request's arrival. With shorter gaps that would cost too much of the rate. */
const STRICT_GAP_MS = 200;

/** What an attempt tells of its endpoint. */
export interface Answer {
  failed: boolean;
  /** Only its event type fails, so it neither widens nor narrows the window. */
  neutral?: boolean;
  ms: number;
}

export class ConcurrencyLimit {
  #window: number;
  /** Below it the window grows by one an answer, above it by one a round. */
  #threshold = Infinity;
  #failures = 0;
  #usualMs: number | null = null;
  /** Smoothed time of an attempt. Until one has ended nobody knows. */
  #durationMs = 100;
  #pausedUntil = -Infinity;
  /** When the next attempt may begin by `max_per_second`, and how far apart they are. */
  #nextAt = -Infinity;
  #gapMs = 0;
  #catchUp = 0;
  /** Counts the times that an answer was slow after quick ones. */
  #slowdowns = 0;
  #slow = false;

  /** @param max attempts it may have under way at the most. */
  constructor(readonly max: number) {
    this.#window = Math.min(FIRST_WINDOW, max);
  }

  /** Attempts that may be under way. */
  get window(): number {
    return Math.floor(this.#window);
  }

  /** The time from one attempt's start to the next one's, while some wait. @param silentMs how long no answer has come that is awaited. */
  intervalMs(silentMs: number): number {
    const durationMs = Math.max(1, this.#durationMs, silentMs);
    return Math.max(this.#gapMs, (durationMs + this.#pauseMs) / this.window);
  }

  /** `max_per_second`, or this instance's part of it. Infinity: none. */
  limit(perSecond: number): void {
    this.#catchUp = perSecond === Infinity ? 0 : Math.floor(perSecond * CATCH_UP);
    const gapMs = 1_000 / (perSecond - this.#catchUp);
    if (gapMs < this.#gapMs) this.#nextAt -= this.#gapMs - gapMs;
    this.#gapMs = gapMs;
  }

  /** How many attempts `max_per_second` lets begin within `ms`. */
  startsWithin(ms: number): number {
    return ms < 0 ? 0 : this.#gapMs === 0 ? Infinity : 1 + Math.floor(ms / this.#gapMs);
  }

  /** Begins again with one attempt, a probe, and then slow start up to half of the window that was too much. */
  restart(): void {
    this.#threshold = Math.max(
      2,
      this.#window < 2 ? Math.min(this.#threshold, FIRST_WINDOW) : this.#window / 2,
    );
    this.#window = 1;
    this.#failures = 0;
    this.#pausedUntil = -Infinity;
  }

  /** How long no attempt may begin, ms. */
  waitMs(at: number): number {
    const next = this.#gapMs === 0 ? -Infinity : this.#nextAt - this.#catchUp * this.#gapMs;
    return Math.max(0, this.#pausedUntil - at, next - at);
  }

  /** An attempt begins. @returns what `ended` wants to be told. */
  started(at: number): number {
    if (this.#gapMs > 0) this.#nextAt = Math.max(this.#nextAt, at) + this.#gapMs;
    return this.#slowdowns;
  }

  /** Whether `max_per_second` has let a whole gap pass unused. The next request may have to open a connection. */
  isRested(at: number): boolean {
    return at - this.#nextAt >= this.#gapMs;
  }

  /** A request reached its receiver at about this time, which may be well after its attempt began. */
  arrived(at: number): void {
    if (this.#gapMs >= STRICT_GAP_MS) this.#nextAt = Math.max(this.#nextAt, at + this.#gapMs);
  }

  /** It ended without a request: it is not counted. */
  notAsked(): void {
    this.#nextAt -= this.#gapMs;
  }

  /** @param pressed it had as many attempts as it may have. Only then does an answer tell that it can take more. */
  ended(at: number, { failed, neutral, ms }: Answer, started: number, pressed: boolean): void {
    this.#durationMs += (ms - this.#durationMs) / 8;
    if (neutral) return;
    if (failed) return this.#failed(at);
    if (this.#failures >= DOWN_AFTER) { // it is back, and begins as at first
      this.#window = Math.min(FIRST_WINDOW, this.max);
      this.#pausedUntil = -Infinity;
    }
    this.#failures = 0;
    const usual = this.#learn(ms);
    if (ms > 2 * usual + SLOW_SLACK_MS) return this.#slowed(started);
    if (started === this.#slowdowns) this.#slow = false;
    // Its first answers may have been slower than its usual ones, so it may have more already than are enough.
    const enough = Math.min(this.max, Math.max(ENOUGH_AT_LEAST, ENOUGH_FOR_A_MS * usual));
    const grows = pressed && ms <= 1.5 * usual + SLACK_MS;
    const more = !grows ? 0 : this.#window < this.#threshold ? 1 : 1 / this.#window;
    this.#window = Math.min(enough, this.#window + more);
  }

  /** Its usual time: it sinks with quick answers, and rises only by an answer that came while no other attempt was under way. */
  #learn(ms: number): number {
    const usual = this.#usualMs ?? ms, alone = this.window === 1;
    if (alone && ms > usual) this.#threshold = FIRST_WINDOW;
    return this.#usualMs = ms < usual ? usual + (ms - usual) / 4 : alone ? ms : usual;
  }

  #slowed(started: number): void {
    if (this.#slow && started === this.#slowdowns) return this.#shrink(); // it began after the first slow one had ended
    if (this.#slow) return;
    this.#slow = true;
    this.#slowdowns++;
  }

  #failed(at: number): void {
    if (++this.#failures < DOWN_AFTER) return this.#shrink();
    if (this.#failures === DOWN_AFTER) this.#threshold = Math.max(FIRST_WINDOW, this.#window / 2);
    this.#window = 1;
    this.#pausedUntil = at + this.#pauseMs;
  }

  #shrink(): void {
    this.#window = this.#threshold = Math.max(1, this.#window - 0.5);
  }

  get #pauseMs(): number {
    const more = this.#failures - DOWN_AFTER;
    return more < 0 ? 0 : Math.min(LAST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** more);
  }
}
