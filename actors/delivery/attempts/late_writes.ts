/**
 * Writes the first attempts of a backlog (`late_attempts.ts` shows the rows). Each has an id of its own, and would take
 * an attempt row and a state row. Instead, those of one commit share a block by the time of their ids, and pointers by the
 * time of their events. D1: pointers come with their events' mark, as a block of `first_attempts.ts` does.
 */
import { type EndpointId, PREFIX } from "../../../lib/ids.ts";
import { BUCKET_CHARS, inBlocks, joined } from "../../../lib/store/events/blocks.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import {
  type AttemptBlock,
  attemptKeys,
  type AttemptPointers,
  type AttemptRow,
} from "../../../lib/store/rows/attempts.ts";
import { columnsOf } from "./attempt_row.ts";
import { attemptWrite, stateWrite } from "./attempt_store.ts";
import { markOf, WORTH_A_BLOCK } from "./first_attempts.ts";

const DELIVERY = `${PREFIX.delivery}_`;

/** @param attempts first ones that succeeded at one endpoint, of deliveries without a state row */
export function lateWrites(endpoint: EndpointId, attempts: readonly AttemptRow[]): Write[] {
  const set = (position: string, value: string | true): Write =>
    setRow(attemptKeys.attemptsAt(endpoint, position), value);
  const blocks = byBucket(attempts, ulidOf).flatMap((group) =>
    group.length < WORTH_A_BLOCK
      ? group.map((row) => attemptWrite(endpoint, row))
      : inBlocks(group, blockText).map(({ first, text }) => set(`${first.id}+`, text))
  );
  const pointers = byBucket(attempts, (row) => row.event).flatMap((group) =>
    group.length < WORTH_A_BLOCK ? group.map((row) => stateWrite(endpoint, row.event, null, row)) : [
      ...inBlocks(group, pointersText).map(({ first, text }) => set(`${DELIVERY}${first.event}-`, text)),
      set(markOf(group[0]!.event), true),
    ]
  );
  return [...blocks, ...pointers];
}

const ulidOf = (row: AttemptRow): string => row.id.slice(DELIVERY.length);

/** Rows by the bucket of a ULID, in the order of that ULID. */
function byBucket(rows: readonly AttemptRow[], ulid: (row: AttemptRow) => string): AttemptRow[][] {
  const inOrder = rows.toSorted((a, b) => ulid(a) < ulid(b) ? -1 : 1);
  return [...Map.groupBy(inOrder, (row) => ulid(row).slice(0, BUCKET_CHARS)).values()];
}

function blockText(rows: readonly AttemptRow[]): string {
  const events = joined(rows, (row) => row.event),
    ends = joined(rows, (row) => ulidOf(row).slice(BUCKET_CHARS));
  return JSON.stringify({ events, ends, ...columnsOf(rows, "id") } satisfies AttemptBlock);
}

function pointersText(rows: readonly AttemptRow[]): string {
  const of = joined(rows, (row) => row.event.slice(BUCKET_CHARS));
  return JSON.stringify({ of, at: joined(rows, ulidOf) } satisfies AttemptPointers);
}
