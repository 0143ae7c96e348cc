/** A relay's connection to the simulated outbox, with latency, a lease on the turn, and connections that break. */
import type { Kept, Waiting } from "../../../actors/outbox/relay/events.ts";
import type { Withdrawn } from "../../../actors/outbox/relay/service.ts";
import {
  type OutboxSession,
  type Receipt,
  type Selection,
  TURN_LEASE_MS,
} from "../../../actors/outbox/relay/session.ts";
import { digestOf } from "../../../actors/outbox/relay/withdrawals.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { OUTBOX_VERSION } from "../../../lib/postgres/outbox_version.ts";
import type { TimerId } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import type { Isolate } from "../isolate.ts";
import type { OutboxRow, RetainedTurn, SimOutbox } from "./outbox.ts";

const RETRY_MS = 5 * SECOND_MS, MAX_LATENCY_MS = 5;
/** At a severity of 1, a connection breaks before so many of its calls, and after as many. */
const BREAK_RATE = 0.01;

export class SimSession implements OutboxSession {
  lastReceipt: string | null = null;
  readonly isDirect: boolean;
  readonly canExtend = true;
  #lease: TimerId | null = null;
  /** The ids of the open turn's events. */
  #taken = new Set<string>();

  constructor(readonly outbox: SimOutbox, readonly isolate: Isolate, readonly notified: () => void) {
    this.isDirect = outbox.isDirect;
  }

