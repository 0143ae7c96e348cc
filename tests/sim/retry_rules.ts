/**
 * Rules of retry schedules, timeouts and success statuses. Each attempt obeys the settings that its endpoint had
 * about the time of its request, and without an own schedule that of its isolate.
 *
 * - A failure is followed by a retry exactly while the schedule has a delay for it, and after that delay.
 * - A request has the endpoint's timeout, no more and not much less.
 * - A status beyond 2xx is a success exactly when the endpoint lists it.
 */
import type { DialRequest, DialResult } from "../../lib/runtime/ports.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import type { Facts } from "./facts.ts";
import type { Rng } from "./rng.ts";
import { PREPARED_MS } from "./rate_rules.ts";

type Schedule = readonly number[];

/** As the documentation gives them, in seconds. */
export const STANDARD: Schedule = [
  30,
  120,
  600,
  1_800,
  3_600,
  7_200,
  14_400,
  28_800,
  43_200,
  43_200,
  43_200,
  68_400,
];
const STANDARD_TIMEOUT_S = 15, MAX_DELAY_S = 86_400;

const SCHEDULES: number[][] = [[], [1], [2, 5, 20], [40, 600, 86_400], Array(16).fill(1)];
/** A failure without a response may go by a row that was read so long before its record. */
const RECORDED_MS = 120_000;
/** Attempts with these errors were not made, so no schedule applies. */
const UNSENT = new Set(["endpoint_disabled", "event_unavailable", "cancelled", "filter_too_costly"]);

/** Values for some of an endpoint's three settings. */
export const anyRetrySettings = (
  rng: Rng,
): Pick<EndpointRow, "retry_schedule" | "timeout_seconds" | "success_statuses"> => ({
  ...rng.chance(0.7) && { retry_schedule: rng.pick([null, ...SCHEDULES]) },
  ...rng.chance(0.5) && { timeout_seconds: rng.pick([null, 1, 5, 30, 30]) },
  ...rng.chance(0.5) && { success_statuses: rng.pick([null, [302], [301, 302, 307, 400, 404, 409]]) },
});

/** A value for `PM_RETRY_SCHEDULE`. */
export const anyServiceSchedule = (rng: Rng): Schedule => rng.pick([STANDARD, ...SCHEDULES]);

/** What an attempt may have gone by. */
interface Settings {
  row: EndpointRow;
  service: Schedule;
}

interface Response {
  /** When its request started, Unix ms. */
  at: number;
  status: number;
  settings: Settings[];
}

export class RetryRules {
  /** `PM_RETRY_SCHEDULE` of every isolate so far. */
  readonly services = new Set<Schedule>();
  /** By endpoint and event id. */
  readonly #responses = new Map<string, Response[]>();

  /** @param accepted called for a response beyond 2xx that may be recorded as a success */
  constructor(readonly facts: Facts, readonly accepted: (host: string, webhookId: string) => void) {}

  /** Checks a request that starts. @returns what has to be told its result */
  sending({ url, headers, timeoutMs }: DialRequest, service: Schedule): (result: DialResult) => void {
    const endpoint = this.facts.endpointAt(url.hostname), { d } = this.facts;
    if (endpoint === undefined) return () => {};
    const rows = endpoint.during(this.facts.staleSince(PREPARED_MS), d.mono()), at = d.now();
    const { id } = endpoint.now, webhookId = headers["webhook-id"]!;
    if (rows.every((row) => timeoutMs > timeoutMsOf(row))) {
      this.facts.violated("timeout", `a request to ${id} has ${timeoutMs} ms`);
    }
    return (result) => {
      if (result.kind !== "response") return;
      const { status } = result, name = `${id} ${webhookId}`;
      const response = { at, status, settings: rows.map((row) => ({ row, service })) };
      this.#responses.set(name, [...this.#responses.get(name) ?? [], response]);
      if (rows.some((row) => row.success_statuses?.includes(status))) this.accepted(url.hostname, webhookId);
    };
  }

