/** The table `pylota.relayed`, which retains relayed events. Every method runs in a turn; `session.ts` describes them. */
import { ulidFloor } from "../../../../lib/ids.ts";
import { MAX_RETAINED_MS } from "../../../../lib/postgres/outbox_retention.ts";
import type { Withdrawn } from "../service.ts";
import type { Receipt } from "../session.ts";
import type { SessionClaim } from "../claim/session_claim.ts";
import { arrayOf, byStamps, FRONT, type Query } from "../statements.ts";
import type { RetainedAges } from "./ages.ts";

/** One statement deletes or moves about so many events, and never a part of a turn. */
const EVENTS_AT_ONCE = 10_000;

const EVENT = "id, tenant, owner, type, data, event_id, created_at, size";

const LAST_RECEIPT =
  `select receipt from pylota.relayed where relayed_at > $1 order by relayed_at desc limit 1`;

/** A turn is later than the one before it, also if the server's clock went back. */
const ADD = `insert into pylota.relayed (relayed_at, ordinal, service, receipt, tenant_id, ${EVENT})
  select (
      select greatest(clock_timestamp(), interval '1 microsecond' + coalesce(
        (select relayed_at from pylota.relayed where relayed_at > $6 order by relayed_at desc limit 1), $6
      ))
    ), sent.ordinal, $4, $5, sent.tenant_id, event.*
  from unnest($1::bigint[], $2::bigint[], $3::text[]) with ordinality sent (batch, place, tenant_id, ordinal)
    cross join lateral (select ${EVENT} from pylota.outbox where batch = sent.batch and place = sent.place offset 0) event
  where sent.tenant_id is not null`;

/** The time of the newest turn with one of the receipts $1. */
const SURVIVED = `coalesce(
  (select relayed_at from pylota.relayed where receipt = any($1::text[]) order by relayed_at desc limit 1), '-infinity')`;

const TENANTS = `select distinct tenant_id from pylota.relayed where relayed_at > ${SURVIVED}`;

/**
 * Moves the newest lost events to the front of the outbox. Like refused events, they hold back the later ones of their
 * owners. Events that went to another service stay with that service.
 *
 * If no receipt survives, the receipts may just have expired. Events are dropped for that only if two clocks agree on
 * their age: the database's, and the one in their receipt, which is compared with the ULID $4.
 */
const REQUEUE = byStamps((stamp) =>
  `with lost as (
    delete from pylota.relayed where relayed_at > ${SURVIVED} and relayed_at >= coalesce(
      (select relayed_at from pylota.relayed order by relayed_at desc offset ${EVENTS_AT_ONCE} limit 1), '-infinity'
    ) returning *
  ), queued as (
    insert into pylota.outbox (${EVENT}, batch, position, place, retry_at)
    select ${EVENT}, ${FRONT}, ${FRONT}, row_number() over (order by relayed_at, ordinal),
      case when owner is null or row_number() over (partition by tenant, owner order by relayed_at, ordinal) = 1
        then now() end
    from lost
    where tenant_id <> all($2::text[]) and service = $3 and (
      cardinality($1::text[]) > 0 or split_part(receipt, '.', 2) collate "C" > $4
        or abs(extract(epoch from now() - relayed_at)) * 1000 < ${MAX_RETAINED_MS}
    )
    returning 1
  ) select count(*) as events, (select json_agg(distinct ${stamp}) from lost e) as stamps from queued`
);

/** Only an owner's first event is due, or a turn would take the owner's events twice. */
const ONLY_FIRST_IS_DUE = `update pylota.outbox o set retry_at = null where retry_at is not null and exists (
    select from pylota.outbox earlier
      where earlier.tenant = o.tenant and earlier.owner = o.owner and earlier.position < least(o.position, 0) offset 0
  )`;

/** Deletes turns that are $2 ms old by the database's clock, which counts up to $3, and all up to the turn ($4, $5). */
const EXPIRE = byStamps((stamp) =>
  `with expired as (
    delete from pylota.relayed e where relayed_at > $1 and relayed_at <= least(
      greatest(
        least(now(), to_timestamp($3::float8 / 1000)) - $2::float8 * interval '1 ms',
        (select relayed_at from pylota.relayed where relayed_at = $4 and receipt = $5 limit 1)
      ),
      (select relayed_at from pylota.relayed where relayed_at > $1 order by relayed_at offset ${EVENTS_AT_ONCE} limit 1)
    ) returning relayed_at, ${stamp} as stamp
  ) select count(*) as events, json_agg(distinct stamp) as stamps,
    to_json(max(relayed_at) filter (where relayed_at < now())) #>> '{}' as floor,
    extract(epoch from clock_timestamp()) * 1000 as now,
    (
      select json_build_object('relayed_at', relayed_at, 'receipt', receipt) from pylota.relayed
        where relayed_at > $1 order by relayed_at desc limit 1
    ) as newest
  from expired`
);

