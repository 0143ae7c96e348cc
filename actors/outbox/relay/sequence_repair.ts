/**
 * The relay's part in repairing a sequence that is behind the outbox's rows, as after logical replication.
 *
 * From version 4 on, `emit` advances the sequence. In an older outbox the relay has no grant for that. There it moves the
 * rows out of the sequence's way instead: it deletes finished commits at once, and gives waiting events negative numbers.
 */
import type { Connection } from "../../../lib/postgres/connection.ts";
import { readOutboxVersion } from "../../../lib/postgres/outbox_version.ts";
import type { Waiting } from "./events.ts";
import { arrayOf, FRONT, type Query } from "./statements.ts";

const SELF_REPAIRING_VERSION = 4;

const DRAWN = "(select last_value - (not is_called)::int from pylota.places)";

const NEEDS_REPAIR = `select exists (select from pylota.commits where position <= $1)
  or exists (select from pylota.commits where position > ${DRAWN})
  or exists (select from pylota.outbox where position > ${DRAWN}) as needed`;

const DELETE_FINISHED = `delete from pylota.commits c
  where not exists (select from pylota.outbox where batch = c.batch and position is null offset 0)`;

/** Events that were emitted since the move have low numbers but late times, and go last. */
const RENUMBER = `with waiting as (
    select o.batch, o.place, o.tenant, o.owner, o.created_at, coalesce(o.position, c.position) as position
      from pylota.outbox o left join (select batch, min(position) as position from pylota.commits group by batch) c using (batch)
  ), ranked as (
    select *, row_number() over (
      order by created_at > (select max(created_at) from waiting where position > ${DRAWN}), position, place
    ) as rank from waiting
  ), moved as (
    select *, owner is null or rank = min(rank) over (partition by tenant, owner) as is_first from ranked
  )
  update pylota.outbox o
    set batch = ${FRONT}, position = ${FRONT}, place = moved.rank, retry_at = case when is_first then now() end
    from moved where o.batch = moved.batch and o.place = moved.place`;

/** Whether rows are ahead of the sequence, or commits have appeared below the relay's floor. */
export async function needsRepair(connection: Connection, floor: number): Promise<boolean> {
  const [row] = await connection.rows(NEEDS_REPAIR, [`${floor}`]);
  return row!.needed === "t";
}

/** Runs in a turn of its own. @returns whether the outbox's version repairs itself */
export async function repairSequence(connection: Connection): Promise<boolean> {
  const isBehind = await needsRepair(connection, 0);
  if (await readOutboxVersion(connection) >= SELF_REPAIRING_VERSION) {
    if (isBehind) await connection.run("select pylota.advance_places()");
    return true;
  }
  await connection.run(DELETE_FINISHED);
  if (isBehind) {
    await connection.run(
      `set local enable_hashjoin = on; set local enable_nestloop = off; ${RENUMBER}; ${DELETE_FINISHED}`,
    );
  }
  return false;
}

/** Deletes the commits of a turn's events, unless they have more events. */
export async function deleteFinishedCommits(query: Query, events: readonly Waiting[]): Promise<void> {
  await query(`${DELETE_FINISHED} and position = any($1::bigint[])`, [
    arrayOf(events.map(({ position }) => position)),
  ]);
}
