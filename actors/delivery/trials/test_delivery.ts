/**
 * A test delivery: one attempt of a `webhook.test` event, made within the request. It is never retried, fanned out or replayed, and works on
 * a disabled endpoint, too. A fault of ours records nothing (D4).
 *
 * It may send the example of another type. The receiver then gets an envelope of that type, and the header `webhook-test: true` as with
 * every test. Here the event stays a `webhook.test`, so that nobody else ever gets it.
 */
import { ApiError, invalidState, notFound } from "../../../lib/errors.ts";
import { WITHDRAWN } from "../../../lib/http/guard/guarded_http.ts";
import { isOwnFault, OWN_FAULTS } from "../../../lib/http/own_faults.ts";
import { buildEnvelope } from "../../../lib/events/envelope.ts";
import { type EndpointId, idAt, type Ids, messageIdOfKey } from "../../../lib/ids.ts";
import type { Write } from "../../../lib/store/kv.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import { platformEvent } from "../../outbox/platform/platform_event.ts";
import { urlHashOf } from "../attempts/called_urls.ts";
import type { FlowObserver } from "../model/observer.ts";
import type { DeliverDeps } from "../pipeline/deliver.ts";
import { request } from "../pipeline/request.ts";
import { addressesOf, exchangeId } from "../model/exchange.ts";
import { formatOf } from "../model/request_format.ts";
import type { Exchanges } from "../attempts/responses/exchange_store.ts";
import { indexedAttemptWrites } from "../attempts/failure_index.ts";
import { indexWrites } from "../../../lib/store/events/event_index.ts";
import { eventWrites } from "../../../lib/store/events/event_store.ts";
import { isUnverified } from "../../../lib/store/rows/endpoints.ts";
import { VERIFY_FIRST } from "../model/target.ts";
import { eventFor } from "../model/event_request.ts";
import { rankAt } from "../../../lib/events/payload_versions.ts";

export interface TestDeps extends
  Pick<
    DeliverDeps,
    "directory" | "secrets" | "sources" | "http" | "userAgent" | "now" | "signingTime" | "versionList"
  > {
  authenticator: DeliverDeps["authenticator"];
  kv: DeliverDeps["kv"];
  committer: Committer;
  transformer: DeliverDeps["transformer"];
  ids: Ids;
  exchanges: Pick<Exchanges, "keep">;
  observer: Pick<FlowObserver, "tested">;
}

export interface Tested {
  /** The attempt, as it was recorded. */
  row: AttemptRow;
  /** The beginning of what the receiver answered, which is not recorded. Null: it did not answer. */
  answer: string | null;
}

/** What a test sends. */
export interface Example {
  type: string;
  data: unknown;
  /** Its id has the shape of Svix's API. */
  asMessage?: boolean;
  /** Of the payload version that the request names. Default: the endpoint's. */
  rank?: number;
}
export const HELLO: Example = { type: "webhook.test", data: { message: "hello" } };

/** One attempt now. Waits for the answer's text, too. @throws ApiError 404, 409 when the endpoint is unverified or its code fails, or 503 when the fault is ours. */
export async function testDelivery(
  endpoint: EndpointId,
  d: TestDeps,
  extra: Write[] = [],
  example = HELLO,
): Promise<Tested> {
  await d.directory.refresh();
  const target = await d.directory.endpoint(endpoint);
  if (target === null || target.row.deleted_at !== null) throw notFound("webhook");
  if (isUnverified(target.row)) {
    throw invalidState("Cannot test the endpoint: its URL is not verified.", VERIFY_FIRST);
  }
  const { tenant_id } = target.row;
  const event = platformEvent(d.ids.next("event"), {
    type: "webhook.test",
    tenant: tenant_id,
    partner: target.partner,
    data: example.data,
  });
  if (example.asMessage) event.id = messageIdOfKey(event.key);
  const head = { id: event.id, occurredAt: event.at, tenant: tenant_id, identity: null, sequence: null };
  event.body = buildEnvelope({ ...head, ...example, test: true });
  const output = await d.transformer.outputForTest(target.row, event);
  const started = d.now();
  const first = {
    id: idAt(d.ids, "delivery", started),
    event: event.key,
    event_id: event.id,
    event_type: "webhook.test",
    tenant_id,
    attempt: 1,
    first_attempt: 1,
    next_attempt_at: null,
    created_at: started,
    ...formatOf(target.row),
  };
  const record = (row: AttemptRow) =>
    d.committer.commit({
      checks: [],
      writes: [
        ...eventWrites(event),
        ...indexWrites([event]),
        ...indexedAttemptWrites(endpoint, null, row),
        ...output?.writes ?? [],
        ...extra,
      ],
    });
  if (output !== null && "skipped" in output) {
    const row: AttemptRow = { ...first, status: "skipped", http_status: null, error: null, duration_ms: 0 };
    await record(row);
    d.observer.tested?.(endpoint, row);
    return { row, answer: null };
  }
  const versioned = await eventFor(d, target.row, event, example.rank ?? rankAt(target.row));
  const sent = await request(target, versioned, started, d, { test: true, output });
  const outcome = sent === "secret_unavailable"
    ? { kind: "failed" as const, error: sent, httpStatus: null }
    : sent.outcome;
  if (outcome.kind === "ours") {
    if (outcome.reason === WITHDRAWN) return await testDelivery(endpoint, d, extra, example); // as the endpoint is now
    throw ownFaultError("test", outcome.reason);
  }
  const body = sent === "secret_unavailable" ? undefined : await sent.responseBody;
  const text = body === undefined ? null : new TextDecoder().decode(body);
  const token = sent === "secret_unavailable" ? undefined : sent.tokenRequest;
  const answer = token === undefined
    ? text
    : `Token request to ${token.url}: ${token.status ?? "no response"}\n${text ?? ""}`.trimEnd();
  const row: AttemptRow = {
    ...first,
    url_hash: urlHashOf(target.row),
    status: outcome.kind,
    http_status: outcome.httpStatus,
    error: outcome.kind === "failed" ? outcome.error : null,
    duration_ms: sent === "secret_unavailable" ? 0 : Math.round(sent.durationMs),
    ..."cause" in outcome && { cause: outcome.cause },
  };
  const kept = sent === "secret_unavailable" ? undefined : sent.exchange, id = exchangeId(event.key, 1);
  if (kept !== undefined) {
    row.exchange = { id, ...addressesOf(kept.address, kept.failed_addresses), timing: kept.timing };
  }
  await record(row);
  if (kept !== undefined) await d.exchanges.keep(endpoint, id, event, kept);
  d.observer.tested?.(endpoint, row);
  return { row, answer };
}

/** For a request that somebody waits for, and that could not be made (D4). */
export function ownFaultError(verb: string, reason: string): ApiError {
  const what = isOwnFault(reason) ? ` ${OWN_FAULTS[reason].what}.` : "";
  return new ApiError(
    "unavailable",
    `Cannot ${verb} the endpoint: the fault is on our side.${what}`,
    `Try again in a moment. If it persists, give the service's operator this code: ${reason}.`,
    { reason },
  );
}
