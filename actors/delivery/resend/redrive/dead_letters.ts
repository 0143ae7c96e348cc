/** A delivery whose job is a dead letter looks pending or retrying, but nothing sends it. A resend must do that. */
import type { EndpointId, EventKey } from "../../../../lib/ids.ts";
import { DeadLetters } from "../../../../lib/store/jobs/pending_jobs.ts";
import type { DeadLetter, DeliverItem } from "../../../../lib/store/rows/jobs.ts";
import { redrive } from "./redrive.ts";
import type { QueueDeps } from "../queue/new_runs.ts";
import { type Selection, takesTime, takesType } from "../select/selection.ts";

/** The endpoint's dead letters, and those of Fanout jobs. One that is written meanwhile is left out. */
async function* lettersOf(endpoint: EndpointId, d: QueueDeps): AsyncGenerator<DeadLetter> {
  const began = d.now();
  for await (const value of new DeadLetters(d.kv, Infinity)) {
    if (value.damage !== undefined) continue;
    if (value.created_at > began) return;
    if (value.job.kind === "fanout" || value.job.endpoint === endpoint) yield value;
  }
}

export async function deadLetteredEvents(endpoint: EndpointId, d: QueueDeps): Promise<Set<EventKey>> {
  const events = await Array.fromAsync(
    lettersOf(endpoint, d),
    ({ job }) => job.kind === "fanout" ? job.events : job.items.map(({ event }) => event),
  );
  return new Set(events.flat());
}

/** Puts back the selected deliveries. A Fanout job also serves other endpoints, so it is left to the operator. */
export async function redriveSelected(
  endpoint: EndpointId,
  selection: Selection,
  d: QueueDeps,
): Promise<void> {
  const { standings } = selection;
  if (!standings.includes("pending") && !standings.includes("failing")) return;
  const selects = ({ attempt, event, type }: DeliverItem): boolean =>
    standings.includes(attempt > 1 ? "failing" : "pending") && takesTime(selection, event) &&
    takesType(selection, type);
  for await (const { id, job } of lettersOf(endpoint, d)) {
    if (job.kind === "deliver" && job.items.some(selects)) await redrive(id, d, [], selects);
  }
}
