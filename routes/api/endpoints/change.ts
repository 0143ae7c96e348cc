/** Changes an endpoint, and tells the delivery side what the change lets go. */
import {
  type EndpointDeps,
  type EndpointPatch,
  updateEndpoint,
} from "../../../actors/accounts/endpoints/endpoints.ts";
import { RESUME_AFTER_MS, resumesWhenEnabled } from "../../../actors/delivery/resend/recovery/resume.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { demand } from "../../server/auth.ts";
import type { Uses } from "../../server/table.ts";

export type ChangeDeps = EndpointDeps & Uses<"deliveries" | "catchUps" | "recoveries">;

/** Pausing, resuming and enabling lose no event and change no setting. Any other field needs `webhooks:manage`. */
const onlyOperates = ({ paused: _, replaces: __, enabled, ...settings }: EndpointPatch): boolean =>
  enabled !== false && Object.values(settings).every((value) => value === undefined);

/** @throws ApiError 400, 403, 404, 409 */
export async function changeEndpoint(
  { services, key, budget }: { services: ChangeDeps; key: KeyRow; budget: Budget },
  old: EndpointRow,
  patch: EndpointPatch,
): Promise<EndpointRow> {
  if (!onlyOperates(patch)) demand(key, "webhooks:manage");
  const { deliveries } = services, row = await updateEndpoint(services, old.id, patch, key, budget);
  const isResumed = !row.paused_at && (patch.paused === false || Boolean(old.paused_at));
  // If this fails, the sweep finds what is parked under an endpoint that is not paused.
  if (isResumed) await deliveries.unpark(row.id);
  if (row.throttle?.lifts !== old.throttle?.lifts || row.max_per_second !== old.max_per_second) {
    await deliveries.wake(row.id);
  }
  if (isResumed || row.catch_up !== old.catch_up) services.catchUps.resume(row.id);
  if (old.ordering && (!row.ordering || row.on_dead !== old.on_dead)) deliveries.tend(row.id);
  if (resumesWhenEnabled(old) && row.enabled) await services.recoveries.goOnAt(row.id, RESUME_AFTER_MS);
  if (row.order !== old.order) await deliveries.orderKnown();
  return row;
}
