/** Names what keeps an endpoint's events from arriving. Of several causes, the first one here is shown. */
import { throttledUntil } from "../../../../actors/delivery/endpoints/throttle.ts";
import type { EndpointState } from "../../../../actors/incidents/endpoint_state.ts";
import { chatDiagnosis } from "../../../../lib/destinations/chat/diagnosis.ts";
import { CHAT_SERVICES, serviceOf } from "../../../../lib/destinations/chat/services.ts";
import { diagnose, explain } from "../../../../lib/destinations/diagnosis.ts";
import { DISABLED_REASONS } from "../../../../lib/failures/disabled_reasons.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { plural, relative, share, zonedMoment } from "../../format.ts";
import { HelpLink } from "../../help/links.tsx";
import { offers } from "../../offers.ts";
import { outcomeText } from "../../status.tsx";
import type { Html } from "../../table.ts";
import { type Tone, toneOf } from "../../ui/kit.ts";
import { mayOperate } from "./acts.tsx";
import { describeDelay, isDelayShown } from "../../../../actors/incidents/delays/describe_delay.ts";
import { DelayCure } from "./cure.tsx";
import { baseOf } from "./frame.tsx";
import type { StateProps } from "./incident.tsx";
import { type EndpointReason, endpointStatus } from "../../../../actors/delivery/endpoints/status.ts";

export interface IncidentCause {
  name: string;
  tone: Tone;
  title: Html;
  hint?: Html;
  since?: number | null | undefined;
  /** The button that ends it. Its path is the same word. */
  action?: "Enable" | "Resume" | "Verify";
  /** Any other action that ends it. */
  cure?: Html;
  /** The latest failed attempt shows why. */
  hasResponse?: boolean;
}

/** An event that has waited for less is on its way. */
export const LATE_MS = 10 * SECOND_MS;

export function incidentCause(p: StateProps): IncidentCause | null {
  const { reason } = endpointStatus(p.endpoint, p.c.now), { untried, retrying, row } = p.state;
  const cause = holdOf(p, reason) ?? failureOf(p, reason) ?? lateOf(p, reason) ?? delayOf(p);
  if (untried === null || cause === null || !["failing", "degraded", "retrying"].includes(cause.name)) {
    return cause;
  }
  const hint = !retrying
    ? "The next event or a resend will try it."
    : row.catch_up === false
    ? "Early retries are off. Resend an event to try it now."
    : "One waiting event is tried first. If it arrives, the others follow.";
  return { ...cause, name: "untried", tone: "info", title: untried, hint };
}

/** No requests are sent. */
function holdOf({ c, endpoint: { row }, state }: StateProps, reason: EndpointReason): IncidentCause | null {
  if (reason === "deleted") {
    return {
      name: "deleted",
      tone: "idle",
      title: "This endpoint is deleted",
      hint: "Its deliveries stay until they expire.",
    };
  }
  if (state.status === "disabled") return disabledCause(state);
  if (reason === "unverified") {
    const failure = row.verification?.failure;
    return {
      name: "unverified",
      tone: failure ? "bad" : "warn",
      title: failure ? `Verification failed ${relative(failure.at, c.now)}` : "This URL is not verified yet",
      hint: (
        <>
          {failure?.explanation} Events wait until the receiver passes the challenge.{" "}
          <HelpLink topic="challenge" visitor={c.visitor} />
        </>
      ),
      action: "Verify",
    };
  }
  if (reason === "paused_manually") {
    const hint = `Events wait until ${mayOperate(c.visitor, { row }) ? "you resume" : "it is resumed"}.`;
    return {
      name: "paused",
      tone: "idle",
      title: "Deliveries are paused",
      hint,
      since: row.paused_at,
      action: "Resume",
    };
  }
  if (reason === "partner_suspended") {
    const hint = c.visitor.portal
      ? "Events wait. Contact support."
      : "Events wait until the partner is reactivated.";
    return { name: "suspended", tone: "warn", title: "Deliveries are suspended", hint };
  }
  const until = throttledUntil(row, c.now);
  return until === null ? null : {
    name: "throttled",
    tone: toneOf(state.status),
    title: `The receiver asked to wait until ${zonedMoment(until, c.now)}`,
    hint: "It sent Retry-After. Resending all undelivered events ends the wait.",
    hasResponse: true,
  };
}

function disabledCause({ row, untried }: EndpointState): IncidentCause {
  const reason = row.disabled_reason ?? "manual", cause = { name: "disabled", action: "Enable" } as const;
  if (reason === "manual") {
    return {
      ...cause,
      tone: "idle",
      title: "This endpoint is disabled",
      hint: "New events are not queued, but can be resent later.",
    };
  }
  const chat = serviceOf(row);
  const hint = untried
    ? `${untried}. Enable it, then resend.`
    : reason === "gone" && chat !== null
    ? `${
      CHAT_SERVICES[chat].title
    } says that this webhook or its channel is gone. Save a new URL, then enable it.`
    : DISABLED_REASONS[reason];
  // A request to disable may have come with a success.
  return {
    ...cause,
    tone: "bad",
    title: "Disabled automatically",
    hint,
    hasResponse: !untried && reason !== "requested",
  };
}

