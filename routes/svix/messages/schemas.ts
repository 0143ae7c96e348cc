/** The body of a new message, by the wider rule where Svix's open server and its cloud differ. */
import * as z from "zod";
import { eventChannels } from "../../../lib/events/channels.ts";
import { invalidRequest } from "../../../lib/errors.ts";
import type { GivenId } from "../../../lib/ids.ts";
import { DAY_MS, HOUR_MS } from "../../../lib/limits.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { instant } from "../../server/schemas.ts";
import { applicationIn } from "../applications/schemas.ts";
import { echoed, ignored } from "../dialect/inputs.ts";
import { uid } from "../dialect/schemas.ts";
import { transformationsParams } from "./content.ts";

/** The longest that a message can ask for, and what older SDKs send unasked. */
const MAX_RETENTION_DAYS = 90;

export const messageIn = z.object({
  eventType: uid,
  /** `contentOf` reads it from the request's text, under either name. */
  payload: z.unknown().optional().meta({ type: "object" }),
  data: z.unknown().optional().meta({ type: "object" }),
  eventId: (uid as unknown as z.ZodType<GivenId, string>).nullish(),
  channels: eventChannels,
  application: applicationIn.nullish(),
  transformationsParams: transformationsParams.nullish(),
  deliverAt: instant.nullish(),
  payloadRetentionPeriod: z.int().min(1).max(MAX_RETENTION_DAYS).nullish(),
  payloadRetentionHours: z.int().min(1).max(24 * MAX_RETENTION_DAYS).nullish(),
  tags: ignored("tags only serve the lists' filter `tag`, which is refused"),
  id: echoed,
  timestamp: echoed,
});
export type MessageIn = z.output<typeof messageIn>;

/** @throws ApiError 400 for a message that is to be delivered later: it must never go out early */
export function refuseScheduled({ deliverAt }: MessageIn, now: number): void {
  if ((deliverAt ?? now) <= now) return;
  throw invalidRequest(
    [{ path: "deliverAt", message: "is in the future, and scheduled delivery is not supported" }],
    "Send the message when it is due.",
  );
}

/**
 * How long the payload may be kept: the shorter time where both are given. Undefined where the application's own
 * retention removes it soon enough.
 */
export function payloadKeptMs(message: MessageIn, { policy }: TenantRow): number | undefined {
  const { payloadRetentionPeriod: days, payloadRetentionHours: hours } = message;
  const ms = Math.min((days ?? Infinity) * DAY_MS, (hours ?? Infinity) * HOUR_MS);
  // A shorter time is recorded in any case, since the application's retention may be raised later.
  return ms < Math.max(MAX_RETENTION_DAYS, policy.retention.events_days) * DAY_MS ? ms : undefined;
}
