/**
 * Paces what one tenant puts on the event loop while another tenant has events (F1). A delivery needs about ten rounds
 * of the loop, so it is late by the sum of what others do in each. A tenant that is alone never waits here, and nothing
 * is refused.
 *
 * - Long work, such as reading a large JSON text, runs in time slices with a rest after each.
 * - Changes of endpoints are spaced by a token bucket. Each costs a commit, and empties every instance's endpoint cache.
 */
import { parseId } from "../../ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../limits.ts";
import { type Lru, makeLru } from "../../lru.ts";
import type { Timers } from "../ports.ts";
import { pause } from "../waits.ts";

export const TENANT_REQUESTS_PER_MINUTE = 1_800;
/** Of a tenant's work while another tenant has events (F1). */
export const PACING = {
  /** A tenant counts as active for so long after an event. */
  activeMs: 10 * SECOND_MS,
  /** So much of one request's or event's work is not paced, unless its input is larger than `freeBytes`. */
  freeMs: 2,
  freeBytes: 65_536,
  /** After a slice of work the tenant rests so many times as long. */
  sliceMs: 0.5,
  rest: 4,
  /** A slice that asks for more has probably spanned a pause of the process. */
  maxRestMs: 200,
  /** Changes of endpoints: a few at once, and then as many as a tenant's default rate limit allows. */
  changeBurst: 4,
  changeEveryMs: MINUTE_MS / TENANT_REQUESTS_PER_MINUTE,
  maxChangeWaitMs: 3 * SECOND_MS,
} as const;

/** Must be called once a piece of work has run, with its duration in ms. */
export type EndTurn = (tookMs: number) => void;

/** What an input counts as before it is read. Else the first pieces of many large ones would add up to a stall. */
export const headStartMs = (bytes: number): number => bytes > PACING.freeBytes ? PACING.freeMs : 0;

interface Account {
  /** Resolves when the last piece that asked for a turn has run and rested. */
  free: Promise<void>;
  /** Work since the last rest. */
  sliceMs: number;
  /** When the token bucket is full again. */
  fullAt: number;
}

/** An evicted tenant only starts with a fresh account. */
const MAX_ACCOUNTS = 1_000;

export class Pacer {
  readonly #accounts: Lru<string, Account> = makeLru(MAX_ACCOUNTS);
  /** The tenant of the latest event, and when it and any other tenant last had one. */
  #latest: string | null = null;
  #latestAt = -Infinity;
  #otherAt = -Infinity;

  /** @param clock monotonic ms */
  constructor(readonly timers: Timers, readonly clock: () => number) {}

  sawEventOf(tenant: string): void {
    if (tenant !== this.#latest) [this.#latest, this.#otherAt] = [tenant, this.#latestAt];
    this.#latestAt = this.clock();
  }

  /** Whether any tenant is active. */
  hasEvents(): boolean {
    return this.clock() - this.#latestAt < PACING.activeMs;
  }

  /**
   * Waits until the next piece of a tenant's work may run. Null: it need not wait, nor end a turn.
   * @param usedMs what this request or event has taken so far. Short work is never paced
   */
  turn(tenant: string, usedMs: number): Promise<EndTurn> | null {
    if (usedMs < PACING.freeMs || !this.#hasCompany(tenant)) return null;
    const account = this.#accountOf(tenant), before = account.free;
    const { promise, resolve } = Promise.withResolvers<void>();
    account.free = promise;
    return before.then(() => (tookMs) => {
      account.sliceMs += tookMs;
      if (account.sliceMs < PACING.sliceMs) return resolve();
      this.timers.after(Math.min(PACING.rest * account.sliceMs, PACING.maxRestMs), resolve);
      account.sliceMs = 0;
    });
  }

  /** Waits until a tenant may change an endpoint. Null: at once. */
  change(tenant: string): Promise<void> | null {
    if (!this.#hasCompany(tenant)) return null;
    const account = this.#accountOf(tenant), now = this.clock();
    const burstMs = PACING.changeBurst * PACING.changeEveryMs;
    const fullAt = Math.max(account.fullAt, now) + PACING.changeEveryMs;
    const waitMs = Math.min(fullAt - burstMs - now, PACING.maxChangeWaitMs);
    account.fullAt = now + burstMs + waitMs;
    return waitMs > 0 ? pause(waitMs, this.timers) : null;
  }

  /** A partner's or the platform's work is never paced: the other events may be its own. */
  #hasCompany(whose: string): boolean {
    const otherAt = whose === this.#latest ? this.#otherAt : this.#latestAt;
    return this.clock() - otherAt < PACING.activeMs && parseId("tenant", whose) !== null;
  }

  #accountOf(tenant: string): Account {
    const account = this.#accounts.get(tenant) ?? { free: Promise.resolve(), sliceMs: 0, fullAt: -Infinity };
    this.#accounts.set(tenant, account);
    return account;
  }
}
