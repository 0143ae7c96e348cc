/** Explains a log entry without a request, with advice for the endpoint as it is now. */
import { diagnose } from "../../../../lib/destinations/diagnosis.ts";
import type { AttemptRow } from "../../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Html } from "../../table.ts";

interface Props {
  row: EndpointRow;
  attempt: AttemptRow;
  /** Whether the delivery has a later attempt, or one is queued. */
  isResent: boolean;
  deliveredLater: boolean;
}

export function NotSent(props: Props): Html {
  return (
    <div class="why idle">
      <p>
        <b>Not sent.</b> {diagnose(props.attempt)!.what}
      </p>
      <p>{adviceOf(props)}</p>
    </div>
  );
}

function adviceOf({ row, attempt, isResent, deliveredLater }: Props): string {
  if (deliveredLater) return "A later attempt delivered this event.";
  if (row.deleted_at !== null) return "The endpoint is deleted.";
  if (isResent) return "It has been replayed since.";
  const { help } = diagnose(attempt)!;
  if (attempt.error === "event_unavailable") return help;
  if (attempt.error !== "endpoint_disabled") {
    return row.enabled ? help : `${help} The endpoint is disabled: enable it first.`;
  }
  if (!row.enabled) return "The endpoint is disabled now. Enable it, then deliver this event again.";
  return row.paused_at
    ? "The endpoint is enabled again, but paused. Resume it, then deliver this event again."
    : "The endpoint is enabled again, so this event can be delivered now.";
}
