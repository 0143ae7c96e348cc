/**
 * What relays tell of the outboxes in applications' databases: how much waits, what was refused, and why one stands
 * still. People see it in the console. Nothing that delivers reads it.
 */
import { createHmac } from "node:crypto";
import { rfc3339 } from "../../../lib/events/envelope.ts";
import type { Ids } from "../../../lib/ids.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { ID_CONFLICT, invariant } from "../../../lib/errors.ts";
import { invisibleProblem, withoutInvisible } from "../../../lib/json/invisible.ts";
import { PG_FAULTS, type PgFault } from "../../../lib/postgres/faults.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import { type Kv, MAX_VALUE_BYTES, setRow, type Write } from "../../../lib/store/kv.ts";
import { type Listing, listRows } from "../../../lib/store/listing.ts";
import { type OutboxIdentity, outboxKeys, type OutboxRow } from "../../../lib/store/rows/outboxes.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { capUtf8 } from "../../../lib/text/text.ts";
import { auditWrites } from "../../audit/write.ts";
import { isForUnknownType } from "../../event_types/catalogue.ts";
import { ABANDONED_MS, hasMoved } from "./moves.ts";

/** An outbox as its relay sees it. */
export type OutboxState = Omit<OutboxRow, "told_at" | "unseen" | "identity"> & {
  identity?: OutboxIdentity | undefined;
};

type Seen = Pick<OutboxRow, "waiting" | "oldest_at" | "refused" | "unseen">;
const UNSEEN: Seen = { waiting: 0, oldest_at: null, refused: { count: 0, events: [] }, unseen: true };

export interface Outboxes {
  /** This service's id, by which an outbox knows whose its events are. All instances have the same. */
  readonly service: string;
  /** The store's id, which is created on first use. With the environment it tells this service from one with the same secrets. */
  storeId(): Promise<string>;
  /**
   * Replaces what is known of the outbox, and forgets the addresses that it has left. A relay that has yet to reach the
   * database changes its fault alone.
   */
  tell(state: OutboxState): Promise<void>;
  /** By name. */
  list(): Promise<OutboxRow[]>;
  /** The same in pages, from the last name to the first. */
  listing: Listing<OutboxRow>;
  /** For one that is no more. If its relay still runs, it is back within a minute. */
  forget(name: string, extra?: Write[]): Promise<void>;
}

/** So many refused events are shown. The others are counted. */
export const MAX_REFUSED_SHOWN = 20;
const MAX_TEXT_BYTES = 500, TEXTS = 5;
const ID_CHARS = 16;
invariant(
  MAX_REFUSED_SHOWN * TEXTS * MAX_TEXT_BYTES < 0.8 * MAX_VALUE_BYTES,
  "what is known of an outbox fits a row",
);

/** A relay tells at least once a minute. One that is silent for so long has ended, or cannot reach the service. */
const SILENT_MS = 3 * MINUTE_MS;
invariant(ABANDONED_MS + MINUTE_MS <= SILENT_MS, "a moved outbox is forgotten before it counts as silent");

/** Why an outbox stands still: its fault, or `silent`. Null: it does not. */
export const whyStopped = ({ fault, told_at }: OutboxRow, now: number): string | null =>
  now - told_at > SILENT_MS ? "silent" : fault;

/** What is wrong with an outbox that stands still, and what to do. @param stopped of `whyStopped` */
export function wordsOf(stopped: string): { what: string; fix: string } {
  if (stopped === "silent") {
    return {
      what: "its relay has been silent",
      fix:
        "Start it: the service with PM_OUTBOX, or pylota-webhooks relay. If the outbox no longer exists, remove it on the console's System page.",
    };
  }
  if (stopped === "turn_overrun") {
    return {
      what: "its relay gets no response from the service in time",
      fix: "Check the service's /health and its store. The relay keeps trying, with fewer events at once.",
    };
  }
  if (!Object.hasOwn(PG_FAULTS, stopped)) {
    return { what: `its relay reports ${stopped}`, fix: "Look at the relay's log." };
  }
  const { what, fix } = PG_FAULTS[stopped as PgFault];
  return { what: `the database ${what}`, fix };
}

/** All that are known, by name. */
export const outboxesIn = (kv: Kv): Promise<OutboxRow[]> =>
  Array.fromAsync(kv.list({ prefix: outboxKeys.outboxes() }), ({ value }) => value);

