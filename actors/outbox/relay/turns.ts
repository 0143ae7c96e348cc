/**
 * A relay's turns: take events under the outbox's lock, send them as one request, and record what became of each.
 *
 * The lock is a lease. While the service works, a direct session renews it, and a pooled session gives it up and takes it
 * again afterwards. So a frozen relay loses its turn, and a slow service does not.
 *
 * The receipt and the record cost several times as much as one event does. So while commits follow each other closely, a
 * turn is extended: it sends each commit's events at once, and records them all at its end.
 */
import { invariant } from "../../../lib/errors.ts";
import { MAX_SENT_EVENTS, SECOND_MS } from "../../../lib/limits.ts";
import { inTime, pause } from "../../../lib/runtime/waits.ts";
import { answered, ServiceFailure, TURN_DEADLINE_MS, TurnOverrun } from "./deadlines.ts";
import { isAll, keptOf, type Waiting } from "./events.ts";
import { reconcile, type ReconcileDeps } from "./retained/reconcile.ts";
import { WithdrawalReader } from "./retained/withdrawal_reader.ts";
import { Sending } from "./sending.ts";
import { StaleReceipt } from "./service.ts";
import { type OutboxSession, type Selection, TURN_LEASE_MS } from "./session.ts";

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
/** An extended turn ends after such a pause between commits, and at the latest at one of the two limits. */
const QUIET_MS = 100, MAX_EXTENSION_MS = SECOND_MS, MAX_EXTENDED_EVENTS = 200;
/** A look at everything that waits may take one part in so many of the time. */
export const LOOK_SHARE = 50;

/** No event, all there were, or some of more. `taken`: another relay has the turn. */
export type Found = "nothing" | "some" | "more" | "taken";

export interface TurnsDeps extends ReconcileDeps {
  stopping(): boolean;
  /** Events have left the outbox, or were refused. */
  changed(): void;
  /** Whether commits notify this relay. */
  isNotified(): boolean;
  /** Waits up to `ms` for a notification that no earlier call has returned. False: none came, or the relay stops. */
  nextCommit(ms: number): Promise<boolean>;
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
  /** A turn that begins before this time follows the last one closely, and is extended. */
  #quietAt = -Infinity;
  readonly #withdrawals = new WithdrawalReader();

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
    const hasMore = await reconcile(session, this.#withdrawals, this.d);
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
    const { service, ports: { clock, timers } } = this.d;
    const taken = await this.#soon(session.take(which));
    if (taken === null) return "taken";
    if (taken.length === 0) {
      await this.#soon(session.leave());
      return "nothing";
    }
    let events = taken.slice(0, this.#maxEvents), isReleased = false;
    let hasMore = events.length < taken.length || events.length >= BUSY_EVENTS || !isAll(events);
    const sending = new Sending(service, timers, session.lastReceipt);
    const mayExtend = which === "next" && !hasMore && clock() < this.#quietAt && this.d.isNotified() &&
      session.canExtend;
    try {
      await this.#holdDuring(session, this.#send(sending, events, mayExtend), () => isReleased = true);
      if (sending.isOpen) hasMore = await this.#extend(session, sending, events);
    } catch (error) {
      if (error instanceof ServiceFailure && !isReleased) await this.#soon(session.leave());
      throw error;
    }
    if (isReleased) {
      events = await this.#resume(session, which, events, sending.after);
      hasMore ||= events.length < taken.length;
    }
    if (events.length === 0) return "more";
    const sent = events.filter((event) => sending.refusals.get(event) === null);
    const kept = keptOf(events, sending.refusals), receipt = sending.receiptFor(sent.length);
    this.wasRefused ||= kept.length > 0;
    await this.#soon(
      which === "next"
        ? session.keep(sent, kept, events, receipt)
        // What waits for an earlier one of its owner waits already when that is tried again.
        : session.keep(sent, kept.filter(({ refusal }) => refusal !== null), null, receipt),
    );
    this.d.changed();
    if (which === "next") this.#quietAt = clock() + QUIET_MS;
    return hasMore ? "more" : "some";
  }

  /**
   * Sends the events of further commits as they come, and appends them to `events`. An event that stays ends that,
   * because it holds back its owner's later events only once the outbox has recorded it.
   * @returns whether events wait that the turn has not taken
   */
  async #extend(session: OutboxSession, sending: Sending, events: Waiting[]): Promise<boolean> {
    const { clock } = this.d.ports, until = clock() + MAX_EXTENSION_MS;
    const isAccepted = (event: Waiting): boolean => sending.refusals.get(event) === null;
    await this.#soon(session.extend());
    let part: Waiting[] | null = events;
    while (
      part.every(isAccepted) && events.length < MAX_EXTENDED_EVENTS && clock() < until &&
      await this.d.nextCommit(QUIET_MS)
    ) {
      part = await this.#soon(session.takeNew(Math.min(BUSY_EVENTS, this.#maxEvents + 1)));
      if (part === null) break;
      events.push(...part);
      await this.#holdDuring(session, this.#send(sending, part, true));
    }
    await this.#holdDuring(session, sending.close());
    return part === null;
  }

  /** Sends the events that no earlier event holds back. */
  async #send(sending: Sending, events: readonly Waiting[], mayContinue: boolean): Promise<void> {
    const { clock } = this.d.ports, began = clock(), free = events.filter(({ held }) => held === "f");
    if (free.length === 0) return;
    try {
      await sending.send(free, mayContinue);
    } catch (error) {
      if (error instanceof TurnOverrun) this.#maxEvents = Math.ceil(free.length / 4);
      throw error;
    }
    if (clock() - began < TURN_DEADLINE_MS / 3) {
      this.#maxEvents = Math.min(2 * this.#maxEvents, MAX_SENT_EVENTS);
    }
  }

  /**
   * Holds the turn while the service works. A pooled session is released if that takes long: others wait for it, and the
   * service's store may be one of them. Another relay may then send the same events, which are duplicates.
   */
  async #holdDuring(session: OutboxSession, sending: Promise<void>, onRelease?: () => void): Promise<void> {
    const settled = sending.then(() => true, () => true);
    while (!await inTime(settled, RENEW_MS, false, this.d.ports.timers)) {
      await this.#soon(session.isDirect ? session.renew() : session.leave());
      if (session.isDirect) continue;
      onRelease?.();
      break;
    }
    await sending;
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
