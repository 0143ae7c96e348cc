/** `resend --wait`: polls a tracked resend until each of its events has had an attempt, or until the deadline. */
import { SECOND_MS } from "../../../lib/limits.ts";
import { realClock, realTimers } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import type { ResendShown } from "../../../routes/api/endpoints/resend.ts";
import { type Json, openApi } from "../../api.ts";
import { type Line, Refused } from "../../command.ts";

export const EXIT_CODES = { delivered: 0, failed: 1, timeout: 3 } as const;

export interface Waited extends Pick<ResendShown, "delivered" | "failed" | "gone" | "waiting" | "reason"> {
  outcome: keyof typeof EXIT_CODES;
}

const FIRST_POLL_MS = 100, SLOWEST_POLL_MS = 2 * SECOND_MS;
/** The last poll begins at the deadline, and has this long. */
const LAST_REQUEST_MS = 5 * SECOND_MS;

/** A service that restarts or is busy goes on with the resend. */
const isTransient = (error: unknown): error is Refused =>
  error instanceof Refused && (error.code === "unreachable" || error.status === 429 || error.status! >= 500);

/**
 * @param resent the response to the resend
 * @param selection its request
 * @param deadline on `realClock`
 */
export async function waitForResend(
  line: Line,
  resent: Json,
  selection: Json,
  deadline: number,
): Promise<Waited> {
  const api = openApi(line, null), path = `/v1/webhooks/${resent.webhook_id}`;
  const call = (method: string, rest: string, body?: unknown): Promise<Json> =>
    api.call(method, path + rest, body, Math.max(LAST_REQUEST_MS, Math.ceil(deadline - realClock())));

  async function poll(): Promise<Waited> {
    const shown: ResendShown = await call("GET", `/resends/${resent.resend_id}`);
    const { state, delivered, failed, gone, waiting, reason } = shown,
      figures = { delivered, failed, gone, waiting, reason };
    // A single event needs no catch-up, so one that has stopped says nothing about it.
    const hasStopped = state === "cancelled" || state === "stopped" && selection.event_ids === undefined;
    if (waiting > 0 || !resent.exact && state !== "done") {
      return { outcome: hasStopped ? "failed" : "timeout", ...figures };
    }
    if (failed + gone > 0) return { outcome: "failed", ...figures };
    return { outcome: "delivered", ...figures, ...!resent.exact && await checkUncounted(shown.created_at) };
  }

  /** The service lists only the events that it has counted. Empty: the others are delivered too. */
  async function checkUncounted(startedAt: string): Promise<Partial<Waited>> {
    const recovery = resent.recovery_id && await call("GET", `/recoveries/${resent.recovery_id}`);
    const lost = recovery ? recovery.failed + recovery.gone : 0;
    if (lost > 0) return { outcome: "failed", reason: `Of those, ${lost} did not arrive.` };
    const { status = "undelivered", types, since, until = startedAt } = selection;
    if (status !== "undelivered" && status !== "retrying") return {}; // the recovery had them all
    const left = await call("POST", "/resend", { status, types, since, until, dry_run: true });
    return left.count === 0 && left.exact ? {} : { outcome: "timeout" };
  }

  let last: Waited = {
    outcome: "timeout",
    delivered: 0,
    failed: 0,
    gone: 0,
    waiting: resent.count,
    reason: null,
  };
  for (let ms = FIRST_POLL_MS;; ms = Math.min(SLOWEST_POLL_MS, 2 * ms)) {
    try {
      last = await poll();
    } catch (error) {
      if (!isTransient(error)) throw error;
      last.reason = error.message;
    }
    if (last.outcome !== "timeout" || realClock() >= deadline) return last;
    await pause(Math.min(ms, deadline - realClock()), realTimers);
  }
}

/** `7 delivered, 1 failed` */
export function describeWaited(
  { outcome, delivered, failed, gone, waiting, reason }: Waited,
  exact: boolean,
): string {
  const figures = [
    `${delivered} delivered`,
    failed > 0 && `${failed} failed`,
    gone > 0 && `${gone} not sent (skipped, cancelled or erased)`,
    waiting > 0 && `${waiting} still waiting`,
    !exact && "and more that were not counted",
  ].filter(Boolean).join(", ");
  const late = outcome === "timeout" && "The time of --timeout is up, and the resend continues.";
  return [`${figures}.`, reason, late].filter(Boolean).join(" ");
}
