/** An incident in a few words: its status, what happens, and one detail. Pure. */
import { throttledUntil } from "../../../../actors/delivery/endpoints/throttle.ts";
import type { Incident } from "../../../../actors/incidents/incidents.ts";
import { statusOfTrouble } from "../../../../actors/incidents/statuses.ts";
import { oldest, type Trouble } from "../../../../actors/incidents/trouble.ts";
import { summaryOf } from "../../../../actors/ingest/rejections/read.ts";
import { wordsOf } from "../../../../actors/outbox/relay/outboxes.ts";
import { diagnose } from "../../../../lib/destinations/diagnosis.ts";
import type { DisabledReason } from "../../../../lib/failures/disabled_reasons.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { describeDelay } from "../../../../actors/incidents/delays/describe_delay.ts";
import { missingFormOf } from "../../../../actors/incidents/faults.ts";
import { sharedTypeOf } from "../../../../actors/incidents/grouping.ts";
import { isUnverified } from "../../../../lib/store/rows/endpoints.ts";
import { nameOf } from "../../../api/endpoints/name.ts";
import { count, plural, share, span, zonedMoment } from "../../format.ts";
import type { outcomeText } from "../../status.tsx";
import type { Status } from "../../ui/kit.ts";
import { reasonsText } from "../../../../actors/incidents/losses.ts";
import type { Failure } from "../../../../lib/store/rows/troubles.ts";
import { untriedOf } from "../../../../actors/incidents/changes/of_incidents.ts";

/** Names of event types stand between backticks in `detail`. */
export type Explanation = [status: Status, what: string, detail: string];

/** `a, b and 3 more` */
export const firstOf = (names: readonly string[]): string =>
  names.slice(0, 2).join(", ") + (names.length > 2 ? ` and ${count(names.length - 2)} more` : "");

export const typesText = (types: readonly string[]): string => firstOf(types.map((type) => `\`${type}\``));

/** A degraded endpoint's latest failure may be a stray one, and then its incident has the failure that matters. */
function lastOf({ last, degraded }: Trouble): Pick<Failure, "error" | "cause" | "http_status"> | null {
  const named = degraded?.types[0] ?? degraded?.share;
  return !named || named.error === last?.error && named.http_status === last.http_status ? last : named;
}

/** The failure that stands for the whole incident. Null: it has none, or several. */
export function failureOf({ cause, endpoints }: Incident): Parameters<typeof outcomeText>[0] | null {
  const [first] = endpoints;
  if (first === undefined || endpoints.length > 1 && !["failing", "degraded", "backoff"].includes(cause)) {
    return null;
  }
  if (untriedOf(first) !== null) return null;
  if (cause === "degraded") return lastOf(first);
  const isShown = ["failing", "backoff", "given_up", "stopped", "blocked"].includes(cause) ||
    cause === "off" && first.row.disabled_reason !== "manual";
  return isShown ? first.last : null;
}

export function explain(
  { key, endpoints, stuck, damaged, lost, outbox, rejected, refused, form }: Incident,
  now: number,
): Explanation {
  if (lost !== undefined) {
    const deliveries = `${lost.more ? "At least " : ""}${count(lost.count)} ${
      lost.count === 1 ? "delivery" : "deliveries"
    }`;
    const where = lost.endpoints.size > 1 ? `, at ${plural(lost.endpoints.size, "endpoint")}` : "";
    return ["failed", `${deliveries} lost without an attempt`, reasonsText(lost) + where];
  }
  if (damaged !== undefined) {
    const { rows, more, first } = damaged;
    return [
      "failed",
      first.state === "page"
        ? "The store's file is damaged"
        : `${more ? "At least " : ""}${plural(rows, "damaged row")} in the store`,
      "See `pylota-webhooks dlq list`",
    ];
  }
  if (rejected !== undefined) {
    const { latest, events, alike } = rejected;
    const details = [
      latest.type && typesText([latest.type]),
      alike < events && `${count(events - alike)} of ${count(events)} had other errors`,
    ];
    return ["rejected", summaryOf(latest), details.filter(Boolean).join(" · ")];
  }
  if (refused !== undefined) {
    return [
      "rejected",
      refused.cause,
      `The source ${refused.name} has refused ${plural(refused.count, "request")}`,
    ];
  }
  if (outbox?.cause === "outbox_stopped") {
    const { what, fix } = wordsOf(outbox.stopped!);
    return ["failing", what[0]!.toUpperCase() + what.slice(1), fix];
  }
  if (outbox !== undefined) {
    const [first] = outbox.row.refused.events;
    return outbox.unknown.length > 0
      ? ["rejected", "Unknown event type", typesText(outbox.unknown)]
      : ["rejected", first?.message ?? "Events are not accepted", first?.fix ?? ""];
  }
  if (stuck !== undefined) {
    return [
      "failed",
      `${stuck.more ? "At least " : ""}${plural(stuck.jobs, "dead letter")}`,
      `Internal processing failed${stuck.error ? `: ${stuck.error}` : ""}`,
    ];
  }
  const missing = form ?? (endpoints[0] && missingFormOf(endpoints[0]));
  if (missing) {
    return [
      endpoints[0] ? statusOfTrouble(endpoints[0]) : "degraded",
      `The sender left out version ${missing.version} of ${missing.type}`,
      `${typesText([missing.type])}: ${form?.error.replaceAll("`", "'") ?? "nothing was sent"}`,
    ];
  }
  if (endpoints.length === 0) {
    return ["pending", "Events are not being routed", "Check that an instance runs and the store responds"];
  }
  const [what, detail] = explainEndpoint(endpoints[0]!, now);
  const type = sharedTypeOf({ key }), tenants = new Set(endpoints.map(({ row }) => row.tenant_id)).size;
  return [
    statusOfTrouble(endpoints[0]!),
    type === null
      ? what
      : `${tenants > 1 ? plural(tenants, "tenant") : plural(endpoints.length, "endpoint")} reject ${type}`,
    endpoints.length === 1 ? detail : firstOf(endpoints.map(({ row }) => nameOf(row).replaceAll("`", "'"))),
  ];
}

