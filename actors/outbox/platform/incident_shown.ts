/** The incident of a degraded endpoint, as the event `endpoint.degraded` and the API's endpoint show it. */
import * as z from "zod";
import { rfc3339 } from "../../../lib/events/envelope.ts";
import { attemptError } from "../../../lib/store/rows/attempts.ts";
import type { Delay } from "../../../lib/store/rows/delays.ts";
import type { IncidentRow } from "../../../lib/store/rows/incidents.ts";

const time = z.iso.datetime({ precision: 3 });
const lastResponse = { error: attemptError, http_status: z.int().nullable() };

export const incidentShown = z.object({
  degraded_since: time.nullable().meta({ description: "When its incident began. Null: it is not degraded." }),
  failing_types: z.array(z.object({ type: z.string(), since: time, failed_events: z.int(), ...lastResponse }))
    .meta({
      description: "Event types that keep failing while others succeed, each with its last response.",
    }),
  failing_share: z.object({ failed_events: z.int(), events: z.int(), ...lastResponse }).nullable().meta({
    description:
      "Set while a large share of its latest events fail their first attempt, whatever their type.",
  }),
});

/** An endpoint whose events wait too long, while no type and no share fails. */
export const showDelay = ({ since }: Delay): z.infer<typeof incidentShown> => ({
  ...showIncident(undefined),
  degraded_since: rfc3339(since),
});

export function showIncident(incident: IncidentRow | undefined): z.infer<typeof incidentShown> {
  if (incident === undefined) return { degraded_since: null, failing_types: [], failing_share: null };
  const { since, types, share } = incident;
  return {
    degraded_since: rfc3339(since),
    failing_types: types.map(({ type, since, events, error, http_status }) => ({
      type,
      since: rfc3339(since),
      failed_events: events,
      error,
      http_status,
    })),
    failing_share: share &&
      {
        failed_events: share.failed,
        events: share.total,
        error: share.error,
        http_status: share.http_status,
      },
  };
}
