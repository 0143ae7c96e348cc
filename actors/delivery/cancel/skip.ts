/** Skips one event at an ordered endpoint, so that its owner goes on. It ends as `cancelled`: no recovery sends it, but a replay does. */
import { invalidState } from "../../../lib/errors.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { Write } from "../../../lib/store/kv.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { withdrawEvents } from "../../outbox/relay/withdrawals.ts";
import { readState } from "../attempts/delivery_state.ts";
import { cancelIn } from "../order/cancel_places.ts";
import { isDeadLetter, isItemOf } from "../order/holders.ts";
import { type Standing, standingOf } from "../order/standing.ts";
import { cancelJobs } from "./cancel.ts";
import { newRuns, type QueueDeps } from "../resend/queue/new_runs.ts";

/**
 * `extra` rows (audit) are written once it is done.
 * @returns false: it has ended, or is in no order. @throws ApiError 409 while it is being sent.
 */
export async function skip(
  endpoint: EndpointRow,
  event: StoredEvent,
  d: QueueDeps,
  extra: Write[] = [],
): Promise<boolean> {
  const standing = await standingOf(d.kv, endpoint, event);
  if (standing === null) return false;
  if (!await end(standing, event, d)) {
    throw invalidState(
      "Cannot skip this event now: it is being sent.",
      "Retry in a few seconds, when this attempt has ended.",
    );
  }
  await withdrawEvents(d, [event.key]);
  if (extra.length > 0) await d.committer.commit({ checks: [], writes: extra });
  return true;
}

async function end({ ref, place }: Standing, event: StoredEvent, d: QueueDeps): Promise<boolean> {
  if (place?.state === "waits") return await cancelIn(ref, [event.seq!], d) > 0;
  if (place?.state !== "stopped" && !await isDeadLetter(d.kv, ref.endpoint, event.key, place)) {
    return place !== null && await cancelJobs(ref.endpoint, isItemOf(place), d) > 0;
  }
  // No job row goes on with it. So it gets a new run, which is cancelled.
  return await d.betweenRecords(async () => {
    await d.directory.refresh();
    const target = (await d.directory.endpoint(ref.endpoint))!;
    const state = await readState(d.kv, ref.endpoint, event.key);
    const { ok } = await d.committer.commit(await newRuns(target, [{ event, state, cancelled: true }], d));
    d.poke();
    return ok;
  });
}
