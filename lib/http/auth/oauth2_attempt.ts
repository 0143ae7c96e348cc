/**
 * One attempt at an endpoint with OAuth2: get a token, send, and after a 401 or 403 do both once more. All steps share the attempt's
 * deadline, and end within its claim (J3). After each wait the request must still be wanted (D2). Time that the store takes is
 * not the endpoint's (D4).
 */
import { COMMIT_SLACK_MS, DEADLINE_MS, SECOND_MS } from "../../limits.ts";
import { inTime, pause } from "../../runtime/waits.ts";
import { CONNECT_TIMEOUT_MS } from "../dial_result.ts";
import { MAX_TIMER_LAG_MS } from "../guard/attempt.ts";
import { type SendRequest, type Sent, STOOD_STILL, WITHDRAWN } from "../guard/request.ts";
import { failed } from "../outcome.ts";
import { bearerAuthorization } from "./credentials.ts";
import { type TokenSource, withoutResponse } from "./fetch_token.ts";
import type { OAuth2Deps, TokenCache } from "./token_cache.ts";
import type { Token } from "./token_state.ts";

export interface AttemptRules {
  /** A person asks, who may just have fixed something: the attempt gets a new token, whatever failed before. */
  isTest?: boolean;
  /** These statuses count as delivered, so they reject no token. */
  successStatuses?: readonly number[] | null | undefined;
}

/** A fetch that began with the attempt also ends with it. Its own verdict is the more precise one, so it may come first. */
const VERDICT_GRACE_MS = SECOND_MS / 4;
/** A timer may fire a moment before the clock has reached its time. */
const EARLY_MS = 5;
/** The outcome's reason when the store or the resolver took so long that the request could outlast the claim. */
const OUT_OF_TIME = "claim_too_short";
/** The outcome's reason when the token server may not be asked yet. */
const TOKEN_BACKOFF = "token_backoff";

const ours = (reason: string): Sent => ({ outcome: { kind: "ours", reason }, durationMs: 0 });

export class OAuth2Attempt {
  readonly #startedAt: number;
  /** When the last request must have ended. */
  readonly #latestEnd: number;
  #storeMs = 0;

  constructor(
    readonly request: SendRequest,
    readonly source: TokenSource,
    readonly cache: TokenCache,
    readonly rules: AttemptRules,
    readonly deps: OAuth2Deps,
  ) {
    this.#startedAt = deps.clock();
    this.#latestEnd = this.#startedAt + Math.max(source.timeoutMs, DEADLINE_MS) + COMMIT_SLACK_MS / 2;
  }

  async run(): Promise<Sent> {
    const sent = await this.#sendAndRenew();
    return { ...sent, durationMs: Math.max(0, Math.round(this.deps.clock() - this.#startedAt)) };
  }

  get #isTest(): boolean {
    return this.rules.isTest === true;
  }

  get #leftMs(): number {
    return this.source.timeoutMs - (this.deps.clock() - this.#startedAt - this.#storeMs);
  }

  get #cachedToken(): Token | null {
    return this.#isTest ? null : this.cache.peek(this.source);
  }

  /** How long until this attempt may ask for the token that it needs. */
  get #backoffMs(): number {
    return this.#isTest || this.cache.peek(this.source) !== null ? 0 : this.cache.backoffMs;
  }

  async #sendAndRenew(): Promise<Sent> {
    if (this.cache.loading !== null) {
      await this.cache.loading;
      this.#storeMs += this.deps.clock() - this.#startedAt;
      if (!await this.#isWanted()) return ours(WITHDRAWN);
    }
    const waitMs = Math.ceil(this.#backoffMs);
    // An attempt that would ask nobody is not used up.
    if (waitMs > this.#leftMs / 2 && this.cache.postpones) {
      return { outcome: { kind: "ours", reason: TOKEN_BACKOFF, waitMs }, durationMs: 0 };
    }
    // This fetch has the attempt's timeout, and lasts longer only for a slow lookup, which may be our fault (D4).
    const token = this.#cachedToken ??
      await this.#waitForToken(Math.max(this.#leftMs, DEADLINE_MS));
    if ("outcome" in token) return token;
    const sent = await this.#send(token), rejection = this.#rejectionIn(sent);
    if (rejection === null || this.#isTest || !this.cache.reject(token) || this.#leftMs <= 0) return sent;
    const renewed = await this.#waitForToken(this.#leftMs);
    if (!("outcome" in renewed)) return await this.#send(renewed);
    if (rejection === 401) return renewed;
    // A 403 may concern this event alone, so other events keep the token while the token server fails.
    this.cache.reinstate(token);
    return sent;
  }

  /** The status, if a new token may help. A 403 with a cause is about the connection. */
  #rejectionIn({ outcome }: Sent): 401 | 403 | null {
    if (outcome.kind !== "failed" || outcome.cause !== undefined) return null;
    const status = outcome.httpStatus;
    return (status === 401 || status === 403) && !this.rules.successStatuses?.includes(status)
      ? status
      : null;
  }

  /** A token, or the attempt's result. */
  async #waitForToken(waitMs: number): Promise<Token | Sent> {
    const { cache, source, deps } = this, until = deps.clock() + waitMs;
    // The last failure may be outdated, so an attempt with time to spare waits for the next token request.
    const backoffMs = this.#backoffMs;
    if (backoffMs > 0 && backoffMs <= this.#leftMs / 2) {
      await pause(backoffMs + EARLY_MS, deps.timers);
      if (!await this.#isWanted()) return ours(WITHDRAWN);
    }
    const limitMs = Math.max(until - deps.clock(), 0) + VERDICT_GRACE_MS;
    const result = this.#cachedToken ??
      await inTime(cache.fetch(source, this.#isTest), limitMs, null, deps.timers);
    const isFailure = result?.kind === "none";
    const isLate = result === null
      ? deps.clock() > until + VERDICT_GRACE_MS + MAX_TIMER_LAG_MS
      : this.#leftMs < -VERDICT_GRACE_MS;
    if (!isFailure && isLate) return ours(STOOD_STILL);
    if (!await this.#isWanted()) return ours(WITHDRAWN);
    if (isFailure) return result.sent;
    return result === null || this.#leftMs <= 0
      ? withoutResponse(source.auth, failed("timeout", "token_timeout"))
      : result;
  }

  async #isWanted(): Promise<boolean> {
    const askedAt = this.deps.clock(), wanted = await this.request.wanted?.() ?? true;
    this.#storeMs += this.deps.clock() - askedAt;
    return wanted;
  }

  async #send(token: Token): Promise<Sent> {
    const { request, deps: { clock, http } } = this, timeoutMs = this.#leftMs, sentAt = clock();
    if (sentAt + timeoutMs > this.#latestEnd) return ours(OUT_OF_TIME);
    let isTooLate = false, end: number | undefined;
    const sent = await http.send({
      ...request,
      headers: { ...request.headers, authorization: bearerAuthorization(token.value) },
      timeoutMs,
      wanted: async () => {
        // After a slow lookup the guarded client still allows the time to connect.
        end ??= Math.max(sentAt + timeoutMs, clock() + Math.min(timeoutMs, CONNECT_TIMEOUT_MS)) -
          this.#storeMs;
        if (!await this.#isWanted()) return false;
        isTooLate = end + this.#storeMs > this.#latestEnd;
        return !isTooLate;
      },
    });
    const status = sent.outcome.kind === "ours" ? null : sent.outcome.httpStatus;
    if (status !== null && this.#rejectionIn(sent) === null) this.cache.accept(token);
    return isTooLate ? ours(OUT_OF_TIME) : sent;
  }
}
