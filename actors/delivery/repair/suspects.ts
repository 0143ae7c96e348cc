/**
 * Finds suspects: deliveries that have no final result, so that some job row must hold them (J1). Nearly all suspects
 * are simply pending. This file only reads.
 */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { getAll, type Kv } from "../../../lib/store/kv.ts";
import { orderOf } from "../../../lib/store/orders.ts";
import type { DeliveryState } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { InLine } from "../../../lib/store/rows/jobs.ts";
import { orderKeys, type PlaceRow } from "../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { readStates } from "../attempts/delivery_state.ts";
import { pooledReads } from "../history/pooled_reads.ts";
import type { Verdict } from "../matching/matcher.ts";
import type { StateRead } from "../model/delivery.ts";
import type { Target } from "../model/target.ts";
import { inLine, isLive, LineEdit, lineName, lineOf } from "../order/line.ts";
import { isSeen } from "../order/seen.ts";

/** An event without its payload. `versionstamp` is that of its row. */
export interface CheckedEvent extends StoredEvent {
  body: null;
  erased: boolean;
  versionstamp: string;
}

/** An event and an endpoint that may have a delivery. */
export interface Candidate {
  target: Target;
  key: EventKey;
  /** Null: the event is gone or too old to be sent, and only the head of a line still names it. */
  event: CheckedEvent | null;
  /** Whether the endpoint's present rules take the event. */
  matches: boolean;
  line: InLine | null;
}

/**
 * Where a delivery stands in its line, if it has no place there. `unordered`: the line does not wait for it.
 * `unseen`: the line waits for its fan-out. `passed`: it has left the line.
 */
export type Position = PlaceRow | "unordered" | "unseen" | "passed";

export interface Suspect extends Candidate {
  state: StateRead;
  missed: boolean;
  position: Position;
}

export const nameOf = (endpoint: EndpointId, event: EventKey): string => `${endpoint} ${event}`;

/** Null: no rows need to be read, because the endpoint never had anything to do with the event. */
export function candidateOf(event: CheckedEvent, target: Target, verdict: Verdict): Candidate | null {
  const { row } = target, line = inLine(event, orderOf(row)), matches = verdict === null;
  // An endpoint that was edited since may have a failed attempt of an event that it no longer takes.
  const isUnrelated = !matches && line === null && row.updated_at < event.at;
  if (isUnrelated || verdict?.rule === "test_events_are_never_fanned_out") return null;
  return { target, key: event.key, event, matches, line };
}

/** Reads what the store says of each candidate, and returns the suspects among them. */
export async function findSuspects(kv: Kv, candidates: readonly Candidate[]): Promise<Suspect[]> {
  const [readFirsts, readStateRows, readMissed] = (["dense", "sparse", "sparse"] as const).map(pooledReads);
  const groups = Map.groupBy(candidates, ({ target }) => target.row.id);
  const read = await Promise.all(Array.from(groups, async ([endpoint, group]) => {
    const keys = group.map(({ key }) => key);
    const [states, missed, positions] = await Promise.all([
      readStates(kv, endpoint, keys, readFirsts, readStateRows),
      readMissed!(kv, keys.map((key) => recoveryKeys.missed(endpoint, key))),
      readLines(kv, group).then((lines) => positionsIn(lines)),
    ]);
    return group.map((candidate, i): Suspect => ({
      ...candidate,
      state: states[i]!,
      missed: missed[i]!.value !== null,
      position: positions[i]!,
    }));
  }));
  return read.flat().filter(needsJob);
}

/** A candidate's sequence, and an edit of its line that all candidates of that line share. */
export type OpenPosition = { edit: LineEdit; seq: number } | null;

/** One entry for each candidate. Null: it has no live line. */
export async function readLines(kv: Kv, candidates: readonly Candidate[]): Promise<OpenPosition[]> {
  const refs = candidates.map(({ target, line }) => line && lineOf(target.row.id, line));
  const distinct = [...new Map(refs.flatMap((ref) => ref ? [[lineName(ref), ref]] : [])).values()];
  const rows = await getAll(kv, distinct.map(orderKeys.line)), edits = new Map<string, LineEdit>();
  for (const [i, ref] of distinct.entries()) {
    const { value: row, versionstamp } = rows[i]!;
    if (isLive(row)) edits.set(lineName(ref), new LineEdit(kv, { ref, row, versionstamp }));
  }
  return refs.map((ref, i) => {
    const edit = ref && edits.get(lineName(ref));
    return edit ? { edit, seq: candidates[i]!.line!.seq } : null;
  });
}

export function positionsIn(lines: readonly OpenPosition[]): Promise<Position[]> {
  return Promise.all(lines.map(async (line) => {
    if (line === null) return "unordered";
    const { edit, seq } = line;
    return await edit.place(seq) ??
      (seq < edit.row.from ? "unordered" : isSeen(edit.row, seq) ? "passed" : "unseen");
  }));
}

function needsJob(suspect: Suspect): boolean {
  const { position } = suspect;
  if (typeof position === "object") return position.state === "out";
  // A delivery whose place was damaged has left its line without a result (K3).
  return position === "unseen" || awaitsAttempt(suspect);
}

/** Whether the delivery's own rows, or else the endpoint's present rules, call for another attempt. */
export function awaitsAttempt({ event, state, missed, matches, target }: Suspect): boolean {
  if (event === null || event.erased || missed) return false;
  return state.row === null ? matches && existedAt(target.row, event) : isOpen(state.row);
}

const existedAt = (endpoint: EndpointRow, event: CheckedEvent): boolean => endpoint.created_at <= event.at;

const isOpen = ({ attempt, first, status, final }: DeliveryState): boolean =>
  attempt < first || status === "failed" && !final;

export const isSamePosition = (a: Position, b: Position): boolean =>
  typeof a === "string" || typeof b === "string"
    ? a === b
    : a.state === b.state && a.item.line!.turn === b.item.line!.turn;

/** Whether the pipeline has not touched the delivery between the two reads. */
export const isUnchanged = (a: Suspect, b: Suspect): boolean =>
  a.state.versionstamp === b.state.versionstamp && a.missed === b.missed &&
  isSamePosition(a.position, b.position);
