/**
 * Listeners that wait for an event of their tenant. Each holds a client's connection, so there are only so many. For one
 * too many another has to go: of the same tenant if that has its share, else of the tenant with the most (F1).
 */
import type { TenantId } from "../../../lib/ids.ts";
import { CONNECTION_LIMITS } from "../../../lib/listen/limits.ts";
import { Seats } from "../../../lib/listen/seats.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";

/** Listeners that may wait at once, each on a connection of its own, and those of one tenant. */
const MAX_WAITING = CONNECTION_LIMITS.connections / 4;
export const MAX_WAITING_OF_TENANT = 20;

/** `crowded`: another one needed the place. `stopped`: the service ends. */
export type Ended = "crowded" | "stopped";

export class Wait {
  ended: Ended | null = null;
  readonly #woken = Promise.withResolvers<void>();

  constructor(readonly timers: Timers, readonly leave: () => void) {}

  /** Resolves when an event may have come since the wait began, after `ms`, or when it is `ended`. */
  async over(ms: number): Promise<void> {
    const timer = this.timers.after(ms, this.#woken.resolve);
    await this.#woken.promise;
    this.timers.cancel(timer);
  }

  wake(): void {
    this.#woken.resolve();
  }

  end(why: Ended): void {
    this.ended = why;
    this.wake();
  }
}

export class Waits {
  readonly #seats = new Seats(MAX_WAITING, MAX_WAITING_OF_TENANT);
  readonly #of = new Map<TenantId, Set<Wait>>();
  #stopped = false;

  constructor(readonly timers: Timers) {}

  /** Begin before you look for events. What comes after the look then ends the wait. Call `leave` in any case. */
  begin(tenant: TenantId): Wait {
    const wait = new Wait(this.timers, () => {
      seat?.leave();
      const others = this.#of.get(tenant);
      others?.delete(wait);
      if (others?.size === 0) this.#of.delete(tenant);
    });
    const seat = this.#seats.take(tenant, () => wait.end("crowded"));
    this.#of.set(tenant, (this.#of.get(tenant) ?? new Set()).add(wait));
    if (this.#stopped) wait.end("stopped");
    return wait;
  }

  /** Events of a tenant are committed. */
  wake(tenant: TenantId | null): void {
    if (this.#of.size === 0 || tenant === null) return;
    for (const wait of this.#of.get(tenant) ?? []) wait.wake();
  }

  /** Ends all, now and from now on. */
  stop(): void {
    this.#stopped = true;
    for (const waits of this.#of.values()) for (const wait of waits) wait.end("stopped");
  }
}
