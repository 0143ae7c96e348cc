/** What waits for an endpoint and what it missed, as the API shows it. */
import * as z from "zod";
import { type Backlog, NOTHING } from "../../actors/delivery/operator/backlog.ts";
import type { EndpointId } from "../../lib/ids.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import type { HealthRow } from "../../lib/store/rows/endpoints.ts";
import { instantShown, isoOrNull } from "../server/schemas.ts";
import type { Services } from "../server/services.ts";

export const backlogShown = z.object({
  waiting: z.int().meta({ description: "Events that are still to be delivered, retries included." }),
  oldest_waiting_at: instantShown.nullable().meta({ description: "When the oldest of them occurred." }),
  catch_up_seconds: z.int().nullable().meta({
    description: "How long they take at the endpoint's pace. Null while nobody can know: its last attempt " +
      "failed, or nothing was sent to it lately.",
  }),
  missed: z.int().meta({ description: "Events that were not delivered because the endpoint was disabled." }),
  missed_since: instantShown.nullable().meta({ description: "When the oldest of them occurred." }),
});

export function showBacklog(
  { lanes }: Pick<Services, "lanes">,
  { endpoints }: Pick<Backlog, "endpoints">,
  endpoint: EndpointId,
  health: HealthRow | null,
): z.output<typeof backlogShown> {
  const { waiting, oldest_waiting_at, missed, missed_since } = endpoints.get(endpoint) ?? NOTHING;
  const failing = (health?.consecutive_failures ?? 0) > 0;
  const ms = waiting === 0 ? 0 : failing ? null : lanes.catchUpMs(endpoint, waiting);
  return {
    waiting,
    oldest_waiting_at: isoOrNull(oldest_waiting_at),
    catch_up_seconds: ms === null ? null : Math.ceil(ms / SECOND_MS),
    missed,
    missed_since: isoOrNull(missed_since),
  };
}
