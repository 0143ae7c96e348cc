/**
 * First attempts that succeeded within 3 s of their event. Most attempts are such ones, so they cost as little as can be: what one commit
 * records for an endpoint shares a row, and no delivery has a state row.
 *
 *   ["attempt", "whk_1", "dlv_01K6H0Q2VA3B…+"]   '{"events":"A3B…C7D…","ids":[null],"types":["order.paid"],"tenants":["ten_1"],"http":[200],"took":[12,9],"lags":[3]}'
 *   ["attempt", "whk_1", "dlv_01K6H0Q2V"]        true
 *
 * The first row is a block of two attempts, whose events were made in the same 32 ms. A column holds one value for each attempt, or one for
 * all. No id is stored: an event tells the id of its first attempt (`firstAttemptId`). The key is the first one's id with a `+`.
 *
 * The second row is the mark of those 32 ms. D1: whoever writes a block writes its mark anew. A replay reads the mark, and its commit checks
 * it. If a first attempt came in between, the mark has changed and the commit fails.
 */
import {
  type AttemptId,
  type EndpointId,
  type EventKey,
  firstAttemptId,
  PREFIX,
  ulidTime,
} from "../../../lib/ids.ts";
import {
  BUCKET_CHARS,
  inBlocks,
  joined,
  parts,
  rowsIn,
  TAIL_CHARS,
} from "../../../lib/store/events/blocks.ts";
import { getAll, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import {
  type AttemptBlock,
  attemptKeys,
  type AttemptRow,
  type StoredAttempt,
} from "../../../lib/store/rows/attempts.ts";
import { attemptAt, columnsOf } from "./attempt_row.ts";
import { lateAttempts, pointersOf } from "./late_attempts.ts";

const DELIVERY = `${PREFIX.delivery}_`;
/** From so many on attempts share a row: one alone would need as many rows. */
export const WORTH_A_BLOCK = 2;
/** The reads of so many buckets share a statement on PostgreSQL. */
const BUCKETS_AT_ONCE = 16;

/** The mark that is written with the block that has the event's first attempt. */
export const markOf = (event: EventKey): string => DELIVERY + event.slice(0, BUCKET_CHARS);

/** The rows of such attempts at one endpoint. */
export function firstWrites(endpoint: EndpointId, attempts: readonly AttemptRow[]): Write[] {
  const set = (
    position: string,
    value: AttemptRow | string | true,
  ): Write => (setRow(attemptKeys.attemptsAt(endpoint, position), value));
  const inOrder = attempts.toSorted((a, b) => a.id < b.id ? -1 : 1);
  return [...Map.groupBy(inOrder, ({ event }) => markOf(event))].flatMap(([mark, group]) => {
    if (group.length < WORTH_A_BLOCK) return group.map((row) => set(row.id, row));
    return [...inBlocks(group, textOf).map(({ first, text }) => set(first.id + "+", text)), set(mark, true)];
  });
}

function textOf(rows: readonly AttemptRow[]): string {
  const events = joined(rows, (row) => row.event.slice(BUCKET_CHARS));
  return JSON.stringify({ events, ...columnsOf(rows, "event") } satisfies AttemptBlock);
}

function attemptsOfBlock(endpoint: EndpointId, position: string, block: AttemptBlock): AttemptRow[] {
  const bucket = position.slice(DELIVERY.length, DELIVERY.length + BUCKET_CHARS);
  return parts(block.events, TAIL_CHARS).map((tail, i) => {
    const event = bucket + tail as EventKey;
    return attemptAt(block, i, event, firstAttemptId(endpoint, event), ulidTime(event));
  });
}

/** The attempts that a row of an endpoint tells of. */
export function attemptsOfRow(endpoint: EndpointId, position: string, value: StoredAttempt): AttemptRow[] {
  if (typeof value === "object") return [value];
  if (value === true || !position.endsWith("+")) return [];
  const block = JSON.parse(value) as AttemptBlock;
  return block.ends === undefined
    ? attemptsOfBlock(endpoint, position, block)
    : lateAttempts(position, block);
}

/** First attempts that are on record without a state row. */
export interface Firsts {
  /** Of the attempts with their own rows. One that failed is the state only if the state row was damaged (K3). */
  statuses: Map<EventKey, AttemptRow["status"]>;
  ids: Map<EventKey, AttemptId>;
  /** Versions of the marks there are, by position. */
  marks: Map<string, string>;
  /** Versions of the attempts that have a row of their own. */
  ownRows: Map<EventKey, string>;
}

/** Those of these events. It nearly always finds nothing. */
export async function readFirsts(
  kv: Kv,
  endpoint: EndpointId,
  events: readonly EventKey[],
  read: typeof getAll = getAll,
): Promise<Firsts> {
  const firsts: Firsts = { ids: new Map(), marks: new Map(), ownRows: new Map(), statuses: new Map() };
  const alone = events.map((event) => firstAttemptId(endpoint, event));
  const marks = [...new Set(events.map(markOf))];
  const found = await read(kv, [...alone, ...marks].map((at) => attemptKeys.attemptsAt(endpoint, at)));
  for (const [i, event] of events.entries()) {
    const { value, versionstamp } = found[i]!;
    if (versionstamp === null) continue;
    firsts.ids.set(event, alone[i]!);
    if (typeof value === "object") firsts.statuses.set(event, value.status);
    firsts.ownRows.set(event, versionstamp);
  }
  for (const [i, mark] of marks.entries()) {
    const { versionstamp } = found[alone.length + i]!;
    if (versionstamp !== null) firsts.marks.set(mark, versionstamp);
  }
  const unread = firsts.marks.keys();
  await Promise.all(Array.from({ length: Math.min(firsts.marks.size, BUCKETS_AT_ONCE) }, async () => {
    for (const mark of unread) {
      const range = { from: mark, to: mark + "~" }; // letters of a ULID sort before it
      for await (const { position, value } of rowsIn(kv, attemptKeys.attemptsOf(endpoint), range)) {
        if (typeof value !== "string") continue;
        const told = [...attemptsOfRow(endpoint, position, value), ...pointersOf(position, value)];
        for (const { event, id } of told) firsts.ids.set(event, id);
      }
    }
  }));
  return firsts;
}
