/**
 * Where exchanges are: what was sent to an endpoint and what came back, of attempts that failed and of tests.
 *
 *   ["exchange", "whk_1", "01K6…E.2"]                  { sealed: "pm1.…", … }   a request and its answer
 *   ["attempt", "whk_1", "dlv_A"]                      { exchange: { id: "01K6…E.2", … }, … }
 *   ["exchange_of", "idn_1", "whk_1", "01K6…E.2"]      true                     an erasure finds it here
 *
 * An answer may repeat the event's content. So it is sealed, and leaves with the event or with its identity. A rotation of the master key
 * leaves exchanges as they are: those sealed under a key that is gone are not shown any more.
 *
 * An exchange is written after its attempt, by a commit of its own, so that no delivery depends on it. While attempts point to it, it is
 * looked up once a minute. So one that is not there, or was erased with its event, is written with a later attempt.
 */
import { EVENT_TYPE_HEADER } from "../../../../lib/events/bare_body.ts";
import { type EndpointId, type EventKey, type ExchangeId, ulidTime } from "../../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS, REPLAY_WINDOW_MS } from "../../../../lib/limits.ts";
import type { BackgroundRunner } from "../../../../lib/runtime/background/runner.ts";
import { Cache } from "../../../../lib/runtime/cache.ts";
import { sealAad, type Sealer } from "../../../../lib/runtime/seal.ts";
import type { CommitDeps } from "../../../../lib/store/commit/committer.ts";
import { eventRowOf } from "../../../../lib/store/events/event_row.ts";
import type { StoredEvent } from "../../../../lib/store/events/event_store.ts";
import { within } from "../../../../lib/store/key.ts";
import { setRow, type Write } from "../../../../lib/store/kv.ts";
import { attemptKeys, type AttemptRow, type ExchangeRow } from "../../../../lib/store/rows/attempts.ts";
import { endpointKeys, type HealthRow } from "../../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import type { Delivery } from "../../model/delivery.ts";
import { requestIdsOf } from "../../model/request_ids.ts";
import { withMaskedUrl } from "../../model/exchange_url.ts";
import { addSvixHeaders } from "../../model/request_format.ts";
import type { LogContext } from "../../model/log_context.ts";
import {
  addressesOf,
  countAnswer,
  type Exchange,
  exchangeId,
  type Kept,
  printOf,
} from "../../model/exchange.ts";
import { idsAadOf, isStoredWith, sharedAnswer, unseal } from "./shared_response.ts";

export interface ExchangeDeps extends CommitDeps {
  background: BackgroundRunner;
  hashKey: Uint8Array;
  sealer: Pick<Sealer, "seal" | "open">;
  /** Whether the policy of the event's tenant lets answers be kept. */
  keepsAnswers(event: StoredEvent): Promise<boolean>;
  /** How long an event stays replayable, ms. */
  windowOf(event: StoredEvent): Promise<number>;
  failed(what: string, error: unknown, about?: LogContext): void;
}

export interface Exchanges {
  /** What an attempt sent and got. Null: it was not kept, or is gone. */
  of(endpoint: EndpointId, attempt: AttemptRow): Promise<Exchange | null>;
  /** The same of the endpoint's last failed attempt. Its `timing` and headers are those of the first attempt with this answer. */
  latest(endpoint: EndpointId): Promise<Exchange | null>;
  /** For `count`. Undefined: the response has none, or they are not kept. Never rejects (D4). */
  sealRequestIds(delivery: Delivery, kept: Kept): Promise<string | undefined> | undefined;
  /** Points a failed attempt's row to its exchange. @returns the endpoint's health, with the answer counted. */
  count(endpoint: EndpointId, row: AttemptRow, kept: Kept, health: HealthRow, requestIds?: string): HealthRow;
  /** Stores an exchange unless it is there. Never rejects. */
  keep(endpoint: EndpointId, id: ExchangeId, event: StoredEvent, kept: Kept): Promise<void>;
  /**
   * Erases the response of an attempt, also for the attempts that share it because they got the same one.
   * @param url the endpoint's, masked, for an exchange that is not stored yet
   * @param extra rows (audit) for its commit
   */
  erase(endpoint: EndpointId, attempt: AttemptRow, url: string, extra?: Write[]): Promise<void>;
  /** Erases the responses that were stored with an event's attempts. */
  eraseOfEvent(endpoint: EndpointId, event: EventKey, attempts: readonly AttemptRow[]): Promise<void>;
}

