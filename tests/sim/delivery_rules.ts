/**
 * Rules of deliveries.
 *
 * - J1, T1: once an event has committed, some row answers for each endpoint that matched, until its delivery
 *   has ended. A disabled endpoint has a row that says what it missed.
 * - D1: each attempt has one row. Attempts come in order, on time and within their run.
 */
import { type EndpointId, type EventKey, firstAttemptId } from "../../lib/ids.ts";
import type { AttemptRow, DeliveryState } from "../../lib/store/rows/attempts.ts";
import { type Changes, type Facts, FAMILY } from "./facts.ts";
import { type EventRecord, matchedThroughout } from "./history.ts";
import { deliveryName, JobIndex } from "./job_index.ts";
import { matches, receives } from "./match.ts";

export class DeliveryRules {
  /** Deliveries that some row must answer for until they have ended (J1). */
  readonly owed = new Set<string>();

  /** @param charged called for each new attempt row, to check that an answer is behind it */
  constructor(readonly facts: Facts, readonly charged: (delivery: string, row: AttemptRow) => void) {}

  landed(
    changes: Changes,
    created: readonly EventRecord[],
    gone: Iterable<string>,
    touched: Set<string>,
  ): void {
    const withState = new Set<string>();
    for (const { key, after } of changes) {
      if (key[0] === FAMILY.missed) {
        this.#missed(deliveryName(key[1] as string, key[2] as string), after, touched);
      }
      if (key[0] !== FAMILY.deliveryState || after === null) continue;
      const name = deliveryName(key[1] as string, key[2] as string);
      this.#state(name, after as DeliveryState, changes);
      for (const id of (after as DeliveryState).ids) withState.add(`${name} ${id}`);
      touched.add(name);
    }
    for (const { key, after } of changes) {
      if (key[0] !== FAMILY.attempt || after === null) continue;
      const name = deliveryName(key[1] as string, (after as AttemptRow).event);
      if (key[2] !== (after as AttemptRow).id) {
        this.facts.violated("D1", `${name} has an attempt under ${key[2] as string}`);
      }
      // A state row names the attempt. One that none names is alone, even beside the state row of a replay.
      if (withState.has(`${name} ${(after as AttemptRow).id}`)) continue;
      this.#alone(name, after as AttemptRow);
      touched.add(name);
    }
    for (const event of created) this.#mustFanOut(event);
    for (const event of gone) this.#fannedOut(event, touched);
    for (const delivery of touched) this.#mustBeAnswered(delivery);
  }

  /**
   * Applies the changes of job rows. @returns the events that left a Fanout job, and the deliveries that
   * changed.
   */
  moved(changes: Changes): { gone: Set<string>; touched: Set<string> } {
    const gone = new Set<string>(), touched = new Set<string>();
    for (const { key, before, after } of changes) {
      if (!JobIndex.holds(key)) continue;
      if (before === null && after === null) {
        this.facts.violated("J2", `${key.join(" ")} was taken away twice`);
      }
      const change = this.facts.jobs.change(key, before, after);
      for (const event of change.gone.events) gone.add(event);
      for (const { delivery } of [...change.gone.items, ...change.come.items]) touched.add(delivery);
    }
    return { gone, touched };
  }

