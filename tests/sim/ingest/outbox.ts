/**
 * The outbox in an application's database. It never loses a row, whatever happens to the service's store. So every
 * emitted event must be in that store at the end, once, and in its owner's order, unless it was withdrawn.
 */
import type { Waiting } from "../../../actors/outbox/relay/events.ts";
import type { OutboxSession } from "../../../actors/outbox/relay/session.ts";
import type { Isolate } from "../isolate.ts";
import type { Rng } from "../rng.ts";
import type { World } from "../world.ts";
import { SimSession } from "./outbox_session.ts";
import { type Append, contentOf, type Destination, INGESTED_TYPE } from "./producers.ts";

export interface OutboxRow {
  event: Waiting;
  /** When it is tried again, monotonic ms. Null: nobody has tried it. Only an owner's first row decides. */
  retryAt: number | null;
}

export interface RetainedTurn {
  receipt: string;
  /** Monotonic ms. */
  at: number;
  events: { event: Waiting; tenant: string }[];
}

export class SimOutbox {
  rows: OutboxRow[] = [];
  retained: RetainedTurn[] = [];
  /** The numbers of events whose copies were removed after a cancellation or an erasure. */
  readonly withdrawn = new Set<number>();
  readonly sessions = new Set<SimSession>();
  /** The holders of the two locks. */
  turn: SimSession | null = null;
  sleeper: SimSession | null = null;
  /** Whose relay last took an event out. */
  lastRelay: Isolate | null = null;
  /** No pooler stands before the database. */
  readonly isDirect: boolean;
  /** The numbers of all emitted events, in order. */
  readonly #emitted: number[] = [];

  constructor(readonly world: World, readonly rng: Rng) {
    this.isDirect = rng.chance(0.7);
  }

  /** One transaction of the application. */
  emit(destinations: readonly Destination[]): Append[] {
    const appends = destinations.map(({ tenant, owner = null }) => {
      const append = this.world.producers.expect(), n = append.numbers[0]!, { data, channels } = contentOf(n);
      append.state = "acknowledged";
      this.#emitted.push(n);
      const event: Waiting = {
        ...{ id: `emitted-${n}`, tenant, owner, event_id: null, data: JSON.stringify(data) },
        type: channels ? `${INGESTED_TYPE} channels:${channels}` : INGESTED_TYPE,
        emitted_at: `${Math.floor(this.world.model.d.now())}`,
        ...{ batch: `${n}`, place: "1", position: `${n}`, held: "f", upto: "0" },
      };
      this.rows.push({ event, retryAt: null });
      this.world.trace(`emit ${n} of ${tenant} ${owner}`);
      return append;
    });
    this.world.tally.count("emitted", appends.length);
    if (this.sleeper !== null) { for (const session of this.sessions) session.notify(); }
    return appends;
  }

  open(isolate: Isolate, notified: () => void): Promise<OutboxSession> {
    const session = new SimSession(this, isolate, notified);
    this.sessions.add(session);
    return Promise.resolve(session);
  }

  /** The isolate's process has ended. */
  disconnect(isolate: Isolate): void {
    for (const session of this.sessions) if (session.isolate === isolate) session.close();
  }

  /** The numbers of emitted events that the store lacks. */
  missing(): number[] {
    const stored = new Set(this.world.model.events.values().map(({ n }) => n));
    return this.#emitted.filter((n) => !stored.has(n) && !this.withdrawn.has(n));
  }

  /** O4: an emitted event has one id, however often the store loses it, and no other event has had that id. */
  checkIds(): void {
    const { model, tally } = this.world,
      emitted = new Set(this.#emitted),
      ids = new Map<number, string>();
    for (const { n, id, earlier } of model.eventsById.values()) {
      if (!emitted.has(n!)) continue;
      if (ids.has(n!)) model.violated("O4", `emitted event ${n} was ${ids.get(n!)} and came again as ${id}`);
      ids.set(n!, id);
      if (earlier === undefined) continue;
      if (earlier.n !== n) model.violated("O4", `${id} is two events`);
      tally.count("emitted_id_kept");
    }
  }

  /** O2: an owner's emitted events have their sequences in the order of the application's commits. */
  checkOrder(): void {
    const { model } = this.world, emitted = new Set(this.#emitted), last = new Map<string, number>();
    for (const { n, tenant, owner, seq } of model.events.values()) {
      if (seq === null || !emitted.has(n!)) continue;
      const name = `${tenant} ${owner}`, before = last.get(name) ?? -1;
      if (before > n!) model.violated("O2", `emitted event ${before} of ${name} overtook ${n}`);
      last.set(name, n!);
    }
  }
}
