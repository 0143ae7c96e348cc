/** What waits for an endpoint and what it missed, as the API shows it. */
import { throttledUntil } from "../../../actors/delivery/endpoints/throttle.ts";
import * as z from "zod";
import { type Backlog, NOTHING } from "../../../actors/delivery/stats/backlog.ts";
import { backlogMs, limitedBy, type Pacing } from "../../../actors/incidents/waiting.ts";
import { OWN_FAULTS } from "../../../lib/http/own_faults.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { EndpointRow, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { instantShown, iso, isoOrNull } from "../../server/schemas.ts";

export const backlogShown = z.object({
  waiting: z.int().meta({ description: "Events that are still to be delivered, retries included." }),
  in_backoff: z.int().meta({ description: "Of those, the ones that wait for a scheduled retry." }),
  due: z.int().meta({
    description: "Of those, the ones that are being sent or wait only for the endpoint's rate. The rest is " +
      "held, or waits for an earlier event of its owner.",
  }),
  waiting_for_code: z.int().optional().meta({
    description: "Of those, the ones on which the transformation has failed. Absent when there is none.",
  }),
  oldest_waiting_at: instantShown.nullable().meta({ description: "When the oldest waiting event occurred." }),
  next_attempt_at: instantShown.nullable().meta({
    description:
      "When the next attempt is due; `counted_at` if one was due then. Null: nothing waits for a " +
      "time, or the endpoint is paused or disabled.",
  }),
  catching_up: z.boolean().meta({
    description: "Whether retries are being sent ahead of their schedule, after an outage or on request.",
  }),
  catch_up_seconds: z.int().nullable().meta({
    description:
      "How long until nothing waits, at the endpoint's rate. Null while that is unknown: some wait " +
      "in backoff with no catch-up, the last attempt failed, the endpoint is paused or throttled, or nothing " +
      "was sent to it lately.",
  }),
  throttled_until: instantShown.optional().meta({
    description: "They wait until then at least, because the receiver asked with `Retry-After`.",
  }),
  own_fault: z.object({ code: z.string(), explanation: z.string() }).optional().meta({
    description: "They wait, and use no attempt, because of the service's DNS, network or egress proxy. " +
      "Present if the instance that responds has met the fault in the last two minutes.",
  }),
  limited_by: z.object({ code: z.string(), explanation: z.string(), concurrency: z.int() }).optional().meta({
    description:
      "What keeps due deliveries from starting, such as `receiver_latency` or `max_per_second`, and the " +
      "endpoint's concurrency limit. Both are those of the instance that responds. Absent while none waits there.",
  }),
  missed: z.int().meta({ description: "Events that were not delivered because the endpoint was disabled." }),
  missed_since: instantShown.nullable().meta({ description: "When the oldest of them occurred." }),
  counted_at: instantShown.nullable().meta({
    description:
      "When these figures were counted. A large store is counted less often. Null: the endpoint is " +
      "newer than the last count, so its figures are not known yet and read 0.",
  }),
});

export function showBacklog(
  services: Pacing,
  { endpoints, at }: Pick<Backlog, "endpoints" | "at">,
  row: EndpointRow,
  health: HealthRow | null,
): z.output<typeof backlogShown> {
  const backlog = endpoints.get(row.id) ?? NOTHING, ms = backlogMs(services, backlog, row, health);
  const until = throttledUntil(row, services.now()), [fault] = services.guard.ownFaults.of([row.id]);
  const isSent = row.enabled && !row.paused_at, isCounted = at >= row.created_at || endpoints.has(row.id);
  const next = isSent && backlog.next_attempt_at !== null
    ? Math.max(backlog.next_attempt_at, until ?? 0)
    : null;
  const limit = limitedBy(services, backlog, row);
  return {
    waiting: backlog.waiting,
    in_backoff: backlog.in_backoff,
    due: backlog.due,
    ...backlog.for_code !== undefined && { waiting_for_code: backlog.for_code },
    oldest_waiting_at: isoOrNull(backlog.oldest_waiting_at),
    next_attempt_at: isoOrNull(next),
    catching_up: isSent && backlog.catch_up !== null,
    catch_up_seconds: ms === null || !isCounted ? null : Math.ceil(ms / SECOND_MS),
    ...until !== null && { throttled_until: iso(until) },
    ...fault &&
      { own_fault: { code: fault, explanation: `${OWN_FAULTS[fault].what}. ${OWN_FAULTS[fault].fix}` } },
    ...limit &&
      {
        limited_by: {
          code: limit.code,
          explanation: `${limit.what}. ${limit.fix}`,
          concurrency: limit.concurrency,
        },
      },
    missed: backlog.missed,
    missed_since: isoOrNull(backlog.missed_since),
    counted_at: isCounted ? iso(at) : null,
  };
}
