/**
 * Ingestion for a relay in this process, which brings events from an application's database. They are accepted as
 * by `POST /v1/events/batch` with `in_order`: under their tenants' limits, but without HTTP or an API key.
 */
import { ApiError } from "../../lib/errors.ts";
import { readJson } from "../../lib/json/json.ts";
import { readLargeJson } from "../../lib/json/large.ts";
import { EVENT_DATA } from "../../lib/json/reader/payloads.ts";
import { HOUR_MS, MAX_SENT_EVENTS } from "../../lib/limits.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import type { Log } from "../../lib/runtime/log.ts";
import type { Away } from "../../lib/store/faults/away.ts";
import type { Principal } from "../accounts/model/principal.ts";
import { refusalToKeep } from "../outbox/relay/events.ts";
import type { RelayDeps } from "../outbox/relay/relay.ts";
import { Admission } from "./admission.ts";
import { type IngestResult, refusal } from "./append_events.ts";
import type { RateLimiter } from "./rate_limiter.ts";
import { acceptWithReceipt, type ReceiptDeps } from "./receipts.ts";
import { describeRejection, isRejection, logFieldsOf } from "./rejections/describe.ts";
import type { Arrival, RejectionRecorder } from "./rejections/recorder.ts";
import { Cache } from "../../lib/runtime/cache.ts";

export interface RelayedEventsDeps extends ReceiptDeps {
  budgetOf(callerId: string): Budget;
  away: Pick<Away, "unless">;
  rejections: Pick<RejectionRecorder, "record">;
  log: Log;
}

/** The operator configures a relay, so it reaches every tenant. */
const RELAY: Principal = { id: "outbox", scope: { level: "platform" }, mayCreateTenants: true };
const ARRIVAL: Arrival = { principal: RELAY, route: null, request_id: null, isRelayed: true };
const MAX_LOGGED_WARNINGS = 1_000;

function recordRejection(d: RelayedEventsDeps, event: unknown, error: ApiError): void {
  const description = describeRejection(event, error);
  if (!d.rejections.record(ARRIVAL, description)) return;
  const tenant = d.tenantNames.knownIdOf(RELAY, description.tenant);
  d.log.info("outbox_event_rejected", { code: error.code, ...logFieldsOf(description, error, tenant) });
}

export function makeRelayedEvents(d: RelayedEventsDeps, limiter: RateLimiter): RelayDeps["send"] {
  // No client waits for a response, so each piece of work has a budget of its own.
  const budget: Budget = {
    run: (...work) => d.budgetOf(RELAY.id).run(...work),
    runUntimed: (...work) => untimed(d.budgetOf(RELAY.id)).run(...work),
  };

  const logged = new Cache<string, void>(d.now, HOUR_MS, MAX_LOGGED_WARNINGS);
  /** Nobody reads a relay's response, so each warning is logged once an hour. */
  function logWarnings(results: readonly IngestResult[]): void {
    for (const result of results) {
      if (result instanceof ApiError) continue;
      for (const { path: field, message } of result.warnings ?? []) {
        const fields = { tenant_id: result.tenant, event_id: result.id, event_type: result.type, field };
        logged.get(`${field} ${message}`, async () => d.log.warn("outbox_event_warning", fields));
      }
    }
  }

  return async (texts, receipt, emittedAt) => {
    const refused = new Map<number, ApiError>();
    const events = await Promise.all(texts.map(async (text, index) => {
      try {
        return await readLargeJson(text, budget.run, EVENT_DATA);
      } catch (error) {
        refused.set(index, refusal(error));
        // PostgreSQL accepts more as JSON than we do. The owner tells which later events are held back.
        const { tenant, owner, type, event_id } = JSON.parse(text);
        return readJson(JSON.stringify({ tenant, owner, type, event_id }));
      }
    }));
    const admission = new Admission(limiter, RELAY, { events: MAX_SENT_EVENTS, bytes: () => 0 });
    const request = { admission, newBudget: () => budget, inOrder: true, refused, emittedAt };
    try {
      const results = await d.away.unless("write", () => acceptWithReceipt(d, request, events, receipt));
      results.forEach((result, index) => {
        if (result instanceof ApiError && isRejection(result)) {
          recordRejection(d, events[index]!.value, result);
        }
      });
      logWarnings(results);
      return results.map((result) => result instanceof ApiError ? refusalToKeep(result) : null);
    } finally {
      admission.end();
    }
  };
}
