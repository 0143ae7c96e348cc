/**
 * Address fallback with staggered connections ("Happy Eyeballs", RFC 8305). The next address is dialled when the
 * previous one has failed, or has not connected after a delay. The first connection that is ready gets the request.
 * No other does, whatever becomes of that one: a POST never goes to two addresses.
 */
import { SECOND_MS } from "../../limits.ts";
import type { Dialer, DialResult, TimerId, Timers } from "../../runtime/ports.ts";
import { endsFallback } from "./blame.ts";

/** When an address has not connected after this time, the next is dialled beside it. Less within a short timeout. */
export const FALLBACK_DELAY_MS = SECOND_MS;
const MIN_FALLBACK_DELAY_MS = 50;

export type DialFailure = Extract<DialResult, { kind: "failed" }>;

/** An address that received no byte of the request. */
export interface Unreached {
  address: string;
  result: DialFailure;
}

export interface Dialled {
  /** Where the request was written. Null: nowhere. */
  used: { address: string; result: DialResult } | null;
  /** In the order of dialling. */
  unreached: Unreached[];
  /** Why `mayContinue` ended it, if it did. */
  stopped: string | null;
}

export interface FallbackDeps {
  dialer: Pick<Dialer, "asksBeforeWriting">;
  timers: Timers;
  dial(address: string, mayWrite: () => boolean, isHedge: boolean): Promise<DialResult>;
  leftMs(): number;
  /** Asked before each address but the first. Null: go on. Otherwise the reason to stop. */
  mayContinue(): Promise<string | null>;
}

/** With a dialer that does not ask before it writes, only these codes show that nothing was sent. */
const NOT_CONNECTED = new Set([
  "ECONNREFUSED",
  "ENETUNREACH",
  "EHOSTUNREACH",
  "EADDRNOTAVAIL",
  "UND_ERR_CONNECT_TIMEOUT",
]);

/** Of an address that was still connecting when a later one was ready. */
const OVERTAKEN: DialFailure = {
  kind: "failed",
  error: "timeout",
  detail: "overtaken",
  cause: "connect_timeout",
};

/** @param addresses at least one, all checked in this attempt (D3). Rejects only if `mayContinue` does. */
export function dialInTurn(addresses: readonly string[], d: FallbackDeps): Promise<Dialled> {
  return new Promise((resolve, reject) => {
    const { timers, dialer: { asksBeforeWriting = false } } = d;
    /** By position in `addresses`. Null: still connecting. */
    const failures: (DialFailure | null)[] = [];
    let writer = -1, over = false, asking = false, exhausted = false, timer: TimerId | null = null;

    const cancelTimer = (): void => {
      if (timer !== null) timers.cancel(timer);
      timer = null;
    };

    const finish = (used: Dialled["used"], stopped: string | null = null): void => {
      over = true;
      cancelTimer();
      const unreached = failures.flatMap((failure, i) => {
        const result = failure ?? (i < writer ? OVERTAKEN : null);
        return result === null ? [] : { address: addresses[i]!, result };
      });
      resolve({ used, unreached, stopped });
    };

    const fail = (error: unknown): void => {
      over = true;
      cancelTimer();
      reject(error);
    };

    const start = (): void => {
      const i = failures.push(null) - 1, address = addresses[i]!, rest = addresses.length - i - 1;
      if (rest === 0) exhausted = true;
      else if (asksBeforeWriting) timer = timers.after(delayMs(d.leftMs(), rest), next);
      const mayWrite = (): boolean => {
        if (writer === -1 && !over) {
          writer = i;
          cancelTimer();
        }
        return writer === i;
      };
      d.dial(address, mayWrite, failures.indexOf(null) < i).then((result) => {
        if (over || writer !== -1 && writer !== i) return;
        if (writer === i || result.kind === "response") return finish({ address, result });
        if (!asksBeforeWriting && !NOT_CONNECTED.has(result.detail)) return finish({ address, result });
        failures[i] = result;
        if (endsFallback(result)) exhausted = true;
        next();
      }, fail);
    };

    const next = (): void => {
      cancelTimer();
      if (asking) return;
      if (exhausted || d.leftMs() <= 0) return failures.includes(null) ? undefined : finish(null);
      asking = true;
      d.mayContinue().then((stopped) => {
        asking = false;
        if (over || writer !== -1) return;
        if (stopped !== null) finish(null, stopped);
        else if (exhausted || d.leftMs() <= 0) next();
        else start();
      }, (error) => writer === -1 ? fail(error) : undefined); // a request under way must have its result
    };

    start();
  });
}

/** Short enough that the last address still has time to connect and respond. @param rest addresses not yet dialled */
const delayMs = (leftMs: number, rest: number): number =>
  Math.max(MIN_FALLBACK_DELAY_MS, Math.min(FALLBACK_DELAY_MS, Math.floor(leftMs / (2 * rest + 2))));
