/**
 * Keeps sequences from being used twice after the store has lost commits (O2). The schema row has one floor for all
 * owners, and an owner whose counter is below it jumps there with its next event. Pure.
 *
 * The floor is the time in microseconds since 2026. No owner appends a million events a second, so it is above every
 * number that any copy of the store has given out, also one that nobody can ask any more. Until 2057 it has 15 digits,
 * which a spreadsheet keeps.
 *
 * An earlier release would wait for the numbers that an owner has skipped (U1). So a hold and a promotion raise the store
 * to format 11. After a failover, which must not stop that release, the floor is postponed until the store has that format.
 */
import type { StoreSchema } from "../rows/store.ts";
import { FORMAT_11 } from "../versions/formats.ts";
import { writableVersion } from "../versions/schema.ts";

const EPOCH_MS = Date.UTC(2026, 0, 1), NUMBERS_PER_MS = 1_000;
/** A clock that is centuries ahead must not use up the safe integers. */
const MAX_CLOCK_FLOOR = 4e15;
/** The step of a floor that is ahead of the clock. */
const BLIND_STEP = 1e10;

/** An owner skips at least so many numbers. A line therefore looks for a hole only in a gap of this width. */
export const MIN_JUMP = 1_000;

/** @param now Unix ms */
export function raisedFloor({ sequence_floor = 0, postponed_floor = 0 }: StoreSchema, now: number): number {
  const floor = Math.max(sequence_floor, postponed_floor);
  const byClock = Math.min(Math.floor(now - EPOCH_MS) * NUMBERS_PER_MS, MAX_CLOCK_FLOOR);
  // The remainder keeps two copies of one store apart.
  return byClock > floor ? byClock : floor + BLIND_STEP + Math.floor(now) * NUMBERS_PER_MS % BLIND_STEP;
}

const takesJumps = (schema: StoreSchema, now: number): boolean => writableVersion(schema, now) >= FORMAT_11;

/** For a store that goes on, although numbers may have been given out that it does not have. */
export const withRaisedFloor = (schema: StoreSchema, now: number): StoreSchema => ({
  ...schema,
  [takesJumps(schema, now) ? "sequence_floor" : "postponed_floor"]: raisedFloor(schema, now),
});

/** A held store accepts events, and a backup may be restored twice. So each of its users takes a floor of its own. */
export function floorOf(schema: StoreSchema, now: number, isHeld = schema.hold !== undefined): number {
  const { sequence_floor = 0, postponed_floor = 0, version } = schema;
  if (isHeld && version >= FORMAT_11) return raisedFloor(schema, now);
  return takesJumps(schema, now) ? Math.max(sequence_floor, postponed_floor) : sequence_floor;
}

export const nextSequence = (last: number, floor: number): number =>
  (last >= floor ? last : Math.max(floor, last + MIN_JUMP)) + 1;
