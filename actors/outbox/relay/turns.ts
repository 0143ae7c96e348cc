/**
 * A relay's turns: take events under the outbox's lock, send them as one request, and record what became of each.
 *
 * The lock is a lease. While the service works, a direct session renews it, and a pooled session gives it up and takes it
 * again afterwards. So a frozen relay loses its turn, and a slow service does not.
 */
import { invariant } from "../../../lib/errors.ts";
import { MAX_SENT_EVENTS, SECOND_MS } from "../../../lib/limits.ts";
import { inTime, pause } from "../../../lib/runtime/waits.ts";
import { answered, callService, ServiceFailure, TURN_DEADLINE_MS, TurnOverrun } from "./deadlines.ts";
import { isAll, jsonOf, keptOf, type Refusal, type Waiting } from "./events.ts";
import { reconcile, type ReconcileDeps } from "./retained/reconcile.ts";
import { StaleReceipt } from "./service.ts";
import { type OutboxSession, type Receipt, type Selection, TURN_LEASE_MS } from "./session.ts";

/** A turn renews its lease so often. Behind a pooler, it holds its session for no longer than this. */
const RENEW_MS = 2 * SECOND_MS;
invariant(4 * RENEW_MS < TURN_LEASE_MS, "a busy relay keeps its lease");
/** While events are retained, the service is asked so often whether its store still has them. */
const RECONCILE_MS = 4 * SECOND_MS;
/** A relay that gets no turn looks so often whether the holder is frozen. */
const EVICT_EVERY_MS = SECOND_MS;
/** Pauses before a released turn is taken again. */
const FIRST_RESUME_MS = 5, MAX_RESUME_MS = 100;
/** With so many events in a turn there will be more, and nobody has to notify. */
const BUSY_EVENTS = 10;
/** A look at everything that waits may take one part in so many of the time. */
export const LOOK_SHARE = 50;

/** No event, all there were, or some of more. `taken`: another relay has the turn. */
export type Found = "nothing" | "some" | "more" | "taken";

export interface TurnsDeps extends ReconcileDeps {
  stopping(): boolean;
  /** Events have left the outbox, or were refused. */
  changed(): void;
}

interface Sent {
  refusals: (Refusal | null)[];
  receipt: Receipt | undefined;
}

export class Turns {
  /** Whether an event was refused lately. */
  wasRefused = false;
  /** Shrinks after an overrun, so that a slow service still makes progress, and grows with each quick response. */
  #maxEvents: number = MAX_SENT_EVENTS;
  /** When each periodic step is next due, in monotonic ms. */
  #dueAt = -Infinity;
  #reconcileAt = -Infinity;
  #evictAt = -Infinity;

  constructor(readonly d: TurnsDeps) {}

  /** Takes the turns that are due. @throws ServiceFailure with no turn open, or what the database says */
  async run(session: OutboxSession): Promise<Found> {
    const { clock } = this.d.ports;
    let found: Found;
    try {
      found = await this.#sendDueAndNext(session);
    } catch (error) {
      if (!(error instanceof ServiceFailure && error.cause instanceof StaleReceipt)) throw error;
      return await this.#reconcile(session) ? "more" : "taken";
    }
    if (found !== "taken") {
      this.#evictAt = clock() + EVICT_EVERY_MS;
      return clock() >= this.#reconcileAt && await this.#reconcile(session) ? "more" : found;
    }
    if (clock() >= this.#evictAt && session.evictFrozen) {
      this.#evictAt = clock() + EVICT_EVERY_MS;
      await this.#soon(session.evictFrozen());
    }
    return found;
  }