  /** Checks an attempt that is recorded. @param early attempts of its run, which the schedule does not count */
  recorded(delivery: string, attempt: AttemptRow, early: number): void {
    if (UNSENT.has(attempt.error!) || attempt.http_status === null && attempt.error === null) return;
    const settings = this.#settingsOf(delivery.split(" ")[0]!, attempt);
    this.#checkStatus(delivery, attempt, settings);
    this.#checkTimeout(delivery, attempt, settings);
    if (attempt.error !== null && attempt.event_type !== "webhook.test" && !attempt.early) {
      this.#checkNext(delivery, attempt, early, settings);
    }
  }

  #settingsOf(endpoint: string, { event_id, http_status, created_at }: AttemptRow): Settings[] {
    const { facts } = this;
    if (http_status === null) {
      return facts.endpoints.get(endpoint)!.during(facts.staleSince(RECORDED_MS), facts.d.mono())
        .flatMap((row) => [...this.services].map((service) => ({ row, service })));
    }
    return (this.#responses.get(`${endpoint} ${event_id}`) ?? [])
      .filter(({ at, status }) => status === http_status && at >= created_at - facts.d.discord())
      .flatMap(({ settings }) => settings);
  }

  #checkStatus(delivery: string, { http_status: status, error }: AttemptRow, settings: Settings[]): void {
    if (status === null) return;
    const succeeded = error === null;
    if (
      !settings.some(({ row }) =>
        succeeded === (status < 300 || (row.success_statuses ?? []).includes(status))
      )
    ) {
      this.facts.violated("success", `${delivery} ${succeeded ? "succeeded" : "failed"} with ${status}`);
    }
    if (succeeded && status >= 300) this.facts.d.tally.count("succeeded_by_own_status");
  }

  #checkTimeout(delivery: string, { error, cause, duration_ms }: AttemptRow, settings: Settings[]): void {
    const { tally } = this.facts.d, standardMs = STANDARD_TIMEOUT_S * 1_000;
    const timeouts = settings.map(({ row }) => timeoutMsOf(row));
    if (error === null && duration_ms > standardMs + 1_000 && Math.max(...timeouts) > standardMs) {
      tally.count("succeeded_by_own_timeout");
    }
    if (error !== "timeout" || cause !== undefined) return;
    if (duration_ms < Math.min(...timeouts) - 1) {
      this.facts.violated("timeout", `${delivery} timed out after ${duration_ms} ms`);
    }
    if (duration_ms < standardMs / 2) tally.count("timed_out_early");
  }

  #checkNext(delivery: string, attempt: AttemptRow, early: number, settings: Settings[]): void {
    const { d } = this.facts, { next_attempt_at: next, created_at, http_status } = attempt;
    const k = attempt.attempt - attempt.first_attempt + 1 - early;
    const mayAskForMore = http_status === 429 || http_status === 503;
    const obeyed = settings.find(({ row, service }) => {
      const delayS = (row.retry_schedule ?? service)[k - 1];
      if (delayS === undefined || next === null) return delayS === undefined && next === null;
      const leastS = Math.floor(0.9 * delayS), mostS = mayAskForMore ? MAX_DELAY_S : Math.ceil(1.1 * delayS);
      return next >= created_at + leastS * 1_000 - d.discord() &&
        next <= d.now() + mostS * 1_000 + d.discord();
    });
    if (obeyed === undefined) {
      const what = next === null ? "is dead" : `is retried ${next - created_at} ms`;
      return this.facts.violated("schedule", `${delivery} ${what} after failure ${k} of its run`);
    }
    const own = obeyed.row.retry_schedule, { length } = own ?? obeyed.service;
    if (own) d.tally.count(next === null ? "dead_by_own_schedule" : "retried_by_own_schedule");
    else if (obeyed.service !== STANDARD) d.tally.count("service_schedule_obeyed");
    if (k > length + 1) d.tally.count("schedule_shortened_mid_run");
    if (k > STANDARD.length + 1) d.tally.count("attempt_beyond_the_default");
  }
}

const timeoutMsOf = (row: EndpointRow): number => (row.timeout_seconds ?? STANDARD_TIMEOUT_S) * 1_000;
