/** Checks the backlog: events that wait for an endpoint, and those that a disabled one missed. */
import { readEndpoints } from "../accounts/endpoints/summaries.ts";
import { ENDPOINT_REASONS, type EndpointReason, endpointStatus } from "../delivery/endpoints/status.ts";
import { throttledUntil } from "../delivery/endpoints/throttle.ts";
import type { Backlog } from "../delivery/stats/backlog.ts";
import { MINUTE_MS } from "../../lib/limits.ts";
import { rateWords } from "../../lib/text/rate_words.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { type Finding, ok, warning } from "./finding.ts";

/** A few retries are nothing to look at. Events that have waited for longer than this are. */
const LONG_MS = 10 * MINUTE_MS;
/** So many endpoints are named, the worst first. */
const NAMED = 3;
/** Of so many the row is read, to tell why they wait. */
const MAX_READ = 100;

export async function checkBacklog(kv: Kv, backlog: Backlog): Promise<Finding[]> {
  const waiting = await tally(kv, backlog, "waiting"), missed = await tally(kv, backlog, "missed");
  return [waitingOf(backlog, waiting), missedOf(backlog, missed)];
}

/** The events of one kind, over all endpoints. */
interface Tally {
  events: number;
  endpoints: number;
  /** When the oldest occurred, Unix ms. */
  since: number;
  /** The endpoints with the most, each under its tenant's policy. */
  worst: { row: EndpointRow; events: number; reason: EndpointReason }[];
}

async function tally(kv: Kv, { endpoints, at }: Backlog, kind: "waiting" | "missed"): Promise<Tally> {
  const behind = [...endpoints].filter(([, backlog]) => backlog[kind] > 0)
    .sort(([idA, a], [idB, b]) => b[kind] - a[kind] || (idA < idB ? -1 : 1));
  let events = 0, since = Infinity;
  for (const [, backlog] of behind) {
    events += backlog[kind];
    since = Math.min(
      since,
      (kind === "waiting" ? backlog.oldest_waiting_at : backlog.missed_since) ?? Infinity,
    );
  }
  const worst = (await readEndpoints(kv, behind.slice(0, MAX_READ).map(([id]) => id)))
    .map((one) => ({ row: one.row, events: endpoints.get(one.row.id)![kind], ...endpointStatus(one, at) }));
  return { events, endpoints: behind.length, since, worst };
}

function waitingOf({ at, unrouted }: Backlog, waiting: Tally): Finding {
  const { since, worst } = waiting;
  const routing = unrouted.events === 0
    ? ""
    : `; ${events(unrouted.events)} not fanned out yet, the oldest since ${clock(unrouted.oldest_at!, at)}`;
  if (waiting.endpoints === 0) return ok("waiting", `no event waits for an endpoint${routing}`);
  const found = `${summed(waiting, "waits for", "wait for")}, the oldest since ${clock(since, at)}${routing}`;
  const asked = worst.some(({ row }) => throttledUntil(row, at) !== null);
  const hasIncident = worst.some(({ reason, row }) =>
    ENDPOINT_REASONS[reason] === "failing" || row.degraded || row.delayed
  );
  if (at - since <= LONG_MS && !hasIncident) {
    return ok("waiting", asked ? `${found}. ${named(waiting, at)}` : found);
  }
  if (worst.every(({ row }) => !row.paused_at && throttledUntil(row, at) !== null)) {
    return warning(
      "waiting",
      `${found}. ${named(waiting, at)}`,
      "Their receivers responded with Retry-After. What waits uses no attempt. To send now: pylota-webhooks endpoints update ID --resume.",
    );
  }
  return warning(
    "waiting",
    `${found}. ${named(waiting, at)}`,
    "See their receivers' responses: GET /v1/webhooks/{id}/deliveries. They are retried on each endpoint's schedule: pylota-webhooks endpoints show ID. To send them now: pylota-webhooks resend --endpoint ID.",
  );
}

function missedOf({ at }: Backlog, missed: Tally): Finding {
  if (missed.endpoints === 0) return ok("missed", "no endpoint has missed an event");
  return warning(
    "missed",
    `${summed(missed, "was missed by", "were missed by")}, the oldest of ${clock(missed.since, at)}. ${
      named(missed, at)
    }`,
    "They were disabled. When their receivers are fixed, enable them and resend what they missed.",
  );
}

const number = (count: number): string => count.toLocaleString("en");
const events = (count: number): string => `${number(count)} event${count === 1 ? "" : "s"}`;

/** `2,790 events wait for 3 endpoints` */
function summed({ events: count, endpoints }: Tally, one: string, many: string): string {
  return `${events(count)} ${count === 1 ? one : many} ${number(endpoints)} endpoint${
    endpoints === 1 ? "" : "s"
  }`;
}

/** `whk_…1 at hooks.example.com: 2,700; whk_…2 at example.org, paused: 90; and 1 more` */
function named({ worst, endpoints }: Tally, now: number): string {
  const names = worst.slice(0, NAMED).map(({ row, events, reason }) =>
    `${row.id} at ${new URL(row.url).host}${whyItWaits(row, reason, now)}: ${number(events)}`
  );
  if (endpoints > NAMED) names.push(`and ${number(endpoints - NAMED)} more`);
  return names.join("; ");
}

function whyItWaits(row: EndpointRow, reason: EndpointReason, now: number): string {
  const until = throttledUntil(row, now);
  if (ENDPOINT_REASONS[reason] === "paused") return reason === "unverified" ? ", unverified" : ", paused";
  if (reason === "blocked_in_order") return ", blocked by a failed event";
  if (until !== null) return `, whose receiver asked to wait until ${clock(until, now)}`;
  return row.enabled && row.max_per_second ? `, limited to ${rateWords(row.max_per_second)}` : "";
}

/** `06:04 UTC`, with the date when that is not today's. */
function clock(time: number, now: number): string {
  const [date, hours] = new Date(time).toISOString().split("T") as [string, string];
  const today = new Date(now).toISOString().startsWith(date);
  return `${today ? "" : `${date} `}${hours.slice(0, 5)} UTC`;
}