  /** @returns whether there is more to do at once */
  async #reconcile(session: OutboxSession): Promise<boolean> {
    if (this.d.stopping()) return false;
    const hasMore = await reconcile(session, this.d);
    if (hasMore) this.#dueAt = -Infinity;
    else this.#reconcileAt = this.d.ports.clock() + RECONCILE_MS;
    return hasMore;
  }

  async #sendDueAndNext(session: OutboxSession): Promise<Found> {
    const { clock } = this.d.ports, began = clock();
    if (began < this.#dueAt) return await this.#turn(session, "next");
    const due = await this.#turn(session, "due"), tookMs = clock() - began;
    this.wasRefused = due !== "nothing";
    // What is refused again and again may take half of the time.
    this.#dueAt = clock() + (this.wasRefused ? tookMs : Math.max(SECOND_MS, LOOK_SHARE * tookMs));
    if (due === "taken") return due;
    const next = await this.#turn(session, "next");
    return due === "nothing" || next === "taken" ? next : "more";
  }

  async #turn(session: OutboxSession, which: Selection): Promise<Found> {
    const taken = await this.#soon(session.take(which));
    if (taken === null) return "taken";
    if (taken.length === 0) {
      await this.#soon(session.leave());
      return "nothing";
    }
    let events = taken.slice(0, this.#maxEvents);
    const free = events.filter(({ held }) => held === "f"), after = session.lastReceipt;
    const sending = this.#send(free, after), isReleased = await this.#holdDuring(session, sending);
    const { refusals: results, receipt } = await sending.catch(async (error) => {
      if (!isReleased) await this.#soon(session.leave());
      throw error;
    });
    if (isReleased) events = await this.#resume(session, which, events, after);
    if (events.length === 0) return "more";
    const refusals = new Map(free.map((event, i) => [event, results[i]!]));
    const sent = events.filter((event) => refusals.get(event) === null), kept = keptOf(events, refusals);
    const ofSent = receipt &&
      {
        id: receipt.id,
        tenants: receipt.tenants.filter((_, i) => results[i] === null).slice(0, sent.length),
      };
    this.wasRefused ||= kept.length > 0;
    await this.#soon(
      which === "next"
        ? session.keep(sent, kept, events, ofSent)
        // What waits for an earlier one of its owner waits already when that is tried again.
        : session.keep(sent, kept.filter(({ refusal }) => refusal !== null), null, ofSent),
    );
    this.d.changed();
    return events.length === taken.length && events.length < BUSY_EVENTS && isAll(events) ? "some" : "more";
  }

  async #send(events: readonly Waiting[], after: string | null): Promise<Sent> {
    const sent: Sent = { refusals: [], receipt: undefined };
    if (events.length === 0) return sent;
    const { service, ports: { timers, clock } } = this.d, began = clock();
    const issued = (receipt: Receipt): void => void (sent.receipt = receipt);
    // A relay that cannot check a receipt could never get past a stale one.
    const request = service.check && { after, issued };
    const emittedAt = events.map(({ emitted_at }) => Number(emitted_at));
    try {
      sent.refusals = await callService(() => service.send(events.map(jsonOf), request, emittedAt), timers);
    } catch (error) {
      if (error instanceof TurnOverrun) this.#maxEvents = Math.ceil(events.length / 4);
      throw error;
    }
    if (clock() - began < TURN_DEADLINE_MS / 3) {
      this.#maxEvents = Math.min(2 * this.#maxEvents, MAX_SENT_EVENTS);
    }
    return sent;
  }

  /**
   * Holds the turn while the service works. A pooled session is released if that takes long: others wait for it, and the
   * service's store may be one of them. Another relay may then send the same events, which are duplicates.
   * @returns whether the turn was released
   */
  async #holdDuring(session: OutboxSession, sending: Promise<unknown>): Promise<boolean> {
    const settled = sending.then(() => true, () => true);
    while (!await inTime(settled, RENEW_MS, false, this.d.ports.timers)) {
      await this.#soon(session.isDirect ? session.renew() : session.leave());
      if (!session.isDirect) return true;
    }
    return false;
  }

  /** Takes the turn again. @returns the first of `events`, as far as they still wait unchanged. None: it has no turn. */
  async #resume(
    session: OutboxSession,
    which: Selection,
    events: readonly Waiting[],
    after: string | null,
  ): Promise<Waiting[]> {
    const { clock, timers } = this.d.ports, until = clock() + TURN_LEASE_MS;
    for (let pauseMs = FIRST_RESUME_MS;; pauseMs = Math.min(2 * pauseMs, MAX_RESUME_MS)) {
      const now = await this.#soon(session.take(which));
      if (now !== null) {
        const changed = session.lastReceipt !== after
          ? 0
          : events.findIndex((event, i) => JSON.stringify(event) !== JSON.stringify(now[i]));
        if (changed === 0) await this.#soon(session.leave());
        return events.slice(0, changed === -1 ? undefined : changed);
      }
      if (this.d.stopping() || clock() >= until) return [];
      await pause(pauseMs, timers);
    }
  }

  #soon<T>(work: Promise<T>): Promise<T> {
    return answered(work, this.d.ports.timers);
  }
}