  take(which: Selection): Promise<Waiting[] | null> {
    const { outbox } = this;
    return this.#call(() => {
      if (outbox.turn === this) outbox.world.model.violated("V1", "a relay left its turn open");
      if (outbox.turn !== null) return null;
      outbox.turn = this;
      this.lastReceipt = outbox.retained.at(-1)?.receipt ?? null;
      const events = which === "none" ? [] : select(outbox.rows, which, this.#now);
      this.#taken = new Set(events.map(({ id }) => id));
      return events;
    });
  }

  extend(): Promise<void> {
    return this.#call(() => {});
  }

  takeNew(limit: number): Promise<Waiting[] | null> {
    const { outbox } = this;
    return this.#call(() => {
      if (outbox.turn !== this) outbox.world.model.violated("O2", "a relay took events without its turn");
      const events = select(outbox.rows, "next", this.#now).filter(({ id }) => !this.#taken.has(id));
      if (events.length >= limit) return null;
      for (const { id } of events) this.#taken.add(id);
      if (events.length > 0) outbox.world.tally.count("outbox_turn_extended");
      return events;
    });
  }

  renew(): Promise<void> {
    return this.#call(() => {});
  }

  leave(): Promise<void> {
    return this.#endTurn(() => {});
  }

  keep(sent: readonly Waiting[], kept: readonly Kept[], _next: unknown, receipt?: Receipt): Promise<void> {
    const { outbox } = this;
    return this.#endTurn(() => {
      if (sent.length > 0) outbox.lastRelay = this.isolate;
      outbox.rows = outbox.rows.filter(({ event }) => !sent.some(({ id }) => id === event.id));
      for (const { event: { id }, refusal } of kept) {
        outbox.rows.find(({ event }) => event.id === id)!.retryAt = this.#now + (refusal ? RETRY_MS : 0);
      }
      const events = sent.flatMap((event, i) =>
        receipt?.tenants[i] ? { event, tenant: receipt.tenants[i] } : []
      );
      if (events.length > 0) outbox.retained.push({ receipt: receipt!.id, at: this.#now, events });
    });
  }

  tenantsAfter(surviving: readonly string[]): Promise<string[]> {
    return this.#call(() => {
      const lost = this.outbox.retained.slice(firstLost(this.outbox.retained, surviving));
      return [...new Set(lost.flatMap(({ events }) => events.map(({ tenant }) => tenant)))];
    });
  }

  requeue(surviving: readonly string[], deletedTenants: readonly string[]): Promise<number> {
    return this.#endTurn(() => {
      const { retained, rows } = this.outbox;
      const lost = retained.splice(firstLost(retained, surviving)).flatMap(({ events }) => events)
        .filter(({ tenant }) => !deletedTenants.includes(tenant));
      rows.unshift(...lost.map(({ event }) => ({ event, retryAt: this.#now })));
      return lost.length;
    });
  }

  expire(ageMs: number): Promise<boolean> {
    return this.#endTurn(() => {
      this.outbox.retained = this.outbox.retained.filter(({ at }) => this.#now - at <= ageMs);
      return false;
    });
  }

  withdraw({ tenants, events }: Withdrawn): Promise<null> {
    const { retained, withdrawn, world } = this.outbox, digests = new Set(events.map(({ digest }) => digest));
    return this.#endTurn(() => {
      for (const turn of retained) {
        turn.events = turn.events.filter(({ event: { id, owner, batch }, tenant }) => {
          if (!tenants.includes(tenant) && !digests.has(digestOf(tenant, owner ?? "", id))) return true;
          withdrawn.add(Number(batch));
          world.tally.count("outbox_withdrawn");
          return false;
        });
      }
      return null;
    });
  }

  sleep(): Promise<boolean> {
    return this.#call(() => (this.outbox.sleeper ??= this) === this);
  }

  wake(): Promise<void> {
    return this.#call(() => this.#unlock("sleeper"));
  }

  state(): ReturnType<OutboxSession["state"]> {
    return this.#call(() => ({
      waiting: this.outbox.rows.length,
      oldest_at: null,
      refused: { count: 0, events: [] },
      sql_version: OUTBOX_VERSION,
    }));
  }

  close(): void {
    this.#unlock("turn");
    this.#unlock("sleeper");
    if (this.outbox.sessions.delete(this)) this.notify();
  }

  notify(): void {
    this.isolate.timers.after(0, this.notified);
  }

  get #now(): number {
    return this.outbox.world.clock.mono;
  }

  #unlock(lock: "turn" | "sleeper"): void {
    if (this.outbox[lock] === this) this.outbox[lock] = null;
  }

  #endTurn<T>(statement: () => T): Promise<T> {
    return this.#call(() => {
      if (this.outbox.turn !== this) {
        this.outbox.world.model.violated("O2", "a relay worked without its turn");
      }
      this.#unlock("turn");
      return statement();
    });
  }

  /** Polls of an empty outbox take no time and never fail: they would be most of a run's timers. */
  async #call<T>(statement: () => T): Promise<T> {
    const { world: { clock, config, weather, tally }, rng, rows, sessions } = this.outbox;
    const isIdle = rows.length === 0;
    const mayBreak = (): void => {
      if (!isIdle && !weather.calm && rng.chance(BREAK_RATE * config.severity)) this.close();
      if (!sessions.has(this)) throw new Error("the outbox's connection has ended");
    };
    if (!isIdle) await pause(rng.between(1, MAX_LATENCY_MS), this.isolate.timers);
    mayBreak();
    const result = statement();
    if (this.#lease !== null) clock.cancel(this.#lease);
    this.#lease = this.outbox.turn !== this ? null : clock.after(TURN_LEASE_MS, () => {
      if (sessions.has(this)) tally.count("outbox_lease_expired");
      this.close();
    });
    mayBreak();
    return result;
  }
}

const firstLost = (retained: readonly RetainedTurn[], surviving: readonly string[]): number =>
  retained.findLastIndex(({ receipt }) => surviving.includes(receipt)) + 1;

function select(rows: readonly OutboxRow[], which: "next" | "due", now: number): Waiting[] {
  const tried = rows.filter(({ retryAt }) => retryAt !== null);
  const headOf = ({ tenant, owner }: Waiting): OutboxRow | undefined =>
    tried.find(({ event }) => owner !== null && event.tenant === tenant && event.owner === owner);
  return which === "due"
    ? tried.filter((row) => (headOf(row.event) ?? row).retryAt! <= now).map(({ event }) => event)
    : rows.filter(({ retryAt }) => retryAt === null).map(({ event }) => ({
      ...event,
      held: headOf(event) ? "t" : "f",
    }));
}