/** New answers of one endpoint that an instance keeps in a minute. Other attempts have their timing alone. */
const NEW_IN_A_MINUTE = 5;
/** Attempts outlive their event by as much. */
const GRACE_MS = DAY_MS;

export const aadOf = (endpoint: EndpointId, id: ExchangeId): string =>
  sealAad("exchanges", "sealed", `${endpoint}/${id}`);

/** Of attempts with the same response one request is kept. Its headers that differ between attempts are set again. */
export function headersOfAttempt(kept: Record<string, string>, attempt: AttemptRow): Record<string, string> {
  const common = Object.entries(kept).filter(([name]) => !name.startsWith("svix-"));
  const headers: Record<string, string> = {
    ...Object.fromEntries(common),
    "webhook-id": attempt.event_id,
    "webhook-timestamp": String(Math.floor(attempt.created_at / 1_000)),
  };
  if (attempt.body === undefined) delete headers[EVENT_TYPE_HEADER];
  else if (attempt.event_type !== "webhook.test") headers[EVENT_TYPE_HEADER] = attempt.event_type;
  if (attempt.svix_headers) addSvixHeaders(headers);
  return headers;
}

export function makeExchanges(d: ExchangeDeps): Exchanges {
  const { kv, sealer, now } = d;
  const lookedUp = new Cache<string, void>(now, MINUTE_MS);
  const storing = d.background.activity("exchange");
  /** Answers kept in the present minute. */
  const taken = new Map<EndpointId, number>();
  let minute = 0;

  /** One more new answer of the endpoint is kept now, if it may. */
  function hasRoom(endpoint: EndpointId): boolean {
    const present = Math.floor(now() / MINUTE_MS);
    if (present !== minute) taken.clear();
    minute = present;
    const count = (taken.get(endpoint) ?? 0) + 1;
    taken.set(endpoint, count);
    return count <= NEW_IN_A_MINUTE;
  }

  async function store(endpoint: EndpointId, id: ExchangeId, event: StoredEvent, kept: Kept): Promise<void> {
    const key = attemptKeys.exchange(endpoint, id), { identity } = event;
    const ofTenant = event.tenant === null ? [] : [tenantKeys.tenant(event.tenant)];
    const [there, source, tenant] = await kv.getMany([key, eventKeys.event(event.key), ...ofTenant]);
    if (tenant?.value === null) return; // its deletion may have passed this event's exchanges already
    if (there!.value !== null && !there!.value.replaceable || !await d.keepsAnswers(event)) return;
    const expires_at = event.at + await d.windowOf(event) + GRACE_MS, expireIn = expires_at - now();
    if (expireIn <= 0) return;
    const sealed = await sealer.seal(new TextEncoder().encode(JSON.stringify(kept)), aadOf(endpoint, id));
    const writes: Write[] = [setRow(key, { sealed, expires_at } satisfies ExchangeRow, { expireIn })];
    // An erasure looks for exchanges once it has erased the events. The checks keep it from missing one.
    if (eventRowOf(event.key, source!.value)?.erased ?? true) return;
    if (identity !== null) {
      writes.push(setRow(attemptKeys.exchangeOfIdentity(identity, endpoint, id), true, { expireIn }));
    }
    const { versionstamp } = source!;
    const checks = [
      { key, versionstamp: there!.versionstamp },
      { key: eventKeys.event(event.key), versionstamp },
    ];
    await d.committer.commit({ checks: tenant ? [...checks, tenant] : checks, writes });
  }

  /** The row stays without its response, so that its attempts say that it was erased. */
  async function erasedRow(
    endpoint: EndpointId,
    id: ExchangeId,
    request: Kept,
    mark: Pick<ExchangeRow, "replaceable"> = {},
  ): Promise<Write[]> {
    const key = attemptKeys.exchange(endpoint, id);
    const expires_at = (await kv.get(key)).value?.expires_at ?? ulidTime(id) + REPLAY_WINDOW_MS + GRACE_MS;
    const text = JSON.stringify({ ...request, answer: null, erased: true } satisfies Kept);
    const sealed = await sealer.seal(new TextEncoder().encode(text), aadOf(endpoint, id));
    return [setRow(key, { sealed, expires_at, ...mark }, { expireIn: Math.max(1, expires_at - now()) })];
  }

  async function read(endpoint: EndpointId, id: ExchangeId): Promise<Kept | null> {
    const { value } = await kv.get(attemptKeys.exchange(endpoint, id));
    const kept = value && await unseal<Kept>(sealer, value.sealed, aadOf(endpoint, id));
    return kept && withMaskedUrl(kept); // earlier releases stored a chat's URL whole
  }

  async function sealIds(
    { target, event }: Delivery,
    ids: Record<string, string>,
  ): Promise<string | undefined> {
    if (!await d.keepsAnswers(event!)) return undefined;
    return await sealer.seal(
      new TextEncoder().encode(JSON.stringify(ids)),
      idsAadOf(target.row.id, event!.key),
    );
  }

  return {
    sealRequestIds(delivery, { answer }) {
      const ids = answer && requestIdsOf(answer.headers);
      if (ids === null) return undefined;
      return sealIds(delivery, ids)
        .catch((error) => void d.failed("exchange", error, { endpoint_id: delivery.target.row.id }));
    },
    count(endpoint, row, kept, health, requestIds) {
      const { timing } = kept, addresses = addressesOf(kept.address, kept.failed_addresses);
      const id = exchangeId(row.event, row.attempt);
      const answer = { print: printOf(d.hashKey, kept, row.error), id, at: row.created_at };
      const answers = countAnswer(health, answer, () => hasRoom(endpoint));
      row.exchange = { ...addresses, timing };
      if (answers === null) return health;
      const [{ exchange, count, since }] = answers;
      row.exchange = { id: exchange, ...addresses, timing, same: { count, since } };
      if (requestIds !== undefined) row.exchange.request_ids = requestIds;
      return { ...health, answers };
    },
    async keep(endpoint, id, event, kept) {
      await lookedUp.get(`${endpoint} ${id}`, () => storing.track(store(endpoint, id, event, kept)))
        .catch((error) => d.failed("exchange", error, { endpoint_id: endpoint }));
    },
    async erase(endpoint, { exchange }, url, extra = []) {
      if (exchange?.id === undefined) return;
      const { id, timing, address } = exchange;
      const kept = await read(endpoint, id) ??
        { url, request: { headers: {} }, answer: null, timing, address };
      if (kept.erased && !(await kv.get(attemptKeys.exchange(endpoint, id))).value?.replaceable) return;
      await d.committer.commit({ checks: [], writes: [...await erasedRow(endpoint, id, kept), ...extra] });
    },
    async eraseOfEvent(endpoint, event, attempts) {
      const [start, end] = [".", "/"].map((rest) => within(attemptKeys.exchangesOf(endpoint), event + rest));
      const rows = kv.list({ start: start!, end: end! });
      const own = await Array.fromAsync(rows, ({ key }) => key.at(-1) as ExchangeId);
      for (const id of new Set([...own, ...attempts.flatMap(({ exchange }) => exchange?.id ?? [])])) {
        const kept = await read(endpoint, id), key = attemptKeys.exchange(endpoint, id);
        if (kept === null) {
          if (own.includes(id)) await d.committer.commit({ checks: [], writes: [{ op: "delete", key }] });
          continue;
        }
        // Its key does not tell whose it is: any attempt that points to a missing one writes it.
        const isOfOther = attempts.length > 0 && kept.request.headers["webhook-id"] !== attempts[0]!.event_id;
        if (kept.erased || isOfOther) continue;
        const writes = await erasedRow(endpoint, id, kept, { replaceable: true });
        await d.committer.commit({ checks: [], writes });
        lookedUp.delete(`${endpoint} ${id}`);
      }
    },
    async of(endpoint, attempt) {
      const { exchange } = attempt;
      if (exchange?.id === undefined) return null;
      const stored = await read(endpoint, exchange.id);
      if (stored === null) return null;
      const { failed_addresses: _ofAnother, ...kept } = stored;
      const { address, failed_addresses, timing, same = null } = exchange;
      const headers = headersOfAttempt(kept.request.headers, attempt);
      const isShared = kept.answer !== null && !isStoredWith(kept, attempt);
      return {
        ...kept,
        ...isShared && await sharedAnswer(d, endpoint, attempt, kept),
        request: { headers },
        ...addressesOf(address, failed_addresses),
        timing,
        same,
      };
    },
    async latest(endpoint) {
      const last = (await kv.get(endpointKeys.health(endpoint))).value?.answers?.[0];
      if (last === undefined) return null;
      const kept = await read(endpoint, last.exchange);
      return kept && { ...kept, same: { count: last.count, since: last.since } };
    },
  };
}
