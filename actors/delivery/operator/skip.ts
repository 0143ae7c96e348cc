/** Skips one event at an ordered endpoint, so that its owner goes on. One that waits ends as `cancelled`. It can be replayed. */
import { invalidState } from "../../../lib/errors.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { EndpointRow } from "../../../lib/store/keys.ts";
import type { Write } from "../../../lib/store/kv.ts";
import { cancelIn } from "../order/cancel_places.ts";
import { isOut } from "../order/line.ts";
import { standingOf } from "../order/standing.ts";
import { endStop } from "../order/tend.ts";
import { type CancelDeps, cancelJobs } from "./cancel.ts";

/**
 * `extra` rows (audit) are written once it is done.
 * @returns false: it has ended, or is in no order. @throws ApiError 409 while it is being sent.
 */
export async function skip(
  endpoint: EndpointRow,
  event: StoredEvent,
  d: CancelDeps,
  extra: Write[] = [],
): Promise<boolean> {
  const standing = await standingOf(d.kv, endpoint, event), seq = event.seq!;
  if (standing === null) return false;
  const { ref, place } = standing;
  const done = place?.state === "out"
    ? await cancelJobs(
      endpoint.id,
      (item) => item.event === event.key && !!item.line && isOut(place, item.line),
      d,
    ) > 0
    : await endStop(ref, seq, d) || await cancelIn(ref, [seq], d) > 0;
  if (!done) {
    throw invalidState(
      "Cannot skip this event now: it is being sent.",
      "Try again in some seconds, when this attempt has ended.",
    );
  }
  if (extra.length > 0) await d.committer.commit({ checks: [], writes: extra });
  return true;
}
