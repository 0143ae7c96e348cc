/** What people are told of an outbox: how much waits, and what was refused. */
import type { Connection } from "../../../lib/postgres/connection.ts";
import { readOutboxVersion } from "../../../lib/postgres/outbox_version.ts";
import { MAX_OUTBOX_IDS, type OutboxIdentity } from "../../../lib/store/rows/outboxes.ts";
import type { Refusal } from "./events.ts";
import { MAX_REFUSED_SHOWN, type OutboxState } from "./outboxes.ts";
import { splitTypeColumn } from "./type_column.ts";

const ALL = `select count(refused_at) as refused, count(*) filter (where refused_at is null) as waiting,
  round(extract(epoch from min(created_at) filter (where refused_at is null)) * 1000) as oldest
  from pylota.outbox`;

const REFUSED = `select id, tenant, owner, type, round(extract(epoch from refused_at) * 1000) as since,
    refusal
  from pylota.outbox where refused_at is not null order by refused_at limit ${MAX_REFUSED_SHOWN}`;

const INSTANCE =
  `select concat_ws(' ', extract(epoch from pg_postmaster_start_time()), 'pylota.outbox'::regclass::oid,
    hashtext(current_database())) as instance,
  has_table_privilege('pylota.ids', 'select') as has_ids`;

async function readIdentity(connection: Connection): Promise<OutboxIdentity> {
  const [row] = await connection.rows(INSTANCE);
  const ids = row!.has_ids === "t"
    ? await connection.rows(`select distinct id from pylota.ids order by id limit ${MAX_OUTBOX_IDS}`)
    : [];
  return { ids: ids.map(({ id }) => id!), instance: row!.instance! };
}

/** The state of an outbox that was not read. */
export const UNREAD: Pick<OutboxState, "waiting" | "oldest_at" | "refused"> = {
  waiting: 0,
  oldest_at: null,
  refused: { count: 0, events: [] },
};

/** Goes through all that waits. @throws OlderOutbox, NewerOutbox */
export async function readState(connection: Connection): Promise<Omit<OutboxState, "name" | "fault">> {
  // Not pipelined: a pooler may release its server after any of them.
  const sql_version = await readOutboxVersion(connection);
  const [all] = await connection.rows<{ waiting: string; refused: string; oldest: string | null }>(ALL);
  const events = await connection.rows<
    Record<"id" | "tenant" | "type" | "since" | "refusal", string> & { owner: string | null }
  >(REFUSED);
  const { waiting, refused, oldest } = all!;
  return {
    sql_version,
    identity: await readIdentity(connection),
    waiting: Number(waiting),
    oldest_at: oldest === null ? null : Number(oldest),
    refused: {
      count: Number(refused),
      events: events.map(({ refusal, since, ...event }) => ({
        ...event,
        type: splitTypeColumn(event.type).type,
        ...JSON.parse(refusal) as Refusal,
        since: Number(since),
      })),
    },
  };
}
