/** An endpoint's incident: one sentence, figures, and one action. Nothing while all its events arrive. */
import { outageSince } from "../../../../actors/delivery/endpoints/outage.ts";
import { throttledUntil } from "../../../../actors/delivery/endpoints/throttle.ts";
import type { EndpointState } from "../../../../actors/incidents/endpoint_state.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { rateWords } from "../../../../lib/text/rate_words.ts";
import { isAged, isUncounted } from "../../parts/count_age.ts";
import { count, escapeBidi, relative, span, zonedMoment } from "../../format.ts";
import { HttpStatus } from "../../parts/attempt_status.tsx";
import type { Html } from "../../table.ts";
import { Facts, Icon, TONE_ICONS } from "../../ui/kit.ts";
import { paneHref } from "../delivery/links.ts";
import { mayChange } from "./acts.tsx";
import { incidentCause, LATE_MS } from "./cause.tsx";
import { Act, baseOf, type EndpointProps } from "./frame.tsx";
import { ChangeLine } from "./change.tsx";

export interface StateProps extends EndpointProps {
  state: EndpointState;
}

export function IncidentBanner(p: StateProps): Html {
  const { c, endpoint, state } = p, cause = incidentCause(p), base = baseOf(endpoint.row);
  if (cause === null) {
    if (c.now - state.countedAt < LATE_MS) return null;
    return (
      <small id="count-age">
        Nothing was undelivered at the last count, {relative(state.countedAt, c.now)}.
      </small>
    );
  }
  const last = cause.hasResponse ? state.last : null;
  const isOutdated = last !== null &&
    (state.untried !== null || last.created_at < (endpoint.row.changes?.at(-1)?.at ?? 0));
  return (
    <section
      class={`card incident ${cause.tone}`}
      id="incident"
      aria-label="Delivery status"
      data-cause={cause.name}
    >
      <div class="incident-head">
        <Icon name={cause.name === "retrying" ? "rotateCw" : TONE_ICONS[cause.tone]} />
        <div class="grow">
          <h2>{cause.title}</h2> <p>{cause.hint}</p>
        </div>
        {last && <a class="button small" href={paneHref(c, last.event_id, last.attempt)}>View response</a>}
        {cause.cure}
        {cause.action && mayChange(c.visitor, endpoint) && (
          <Act c={c} class="button small primary" action={`${base}/${cause.action.toLowerCase()}`}>
            {cause.action}
          </Act>
        )}
      </div>
      {cause.name !== "deleted" && (cause.name === "code" || !state.untried) && <ChangeLine {...p} />}
      {cause.name !== "deleted" && (
        <Facts
          of={{
            "Since": cause.since ? zonedMoment(cause.since, c.now) : null,
            ...backlogFacts(p),
            "Limited by": ["degraded", "recovering"].includes(cause.name) && state.bottleneck?.what,
            [isOutdated ? "Response before the change" : "Last response"]: last && (
              <>
                <HttpStatus attempt={last} /> <code>{escapeBidi(state.message)}</code>
              </>
            ),
          }}
        />
      )}
    </section>
  );
}

function backlogFacts({ c: { now }, state }: StateProps): Record<string, Html> {
  const { row, waiting, failed, next_attempt_at, etaMs } = state;
  if (isUncounted(state.counted, state)) return { "Undelivered": "Not counted yet" };
  const isSent = waiting > 0 && row.enabled && !row.paused_at && !state.suspended;
  const next = Math.max(next_attempt_at ?? 0, throttledUntil(row, now) ?? 0);
  const blocked = row.ordering ? waiting - state.due - state.in_backoff - (state.for_code ?? 0) : 0;
  return {
    "Undelivered": (state.isFailedExact ? "" : "≈ ") + count(waiting + failed),
    "Need a resend": waiting > 0 && failed > 0 && count(failed),
    "Behind earlier events": isSent && blocked > 0 && count(blocked),
    // Early retries have moved the due times of an outdated count.
    "Next retry": isSent && next_attempt_at !== null && !state.outdated &&
      (next - now < SECOND_MS ? "Now" : relative(next, now)),
    "Early retries": isSent && earlyRetries(state),
    "Rate limit": isSent && row.max_per_second ? rateWords(row.max_per_second) : null,
    "Concurrency limit": isSent && state.bottleneck && count(state.bottleneck.concurrency),
    "Time left": isSent && etaMs !== null && state.status !== "degraded" &&
      (etaMs < LATE_MS ? "A few seconds" : `About ${span(etaMs)}`),
    "Counted": isAged(state.countedAt, now) && relative(state.countedAt, now),
  };
}

/** Whether retries come ahead of their schedule. Null: they keep it, as usual. */
function earlyRetries(
  { row, health, run, catch_up, in_backoff, exhausted, outdated, status }: EndpointState,
): string | null {
  if (catch_up !== null) return "Running";
  if (in_backoff === 0) return null;
  if (outdated && run?.state !== "stopped") return "Sent";
  if (row.catch_up === false) return "Off";
  if (exhausted === in_backoff) return "Used up";
  if (run?.state === "stopped") return "Stopped until a success";
  return status !== "degraded" && health !== null && outageSince(health) !== null
    ? "After the next success"
    : null;
}
