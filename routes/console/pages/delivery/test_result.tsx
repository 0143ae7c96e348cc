/** What a successful test means for an endpoint that was failing. A test does not change the endpoint's health. */
import type { AttemptRow } from "../../../../lib/store/rows/attempts.ts";
import type { Endpoint } from "../../reach.ts";
import { type Health, healthOf } from "../../status.tsx";
import type { ConsoleContext, Html } from "../../table.ts";
import { Note } from "../../ui/kit.ts";
import { baseOf } from "../endpoint/frame.tsx";

const isPassedTest = ({ event_type, status }: AttemptRow): boolean =>
  event_type === "webhook.test" && status === "succeeded";

/** Whether the attempt is a successful test that is newer than the failures which the endpoint's health counts. */
const supersedesFailures = ({ row, health }: Endpoint, attempt: AttemptRow): boolean =>
  isPassedTest(attempt) && row.enabled && row.deleted_at === null && health !== null &&
  health.consecutive_failures > 0 && (health.last_failure_at ?? 0) <= attempt.created_at;

/** The endpoint's badge above an attempt. */
export function healthAbove(endpoint: Endpoint, attempt: AttemptRow | null, now: number): Health {
  const health = healthOf(endpoint, now), isOfFailures = ["Failing", "Unsteady"].includes(health.word);
  return isOfFailures && attempt !== null && supersedesFailures(endpoint, attempt)
    ? { tone: "ok", word: "Test succeeded" }
    : health;
}

export function TestResult(
  { c, endpoint, attempt }: { c: ConsoleContext; endpoint: Endpoint; attempt: AttemptRow },
): Html {
  const { row } = endpoint;
  const started = isPassedTest(attempt) && row.enabled && c.query.get("done") === "catch-up";
  if (!started && !supersedesFailures(endpoint, attempt)) return null;
  return (
    <div class="inset">
      <Note tone="ok" title={started ? "This test started a catch-up." : "The receiver accepted this test."}>
        <p>
          {started
            ? `Waiting retries are sent ahead of their schedule${
              row.paused_at ? ", once the endpoint is resumed" : ""
            }.`
            : "The endpoint counts as healthy again once an event is delivered."}{" "}
          <a href={baseOf(row)}>See what is still waiting</a>
        </p>
      </Note>
    </div>
  );
}
