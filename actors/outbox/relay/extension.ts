/**
 * Extends a turn beyond its transaction, so that it can wait for notifications and take further commits with one
 * statement each. The session holds the turn's lock meanwhile, and `idle_session_timeout` is its lease.
 */
import type { Connection, Values } from "../../../lib/postgres/connection.ts";
import type { SessionClaim } from "./claim/session_claim.ts";
import { isAll, type Waiting } from "./events.ts";
import { TURN_LEASE_MS } from "./session.ts";
import {
  arrayOf,
  BEGIN,
  byStamps,
  CLAIM,
  EMITTED_AT,
  HELD,
  LOCKS,
  TURN,
  type TurnRow,
} from "./statements.ts";
import { UnseenPositions } from "./unseen_positions.ts";

/** PostgreSQL 13 lacks the setting. */
const HAS_LEASE = "select where current_setting('idle_session_timeout', true) is not null";
const START =
  `select pg_advisory_lock(${LOCKS}, ${TURN}); set idle_session_timeout = ${TURN_LEASE_MS}; commit`;
/** A rollback would undo the setting, so this runs outside the turn's transactions. */
const END_LEASE = "set idle_session_timeout = 0";
const UNLOCK = `select pg_advisory_unlock(${LOCKS}, ${TURN})`;

/** Without a transaction no lock protects the tables, so this shows whether they were replaced. */
const IDENTITY = `concat_ws(' ', pg_relation_filenode('pylota.commits'), ${CLAIM})`;

/** At most $3 events of the commits at the positions $1 and above $2, in no order. `NEXT` explains its subqueries. */
const NEW_EVENTS = byStamps((stamp) =>
  `select e.id::text, e.tenant, e.owner, e.type, e.data::text, e.event_id, e.batch, e.place, c.position,
      e.size, ${EMITTED_AT}, ${HELD}::int, ${stamp}, ${IDENTITY}
    from (
      select position, batch from pylota.commits where position = any($1::bigint[])
      union all (select position, batch from pylota.commits where position > $2 order by position offset 0)
    ) c cross join lateral (select * from pylota.outbox where batch = c.batch and position is null offset 0) e
    limit $3::int`
);

/** @param row of `NEW_EVENTS` @returns the event, with its own size as `upto` */
function eventOf(row: Values): Waiting {
  const [id, tenant, owner, type, data, event_id, batch, place, position, upto, emitted_at, held, stamp] = row
    .map(
      (value) => value === null ? null : String(value),
    );
  const event = { id, tenant, owner, type, data, event_id, batch, place, position, upto, emitted_at, stamp };
  return { ...event, held: held === "1" ? "t" : "f" } as Waiting;
}

const inCommitOrder = (a: Waiting, b: Waiting): number =>
  Number(a.position) - Number(b.position) || Number(a.place) - Number(b.place);

export class TurnExtension {
  isActive = false;
  #unseen = new UnseenPositions();
  /** Of the outbox when the turn began. */
  #identity = "";

  private constructor(readonly connection: Connection, readonly claim: SessionClaim) {}

  /** @param connection without a pooler @returns null if the server cannot end the lease of a frozen relay */
  static async over(connection: Connection, claim: SessionClaim): Promise<TurnExtension | null> {
    return (await connection.rows(HAS_LEASE)).length > 0 ? new TurnExtension(connection, claim) : null;
  }

  /** The tables or the sequence are new to the session. */
  reset(): void {
    this.#unseen = new UnseenPositions();
  }

  /** Called for every turn. @param events those that it took in the order of commits */
  began({ file, claim }: TurnRow, events: readonly Waiting[]): void {
    this.#identity = `${file!.split(" ")[0]} ${claim}`;
    this.#unseen.see(events);
  }

  canStart(floor: number): boolean {
    return this.#unseen.above(floor) !== null;
  }

  async start(): Promise<void> {
    this.isActive = true;
    await this.connection.run(START);
  }

  /** See `OutboxSession.takeNew`. */
  async takeNew(floor: number, limit: number): Promise<Waiting[] | null> {
    const unseen = this.#unseen.above(floor), { stampSource } = this.claim;
    if (unseen === null) return null;
    const values = [arrayOf(unseen.gaps.map(String)), `${unseen.highest}`, `${limit}`];
    const rows = await this.connection.call(`new_events_by_${stampSource}`, values, NEW_EVENTS[stampSource]);
    if (rows.length >= limit || rows.some((row) => row.at(-1) !== this.#identity)) return null;
    const events = rows.map(eventOf).sort(inCommitOrder);
    if (!this.claim.owns(events.map(({ stamp }) => stamp))) return null;
    let bytes = 0;
    for (const event of events) event.upto = `${bytes += Number(event.upto)}`;
    if (events.length > 0 && !isAll(events)) return null;
    this.#unseen.see(events);
    return events;
  }

  /** Continues the turn in a transaction, which takes over the lock. @returns whether the outbox is still the same */
  async resume(): Promise<boolean> {
    const { connection } = this;
    this.isActive = false;
    const [, , [row]] = await Promise.all([
      connection.run(END_LEASE),
      connection.run(`${BEGIN} select pg_advisory_xact_lock(${LOCKS}, ${TURN}); ${UNLOCK}`),
      connection.rows(`select ${IDENTITY} as identity`, [], true),
    ]);
    return row!.identity === this.#identity;
  }

  /** Ends the turn without a change. */
  async end(): Promise<void> {
    this.isActive = false;
    await this.connection.run(`${END_LEASE}; ${UNLOCK}`);
  }
}
