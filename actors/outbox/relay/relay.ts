/**
 * Brings events from the outbox in an application's database to the service. `queue.ts` says how a turn works.
 *
 * - awake: one turn follows the other, for as long as there are events.
 * - asleep: there are none. The next commit with an event notifies, and wakes the relay. It sleeps with a lock, so that
 *   commits notify a relay that sleeps and no other.
 * - standing by: another relay sleeps or works, or a pooler such as PgBouncer is in between, through which nobody can
 *   be notified. It looks several times a second.
 *
 * When a connection ends it makes another one. An event may be sent again then. Its id makes that a duplicate.
 */
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { shownAddress } from "../../../lib/postgres/address.ts";
import {
  Connection,
  ConnectionEnded,
  type ConnectionPorts,
  silence,
} from "../../../lib/postgres/connection.ts";
import { type PgFault, pgFaultOf } from "../../../lib/postgres/faults.ts";
import { OUTBOX_VERSION, readOutboxVersion } from "../../../lib/postgres/outbox_version.ts";
import type { Ports } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import type { OutboxState } from "../outboxes.ts";
import { isAll, type Kept, Queue, type Refusal, type Waiting } from "./queue.ts";
import { readState } from "./state.ts";
import { splitTypeColumn } from "./type_column.ts";

export { isPassing, type Refusal, refusalThere, refusalToKeep } from "./queue.ts";
export type { OutboxState } from "../outboxes.ts";

export interface RelayDeps {
  /** `postgres://…` of the application's database. */
  url: string;
  /** The id of the service that gets the events (`Outboxes.service`). */
  service: string;
  ports: ConnectionPorts & Pick<Ports, "clock">;
  /**
   * Takes events in order, as `POST /v1/events/batch` does with `in_order`. Each is an element of `events`, as JSON.
   * Null: it is taken. @throws when the service takes nothing now. All is sent again then.
   */
  send(events: string[]): Promise<(Refusal | null)[]>;
  /** Some seconds after something changed, and at least once a minute. */
  tell(state: OutboxState): Promise<void>;
  /** @param fault of the database, if that is the cause */
  failed(what: string, error: unknown, fault?: PgFault): void;
  /** The database can be worked with. @param again it could not before */
  works(again: boolean): void;
  /** The outbox has the SQL of an earlier release, which still works. Called once for each version found. */
  outdated?(version: number): void;
}

const CHANNEL = "pylota";
/** After a failure. A server that is back is found within that time. */
const AGAIN_MS = 2 * SECOND_MS;
/** Asleep, it looks as often as that for what is to be tried again; and sooner after something was refused. */
const ASLEEP_MS = 5 * SECOND_MS, REFUSED_MS = SECOND_MS;
/** Standing by, its pauses grow from the first to the second. */
const SHORT_MS = 5, STAND_BY_MS = SECOND_MS / 4;
/** Behind a pooler, a turn holds its session for so long at most while it waits for the service. */
const HOLD_POOLED_MS = 2 * SECOND_MS;
/** A server that does not answer for so long is away. */
const SILENCE_MS = 30 * SECOND_MS;
/** With so many events in a turn there will be more, and nobody has to notify. */
const BUSY_EVENTS = 10;
const TELL_MS = 5 * SECOND_MS, TELL_ANYWAY_MS = MINUTE_MS / 2;
/** A look at everything that waits may take one part in so many of the time. */
const LOOK_SHARE = 50;

/** By a turn: no event, all there were, or some of more. `taken`: another relay has its turn, or the service takes nothing. */
type Found = "nothing" | "some" | "more" | "taken";

export class Relay {
  #stopping = false;
  #running: Promise<void> = Promise.resolve();
  #connection: Connection | null = null;
  /** Ends a pause. */
  #ring = () => {};
  /** It rang since the last turn began. */
  #rung = false;
  #busy = true;
  /** Something was refused lately. */
  #refused = false;
  /** Why the service takes nothing now. */
  #shut: string | null = null;
  #state: OutboxState;
  #toldAt = -Infinity;
  #telling: Promise<void> = Promise.resolve();
  /** When it looks next for what is to be told, and for what is to be tried again. Monotonic ms. */
  #tellAt = -Infinity;
  #dueAt = -Infinity;

  constructor(readonly d: RelayDeps) {
    const nothing = { waiting: 0, oldest_at: null, refused: { count: 0, events: [] }, fault: null };
    this.#state = { name: shownAddress(d.url), ...nothing };
  }