  /** J1 begins here: an event's commit holds a Fanout job for it. */
  #mustFanOut(event: EventRecord): void {
    if ((this.facts.jobs.fanouts.get(event.key) ?? 0) > 0) return;
    this.facts.violated("J1", `event ${event.id} was committed without a Fanout job`);
  }

  /** An event's last Fanout job ended. Now a delivery is owed to every endpoint that surely matched. */
  #fannedOut(key: string, touched: Set<string>): void {
    if ((this.facts.jobs.fanouts.get(key) ?? 0) > 0) return;
    const event = this.facts.events.get(key);
    if (event === undefined) return;
    for (const [id, endpoint] of this.facts.endpoints) {
      if (!matchedThroughout(event, endpoint, this.facts.d.mono())) continue;
      const name = deliveryName(id, key);
      this.owed.add(name);
      touched.add(name);
    }
  }

  #mustBeAnswered(delivery: string): void {
    this.owed.add(delivery);
    if (!this.answered(delivery)) this.facts.violated("J1", `no row answers for ${delivery}`);
  }

  #missed(delivery: string, after: unknown, touched: Set<string>): void {
    if (after !== null && !this.facts.missed.has(delivery)) this.facts.d.tally.count("missed");
    if (after === null) this.facts.missed.delete(delivery);
    else this.facts.missed.add(delivery);
    this.facts.d.trace(`${after === null ? "no more " : ""}missed ${delivery}`);
    touched.add(delivery);
  }

  /** Whether the delivery has ended or was missed, or some row will go on with it. */
  answered(delivery: string): boolean {
    if (this.settled(delivery) || this.facts.missed.has(delivery)) return true;
    const [, event] = delivery.split(" ") as [string, string];
    const row = this.facts.states.get(delivery);
    const attempt = row?.attempt ?? 0, first = row?.first ?? 1;
    if (attempt === 0 && (this.facts.jobs.fanouts.get(event) ?? 0) > 0) return true;
    for (const { item } of this.facts.jobs.items.get(delivery)?.values() ?? []) {
      if (item.attempt > attempt && item.first >= first) return true;
    }
    return false;
  }

  settled(delivery: string): boolean {
    const [endpoint, event] = delivery.split(" ") as [string, string];
    const row = this.facts.states.get(delivery);
    if (row !== undefined && isTerminal(row)) return true;
    // A test has one attempt, whatever its result.
    if (row !== undefined && this.facts.events.get(event)?.type === "webhook.test") return true;
    return this.facts.deleted(endpoint);
  }

  /**
   * An attempt without a state row. Only a first attempt that succeeded may be alone, under the id that
   * endpoint and event tell. It is then the state itself.
   */
  #alone(name: string, row: AttemptRow): void {
    const [endpoint, event] = name.split(" ") as [EndpointId, EventKey];
    const before = this.facts.states.get(name) ?? null;
    const { id, attempt, first_attempt: first, status } = row;
    if (attempt !== 1 || first !== 1 || status !== "succeeded" || id !== firstAttemptId(endpoint, event)) {
      this.facts.violated("D1", `attempt ${attempt} of ${name} ${status} and its delivery was not told`);
    }
    if (before !== null && before.attempt > 0) {
      this.facts.violated("D1", `the first attempt of ${name} came after attempt ${before.attempt}`);
    }
    if (before === null) this.#chosen(endpoint, event);
    const after: DeliveryState = { status, attempt, first, succeeded: true, dead: false, ids: [id] };
    this.facts.states.set(name, after);
    this.#attempt(name, before, after, row);
    this.facts.d.tally.count(before === null ? "recorded_alone" : "recorded_under_a_replay");
  }

  #state(name: string, after: DeliveryState, changes: Changes): void {
    const before = this.facts.states.get(name) ?? null;
    this.facts.states.set(name, after);
    if (before !== null && after.attempt < before.attempt) {
      this.facts.violated("D1", `${name} went back to attempt ${after.attempt}`);
    }
    if (before !== null && after.first < before.first) {
      this.facts.violated("D1", `${name} went back to an older run`);
    }
    const [endpoint, event] = name.split(" ") as [string, string];
    if (before === null && after.attempt > 0) this.#chosen(endpoint, event);
    for (const { key, after: row } of changes) {
      if (key[0] !== FAMILY.attempt || key[1] !== endpoint || row === null) continue;
      if (after.ids.includes((row as AttemptRow).id)) this.#attempt(name, before, after, row as AttemptRow);
    }
    if (before !== null && (before.succeeded && !after.succeeded || before.dead && !after.dead)) {
      this.facts.violated("D1", `${name} forgot what an attempt came to`);
    }
    if (before !== null && before.ids.some((id, i) => after.ids[i] !== id)) {
      this.facts.violated("D1", `${name} lists other attempts than it did`);
    }
    if (after.ids.length !== after.attempt) {
      this.facts.violated("D1", `${name} lists ${after.ids.length} attempts of ${after.attempt}`);
    }
    if (
      after.attempt === (before?.attempt ?? 0) && after.attempt > 0 && before !== null &&
      after.first > before.first
    ) {
      this.facts.d.tally.count("replay_after_attempts");
    }
  }

  /**
   * Fan-out chose this delivery, as no replay opened it. So its endpoint received such events at some moment
   * since the commit was asked for.
   */
  #chosen(endpoint: string, key: string): void {
    const event = this.facts.events.get(key), history = this.facts.endpoints.get(endpoint);
    if (event === undefined || history === undefined || event.type === "webhook.test") return;
    if (history.now.created_at > event.at) {
      this.facts.violated("S1", `${endpoint} is younger than ${event.id}`);
    }
    if (
      !history.during(event.asked - (this.facts.d.mono() - this.facts.staleSince()), this.facts.d.mono())
        .map((row) => event.erased ? { ...row, filter: null } : row) // without a payload no filter can say no
        // In a line an event waits while its endpoint is disabled.
        .some((row) => (row.ordering ? matches : receives)(event, row))
    ) {
      this.facts.violated("S1", `${endpoint} was chosen for ${event.id} and never matched it`);
    }
  }

  #attempt(name: string, before: DeliveryState | null, state: DeliveryState, row: AttemptRow): void {
    const numbered = `${name} ${row.attempt}`;
    if (this.facts.attempts.has(numbered)) {
      this.facts.violated("D1", `attempt ${row.attempt} of ${name} is on record twice`);
    }
    if (state.attempt !== row.attempt || state.ids.at(-1) !== row.id) {
      this.facts.violated("D1", `the state of ${name} does not end with attempt ${row.attempt}`);
    }
    const previous = this.facts.attempts.get(`${name} ${row.attempt - 1}`);
    if (row.attempt > 1 && previous === undefined) {
      this.facts.violated("D1", `${numbered} has no attempt before it`);
    }
    if (previous !== undefined && previous.first_attempt === row.first_attempt) {
      if (before !== null && isTerminal(before)) {
        this.facts.violated("retries", `${numbered} came after the end of its run`);
      }
      const early = row.created_at + this.facts.d.discord() < (previous.next_attempt_at ?? 0);
      const event = this.facts.events.get(row.event);
      const deleted = event?.erased || this.facts.deletions.has(event?.owner ?? "");
      const unsent = row.error === "event_unavailable" || row.error === "endpoint_disabled";
      if (early && row.error === "cancelled") this.facts.d.tally.count("cancelled_early");
      else if (early && deleted && unsent) this.facts.d.tally.count("ended_early");
      else if (early && !row.early) { // `catch_up_rules.ts` checks those
        this.facts.violated("retries", `${numbered} came too early`);
      }
    }
    this.facts.attempts.set(numbered, row);
    this.facts.d.trace(`attempt ${numbered} ${row.status} ${row.error ?? ""}`);
    this.facts.d.tally.count(`attempt_${row.status}`);
    if (row.error !== null) this.facts.d.tally.count(`error_${row.error}`);
    this.charged(name, row);
  }
}

export const isTerminal = (row: DeliveryState): boolean =>
  row.attempt >= row.first &&
  (row.status === "succeeded" || row.status === "dead" || row.status === "skipped");
