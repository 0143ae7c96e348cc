/**
 * Brings events from the outbox in an application's database to the service. `turns.ts` says how a turn works.
 *
 * - awake: one turn follows the other, for as long as there are events.
 * - asleep: there are none. The next commit with an event notifies, and wakes the relay. It sleeps with a lock, so that
 *   commits notify a relay that sleeps and no other.
 * - standing by: another relay sleeps or works, or a pooler such as PgBouncer is in between, through which nobody can
 *   be notified. It looks several times a second.
 *
 * It ends its session when that keeps somebody from dropping the database. When a connection ends it makes another one.
 * An event may be sent again then. Its id makes that a duplicate.
 */
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { shownAddress } from "../../../lib/postgres/address.ts";
import { type PgFault, pgFaultOf } from "../../../lib/postgres/faults.ts";
import { OUTBOX_VERSION } from "../../../lib/postgres/outbox_version.ts";
import type { Activity, Operation } from "../../../lib/runtime/background/activity.ts";
import { backoffMs } from "../../../lib/runtime/waits.ts";
import type { OutboxState } from "./outboxes.ts";
import { type ConnectDeps, postgresOutbox } from "./connect.ts";
import type { RelayService } from "./service.ts";
import type { OpenOutbox, OutboxSession } from "./session.ts";
import { UNREAD } from "./state.ts";
import { type Found, LOOK_SHARE, Turns } from "./turns.ts";
import { answered, ServiceFailure, TURN_DEADLINE_MS, TurnOverrun } from "./deadlines.ts";

export { isPassing, type Refusal } from "./events.ts";
export type { OutboxState } from "./outboxes.ts";

export interface RelayDeps extends RelayService, ConnectDeps {
  /** By default the relay connects to the PostgreSQL at `url`. */
  open?: OpenOutbox;
  /** Where the relay reports its progress. */
  activity?: Pick<Activity, "begin">;
  /** Some seconds after something changed, and at least once a minute. */
  tell(state: OutboxState): Promise<void>;
  /** @param fault of the database, if that is the cause */
  failed(what: string, error: unknown, fault?: PgFault): void;
  /** The database can be worked with. @param again it could not before */
  works(again: boolean): void;
  /** The outbox has the SQL of the previous release, which still works. Called once for each version found. */
  outdated?(version: number): void;
  /** The store has lost so many relayed events, which are now sent again. */
  requeued?(count: number): void;
}

/** The pause after a failure doubles from the first to the second. A server that is back is found within that time. */
const FIRST_RETRY_MS = SECOND_MS, MAX_RETRY_MS = 4 * SECOND_MS;
/** Asleep, it looks as often as that for what is to be tried again; and sooner after something was refused. */
const ASLEEP_MS = 5 * SECOND_MS, REFUSED_MS = SECOND_MS;
/** Standing by, its pauses grow from the first to the second. */
const SHORT_MS = 5, STAND_BY_MS = SECOND_MS / 4;
/** PostgreSQL waits 5 s for other sessions to leave a database that is to be dropped. The relay looks sooner. */
const IN_THE_WAY_MS = 2 * SECOND_MS;
const TELL_MS = 5 * SECOND_MS, TELL_ANYWAY_MS = MINUTE_MS / 2;

/** Ends a session without a fault. */
class InTheWay extends Error {}

export class Relay {
  #stopping = false;
  #running: Promise<void> = Promise.resolve();
  readonly #open: OpenOutbox;
  readonly #turns: Turns;
  #failuresInARow = 0;
  /** Open from the start of a turn until one succeeds, so a relay whose turns hang or keep failing shows as stuck. */
  #operation: Operation | undefined;
  /** Ends a pause. */
  #ring = () => {};
  /** It rang since the last turn began. */
  #rung = false;
  /** Its session holds the lock that makes commits notify. */
  #asleep = false;
  #busy = true;
  /** Why the service takes nothing now. */
  #shut: ServiceFailure | null = null;
  #shutAt = -Infinity;
  #state: OutboxState;
  #toldAt = -Infinity;
  #telling: Promise<void> = Promise.resolve();
  /** When it looks next for what is to be told. Monotonic ms. */
  #tellAt = -Infinity;
  /** When it may next look whether its session is in the way. Monotonic ms. */
  #inTheWayAt = -Infinity;

