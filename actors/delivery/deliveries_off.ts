/**
 * An instance from which nothing leaves: its store is held, or it runs with `--no-deliveries`. The pump never starts,
 * so no job is claimed and no attempt is used. New events wait in the store.
 */
import { ApiError } from "../../lib/errors.ts";
import type { GuardedHttp } from "../../lib/http/guard/guarded_http.ts";
import { describeHold, type Hold } from "../../lib/store/live/hold.ts";
import type { LiveState } from "../../lib/store/live/live_state.ts";
import type { Check } from "./readiness.ts";

export const DELIVERIES_OFF_NOTE: string =
  "Deliveries are off (--no-deliveries or PM_DELIVERIES=off): no webhook or e-mail is sent, and no outbox is read.";

/**
 * The only background tasks that run. An allowlist keeps a new task off. Retention is off too: it would delete the
 * old events that a backup is opened for.
 */
export const TASKS_WITHOUT_DELIVERIES: ReadonlySet<string> = new Set([
  "disk",
  "storage",
  "search_index",
  "gauges",
  "write_probe",
  "rejections",
  "source_activity",
  "source_tokens",
  "usage_rollup",
  "payload_erasures",
  "tenant_deletions",
]);

/** @param action continues "Cannot …" */
export const deliveriesOff = (action: string): ApiError =>
  new ApiError(
    "invalid_state",
    `Cannot ${action}: this service runs with deliveries off.`,
    "Use the live service, or restart this one without --no-deliveries and PM_DELIVERIES=off.",
  );

/** The instance stays ready, so that a load balancer lets events in. */
export const withDeliveriesOff = (check: Check, hold: Hold | null): Check =>
  check.name === "work" && check.ok
    ? { ...check, message: hold ? describeHold(hold) : DELIVERIES_OFF_NOTE }
    : check;

/** The last line of defence: every delivery and token request passes through `send`. */
export const withoutSending = (http: GuardedHttp): GuardedHttp => ({
  ...http,
  send: () => Promise.reject(deliveriesOff("send a request")),
});

/** A restored database may take the store's place under a running instance. Its pipeline needs a moment to stop (H1). */
export const onlyWhileLive = (http: GuardedHttp, state: LiveState): GuardedHttp => ({
  ...http,
  send: (request) =>
    state.numbering !== null && state.hold === null
      ? http.send(request)
      : state.isLive().then((isLive) =>
        isLive ? http.send(request) : { outcome: { kind: "ours", reason: "store_held" }, durationMs: 0 }
      ),
});
