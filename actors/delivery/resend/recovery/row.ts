/** The row of a recovery: how it begins, what it selects, and how its figures are brought up to date. */
import { type EndpointId, type EventKey, type Ids, ulidFloor, ulidTime } from "../../../../lib/ids.ts";
import { type Kv, setRow, type Write } from "../../../../lib/store/kv.ts";
import type { DeliveryState } from "../../../../lib/store/rows/attempts.ts";
import { type Loss, recoveryKeys, type RecoveryRow } from "../../../../lib/store/rows/recoveries.ts";
import { readStates } from "../../attempts/delivery_state.ts";
import { pooledReads } from "../../history/pooled_reads.ts";
import { endingOf } from "../../history/status.ts";
import type { StateRead } from "../../model/delivery.ts";
import { KEPT_MS } from "../limits.ts";
import { beginOf } from "../select/candidates.ts";
import { type Selection, SELECTORS } from "../select/selection.ts";

export interface NewRecoveryDeps {
  now(): number;
  ids: Ids;
}

/** See `RecoveryRow`. Without `until`, it takes the events up to now. */
export interface RecoveryRequest extends Pick<Selection, "types" | "since" | "until" | "by_attempts"> {
  what: readonly Loss[];
  resend?: true;
  stored?: RecoveryRow["stored"];
}

export function newRecovery(d: NewRecoveryDeps, endpoint: EndpointId, request: RecoveryRequest): RecoveryRow {
  const { what, types, since, until, by_attempts, resend, stored } = request, now = d.now();
  return {
    id: d.ids.next("recovery"),
    endpoint,
    what: [...what],
    types: types ? [...types] : null,
    since: since ?? null,
    until: until ?? now + 1,
    ...by_attempts && { by_attempts },
    ...resend && { resend },
    ...stored && { stored },
    state: "running",
    stopped_by: null,
    ...{ count: 0, queued: 0, delivered: 0, failed: 0, gone: 0, failures: 0 },
    from: beginOf(request),
    open: [],
    created_at: now,
    updated_at: now,
  };
}

/** Delivered events that occurred after the recovery began are none of its own, whatever its `until`. */
export function selectionOf(
  { what, stored, types, since, until, by_attempts, created_at }: RecoveryRow,
): Selection {
  if (stored === undefined) return { standings: what, types, since, until, by_attempts };
  return { standings: SELECTORS[stored.status], types, since, until: Math.min(until, created_at + 1) };
}

/** The position at which all of its events are queued. */
export const endOf = ({ until }: RecoveryRow): string => ulidFloor(until);

export const recoveryWrites = (row: RecoveryRow): Write[] => [
  setRow(recoveryKeys.recovery(row.endpoint, row.id), row, { expireIn: KEPT_MS }),
  row.state === "running"
    ? setRow(recoveryKeys.running(row.endpoint, row.id), true, { expireIn: KEPT_MS })
    : { op: "delete", key: recoveryKeys.running(row.endpoint, row.id) },
];

/** What a resend's attempt counts as. `gone` is no fault of the endpoint. */
export function resultOf(state: DeliveryState): "delivered" | "failed" | "gone" {
  const ending = endingOf(state);
  return ending === "delivered" ? ending : ending === "no_retry_left" ? "failed" : "gone";
}

/** The events of a resend are neighbours, so a few range reads serve them all. */
export const readManyStates = (
  kv: Kv,
  endpoint: EndpointId,
  events: readonly EventKey[],
): Promise<StateRead[]> => readStates(kv, endpoint, events, pooledReads("sparse"), pooledReads("sparse"));

export interface Results {
  /** The row with the results of its open events. */
  current: RecoveryRow;
  /** When the latest of those attempts began, Unix ms. */
  lastAttemptAt: number;
}

export const withResults = async (row: RecoveryRow, kv: Kv): Promise<RecoveryRow> =>
  (await readResults(row, kv)).current;

export async function readResults(row: RecoveryRow, kv: Kv): Promise<Results> {
  const states = await readManyStates(kv, row.endpoint, row.open);
  let { queued, delivered, failed, gone, failures } = row, lastAttemptAt = 0;
  const open = row.open.filter((_, i) => {
    const state = states[i]!.row;
    if (state !== null && state.attempt < state.first) return true;
    const result = state && resultOf(state), id = state?.ids.at(-1);
    if (id !== undefined) lastAttemptAt = Math.max(lastAttemptAt, ulidTime(id));
    if (result === "delivered") delivered++, failures = 0;
    else if (result === "gone") queued--, gone++;
    else failed++, failures++;
    return false;
  });
  return { current: { ...row, open, queued, delivered, failed, gone, failures }, lastAttemptAt };
}
