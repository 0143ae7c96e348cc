/** How an incident reads: its title, what happens, and what it costs. Pure. */
import { throttledUntil } from "../../actors/delivery/endpoints/throttle.ts";
import { serviceOf } from "../../lib/destinations/chat/services.ts";
import { causeText } from "../../lib/destinations/causes.ts";
import type { AttemptError } from "../../lib/failures/attempt_errors.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import { rateWords } from "../../lib/rate_words.ts";
import { type EndpointRow, isUnverified } from "../../lib/store/rows/endpoints.ts";
import { nameOf } from "../api/endpoints/name.ts";
import { asOfCount, lastSuccess, scheduleOf, sentences } from "./backlog/words.ts";
import { count, moment, plural, relative, span, zonedMoment } from "./format.ts";
import { hasNewUrl, NEW_URL } from "./disabled_words.ts";
import type { Failing, Incident } from "../../actors/incidents/incidents.ts";
import { outboxCost, outboxTitle, outboxWhy } from "./outbox_words.ts";

/** What an endpoint does when its attempts end like this, and the same in a word. Responses are known by their status. */
const DOES: Partial<Record<AttemptError, [does: string, word: string]>> = {
  timeout: ["times out", "timeout"],
  dns: ["has a host name that does not resolve", "DNS error"],
  tls: ["fails the TLS handshake", "TLS"],
  connect: ["has connection failures", "no connection"],
  ssrf_blocked: ["is blocked by SSRF protection", "blocked"],
  invalid_url: ["has a URL that is not allowed", "invalid URL"],
  secret_unavailable: ["has a signing secret that cannot be decrypted", "secret"],
};

const does = (last: AttemptRow): string =>
  last.http_status !== null
    ? `responds with ${last.http_status}`
    : causeText(last.cause)?.does ?? (DOES[last.error!]?.[0] ?? "fails") + after(last);

/** Each endpoint may have its own timeout, so the attempt tells how long it was. */
const after = ({ error, duration_ms }: AttemptRow): string =>
  error === "timeout" ? ` after ${Math.max(1, Math.round(duration_ms / SECOND_MS))} s` : "";

const inAWord = (last: AttemptRow): string =>
  last.http_status !== null
    ? String(last.http_status)
    : causeText(last.cause)?.label ?? DOES[last.error!]?.[1] ?? "fails";

export { nameOf };

export const hostOf = ({ url }: Pick<EndpointRow, "url">): string => new URL(url).host;

export function titleOf({ cause, endpoints, stuck, outbox }: Incident): string {
  if (outbox !== undefined) return outboxTitle(outbox);
  if (cause === "stuck") {
    return `${count(stuck!.jobs)}${
      stuck!.more ? " or more jobs are" : stuck!.jobs === 1 ? " job is" : " jobs are"
    } stuck`;
  }
  if (cause === "unrouted") return "Events are not being routed";
  const [first] = endpoints, many = endpoints.length;
  if (many === 1) return nameOf(first!.row);
  switch (cause) {
    case "off":
      return `${count(many)} endpoints are disabled`;
    case "paused":
      return `${count(many)} endpoints are paused`;
    case "held":
      return `${count(many)} endpoints of suspended partners`;
    case "retrying":
      return `${count(many)} endpoints have retries scheduled`;
    case "catching_up":
      return `${count(many)} endpoints are catching up`;
    case "own_fault":
      return `${count(many)} endpoints are affected by a fault on our side`;
    default:
      return first!.last === null
        ? `${count(many)} more endpoints are failing`
        : `${count(many)} endpoints at ${hostOf(first!.row)}`;
  }
}

/** What happens, in two parts: the first one matters most. */
export function whyOf(incident: Incident, now: number): [what: string, more: string] {
  const { cause, endpoints, since, stuck } = incident;
  const first = endpoints[0], from = since === null ? "" : `since ${moment(since, now)}`;
  if (incident.outbox !== undefined) return outboxWhy(incident.outbox, now);
  if (cause === "stuck") {
    return [
      "Internal processing failed 13 times",
      `${
        stuck!.error ? ` (${stuck!.error})` : ""
      }. This is not caused by a receiver: fix the fault, then retry the jobs.`,
    ];
  }
  if (cause === "unrouted") {
    return [
      "No instance has processed them",
      ` ${from}. Check that the service is running and the store responds.`,
    ];
  }
  if (endpoints.length > 1) {
    const names = endpoints.slice(0, MAX_NAMES).map(({ row, last }) =>
      cause !== "off" || last === null ? nameOf(row) : `${nameOf(row)} (${inAWord(last)})`
    ).join(", ");
    const rest = endpoints.length > MAX_NAMES ? ` and ${count(endpoints.length - MAX_NAMES)} more` : "";
    return cause === "failing" && first!.last !== null
      ? [
        `Each ${does(first!.last)}`,
        `. ${names}${rest}. ${asOfCount(nextOf(endpoints, now), first!.countedAt, now)}`,
      ]
      : ["", names + rest];
  }
  return whyOne(first!, now);
}
/** So many endpoints of an incident are named. */
const MAX_NAMES = 6;

