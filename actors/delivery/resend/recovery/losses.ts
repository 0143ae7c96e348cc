/**
 * What an endpoint has not received, in the order in which it occurred. Two families of rows say so, and are read side by side:
 *
 *   ["missed", "whk_1", "01K6…E"]   true                                  it was disabled
 *   ["pair", "whk_1", "01K6…F"]     { status: "failed", attempt: 2, … }   the last attempt failed, or the delivery is dead
 *
 * What is on its way already is no loss: it was queued by a replay or another recovery, and has no attempt since.
 */
import { type EndpointId, type EventKey, ulidFloor, ulidTime } from "../../../../lib/ids.ts";
import { REPLAY_WINDOW_MS } from "../../../../lib/limits.ts";
import { type Prefix, within } from "../../../../lib/store/key.ts";
import type { Kv, KvEntry } from "../../../../lib/store/kv.ts";
import { attemptKeys, type DeliveryState } from "../../../../lib/store/rows/attempts.ts";
import { type Loss, recoveryKeys, type RecoveryRow } from "../../../../lib/store/rows/recoveries.ts";
import { readAttempts } from "../../attempts/attempt_store.ts";
import { MAX_FIRST_LAG_MS } from "../../attempts/delivery_state.ts";

/** Which losses. `created_at`: what was tried after it is left to its own retries. */
export type Losses = Pick<RecoveryRow, "what" | "since" | "until" | "by_attempts" | "created_at">;

export interface Lost {
  event: EventKey;
  loss: Loss;
}

/** Rows read at once. */
const PAGE = 200;

/**
 * @param from an event's key, or what sorts among them: where to go on.
 * @param batchSize rows read at once. Who wants few reads few.
 */
export async function* losses(
  kv: Kv,
  endpoint: EndpointId,
  wanted: Losses,
  from = begin(wanted),
  batchSize = PAGE,
): AsyncGenerator<Lost> {
  if (from >= end(wanted)) return;
  const rowsOf = <T>(family: Prefix<T>): AsyncIterator<KvEntry<T>> => {
    const range = { start: within(family, from), end: within(family, end(wanted)) };
    return kv.list(range, { batchSize });
  };
  const missed = rowsOf(recoveryKeys.missedOf(endpoint));
  const states = rowsOf(attemptKeys.deliveryStatesOf(endpoint));
  let [one, other] = await Promise.all([missed.next(), states.next()]);
  while (!one.done || !other.done) {
    const a = one.done ? null : eventOf(one.value), b = other.done ? null : eventOf(other.value);
    const event = b === null || a !== null && a <= b ? a! : b;
    const state = b === event ? other.value!.value : null;
    const loss = lossOf(state, a === event, wanted);
    if (loss !== null && wanted.what.includes(loss)) {
      if (!wanted.by_attempts || await failedInWindow(kv, endpoint, event, state, wanted)) {
        yield { event, loss };
      }
    }
    if (a === event) one = await missed.next();
    if (b === event) other = await states.next();
  }
}

/** @param missed the event has a `missed` row */
export function lossOf(
  state: DeliveryState | null,
  missed: boolean,
  wanted: Pick<Losses, "created_at">,
): Loss | null {
  if (state === null) return missed ? "missed" : null;
  if (state.attempt < state.first) return null; // on its way
  if (missed) return state.status === "dead" ? "missed" : null; // it ended because the endpoint was disabled
  if (state.succeeded || state.final || ulidTime(state.ids.at(-1)!) > wanted.created_at) return null;
  return state.status === "failed" ? "failing" : "dead";
}

/** Whether one of a lost delivery's attempts lies in the window. A missed event has none, and counts by its own time. */
async function failedInWindow(
  kv: Kv,
  endpoint: EndpointId,
  event: EventKey,
  state: DeliveryState | null,
  { since, until }: Losses,
): Promise<boolean> {
  const times = (state?.ids ?? [event]).map((id) => ulidTime(id)), first = times[0]!;
  // A first attempt's id may have its event's time. Near a bound only its row tells on which side it began.
  const isNear = (bound: number): boolean => first < bound && bound <= first + MAX_FIRST_LAG_MS;
  if (state !== null && [since ?? 0, until].some(isNear)) {
    times[0] = (await readAttempts(kv, endpoint, state.ids.slice(0, 1)))[0]?.created_at ?? first;
  }
  return times.some((at) => at >= (since ?? 0) && at < until);
}

export const begin = ({ since, by_attempts, created_at }: Losses): string =>
  ulidFloor(by_attempts ? created_at - REPLAY_WINDOW_MS : since ?? 0);
export const end = ({ until }: Losses): string => ulidFloor(until);
/** Sorts right behind the event. */
export const behind = (event: EventKey): string => `${event}0`;

const eventOf = ({ key }: KvEntry<unknown>): EventKey => key[2] as EventKey;
