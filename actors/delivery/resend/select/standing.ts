/** What a delivery's rows say of it, in the terms of a selection. Pure. */
import type { AttemptStatus, DeliveryState } from "../../../../lib/store/rows/attempts.ts";
import { hasNoAttempt } from "../../attempts/delivery_state.ts";
import { type DeliveryFacts, endingOf, isUntried } from "../../history/status.ts";
import type { Standing } from "./selection.ts";

/** A delivery of which nothing is on record is called `pending` here, although it may be `unsent`. */
export function standingOf({ state, missed, last }: DeliveryFacts): Standing {
  if (missed && (state === null || state.status === "dead")) return "missed";
  if (state === null || hasNoAttempt(state)) return "pending";
  if (isUntried(state) || state.status === "failed" && !state.final) return "failing";
  const ending = endingOf(state, last);
  if (ending === "delivered" || ending === "cancelled") return ending;
  if (ending === "skipped_by_code") return "skipped";
  return state.succeeded || state.final ? "abandoned" : "dead";
}

/** `dead`: it died and never succeeded. `succeeded`: some attempt did. Any other status is that of the latest attempt. */
export function hasAttemptStatus(state: DeliveryState | null, status: AttemptStatus): boolean {
  if (state === null) return false;
  if (status === "succeeded") return state.succeeded;
  if (status === "dead") return state.dead && !state.succeeded && state.status !== "skipped";
  return state.status === status;
}
