/** The statuses of our attempts and deliveries as Svix's API numbers and names them. Pure. */
import * as z from "zod";
import type { Progress } from "../../../actors/delivery/history/progress.ts";
import type { DeliveryStatus } from "../../../actors/delivery/history/status.ts";
import { instantShown, isoOrNull } from "../../server/schemas.ts";

/** Each at the index of its number. */
const NAMES = ["success", "pending", "fail", "sending", "canceled"] as const;
type StatusName = typeof NAMES[number];

/** For a caller that knows `canceled`, and for one that does not. What never arrived is no success. */
const TRANSLATIONS: Record<DeliveryStatus, [expanded: StatusName, plain: StatusName]> = {
  succeeded: ["success", "success"],
  waiting: ["pending", "pending"],
  retrying: ["sending", "sending"],
  failed: ["fail", "fail"],
  missed: ["fail", "fail"],
  cancelled: ["canceled", "fail"],
  skipped: ["canceled", "success"],
};

export const statusOut = { status: z.int().min(0).max(NAMES.length - 1), statusText: z.enum(NAMES) };
export const progressOut = { ...statusOut, nextAttempt: instantShown.nullable() };

export interface StatusQuery {
  status?: number | undefined;
  expanded_statuses?: boolean;
}

/** A caller that filters by `canceled` knows that status. */
export function showStatus(ours: DeliveryStatus, query: StatusQuery): z.infer<z.ZodObject<typeof statusOut>> {
  const expanded = query.expanded_statuses || query.status === NAMES.indexOf("canceled");
  const statusText = TRANSLATIONS[ours][expanded ? 0 : 1];
  return { status: NAMES.indexOf(statusText), statusText };
}

export const hasStatus = (ours: DeliveryStatus, query: StatusQuery): boolean =>
  query.status === undefined || showStatus(ours, query).status === query.status;

/** Our statuses that pass the query's filter. */
export const statusesOf = (query: StatusQuery): DeliveryStatus[] =>
  (Object.keys(TRANSLATIONS) as DeliveryStatus[]).filter((ours) => hasStatus(ours, query));

export const showProgress = (
  { status, nextAttemptAt }: Progress,
  query: StatusQuery,
): z.infer<z.ZodObject<typeof progressOut>> => ({
  ...showStatus(status, query),
  nextAttempt: isoOrNull(nextAttemptAt),
});
