/**
 * Waits for the answers of a store behind a network. No call is waited for for ever, and every failure is a
 * `StoreError`. It also knows how long the store has been silent.
 *
 * Deno's client hides most of this. It sends a call again until it is answered, and has no deadline. It does so for
 * calls that were given up, too. So while the store is silent, one call tries again for all. Else there were
 * thousands after a while, and each would ask four times a second.
 */
import { MINUTE_MS, SECOND_MS } from "../../limits.ts";
import { type Deadlined, Deadlines } from "../../runtime/deadlines.ts";
import type { Timers } from "../../runtime/ports.ts";
import { backoffMs, pause } from "../../runtime/waits.ts";
import type { CallKind } from "../kv.ts";
import { isClosed, StoreError } from "../faults/store_fault.ts";
import type { Silence } from "./driver.ts";

/** A connection can be dead without a sign, so after this long a call is given up. */
const ANSWER_MS = 8 * SECOND_MS;
/** While the store is silent, the call that tries again waits longer and longer, up to this. */
const MAX_WAIT_MS = MINUTE_MS;
/** The least time between the tries of a read that fails at once, after one immediate retry. */
const FIRST_BACKOFF_MS = 50, MAX_BACKOFF_MS = SECOND_MS;

export class Answers {
  readonly #deadlines: Deadlines;
  /** How much is under way of each kind, and since when nothing of it succeeded, monotonic ms. */
  readonly #underWay: Record<CallKind, { count: number; since: number }> = {
    read: { count: 0, since: 0 },
    write: { count: 0, since: 0 },
  };
  #lastFault = new StoreError("unanswered");
  /** The call of each kind that tries again while the store is silent: when it has ended, and how to end it. */
  readonly #trying: Record<CallKind, Promise<void> | null> = { read: null, write: null };
  readonly #patient: Record<CallKind, Deadlined | null> = { read: null, write: null };

  /** Called when the store has refused a call. */
  onRefused: (() => void) | undefined;

  /** @param clock monotonic ms */
  constructor(readonly timers: Timers, readonly clock: () => number) {
    this.#deadlines = new Deadlines(timers, clock);
  }

  silence(kind: CallKind): Silence {
    const { count, since } = this.#underWay[kind], { fault, status } = this.#lastFault;
    return { ms: count === 0 ? 0 : this.clock() - since, fault, status };
  }

  /** Something of that kind that takes several calls. */
  async during<T>(kind: CallKind, work: () => Promise<T>): Promise<T> {
    const underWay = this.#underWay[kind];
    if (underWay.count++ === 0) underWay.since = this.clock();
    try {
      return await work();
    } finally {
      underWay.count--;
    }
  }

  /**
   * One call.
   * @param waitMs after which it is given up
   * @throws StoreError `unanswered`: a commit may still be written then.
   */
  async once<T>(kind: CallKind, call: () => Promise<T>, waitMs = ANSWER_MS): Promise<T> {
    const answer = await new Promise<T>((resolve, reject) => {
      const fail = (error: unknown) => {
        if (error instanceof StoreError) this.#lastFault = error;
        if (error instanceof StoreError && error.fault === "refused") this.onRefused?.();
        reject(error);
      };
      const late = {
        deadline: this.clock() + waitMs,
        expire: () => (ended(), fail(new StoreError("unanswered"))),
      };
      const ended = () => this.#deadlines.delete(late);
      this.#deadlines.add(late);
      if (waitMs > ANSWER_MS) this.#patient[kind] = late;
      call().then((value) => (ended(), resolve(value)), (error) => (ended(), fail(remoteFault(error))));
    });
    this.#underWay[kind].since = this.clock();
    this.#patient[kind]?.expire(); // the store answers, so that call is on a dead connection
    this.#patient[kind] = null;
    return answer;
  }

  /** A call that was given up before. While the store is silent, it waits for the one that tries. */
  async again<T>(kind: CallKind, call: () => Promise<T>): Promise<T> {
    const isSilent = () => this.silence(kind).ms >= ANSWER_MS;
    while (isSilent() && this.#trying[kind] !== null) await this.#trying[kind];
    if (!isSilent()) return await this.once(kind, call);
    const tried = this.once(kind, call, Math.min(this.silence(kind).ms, MAX_WAIT_MS));
    const over = () => void (this.#trying[kind] = null);
    this.#trying[kind] = tried.then(over, over);
    return await tried;
  }

  /** A read: the call is made again until there is an answer. @throws StoreError `refused`. */
  read<T>(call: () => Promise<T>): Promise<T> {
    return this.during("read", async () => {
      for (let retries = 0;; retries++) {
        const began = retries === 0 ? -Infinity : this.clock();
        try {
          return await (retries === 0 ? this.once("read", call) : this.again("read", call));
        } catch (error) {
          if (!(error instanceof StoreError) || error.fault !== "unanswered") throw error;
        }
        const pauseMs = began + backoffMs(retries, FIRST_BACKOFF_MS, MAX_BACKOFF_MS) - this.clock();
        if (pauseMs > 0) await pause(pauseMs, this.timers);
      }
    });
  }

  close(): void {
    this.#deadlines.close();
  }
}

/** `KV Connect failed to call 'https://…' (status=400 Bad Request): …` */
const STATUS = /^KV Connect failed to call .*? \(status=(\d{3})/;

const statusOf = (error: unknown): number | undefined => {
  const status = error instanceof Error ? STATUS.exec(error.message)?.[1] : undefined;
  return status === undefined ? undefined : Number(status);
};

/** Whether the store found a call malformed: it broke a limit. */
export const isMalformed = (error: unknown): boolean => statusOf(error) === 400;

/**
 * What the client's error means. A `TypeError` is a mistake of the caller, and so is a call that the store
 * finds malformed. The database may have been closed on purpose.
 */
function remoteFault(error: unknown): unknown {
  if (error instanceof StoreError || error instanceof TypeError || isClosed(error)) return error;
  if (isMalformed(error)) return new TypeError("The store refused the operation", { cause: error });
  return new StoreError("refused", { cause: error, status: statusOf(error) });
}