function failureOf({ c, endpoint, state }: StateProps, reason: EndpointReason): IncidentCause | null {
  const { row, health, degraded } = endpoint, { last, results } = state;
  if (reason === "attempts_failing") {
    const title = `All requests fail${withOutcome(last)}`;
    return {
      name: "failing",
      tone: "bad",
      title,
      hint: helpFor(state),
      since: health?.failing_since,
      hasResponse: true,
    };
  }
  if (reason === "transformation_failing") {
    const link = offers(c, "transformations") && (
      <a href={`${baseOf(row)}/settings/transformation`}>See the error</a>
    );
    return {
      name: "code",
      tone: "bad",
      title: "The transformation fails",
      hint: <>Events wait for the next version of the code. {link}</>,
    };
  }
  if (degraded === null) return null;
  const { types, share: part, since } = degraded, [first] = types;
  const cause = { name: "degraded", tone: "warn", since, hasResponse: true } as const;
  if (first === undefined) {
    const title = `${part ? share(part.failed, part.total) + " of" : "Many"} requests fail${
      withOutcome(part)
    }`;
    return { ...cause, title, hint: helpFor(state) };
  }
  const others =
    results.filter(({ type, last }) => last?.error === null && !types.some((one) => one.type === type))
      .length;
  const rest = types.length === 1
    ? `fails${withOutcome(first)}`
    : `and ${plural(types.length - 1, "more type")} fail`;
  const hint = others > 0 && `${plural(others, "other type is", "other types are")} delivered.`;
  return {
    ...cause,
    title: (
      <>
        <code>{first.type}</code> {rest}
      </>
    ),
    hint,
  };
}

/** Events wait too long. */
function lateOf({ c, state }: StateProps, reason: EndpointReason): IncidentCause | null {
  const { delay, row } = state;
  if (delay === null || !isDelayShown(state, reason)) return null;
  const { what, why, fix } = describeDelay(delay, state), isOurs = delay.cause === "service";
  return {
    name: `late-${delay.cause}`,
    tone: "warn",
    title: what,
    hint: `${why}. ${isOurs && c.visitor.portal ? "Contact support if this lasts." : fix}`,
    since: row.delayed!.since,
    hasResponse: delay.late !== null && (delay.cause === "blocked" || delay.cause === "retrying"),
    cure: <DelayCure c={c} endpoint={state} />,
  };
}

/** Events are undelivered, although the endpoint has no incident. */
function delayOf({ c, endpoint: { health, onlySkips }, state }: StateProps): IncidentCause | null {
  const { retrying = 0, failed, bottleneck, oldest_waiting_at: since } = state;
  if (state.status === "recovering") {
    return {
      name: "recovering",
      tone: "info",
      title: "Undelivered events are being sent",
      hint: "The endpoint succeeds again.",
    };
  }
  if (bottleneck !== null && since !== null && since < c.now - LATE_MS) {
    const hint = `${bottleneck.what}. ${
      bottleneck.ours && c.visitor.portal ? "Contact support if this lasts." : bottleneck.fix
    }`;
    return {
      name: "behind",
      tone: "info",
      title: "Deliveries are delayed",
      hint,
      since,
      hasResponse: retrying > 0,
    };
  }
  if ((health?.consecutive_failures ?? 0) > 0 && state.last !== null || retrying > 0) {
    const title = retrying > 0
      ? `${plural(retrying, "event is", "events are")} retrying`
      : "The latest attempt failed";
    return { name: "retrying", tone: "idle", title, since, hasResponse: true };
  }
  if (failed > 0) {
    return {
      name: "failed",
      tone: "warn",
      title: `${plural(failed, "event")} failed`,
      hint: state.last?.error === "missing_form"
        ? explain(state.last)!
        : "Failed events are sent only by a resend.",
    };
  }
  if (since !== null && since < c.now - LATE_MS) {
    return { name: "pending", tone: "info", title: "Events are pending", since };
  }
  return onlySkips
    ? {
      name: "skipped",
      tone: "idle",
      title: "The transformation skips events",
      hint: "Nothing was sent yet.",
    }
    : null;
}

const withOutcome = (failure: Parameters<typeof outcomeText>[0] | null): string =>
  failure === null ? "" : `${failure.http_status === null ? ":" : " with"} ${outcomeText(failure)}`;

/** The receiver's own message says more than a guess. */
const helpFor = ({ row, last, message }: EndpointState): string | undefined =>
  last === null || message !== "" ? undefined : (chatDiagnosis(row, last) ?? diagnose(last, row))?.help;