/**
 * Among the newest copies between the times $1 and $2, blanks those of the tenants $4, and the events of the tenants $5
 * with the digests $6 (`digestOf`). A blank copy belongs to no service, so it is never queued again. It must stay,
 * because the chain of receipts goes through it. A relay's role has no grant to update.
 */
const WITHDRAW = byStamps((stamp) =>
  `with page as (
    select relayed_at as start from pylota.relayed where relayed_at > $1 and relayed_at < $2
      order by relayed_at desc offset ${EVENTS_AT_ONCE} limit 1
  ), gone as (
    delete from pylota.relayed e
    where relayed_at >= coalesce((select start from page), $1) and relayed_at < $2 and service = $3 and case
      when tenant_id in (select unnest($4::text[])) then true
      when tenant_id in (select unnest($5::text[])) then encode(sha256(convert_to(
        concat(tenant_id, chr(10), coalesce(event_id, id::text), chr(10), owner), 'UTF8'
      )), 'hex') in (select unnest($6::text[]))
    end
    returning relayed_at, ordinal, receipt, tenant_id, id, created_at, ${stamp} as stamp
  ), blanked as (
    insert into pylota.relayed (relayed_at, ordinal, receipt, tenant_id, id, created_at, service, tenant, type, data, size)
    select relayed_at, ordinal, receipt, tenant_id, id, created_at, '', '', '', '{}', 0 from gone
  ) select json_agg(distinct stamp) as stamps, (select to_json(start) #>> '{}' from page) as next from gone`
);

export interface RetentionClocks {
  ages: RetainedAges;
  /** Unix ms. */
  now(): number;
}

export class RetainedTable {
  /** All rows up to this time are deleted. Statements start here, and so skip what a long transaction keeps alive. */
  #floor = "-infinity";

  constructor(
    readonly query: Query,
    readonly claim: Pick<SessionClaim, "service" | "stampSource" | "owns">,
    readonly clocks: RetentionClocks,
  ) {}

  /** After the database's clock went back, another relay may have added rows below the floor. */
  resetFloor(): void {
    this.#floor = "-infinity";
  }

  async lastReceipt(): Promise<string | null> {
    const [row] = await this.query(LAST_RECEIPT, [this.#floor]);
    return row?.receipt ?? null;
  }

  /** Copies events that are about to be deleted. @param keys the arrays of their batches and of their places */
  async add(keys: readonly string[], { id, tenants }: Receipt): Promise<void> {
    await this.query(ADD, [...keys, arrayOf(tenants), this.claim.service, id, this.#floor]);
  }

  async tenantsAfter(surviving: readonly string[]): Promise<string[]> {
    const rows = await this.query(TENANTS, [arrayOf(surviving)]);
    return rows.map(({ tenant_id }) => tenant_id!);
  }

  /**
   * If lost events remain, the last receipt is still stale. So nothing is sent before further calls have moved them all.
   * @returns null if it has met a foreign row. Roll the turn back then.
   */
  async requeue(surviving: readonly string[], deletedTenants: readonly string[]): Promise<number | null> {
    const oldest = ulidFloor(this.clocks.now() - MAX_RETAINED_MS);
    const [row] = await this.query(REQUEUE[this.claim.stampSource], [
      arrayOf(surviving),
      arrayOf(deletedTenants),
      this.claim.service,
      oldest,
    ]);
    if (!this.#areOwn(row!)) return null;
    await this.query(ONLY_FIRST_IS_DUE);
    return Number(row!.events);
  }

  /** @returns null as `requeue` does */
  async expire(ageMs: number, isConfirmed: boolean): Promise<boolean | null> {
    const { ages } = this.clocks,
      { relayed_at = "-infinity", receipt = "" } = ages.newestOlderThan(ageMs) ?? {};
    // The database's clock may have been wrong from the start, so it never ends the long retention of unconfirmed events.
    const latest = isConfirmed ? ages.steadyNow : -Infinity;
    const [row] = await this.query(EXPIRE[this.claim.stampSource], [
      this.#floor,
      `${ageMs}`,
      `${latest}`,
      relayed_at,
      receipt,
    ]);
    if (!this.#areOwn(row!)) return null;
    ages.observe(Number(row!.now), JSON.parse(row!.newest ?? "null"));
    this.#floor = row!.floor ?? this.#floor;
    return Number(row!.events) > EVENTS_AT_ONCE;
  }

  /** @returns null as `requeue` does */
  async withdraw({ tenants, events }: Withdrawn, before: string): Promise<{ next: string | null } | null> {
    const [row] = await this.query(WITHDRAW[this.claim.stampSource], [
      this.#floor,
      before,
      this.claim.service,
      arrayOf(tenants),
      arrayOf([...new Set(events.map(({ tenant }) => tenant))]),
      arrayOf(events.map(({ digest }) => digest)),
    ]);
    return this.#areOwn(row!) ? { next: row!.next ?? null } : null;
  }

  #areOwn({ stamps }: Record<string, string | null>): boolean {
    return this.claim.owns(JSON.parse(stamps ?? "[]"));
  }
}
