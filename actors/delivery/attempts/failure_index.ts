/**
 * The failure index: two secondary indexes, so that a list of failures reads no successes. Pure.
 *
 *   ["failure", "whk_1", "failed", "dlv_A"]      true    an attempt that failed, in the order of attempts
 *   ["undelivered", "whk_1", "open", "01K6…E"]   true    a delivery with a retry or replay to come, in the order of events
 *
 * Both are written in the commit that changes the delivery's state row, and are deleted with that row. A first attempt
 * that succeeds has no entry. Entries only name candidates: readers (`history/failures/`) judge the rows themselves.
 */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import type { AttemptRow, DeliveryState } from "../../../lib/store/rows/attempts.ts";
import { failureKeys, type FailureStatus, type UndeliveredStage } from "../../../lib/store/rows/failures.ts";
import { attemptWrite, stateAfter, stateWrite } from "./attempt_store.ts";

export const isFailure = (status: string | null): status is FailureStatus =>
  status === "failed" || status === "dead";

/** Null: the delivery has no entry, because it has no state, succeeded or was skipped. */
export function stageOf(state: DeliveryState | null): UndeliveredStage | null {
  if (state === null) return null;
  if (state.attempt < state.first) return "open";
  if (!isFailure(state.status)) return null;
  return state.status === "failed" && !state.final ? "open" : "ended"; // a failed test is final
}

/** Moves a delivery's entry along with its state. */
export function stageWrites(
  endpoint: EndpointId,
  event: EventKey,
  before: DeliveryState | null,
  after: DeliveryState,
): Write[] {
  const from = stageOf(before), to = stageOf(after), writes: Write[] = [];
  if (from === to) return writes;
  if (from !== null) writes.push({ op: "delete", key: failureKeys.undelivered(endpoint, from, event) });
  if (to !== null) writes.push(setRow(failureKeys.undelivered(endpoint, to, event), true));
  return writes;
}

export const failureWrites = (endpoint: EndpointId, { id, status }: AttemptRow): Write[] =>
  isFailure(status) ? [setRow(failureKeys.failure(endpoint, status, id), true)] : [];

/** An attempt's row, the state of its delivery, and their index entries. @param before the state until then */
export const indexedAttemptWrites = (
  endpoint: EndpointId,
  before: DeliveryState | null,
  row: AttemptRow,
): Write[] => [
  attemptWrite(endpoint, row),
  stateWrite(endpoint, row.event, before, row),
  ...failureWrites(endpoint, row),
  ...stageWrites(endpoint, row.event, before, stateAfter(before, row)),
];

/** Every entry that a delivery may have. Its state tells the status of the last attempt only. */
export function indexKeysOf(endpoint: EndpointId, event: EventKey, state: DeliveryState): KvKey[] {
  const { ids, status, first, dead } = state, stage = stageOf(state);
  // An attempt can follow a dead one only in a replay.
  const earlier: FailureStatus[] = dead && first > 1 ? ["failed", "dead"] : ["failed"];
  return [
    ...ids.slice(0, -1).flatMap((id) => earlier.map((status) => failureKeys.failure(endpoint, status, id))),
    ...isFailure(status) ? ids.slice(-1).map((id) => failureKeys.failure(endpoint, status, id)) : [],
    ...stage === null ? [] : [failureKeys.undelivered(endpoint, stage, event)],
  ];
}