  constructor(readonly d: RelayDeps) {
    this.#state = { name: shownAddress(d.url), ...UNREAD, fault: null };
    this.#open = d.open ?? postgresOutbox(d);
    this.#turns = new Turns({
      service: d,
      ports: d.ports,
      stopping: () => this.#stopping,
      changed: () => {
        this.#operation?.progress();
        this.#tellAt = Math.min(this.#tellAt, this.#toldAt + TELL_MS);
      },
      requeued: (count) => d.requeued?.(count),
      isNotified: () => this.#asleep,
      nextCommit: (ms) => this.#nextCommit(ms),
    });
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
        const queue = await this.#open(() => this.#wake());
        await this.#work(queue).finally(() => {
          queue.close();
          this.#endOperation("failed");
        });
      } catch (error) {
        if (error instanceof InTheWay) continue;
        this.#fail(error);
        await this.#pause(this.#nextBackoffMs(), true);
      }
    }
  }

  /** Works until it is stopped. @throws what the database says */
  async #work(queue: OutboxSession): Promise<void> {
    const { isDirect } = queue;
    let pauseMs = SHORT_MS, isFirst = true;
    this.#asleep = false;
    while (!this.#stopping) {
      this.#rung = false;
      const found = await this.#turn(queue);
      if (isFirst) this.d.works(this.#state.fault !== null);
      isFirst = false;
      await this.#look(queue);
      this.#busy = found !== "nothing";
      if (found === "failed") {
        await this.#rest(queue, this.#nextBackoffMs(), true);
        continue;
      }
      if (this.#shut === null) this.#failuresInARow = 0;
      if (found === "more") {
        if (this.#asleep) await this.#soon(queue.wake());
        this.#asleep = false;
      } else if (this.#asleep && found !== "taken") {
        await this.#rest(queue, this.#turns.wasRefused ? REFUSED_MS : ASLEEP_MS);
      } else if (found === "nothing" && isDirect && (this.#asleep = await this.#soon(queue.sleep()))) {
        continue; // once more: nobody may have notified
      } else if (found !== "some") {
        await this.#rest(queue, pauseMs);
        pauseMs = Math.min(2 * pauseMs, STAND_BY_MS);
        continue;
      }
      pauseMs = SHORT_MS;
    }
  }

  /** Reports a failure of the service once, and an overrun also in the outbox's state. */
  async #turn(queue: OutboxSession): Promise<Found | "failed"> {
    const before = this.#shut;
    this.#operation ??= this.d.activity?.begin();
    try {
      const found = await this.#turns.run(queue);
      // A relay that has stood by for long knows nothing of the service any more.
      if (found !== "taken" || this.d.ports.clock() - this.#shutAt > 2 * TURN_DEADLINE_MS) this.#shut = null;
      if (this.#shut === null) this.#endOperation("succeeded");
      return found;
    } catch (error) {
      if (!(error instanceof ServiceFailure)) throw error;
      this.#shut = error;
      this.#shutAt = this.d.ports.clock();
      if (error instanceof TurnOverrun) this.d.failed("outbox_turn_overrun", error);
      else if (error.message !== before?.message) this.d.failed("outbox_send_failed", error.cause);
      return "failed";
    } finally {
      if (before instanceof TurnOverrun !== this.#shut instanceof TurnOverrun) this.#tellAt = -Infinity;
    }
  }

  #endOperation(result: "succeeded" | "failed"): void {
    this.#operation?.end(result);
    this.#operation = undefined;
  }

  #nextBackoffMs(): number {
    return backoffMs(++this.#failuresInARow, FIRST_RETRY_MS, MAX_RETRY_MS);
  }

  /** `#pause` with an open session. @throws InTheWay */
  async #rest(queue: OutboxSession, ms: number, deaf = false): Promise<void> {
    const { clock } = this.d.ports;
    for (let left = ms; left > 0 && !this.#stopping && (deaf || !this.#rung); left -= IN_THE_WAY_MS) {
      if (queue.isInTheWay && clock() >= this.#inTheWayAt) {
        this.#inTheWayAt = clock() + IN_THE_WAY_MS / 2;
        if (await this.#soon(queue.isInTheWay())) throw new InTheWay();
      }
      await this.#pause(Math.min(left, IN_THE_WAY_MS), deaf);
    }
  }

  /** Tells how the outbox is doing, when it is time. */
  async #look(queue: OutboxSession): Promise<void> {
    const { clock } = this.d.ports, began = clock();
    if (began < this.#tellAt) return;
    const state = await this.#soon(queue.state()), version = state.sql_version!;
    if (version < OUTBOX_VERSION && version !== this.#state.sql_version) this.d.outdated?.(version);
    this.#tell({
      ...this.#state,
      ...state,
      fault: this.#shut instanceof TurnOverrun ? "turn_overrun" : null,
    });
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

  #soon<T>(work: Promise<T>): Promise<T> {
    return answered(work, this.d.ports.timers);
  }

  async #nextCommit(ms: number): Promise<boolean> {
    await this.#pause(ms);
    if (this.#stopping || !this.#rung) return false;
    this.#rung = false;
    return true;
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
    await (this.#operation?.waitFor(promise) ?? promise);
    timers.cancel(timer);
  }
}