/** The next attempt at any of several endpoints. */
function nextOf(endpoints: readonly Failing[], now: number): string {
  const times = endpoints.flatMap(({ row, next_attempt_at }) =>
    next_attempt_at === null ? [] : Math.max(next_attempt_at, throttledUntil(row, now) ?? 0)
  );
  const next = Math.min(...times);
  return times.length === 0
    ? ""
    : `The next attempt is due ${next - now < SECOND_MS ? "now" : relative(next, now)}.`;
}

function whyOne(one: Failing, now: number): [string, string] {
  const { cause, row, health, last, missed_since, stopped } = one;
  const time = (at: number | null = null) => at === null ? "" : ` since ${moment(at, now)}`;
  const good = lastSuccess(health, now), schedule = scheduleOf(one, now);
  const failure = last === null ? "" : ` (${inAWord(last)})`;
  switch (cause) {
    case "failing":
      // The streak may have begun with another error than its last one.
      return [
        capital(last === null ? "all attempts fail" : does(last)),
        sentences(`. Failing${time(health?.failing_since)}.`, good, schedule),
      ];
    case "code":
      return ["Its transformation fails", ". The affected events wait for the next version of the code."];
    case "catching_up":
      return [
        one.catch_up === "manual" ? "Retrying on request" : "Catching up",
        sentences(".", good, schedule),
      ];
    case "backoff":
    case "retrying":
      if (one.repeats) {
        return ["An event keeps failing", sentences(`${failure}, although others succeed.`, schedule)];
      }
      return (health?.consecutive_failures ?? 0) > 0
        ? ["The latest attempt failed", sentences(`${failure}.`, good, schedule)]
        : ["Waiting for scheduled retries", sentences(" after earlier failures.", good, schedule)];
    case "behind":
      return ["Deliveries are delayed", sentences(".", good, schedule)];
    case "own_fault":
      return [
        "Delayed by a fault on our side",
        ". No attempts are used up, and delivery resumes once it is fixed.",
      ];
    case "throttled": {
      const until = throttledUntil(row, now);
      return [
        until === null
          ? "Throttled by the receiver"
          : `Throttled until ${zonedMoment(until, now)} by the receiver`,
        " (Retry-After). Waiting does not use up attempts.",
      ];
    }
    case "rate_limited":
      return [
        `Limited to ${rateWords(row.max_per_second!)}`,
        sentences(". Waiting does not use up attempts.", schedule),
      ];
    case "stopped":
      return [
        `${plural(stopped, "owner is", "owners are")} stopped`,
        " by an event that was not delivered. Send that event again, or skip it.",
      ];
    case "held":
      return ["Its partner is suspended", ". Events are sent when the partner is reactivated."];
    case "paused":
      return [isUnverified(row) ? "Unverified" : "Paused", `${time(row.paused_at)}. ${schedule}`];
    case "missed":
      return ["Enabled again", `. The events that it missed${time(missed_since)} have not been sent.`];
    case "given_up":
      return ["Some deliveries are dead", ". They get no further attempts, but can be sent again."];
    case "off":
      if (row.disabled_reason !== "manual" && hasNewUrl({ row, health })) return ["Disabled", `. ${NEW_URL}`];
      if (row.disabled_reason === "requested") return ["Disabled at its receiver's request", `. ${good}`];
      return row.disabled_reason === "gone"
        ? [
          serviceOf(row) === null ? "Responded with 410 Gone" : "Reported its chat webhook as gone",
          " and was disabled. Check its URL, then enable it.",
        ]
        : row.disabled_reason === "failing"
        ? ["Disabled after at least 24 hours of failures", `${failure}. ${good}`]
        : ["Disabled manually", `. ${good}`];
  }
}

const capital = (text: string): string => text[0]!.toUpperCase() + text.slice(1);

/** Below the number of events: what became of them. */
export function costOf({ cause, waiting, missed, given_up, since, outbox }: Incident, now: number): string {
  if (outbox !== undefined) return outboxCost(outbox, now);
  const parts = ([[waiting, "waiting"], [missed, "missed"], [given_up, "dead"]] as const).filter(([n]) =>
    n > 0
  );
  if (parts.length > 1) return `events: ${parts.map(([n, what]) => `${count(n)} ${what}`).join(", ")}`;
  const one = waiting + missed + given_up === 1, events = one ? "event" : "events";
  if (missed > 0) return `${events} missed since ${moment(since!, now)}`;
  if (given_up > 0) return `${events} dead in the last 24 hours`;
  const age = cause === "stuck" || since === null
    ? ""
    : `; ${one ? "it" : "the oldest"} is ${span(Math.max(0, now - since))} old`;
  return `${events} waiting${age}`;
}
