/**
 * A weighted, fair semaphore for requests that bring events: a tenant that sends more than the service can take
 * slows down only itself (F1).
 *
 * A request holds permits from the parsing of its JSON to its response, and more of them the more it brings. While
 * none are free, requests wait and tenants are served round-robin. A tenant with no request in progress never waits.
 */
import { MINUTE_MS } from "../../lib/limits.ts";
import type { Activity } from "../../lib/runtime/background/activity.ts";
import type { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import { Turns } from "../../lib/runtime/fair/turns.ts";
import type { Timers } from "../../lib/runtime/ports.ts";

/** Enough for 32 callers with an event each, or for one request of 100 events or of 500 KB: two make a commit that others wait for. */
const PERMITS = 256;
const PERMITS_PER_REQUEST = 6;
const PERMITS_PER_EVENT = 2;
const BYTES_PER_PERMIT = 2_500;
/** The bytes of a body up to this size count less, so that enough such requests share each commit. */
const MEDIUM_BODY_BYTES = 65_536, MEDIUM_BYTES_PER_PERMIT = 10_000;
/** An event has at least a type and data. */
const LEAST_EVENT_BYTES = 25;

/** The requests that hold permits. While one of them is stuck, the instance is not ready (V1). */
export const ingestionActivity = (background: Pick<BackgroundRunner, "activity">): Activity =>
  background.activity("ingestion", { stuckAfterMs: MINUTE_MS, detached: true });

interface Waiting {
  tenant: string;
  size: number;
  start(): void;
}

export class FairSemaphore {
  #taken = 0;
  /** Requests in progress, by tenant. */
  #inProgress = new Map<string, number>();
  /** By tenant. */
  #waiting = new Turns<Waiting>();
  /** They have their permits, and start together once the event loop has gone round. */
  #starting: Waiting[] = [];

  constructor(readonly timers: Timers, readonly activity?: Activity) {}

  /** Permits that are held. */
  get taken(): number {
    return this.#taken;
  }

  /** Whether requests wait. */
  get hasWaiters(): boolean {
    return this.#waiting.size > 0;
  }

  /** Resolves when the request has its permits. @returns the function that releases them */
  async acquire(tenant: string, events: number, bytes: number): Promise<() => void> {
    const size = PERMITS_PER_REQUEST +
      PERMITS_PER_EVENT * Math.min(events, Math.ceil(bytes / LEAST_EVENT_BYTES)) +
      Math.floor(bytes / (bytes > MEDIUM_BODY_BYTES ? BYTES_PER_PERMIT : MEDIUM_BYTES_PER_PERMIT));
    const mayStart = !this.#inProgress.has(tenant) || (!this.hasWaiters && this.#taken + size <= PERMITS);
    if (mayStart) this.#take(tenant, size);
    else await new Promise<void>((start) => this.#waiting.add(tenant, { tenant, size, start }));
    const operation = this.activity?.begin();
    return () => {
      operation?.end();
      this.#release(tenant, size);
    };
  }

  #take(tenant: string, size: number): void {
    this.#taken += size;
    this.#inProgress.set(tenant, (this.#inProgress.get(tenant) ?? 0) + 1);
  }

  #release(tenant: string, size: number): void {
    this.#taken -= size;
    const left = this.#inProgress.get(tenant)! - 1;
    if (left === 0) this.#inProgress.delete(tenant);
    else this.#inProgress.set(tenant, left);
    const fits = (whose: string, { size }: Waiting) =>
      !this.#inProgress.has(whose) || this.#taken + size <= PERMITS;
    for (let next = this.#waiting.next(fits); next !== undefined; next = this.#waiting.next(fits)) {
      this.#take(next.tenant, next.size);
      if (this.#starting.push(next) === 1) this.timers.after(0, () => this.#start());
    }
  }

  #start(): void {
    for (const { start } of this.#starting.splice(0)) start();
  }
}
