/** The status, title and first paragraph of an alert. Pure. */
import { DISABLED_REASONS } from "../../lib/failures/disabled_reasons.ts";
import type { AlertNotice } from "../../lib/store/rows/alerts.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import type { Content } from "./render.tsx";

interface Words {
  /** Continues "Your webhook endpoint". */
  state: string;
  badge: NonNullable<Content["badge"]>;
  lead: string;
}

const NEXT_EMAIL = "You will get another e-mail when the incident ends.";
const RESEND = "You can resend undelivered events from the endpoint's page.";

export function wordsOf(
  { kind, reason, degraded, delayed, unresolved }: AlertNotice,
  attempt: AttemptRow | null,
): Words {
  const degrading = delayed ? causeOfDelay(delayed) : degraded && causeOfDegrading(degraded);
  if (degrading !== undefined) {
    return {
      state: "is degraded",
      badge: { text: "Degraded", tone: "warn" },
      lead: `${degrading} ${NEXT_EMAIL}`,
    };
  }
  if (unresolved) {
    return {
      state: "is no longer degraded",
      badge: { text: "Closed", tone: "ok" },
      lead:
        "The failing events have stopped without a success: they were cancelled, their type was unsubscribed, " +
        `or none was sent for two days. ${RESEND}`,
    };
  }
  switch (kind) {
    case "failing": {
      const cause = attempt?.status === "dead"
        ? "A delivery to this endpoint has failed and has no retries left. You can resend it from the endpoint's page."
        : "Deliveries to this endpoint keep failing. They are retried according to its retry schedule.";
      return { state: "is failing", badge: { text: "Failing", tone: "bad" }, lead: `${cause} ${NEXT_EMAIL}` };
    }
    case "recovered":
      return {
        state: "has recovered",
        badge: { text: "Recovered", tone: "ok" },
        lead: "Events are delivered again. Pending and retrying events follow automatically. " +
          "You can resend failed events from the endpoint's page.",
      };
    case "disabled":
      return {
        state: "was disabled",
        badge: { text: "Disabled", tone: "bad" },
        lead: `No events are sent to this endpoint until it is enabled again. ${
          causeOfDisabling(reason, attempt)
        }`,
      };
  }
}

function causeOfDegrading(
  { types, more_types, failed, total }: NonNullable<AlertNotice["degraded"]>,
): string {
  const count = failed.toLocaleString("en");
  if (total !== null) {
    return `${count} of the latest ${total.toLocaleString("en")} events failed their first attempt.`;
  }
  const names = types.join(", ") + (more_types > 0 ? ` and ${more_types} more` : "");
  return `The latest ${count} events of ${
    types.length > 1 ? "the types" : "type"
  } ${names} were not delivered, while other types were.`;
}

function causeOfDelay({ cause, events }: NonNullable<AlertNotice["delayed"]>): string {
  const waiting = `${events.toLocaleString("en")} ${events === 1 ? "event waits" : "events wait"}`;
  if (cause === "blocked") {
    return `${waiting} in order behind an event that has failed. Fix the receiver, or skip that event on the endpoint's page.`;
  }
  return `${waiting}, and none has been delivered for five minutes, because the receiver ${
    cause === "throttled" ? "asks to wait with Retry-After" : "does not accept them"
  }.`;
}

function causeOfDisabling(reason: AlertNotice["reason"], attempt: AttemptRow | null): string {
  if (reason === null || reason === "manual") return "It was disabled manually.";
  if (reason !== "gone" || attempt?.http_status === 410) return DISABLED_REASONS[reason];
  // Chat services say so with other statuses.
  return "The receiver reported that this webhook no longer exists. Check the URL, then enable the endpoint and resend its undelivered events.";
}
