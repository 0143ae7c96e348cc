/**
 * `Kv.reserve` by advisory locks: one statement reads a row and tries to take the lock of its key.
 *
 * One failed check refuses a whole group commit. With reservations two instances find out about each other when they
 * read, and only the caller of that row waits. No write depends on a lock: commits check versions in any case. So
 * whatever goes wrong here ends in `null`, and the caller reads without a reservation.
 *
 * The locks belong to one session, and end with it. One statement is under way at a time. It carries all requests and
 * releases that came meanwhile, and tries again for those whose lock was taken.
 */
import { Buffer } from "node:buffer";
import { MINUTE_MS, SECOND_MS } from "../../../limits.ts";
import { arrayOf, BYTEA, intArrayOf } from "../../../postgres/binary/arrays.ts";
import type { TimerId } from "../../../runtime/ports.ts";
import { inTime } from "../../../runtime/waits.ts";
import type { Session, SessionPorts } from "./session.ts";
import type { Row } from "./values.ts";

/**
 * Rows that an instance has reserved at once (`Kv.reserve`). All sessions of a PostgreSQL server share one lock table,
 * by default with 64 entries for each connection. An instance has five connections, so it stays within its share.
 */
export const MAX_RESERVATIONS = 256;
/** How long a reservation waits for another instance's. After that the commit's check decides. */
export const RESERVATION_WAIT_MS = 250;
/** Releases and repeated requests wait so long for a new request to share a statement with. */
const POLL_MS = 2;
/** While locks are held, a statement will follow for their release. Repeated requests wait for that, up to this long. */
const BUSY_POLL_MS = 25;
/** A statement without a response by then counts as failed. */
const RESPONSE_MS = 2 * SECOND_MS;
/** Nothing is reserved for so long after a failure: the role may lack the permission, or the server the memory. */
const SUSPENDED_MS = MINUTE_MS;

export interface ReservedRow {
  /** Undefined: the key has none. */
  row: Row | undefined;
  release(): void;
}

interface Request {
  key: Buffer;
  lock: number;
  /** When it stops waiting for another instance, monotonic ms. */
  deadline: number;
  resolve(reserved: ReservedRow | null): void;
}

/** A row of the statement `reserve`. `position` counts the requests from 1. */
type Result = [position: number, granted: 0 | 1, value: Buffer | null, version: bigint | null];

export class Reservations {
  /** See `Kv.reserving`. */
  reserving: Promise<void> | null = null;
  #requests: Request[] = [];
  #releases: number[] = [];
  /** Requests whose lock the session holds, or may come to hold. */
  readonly #active = new Set<Request>();
  /** Locks that were waited for in vain. Their holder may hang, so nobody waits again until one was granted. */
  readonly #overdue = new Set<number>();
  #isSending = false;
  #hasNewRequests = false;
  #poll: TimerId | null = null;
  #suspendedUntil = -Infinity;

  constructor(
    readonly session: Pick<Session, "call" | "busy" | "reconnect">,
    readonly ports: Pick<SessionPorts, "timers" | "clock">,
  ) {}

  /** Never rejects. @param encoded a key as `encodeKey` returns it */
  reserve(encoded: string): Promise<ReservedRow | null> {
    const now = this.ports.clock(), locks = this.#active.size + this.#releases.length;
    if (now < this.#suspendedUntil || locks >= MAX_RESERVATIONS || this.session.busy === Infinity) {
      return Promise.resolve(null);
    }
    return new Promise((resolve) => {
      const key = Buffer.from(encoded, "latin1"), lock = lockOf(key);
      const request = { key, lock, deadline: now + RESERVATION_WAIT_MS, resolve };
      this.#active.add(request);
      this.#requests.push(request);
      if (!this.#hasNewRequests) queueMicrotask(() => void this.#send());
      this.#hasNewRequests = true;
    });
  }

  close(): void {
    this.#suspend(Infinity);
  }

  #release(request: Request): void {
    if (!this.#active.delete(request)) return;
    if (this.#releases.push(request.lock) === 1) this.#schedulePoll();
  }

  get #isIdle(): boolean {
    return this.#requests.length === 0 && this.#releases.length === 0;
  }

  #schedulePoll(): void {
    if (this.#isSending || this.#isIdle) return;
    this.#cancelPoll();
    const isReleaseAhead = this.#releases.length === 0 && this.#active.size > this.#requests.length;
    this.#poll = this.ports.timers.after(isReleaseAhead ? BUSY_POLL_MS : POLL_MS, () => void this.#send());
  }

  #cancelPoll(): void {
    if (this.#poll !== null) this.ports.timers.cancel(this.#poll);
    this.#poll = null;
  }

  async #send(): Promise<void> {
    if (this.#isSending || this.#isIdle) return;
    this.#cancelPoll();
    this.#isSending = true;
    do {
      const exchange = this.#exchange(this.#requests.splice(0), this.#releases.splice(0));
      this.reserving = this.#hasNewRequests ? exchange : null;
      this.#hasNewRequests = false;
      await exchange;
    } while (this.#hasNewRequests);
    this.reserving = null;
    this.#isSending = false;
    this.#schedulePoll();
  }

  async #exchange(requests: readonly Request[], releases: readonly number[]): Promise<void> {
    const call = this.session.call("reserve", [
      arrayOf(BYTEA, requests.map(({ key }) => key)),
      intArrayOf(requests.map(({ lock }) => lock)),
      intArrayOf(releases),
    ]).then((rows) => rows as Result[], () => null);
    const results = await inTime(call, RESPONSE_MS, null, this.ports.timers);
    if (results === null) {
      // Nobody knows which locks the session has now. A call that is late may yet take some on its next connection.
      this.#suspend(this.ports.clock() + SUSPENDED_MS);
      this.session.reconnect();
      void call.then((late) => late && this.session.reconnect());
    } else if (results.length === 0) requests.forEach((request) => this.#refuse(request)); // behind a pooler
    else for (const result of results) this.#settle(requests[result[0] - 1]!, result);
  }

  #settle(request: Request, [, granted, value, version]: Result): void {
    if (granted === 1) {
      this.#overdue.delete(request.lock);
      const row: Row | undefined = value === null ? undefined : [request.key, value, version!];
      request.resolve({ row, release: () => this.#release(request) });
    } else if (this.ports.clock() < request.deadline && !this.#overdue.has(request.lock)) {
      if (this.#active.has(request)) this.#requests.push(request);
    } else {
      if (this.#overdue.size > MAX_RESERVATIONS) this.#overdue.clear();
      this.#overdue.add(request.lock);
      this.#refuse(request);
    }
  }

  #refuse(request: Request): void {
    this.#active.delete(request);
    request.resolve(null);
  }

  /** Forgets all locks. Their session must end. */
  #suspend(until: number): void {
    this.#suspendedUntil = Math.max(this.#suspendedUntil, until);
    this.#cancelPoll();
    for (const request of this.#active) this.#refuse(request);
    this.#requests = [];
    this.#releases = [];
    this.#hasNewRequests = false;
  }
}

/** FNV-1a, 32 bits. All releases must agree on it. Two keys with one lock only wait for each other. */
function lockOf(key: Uint8Array): number {
  let hash = 0x811c9dc5 | 0;
  for (const byte of key) hash = Math.imul(hash ^ byte, 0x01000193);
  return hash;
}
