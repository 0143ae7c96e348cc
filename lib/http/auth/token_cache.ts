/**
 * One endpoint's cached OAuth2 token, with single-flight fetches and backoff. The cache begins with the stored
 * state, and saves each change. Its clock is monotonic, and continues that of the stored state.
 *
 * - Empty: an attempt starts a fetch, or joins the one under way.
 * - Fresh: attempts use the token.
 * - Ageing: attempts use it, and one of them starts a fetch in the background.
 * - Backing off, after a fetch failed: the server is left alone. Attempts wait or are postponed, and in a long outage get that failure.
 */
import type { EndpointId } from "../../ids.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../limits.ts";
import type { Timers } from "../../runtime/ports.ts";
import { inTime } from "../../runtime/waits.ts";
import {
  type FetchDeps,
  fetchToken,
  type NoToken,
  type TokenSource,
  withoutResponse,
} from "./fetch_token.ts";
import type { Token, TokenState, TokenStore } from "./token_state.ts";

/** An attempt waits this long for the stored token, and then fetches one. */
const TOKEN_LOAD_MS = 3 * SECOND_MS;
/** So long before it expires a token is renewed in the background, and so long before it is not sent any more. */
const TOKEN_RENEW_AHEAD_MS = MINUTE_MS, TOKEN_STOP_AHEAD_MS = 30 * SECOND_MS;
/** After a failed token request. Attempts wait that long, within their deadline. */
export const MIN_TOKEN_BACKOFF_MS = SECOND_MS / 2, MAX_TOKEN_BACKOFF_MS = 5 * SECOND_MS;
/** Between renewals while the receiver rejects every token. It doubles each time. */
export const TOKEN_RENEWAL_PAUSE_MS = SECOND_MS;
/** The most that this pause, or a token server's `Retry-After`, comes to. */
const MAX_TOKEN_PAUSE_MS = 5 * MINUTE_MS;
/** So long into a token server's outage, deliveries wait out its pauses and use no attempt. Then they fail, so that they end. */
export const MAX_TOKEN_WAIT_MS = HOUR_MS;
/** After a 401 or 403, for a receiver that accepts some requests and rejects others. */
export const MAX_TOKEN_RENEWALS_PER_MINUTE = 10;

export interface OAuth2Deps extends FetchDeps {
  timers: Timers;
  tokens: TokenStore;
}