export function makeOutboxes(
  d: { kv: Kv; committer: Committer; now(): number; hashKey: Uint8Array; ids: Ids },
): Outboxes {
  /** What waits there, as far as anybody knows. */
  function seenOf(state: OutboxState, before: OutboxRow | undefined): Seen {
    if (state.fault === "other_service" || state.fault === "looks_like_copy") return UNSEEN; // they are not its events
    if (state.fault === null || state.waiting > 0 || state.refused.count > 0) return state;
    return before ?? UNSEEN;
  }

  /** A promotion learns from it of an outbox that the backup does not know. */
  function additionAudit(name: string): Write[] {
    const about = { tenant: null, partner: null, subject: "platform" };
    // `changesOf` would mask a database's name that looks like a secret. An address has no password.
    const changes = [{ field: "name", old: null, new: name }];
    return auditWrites(d, { action: "outbox.added", by: "service", ...about, changes });
  }

  return {
    service: createHmac("sha256", d.hashKey).update("outboxes of this service").digest("hex").slice(
      0,
      ID_CHARS,
    ),
    async storeId() {
      for (const key = storeKeys.id();;) {
        const { value } = await d.kv.get(key);
        if (value !== null) return value;
        await d.committer.commit({
          checks: [{ key, versionstamp: null }],
          writes: [setRow(key, d.ids.ulid())],
        });
      }
    },
    async tell({ identity: reported, ...state }) {
      const rows = await outboxesIn(d.kv),
        before = rows.find(({ name }) => name === state.name),
        now = d.now();
      const isRead = reported !== undefined && state.fault === null;
      const identity = isRead
        ? { ...reported, first_at: before?.identity?.first_at ?? now, last_at: now }
        : before?.identity;
      const { waiting, oldest_at, refused: { count, events }, unseen } = seenOf(state, before);
      const shown = events.slice(0, MAX_REFUSED_SHOWN).map((event) => ({
        ...event,
        tenant: cut(event.tenant),
        owner: event.owner === null ? null : cut(event.owner),
        type: cut(event.type),
        message: cut(event.message),
        fix: cut(event.fix),
      }));
      const value: OutboxRow = {
        ...state,
        waiting,
        oldest_at,
        refused: { count, events: shown },
        ...unseen && { unseen },
        ...identity && { identity },
        told_at: now,
      };
      const others = rows.filter((row) => row !== before);
      const left = isRead ? others.filter((row) => hasMoved(row, value, others)) : [];
      await d.committer.commit({
        checks: [],
        writes: [
          setRow(outboxKeys.outbox(state.name), value),
          ...before === undefined ? additionAudit(state.name) : [],
          ...left.map(({ name }): Write => ({ op: "delete", key: outboxKeys.outbox(name) })),
        ],
      });
    },
    list: () => outboxesIn(d.kv),
    listing: listRows(d.kv, outboxKeys.outboxes()),
    async forget(name, extra = []) {
      await d.committer.commit({
        checks: [],
        writes: [{ op: "delete", key: outboxKeys.outbox(name) }, ...extra],
      });
    },
  };
}

/** SQL that corrects an event where it waits. It is tried again at once. */
export function correction(
  { id, tenant, code, message }: Record<"id" | "tenant" | "code" | "message", string>,
): string {
  const problem = invisibleProblem(tenant);
  const change = problem !== null && message.includes(problem)
    ? `tenant = ${sqlText(withoutInvisible(tenant))}`
    : code === ID_CONFLICT
    ? "event_id = '…'"
    : isForUnknownType(message) || /(^|: )type: /.test(message)
    ? "type = '…'"
    : /(^|: )headers[.:]/.test(message)
    ? "data = json_build_array(data -> 0, '{…}'::json, data -> 2)"
    : /(^|: )versions[.:]/.test(message)
    ? "data = json_build_array(data -> 0, data -> 1, '{…}'::json)"
    : "data = '{…}'";
  return `update pylota.outbox set ${change} where id = ${sqlText(id)};`;
}

const sqlText = (text: string): string =>
  `${text.includes("\\") ? "E" : ""}'${text.replace(/['\\]/g, "$&$&")}'`;

const cut = (text: string): string => capUtf8(text, MAX_TEXT_BYTES).text;

/** An outbox's state as the API takes and shows it. */
export const showOutbox = ({ waiting, oldest_at, refused, fault, sql_version }: OutboxState) => ({
  waiting,
  oldest_at: oldest_at === null ? null : rfc3339(oldest_at),
  refused: {
    count: refused.count,
    events: refused.events.map((event) => ({ ...event, since: rfc3339(event.since) })),
  },
  fault,
  ...sql_version !== undefined && { sql_version },
});