  /** Whether events are on their way, or it has yet to find out. */
  get busy(): boolean {
    return this.#busy;
  }

  start(): void {
    this.#running = this.#run();
  }

  /** What is being sent is finished first. */
  async stop(): Promise<void> {
    this.#stopping = true;
    this.#wake();
    await this.#running;
    await this.#telling;
  }

  async #run(): Promise<void> {
    while (!this.#stopping) {
      try {
        await this.#work();
      } catch (error) {
        this.#fail(error);
        await this.#pause(AGAIN_MS, true);
      } finally {
        this.#connection?.close();
        this.#connection = null;
      }
    }
  }

  /** Works until it is stopped. @throws what the database says */
  async #work(): Promise<void> {
    const { url, service, ports } = this.d;
    const connection = this.#connection = await Connection.open(url, ports, { notified: () => this.#wake() });
    connection.ended.then(() => this.#wake());
    await this.#soon(readOutboxVersion(connection)); // no event is taken from an outbox that is too new
    const queue = await this.#soon(Queue.over(connection, service)), { isDirect } = queue;
    if (isDirect) await this.#soon(connection.run(`listen ${CHANNEL}`));
    let asleep = false, pauseMs = SHORT_MS, isFirst = true;
    while (!this.#stopping) {
      this.#rung = false;
      const found = await this.#turn(queue);
      if (isFirst) this.d.works(this.#state.fault !== null);
      isFirst = false;
      await this.#look(connection);
      this.#busy = found !== "nothing";
      if (found === "more") {
        if (asleep) await this.#soon(queue.wake());
        asleep = false;
      } else if (asleep && found !== "taken") await this.#pause(this.#refused ? REFUSED_MS : ASLEEP_MS);
      else if (found === "nothing" && isDirect && (asleep = await this.#soon(queue.sleep()))) continue; // once more: nobody may have notified
      else if (found !== "some") {
        await this.#pause(pauseMs);
        pauseMs = Math.min(2 * pauseMs, STAND_BY_MS);
        continue;
      }
      pauseMs = SHORT_MS;
    }
  }

  async #turn(queue: Queue): Promise<Found> {
    const { clock } = this.d.ports, began = clock();
    if (began < this.#dueAt) return await this.#send(queue, "next");
    const due = await this.#send(queue, "due"), tookMs = clock() - began;
    this.#refused = due !== "nothing";
    // What is refused again and again may take half of the time.
    this.#dueAt = clock() + (this.#refused ? tookMs : Math.max(SECOND_MS, LOOK_SHARE * tookMs));
    if (due === "taken") return due;
    const next = await this.#send(queue, "next");
    return due === "nothing" || next === "taken" ? next : "more";
  }

  /** Sends what is there, as one request. */
  async #send(queue: Queue, which: "next" | "due"): Promise<Found> {
    let events = await this.#soon(queue.take(which));
    if (events === null) return "taken";
    if (events.length === 0) {
      await this.#soon(queue.leave());
      return "nothing";
    }
    const free = events.filter(({ held }) => held === "f");
    const sending = Promise.try(() => free.length === 0 ? [] : this.d.send(free.map(jsonOf)));
    const isReleased = !queue.isDirect && await this.#releaseIfSlow(queue, sending);
    let answers: (Refusal | null)[];
    try {
      answers = await sending;
    } catch (error) {
      if (this.#shut !== String(error)) this.d.failed("outbox_send_failed", error);
      this.#shut = String(error);
      if (!isReleased) await this.#soon(queue.leave());
      await this.#pause(AGAIN_MS, true);
      return "taken";
    }
    this.#shut = null;
    const refusals = new Map(free.map((event, i) => [event, answers[i]!]));
    if (isReleased) events = await this.#resume(queue, which, events);
    if (events.length === 0) return "more";
    const sent = events.filter((event) => refusals.get(event) === null);
    const kept = keptOf(events, refusals);
    this.#refused ||= kept.length > 0;
    await this.#soon(
      which === "next"
        ? queue.keep(sent, kept, events)
        // What waits for an earlier one of its owner waits already when that is tried again.
        : queue.keep(sent, kept.filter(({ refusal }) => refusal !== null), null),
    );
    this.#tellAt = Math.min(this.#tellAt, this.#toldAt + TELL_MS);
    return events.length < BUSY_EVENTS && isAll(events) ? "some" : "more";
  }

  /**
   * Ends the turn's transaction if the service is slow. Others wait for the pooled session meanwhile, and the service's
   * store may be one of them. Another relay may then send the same events, which are duplicates.
   */
  async #releaseIfSlow(queue: Queue, sending: Promise<unknown>): Promise<boolean> {
    const isSlow = await inTime(
      sending.then(() => false, () => false),
      HOLD_POOLED_MS,
      true,
      this.d.ports.timers,
    );
    if (isSlow) await this.#soon(queue.leave());
    return isSlow;
  }

  /** Takes the turn again. @returns the first of `events`, as far as they still wait unchanged. None: it has no turn. */
  async #resume(queue: Queue, which: "next" | "due", events: readonly Waiting[]): Promise<Waiting[]> {
    for (;; await this.#pause(SHORT_MS, true)) {
      const now = await this.#soon(queue.take(which));
      if (now === null && this.#stopping) return [];
      if (now === null) continue;
      const changed = events.findIndex((event, i) => JSON.stringify(event) !== JSON.stringify(now[i]));
      if (changed === 0) await this.#soon(queue.leave());
      return events.slice(0, changed === -1 ? undefined : changed);
    }
  }

  /** Tells how the outbox is doing, when it is time. */
  async #look(connection: Connection): Promise<void> {
    const { clock } = this.d.ports, began = clock();
    if (began < this.#tellAt) return;
    const state = await this.#soon(readState(connection)), version = state.sql_version!;
    if (version < OUTBOX_VERSION && version !== this.#state.sql_version) this.d.outdated?.(version);
    this.#tell({ ...this.#state, ...state, fault: null });
    this.#tellAt = clock() + Math.max(TELL_ANYWAY_MS, LOOK_SHARE * (clock() - began));
  }

  #tell(state: OutboxState): void {
    this.#state = state;
    this.#toldAt = this.d.ports.clock();
    this.#telling = this.d.tell(state).catch((error) => this.d.failed("outbox_tell_failed", error));
  }

  /** The database cannot be worked with. */
  #fail(error: unknown): void {
    if (this.#stopping) return;
    this.#tellAt = -Infinity; // it tells at once when this is over
    const fault = pgFaultOf(error), isNews = fault !== this.#state.fault;
    if (isNews) this.d.failed("outbox_failed", error, fault);
    if (isNews || this.d.ports.clock() - this.#toldAt >= TELL_ANYWAY_MS) {
      this.#tell({ ...this.#state, fault });
    }
  }

  /** @throws when the server is silent */
  async #soon<T>(work: Promise<T>): Promise<T> {
    const late = Symbol(), result = await inTime<T | symbol>(work, SILENCE_MS, late, this.d.ports.timers);
    if (result === late) throw new ConnectionEnded(true, silence(SILENCE_MS));
    return result as T;
  }

  #wake(): void {
    this.#rung = true;
    this.#ring();
  }

  /** Ends early when it rings, or rang since the last turn began. @param deaf only a stop ends it early */
  async #pause(ms: number, deaf = false): Promise<void> {
    if (this.#stopping || this.#rung && !deaf) return;
    const { promise, resolve } = Promise.withResolvers<void>(), { timers } = this.d.ports;
    const timer = timers.after(ms, resolve);
    this.#ring = () => {
      if (!deaf || this.#stopping) resolve();
    };
    await promise;
    timers.cancel(timer);
  }
}

/** As an element of `events`. Its data goes as it was written. */
const jsonOf = ({ id, tenant, owner, type, event_id, data }: Waiting): string => {
  const head = JSON.stringify({
    tenant,
    ...owner !== null && { owner },
    ...splitTypeColumn(type),
    event_id: event_id ?? id,
  });
  return `${head.slice(0, -1)},"data":${data}}`;
};

/** What stays, in order. Behind an event that was refused the later ones of its owner wait. */
function keptOf(events: readonly Waiting[], refusals: ReadonlyMap<Waiting, Refusal | null>): Kept[] {
  const kept: Kept[] = [], owners = new Set<string>();
  for (const event of events) {
    const refusal = refusals.get(event);
    if (refusal === null) continue; // the service has it
    const owner = event.owner === null ? null : JSON.stringify([event.tenant, event.owner]);
    const isFirst = owner === null || !owners.has(owner);
    kept.push({ event, refusal: isFirst && refusal !== undefined ? refusal : null });
    if (owner !== null) owners.add(owner);
  }
  return kept;
}
