/** What pages say about an endpoint's early retries: whether they run, have stopped, or will come by themselves. Pure. */
import { outageSince } from "../../../actors/delivery/endpoints/outage.ts";
import type { CurrentBacklog } from "../../../actors/incidents/waiting.ts";
import type { CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import type { EndpointRow, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { count, plural } from "../format.ts";

interface Known extends CurrentBacklog {
  row: EndpointRow;
  health: HealthRow | null;
  countedAt: number;
}

const nameOf = (cause: CatchUpRow["cause"]): string =>
  cause === "manual" ? "The requested retry" : "The catch-up";

/** Of a catch-up that runs. Its figures are the API's `due` and `in_backoff`. */
export function runningText({ catch_up, outdated, due, in_backoff }: CurrentBacklog): string {
  if (catch_up === null) return "";
  if (outdated || in_backoff === 0) return `${nameOf(catch_up)} is running.`;
  return `${nameOf(catch_up)} is running: ${plural(due, "event is", "events are")} due and ${
    count(in_backoff)
  } in backoff, where events wait for their turn and return if they fail.`;
}

/** What became of the last catch-up, and how the events in backoff can come forward. Nothing while one runs. */
export function outlookTexts(w: Known): string[] {
  const { run, health } = w;
  if (w.catch_up !== null || w.in_backoff === 0) return [];
  if (run?.state === "stopped") {
    const why = (health?.consecutive_failures ?? 0) > 0 ? " because attempts failed again" : "";
    return [`${nameOf(run.cause)} has stopped${why}.`, outlook(w)];
  }
  if (w.outdated) return ["Early retries have been sent since this count."];
  const isFinished = run?.state === "settling" && run.cause === "manual";
  return [isFinished ? "The requested retry has finished." : "", outlook(w)];
}

const SOONER = "Use “Retry now” to send them sooner.";

function outlook({ row, health, run, in_backoff, exhausted = 0, countedAt }: Known): string {
  if (row.catch_up === false) return `Automatic catch-up is off, so retries keep their schedule. ${SOONER}`;
  if (exhausted === in_backoff) {
    return `These events have had all their automatic early attempts, so retries keep their schedule. ${SOONER}`;
  }
  const but = exhausted === 0
    ? ""
    : `, except for ${plural(exhausted, "event")} with no automatic early attempt left`;
  if (run?.state === "stopped") {
    return `The next success ${
      run.cause === "manual" ? "starts an automatic catch-up" : "resumes it"
    }${but}.`;
  }
  if (health !== null && outageSince(health) !== null) {
    return `The next success starts an automatic catch-up${but}.`;
  }
  if ((health?.consecutive_failures ?? 0) > 0) {
    return "Retries keep their schedule. Once the receiver is fixed, use “Retry now” to send them sooner.";
  }
  // A catch-up may have come and gone since the count.
  return (health?.last_success_at ?? 0) > countedAt ? "" : `Retries keep their schedule. ${SOONER}`;
}