export class TokenCache {
  #state: Omit<TokenState, "now"> = {
    token: null,
    failure: null,
    rejections: { count: 0, nextAt: 0 },
    minute: { renewals: 0, endsAt: 0 },
  };
  /** When the cache's clock was 0, on `deps.clock`. */
  #epoch: number;
  #fetching: Promise<Token | NoToken> | null = null;
  /** The last failure with the token server's response, which is not stored. */
  #refusal: NoToken | null = null;
  /** The last two tokens, which no stored response may repeat. */
  issued: readonly string[] = [];
  /** Await this before using the cache. Null once the stored state is read. */
  loading: Promise<void> | null;

  /** @param version of the credentials: a cache serves one */
  constructor(readonly endpoint: EndpointId, readonly version: string, readonly deps: OAuth2Deps) {
    this.#epoch = deps.clock();
    this.loading = this.#load();
  }

  /** The token, if there is one that needs no wait. */
  peek(source: TokenSource): Token | null {
    const token = this.#state.token, now = this.#now;
    if (token === null || now >= token.usableUntil) return null;
    // An attempt that needs this fetch joins it, and gets its error then.
    if (now >= token.renewAt) this.fetch(source, false).catch(() => {});
    return token;
  }

  /** How long the token server is still left alone. */
  get backoffMs(): number {
    return this.#fetching === null ? Math.max((this.#state.failure?.until ?? -Infinity) - this.#now, 0) : 0;
  }

  /** Whether an attempt that cannot wait out the backoff is made later, rather than failed. */
  get postpones(): boolean {
    return this.#now < (this.#state.failure?.postponesUntil ?? -Infinity);
  }

  /** A new token. @param isTest a person asks, who may just have fixed the cause: no backoff */
  fetch(source: TokenSource, isTest: boolean): Promise<Token | NoToken> {
    if (this.#fetching !== null) return this.#fetching;
    const failure = this.#state.failure;
    if (failure !== null && this.#now < failure.until && !isTest) {
      return Promise.resolve(
        this.#refusal ?? { kind: "none", sent: withoutResponse(source.auth, failure.outcome) },
      );
    }
    return this.#fetching = this.#fetch(source).finally(() => this.#fetching = null);
  }

  /** The receiver responded with 401 or 403 to this token. @returns whether to try once more, with the next token */
  reject(token: Token): boolean {
    if (token !== this.#state.token) return true;
    const now = this.#now, { count, nextAt } = this.#state.rejections;
    if (now >= this.#state.minute.endsAt) this.#state.minute = { renewals: 0, endsAt: now + MINUTE_MS };
    // Servers round a token's end down to a whole second. Renewing an expired one is not limited by the minute.
    const mayBeExpired = now >= token.expiresAt - SECOND_MS;
    const isAtLimit = !mayBeExpired && this.#state.minute.renewals >= MAX_TOKEN_RENEWALS_PER_MINUTE;
    if (now < nextAt || isAtLimit) return false;
    if (!mayBeExpired) this.#state.minute.renewals++;
    const pauseMs = Math.min(TOKEN_RENEWAL_PAUSE_MS * 2 ** count, MAX_TOKEN_PAUSE_MS);
    this.#state.rejections = { count: count + 1, nextAt: now + pauseMs };
    this.#state.token = null;
    return true;
  }

  /** Takes back a rejected token for which there is no replacement. */
  reinstate(token: Token): void {
    if (this.#state.token !== null) return;
    this.#state.token = token;
    this.#save();
  }

  /** The receiver responded to this token with another status, so its next rejection is news. */
  accept(token: Token): void {
    if (token === this.#state.token && this.#state.rejections.count > 0) {
      this.#state.rejections = { count: 0, nextAt: 0 };
      this.#save();
    }
  }

  get #now(): number {
    return this.deps.clock() - this.#epoch;
  }

  async #load(): Promise<void> {
    const { tokens, timers, clock } = this.deps;
    const stored = await inTime(tokens.load(this.endpoint, this.version), TOKEN_LOAD_MS, null, timers);
    this.loading = null;
    if (stored === null) return;
    this.#state = stored;
    this.#epoch = clock() - stored.now;
    if (stored.token !== null) this.issued = [stored.token.value];
  }

  #save(): void {
    this.deps.tokens.save(this.endpoint, this.version, { ...this.#state, now: this.#now });
  }

  async #fetch(source: TokenSource): Promise<Token | NoToken> {
    const startedAt = this.#now;
    const fetched = await fetchToken(source, this.#state.method, this.issued, this.deps);
    if (fetched.kind === "none") {
      this.#backOff(fetched);
      if (fetched.sent.outcome.kind !== "ours") this.#save();
      return fetched;
    }
    const { value, lifetimeMs } = fetched.token, expiresAt = startedAt + lifetimeMs;
    this.#state.failure = this.#refusal = null;
    this.#state.method = fetched.method;
    this.issued = [value, ...this.issued.slice(0, 1)];
    this.#state.token = {
      kind: "token",
      value,
      renewAt: expiresAt - Math.min(TOKEN_RENEW_AHEAD_MS, lifetimeMs / 4),
      usableUntil: expiresAt - Math.min(TOKEN_STOP_AHEAD_MS, lifetimeMs / 8),
      expiresAt,
    };
    this.#save();
    return this.#state.token;
  }

  /** For a tenth of the time that the outage has lasted, so that a short one ends quickly. */
  #backOff(result: NoToken): void {
    const now = this.#now, isOurs = result.sent.outcome.kind === "ours";
    const since = isOurs ? now : this.#state.failure?.since ?? now;
    const backoffMs = Math.min(Math.max((now - since) / 10, MIN_TOKEN_BACKOFF_MS), MAX_TOKEN_BACKOFF_MS);
    const askedMs = Math.min(result.retryAfterMs ?? 0, MAX_TOKEN_PAUSE_MS);
    // What was postponed asks again when the backoff ends. After a longer silence nothing is waiting any more.
    const last = this.#state.failure, goesOn = last !== null && now - last.until < MAX_TOKEN_PAUSE_MS;
    const postponesUntil = goesOn ? last.postponesUntil : now + MAX_TOKEN_WAIT_MS;
    this.#refusal = result;
    this.#state.failure = {
      outcome: result.sent.outcome,
      since,
      until: now + Math.max(backoffMs, askedMs),
      postponesUntil,
    };
  }
}
