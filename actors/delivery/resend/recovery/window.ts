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
import type { Results } from "./row.ts";

/** How soon a recovery looks at what it has queued: at the earliest, and at the latest. */
export const FIRST_LOOK_MS = 25, LAST_LOOK_MS = 2 * SECOND_MS;
/** Each success makes room for so many more events. */
const GROWTH = 7;
/** A receiver that responds slowly may still take this many requests at once. */
const SLOW_WINDOW = 2 * FIRST_WINDOW;
/** A recovery looks again when this part of its window should be sent. The rest keeps the endpoint busy meanwhile. */
const LOOK_AT_PART = 3 / 4;
const LEAST_BUSY_PART = 1 / 4;

export interface Window {
  /** The events that may be queued and without an attempt. */
  size: number;
  /** When to look again once it is full. */
  lookInMs: number;
}

/** @param stored the row as its last step left it */
export function windowOf(stored: RecoveryRow, results: Results, { row }: Target, now: number): Window {
  const { current } = results,
    measured = (current.delivered - stored.delivered) / busyMs(stored, results, now);
  // A rate limit lets a burst through, which says nothing of the lasting rate.
  const perMs = Math.min(measured, (row.max_per_second ?? Infinity) / SECOND_MS);
  const size = Math.min(
    FIRST_WINDOW + GROWTH * current.delivered,
    Math.max(SLOW_WINDOW, Math.floor(perMs * QUEUED_AHEAD_MS)),
    maxOpen(current),
  );
  const sendMs = perMs === 0 ? 0 : size / perMs;
  return {
    size,
    lookInMs: Math.min(LAST_LOOK_MS, Math.max(FIRST_LOOK_MS, Math.round(LOOK_AT_PART * sendMs))),
  };
}

/** For how long the endpoint has had events to send since the last step. */
function busyMs({ updated_at }: RecoveryRow, { current, lastAttemptAt }: Results, now: number): number {
  const until = current.open.length === 0 ? lastAttemptAt : now;
  // Slow requests that began together tell nothing of a rate.
  return Math.max(FIRST_LOOK_MS, until - updated_at, (now - updated_at) * LEAST_BUSY_PART);
}

/** The open events share the row with its list of types. */
function maxOpen(row: RecoveryRow): number {
  const freeBytes = MAX_VALUE_BYTES - storedBytes({ ...row, open: [] });
  return Math.min(MAX_QUEUED_EVENTS, Math.floor(freeBytes / storedBytes(row.from)));
}
