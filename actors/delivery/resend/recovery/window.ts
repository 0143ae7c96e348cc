/**
 * How far a recovery runs ahead of its endpoint. The window of queued events grows with each success (slow start), up to
 * what the endpoint accepts in `QUEUED_AHEAD_MS`. A large window shares reads and commits among many events. Pure.
 */
import { SECOND_MS } from "../../../../lib/limits.ts";
import { storedBytes } from "../../../../lib/store/commit/measure.ts";
import { MAX_VALUE_BYTES } from "../../../../lib/store/kv.ts";
import type { RecoveryRow } from "../../../../lib/store/rows/recoveries.ts";
import type { Target } from "../../model/target.ts";
import { FIRST_WINDOW, MAX_QUEUED_EVENTS, QUEUED_AHEAD_MS } from "../limits.ts";

/** How soon a recovery looks at what it has queued: at the earliest, and at the latest. */
export const FIRST_LOOK_MS = 25, LAST_LOOK_MS = 2 * SECOND_MS;
/** Each success makes room for so many more events. */
const GROWTH = 7;
/** A receiver that responds slowly may still take this many requests at once. */
const SLOW_WINDOW = 2 * FIRST_WINDOW;
/** A recovery looks again when this part of its window should be sent. The rest keeps the endpoint busy meanwhile. */
const LOOK_AT_PART = 3 / 4;

export interface Window {
  /** The events that may be queued and without an attempt. */
  size: number;
  /** When to look again once it is full. */
  lookInMs: number;
}

/** @param stored the row as its last step left it @param current the same with the results since then */
export function windowOf(stored: RecoveryRow, current: RecoveryRow, { row }: Target, now: number): Window {
  const measured = (current.delivered - stored.delivered) / Math.max(FIRST_LOOK_MS, now - stored.updated_at);
  // A rate limit lets a burst through, which says nothing of the lasting rate.
  const perMs = Math.min(measured, (row.max_per_second ?? Infinity) / SECOND_MS);
  const size = Math.min(
    FIRST_WINDOW + GROWTH * current.delivered,
    Math.max(SLOW_WINDOW, Math.floor(perMs * QUEUED_AHEAD_MS)),
    maxOpen(current),
  );
  // An endpoint that has run out of events is faster than it was measured.
  const sendMs = perMs === 0 ? 0 : size / perMs / (current.open.length === 0 ? 2 : 1);
  return {
    size,
    lookInMs: Math.min(LAST_LOOK_MS, Math.max(FIRST_LOOK_MS, Math.round(LOOK_AT_PART * sendMs))),
  };
}

/** The open events share the row with its list of types. */
function maxOpen(row: RecoveryRow): number {
  const freeBytes = MAX_VALUE_BYTES - storedBytes({ ...row, open: [] });
  return Math.min(MAX_QUEUED_EVENTS, Math.floor(freeBytes / storedBytes(row.from)));
}