const DISABLED_BY: Readonly<Record<DisabledReason | "manual", string>> = {
  manual: "Disabled by a person",
  gone: "The receiver is gone",
  failing: "Disabled after 24 hours of failures",
  requested: "Disabled at the receiver’s request",
};

function explainEndpoint(one: Trouble, now: number): [what: string, detail: string] {
  const { row, degraded } = one,
    last = lastOf(one),
    diagnosis = last && diagnose(last)?.what.replace(/\.$/, "");
  const failure = diagnosis ?? "Attempts fail";
  const untried = one.cause === "off" ? null : untriedOf(one);
  if (untried !== null) return [untried, "The failures came before the change"];
  const delay = one.delay && describeDelay(one.delay, one);
  switch (one.cause) {
    case "failing":
      return [failure, "All requests"];
    case "degraded":
      return [
        failure,
        degraded?.types.length
          ? `Only ${typesText(degraded.types.map(({ type }) => type))}`
          : `${degraded?.share ? share(degraded.share.failed, degraded.share.total) : "A share"} of requests`,
      ];
    case "code":
      return ["The transformation fails", "Events wait for the next version of the code"];
    case "catching_up":
      return [
        "The receiver accepts events again",
        one.etaMs === null ? "" : `About ${span(Math.max(SECOND_MS, one.etaMs))} left`,
      ];
    case "backoff":
    case "retrying":
      return one.delay?.late === null
        ? [delay!.what, delay!.why]
        : ["Earlier events wait for a retry", diagnosis ?? ""];
    case "blocked":
      return [
        delay!.what,
        one.blockers.length > 0
          ? `Failed: ${typesText([...new Set(one.blockers.map(({ type }) => type))])}`
          : delay!.why,
      ];
    case "behind":
    case "held_up":
    case "rate_limited":
      return [delay!.what, delay!.why];
    case "own_fault":
      return ["Delayed by a fault on our side", "No attempts are used up"];
    case "throttled": {
      const until = throttledUntil(row, now);
      return until === null && delay
        ? [delay.what, delay.why]
        : ["The receiver has asked to wait", `Retry-After, until ${zonedMoment(until ?? now, now)}`];
    }
    case "stopped":
      return [`A failed event holds up ${plural(one.stopped, "owner")}`, "Resend that event, or skip it"];
    case "held":
      return ["The partner is suspended", "Events wait until it is reactivated"];
    case "paused":
      return ["Events wait", `Until the endpoint is ${isUnverified(row) ? "verified" : "resumed"}`];
    case "missed":
      return ["Events were not sent while it was disabled", "Only a resend sends them"];
    case "given_up":
      return ["Events have run out of retries", "Only a resend sends them"];
    case "off":
      return ["Events are not queued", DISABLED_BY[row.disabled_reason ?? "manual"]];
  }
}

/** When the next attempt at any of its endpoints is due. Null: none is scheduled, or a resend has moved it since the count. */
export const nextRetryOf = ({ endpoints }: Incident, now: number): number | null =>
  oldest(
    endpoints.map(({ row, suspended, outdated, next_attempt_at: at }) =>
      at === null || outdated || suspended || !row.enabled || row.paused_at
        ? null
        : Math.max(at, throttledUntil(row, now) ?? 0)
    ),
  );
