/**
 * Where exchanges are: what was sent to an endpoint and what came back, of failed attempts, of tests, and of successes
 * where the endpoint keeps those.
 *
 *   ["exchange", "whk_1", "01K6…E.2"]                  { sealed: "pm1.…", … }   a request and its answer
 *   ["attempt", "whk_1", "dlv_A"]                      { exchange: { id: "01K6…E.2", … }, … }
 *   ["exchange", "whk_1", "01K6…E.0"]                  { attempt: 7, … }        past the budget: the latest failure
 *   ["exchange_of", "idn_1", "whk_1", "01K6…E.2"]      true                     an erasure finds it here
 *
 * An answer may repeat the event's content. So it is sealed, and leaves with the event or with its identity.
 *
 * Failures with the same response share one exchange. It is written after its attempt. While attempts point to it, it is
 * looked up once a minute. So one that is not there, or was erased with its event, is written with a later attempt.
 */
import { EVENT_TYPE_HEADER } from "../../../../lib/events/bare_body.ts";
import { type EndpointId, type EventKey, type ExchangeId, ulidTime } from "../../../../lib/ids.ts";
import { MINUTE_MS, REPLAY_WINDOW_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { Cache } from "../../../../lib/runtime/cache.ts";
import { inTime } from "../../../../lib/runtime/waits.ts";
import { change } from "../../../../lib/store/commit/change.ts";
import type { StoredEvent } from "../../../../lib/store/events/event_store.ts";
import { within } from "../../../../lib/store/key.ts";
import { setRow, type Write } from "../../../../lib/store/kv.ts";
import { attemptKeys, type AttemptRow, type ExchangeRow } from "../../../../lib/store/rows/attempts.ts";
import { endpointKeys, type HealthRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Delivery, RequestResult } from "../../model/delivery.ts";
import { requestIdsOf } from "../../model/request_ids.ts";
import { withMaskedUrl } from "../../model/exchange_url.ts";
import { addSvixHeaders } from "../../model/request_format.ts";
import type { LogContext } from "../../model/log_context.ts";
import {
  addressesOf,
  countAnswer,
  type Exchange,
  exchangeId,
  exchangeIdOf,
  type Kept,
  printOf,
  withLatestFailure,
} from "../../model/exchange.ts";
import { bucketOf, ResponseBudget } from "./budget.ts";
import { explainMissing, type MissingResponse } from "./missing.ts";
import { aadOf, idsAadOf, sealExchange, unseal } from "./sealing.ts";
import { isStoredWith, sharedAnswer } from "./shared_response.ts";
import { ExchangeWriter, GRACE_MS, type NewExchange, type WriterDeps } from "./writer.ts";

export interface ExchangeDeps extends WriterDeps {
  hashKey: Uint8Array;
  responseBudgetBytes: number;
  failed(what: string, error: unknown, about?: LogContext): void;
}

export interface Exchanges {
  /** What an attempt sent and got. Null: it was not kept, or is gone. */
  of(endpoint: EndpointId, attempt: AttemptRow): Promise<Exchange | null>;
  /** The same of the endpoint's last failed attempt. Its `timing` and headers are those of the first attempt with this answer. */
  latest(endpoint: EndpointId): Promise<Exchange | null>;
  /** Why `of` gave no response. @param exchange its result, or `hidden` for a reader who may not see responses */
  whyMissing(
    endpoint: EndpointId,
    attempt: AttemptRow,
    exchange: Exchange | null | "hidden",
  ): Promise<MissingResponse>;
  /** For `count`. Undefined: the response has none, or they are not kept. Never rejects (D4). */
  sealRequestIds(delivery: Delivery, kept: Kept): Promise<string | undefined> | undefined;
  /** Points an attempt's row to its exchange, if it has one. @returns the endpoint's health, with a failure's answer counted. */
  count(result: RequestResult, row: AttemptRow, health: HealthRow, requestIds?: string): HealthRow;
  /** Stores the exchange that `count` pointed to, in the background. */
  recorded(result: RequestResult, row: AttemptRow): void;
  /** Stores a test's exchange, which no budget limits. Never rejects. */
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
  const budget = new ResponseBudget(d.responseBudgetBytes, d.clock), writer = new ExchangeWriter(d, budget);
  /** A page that opens an attempt as soon as it is recorded waits for its response here. */
  const writing = new Map<string, Promise<void>>();

  function store(exchange: NewExchange): Promise<void> {
    const name = `${exchange.endpoint} ${exchange.id}`;
    const written: Promise<void> = writer.write(exchange).catch((error) => {
      lookedUp.delete(name);
      d.failed("exchange", error, { endpoint_id: exchange.endpoint });
    }).then(() => void (writing.get(name) === written && writing.delete(name)));
    writing.set(name, written);
    return written;
  }

  /** The wait is short, because pages must also open while the store takes no commits. */
  async function untilWritten(endpoint: EndpointId, id: ExchangeId): Promise<void> {
    const written = writing.get(`${endpoint} ${id}`);
    if (written !== undefined) await inTime(written, 2 * SECOND_MS, undefined, d.timers);
  }

  /** The row stays without its response, so that its attempts say that it was erased. */
  async function erasedRow(
    endpoint: EndpointId,
    id: ExchangeId,
    request: Kept,
    mark: Pick<ExchangeRow, "replaceable" | "attempt"> = {},
  ): Promise<Write[]> {
    const key = attemptKeys.exchange(endpoint, id);
    const expires_at = (await kv.get(key)).value?.expires_at ?? ulidTime(id) + REPLAY_WINDOW_MS + GRACE_MS;
    const sealed = await sealExchange(d, endpoint, id, { ...request, answer: null, erased: true });
    return [setRow(key, { sealed, expires_at, ...mark }, { expireIn: Math.max(1, expires_at - now()) })];
  }

  /** @param attempt a delivery's latest failure is read only if it is this attempt's */
  async function read(endpoint: EndpointId, id: ExchangeId, attempt?: number): Promise<Kept | null> {
    const { value } = await kv.get(attemptKeys.exchange(endpoint, id));
    if (attempt !== undefined && (value?.attempt ?? attempt) !== attempt) return null;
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

  const exchanges: Exchanges = {
    sealRequestIds(delivery, { answer }) {
      const ids = answer && requestIdsOf(answer.headers);
      if (ids === null) return undefined;
      return sealIds(delivery, ids)
        .catch((error) => void d.failed("exchange", error, { endpoint_id: delivery.target.row.id }));
    },
    count(result, row, health, requestIds) {
      const { exchange: kept } = result;
      if (kept === undefined) return health;
      const id = exchangeId(row.event, row.attempt),
        hasRoom = (): boolean => budget.hasRoom(bucketOf(result));
      const own = { ...addressesOf(kept.address, kept.failed_addresses), timing: kept.timing };
      if (result.kind === "succeeded") {
        row.exchange = hasRoom() ? { id, ...own } : { ...own, over_budget: true };
        return health;
      }
      const answer = { print: printOf(d.hashKey, kept, row.error), id, at: row.created_at };
      // Without a response an exchange is small and nearly always shared, and must not replace one that has a body.
      const answers = countAnswer(health, answer, () => kept.answer === null || hasRoom());
      if (answers === null) {
        row.exchange = { ...own, over_budget: true };
        return { ...health, answers: withLatestFailure(health, row) };
      }
      const [{ exchange, count, since }] = answers;
      row.exchange = { id: exchange, ...own, same: { count, since } };
      if (requestIds !== undefined && exchange !== id) row.exchange.request_ids = requestIds;
      return { ...health, answers };
    },
    recorded(result, row) {
      const id = exchangeIdOf(row), { target, event } = result.delivery;
      if (id === undefined) return;
      const exchange = { endpoint: target.row.id, id, event: event!, kept: result.exchange! };
      if (row.exchange!.over_budget) return void store({ ...exchange, attempt: row.attempt });
      void lookedUp.get(`${target.row.id} ${id}`, () => store({ ...exchange, bucket: bucketOf(result) }));
    },
    keep: (endpoint, id, event, kept) => store({ endpoint, id, event, kept }),
    async erase(endpoint, row, url, extra = []) {
      const id = exchangeIdOf(row), { attempt } = row;
      if (id === undefined) return;
      const { timing, address, over_budget } = row.exchange!;
      await change(d.committer, `exchange ${endpoint} ${id}`, async () => {
        const stored = await kv.get(attemptKeys.exchange(endpoint, id));
        const kept = await read(endpoint, id, attempt) ??
          { url, request: { headers: {} }, answer: null, timing, address };
        const isGone = kept.erased && !stored.value?.replaceable || (stored.value?.attempt ?? 0) > attempt;
        if (isGone) return { unit: null, result: null };
        const writes = [...await erasedRow(endpoint, id, kept, over_budget && { attempt }), ...extra];
        return { unit: { checks: [stored], writes }, result: null };
      });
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
      const id = exchangeIdOf(attempt);
      if (id === undefined) return null;
      await untilWritten(endpoint, id);
      const stored = await read(endpoint, id, attempt.attempt);
      if (stored === null) return null;
      const { failed_addresses: _ofAnother, ...kept } = stored;
      const { address, failed_addresses, timing, same = null, over_budget } = attempt.exchange!;
      const headers = headersOfAttempt(kept.request.headers, attempt);
      const isShared = kept.answer !== null && !over_budget && !isStoredWith(kept, attempt);
      return {
        ...kept,
        ...isShared && await sharedAnswer(d, endpoint, attempt, kept),
        request: { headers },
        ...addressesOf(address, failed_addresses),
        timing,
        same,
      };
    },
    whyMissing: (...about) => explainMissing(reading, ...about),
    async latest(endpoint) {
      const { value: health } = await kv.get(endpointKeys.health(endpoint));
      // Another instance may still be writing the newest response. The one before it in the streak then stands in.
      for (const [i, { exchange, count, since }] of health?.answers?.slice(0, 2).entries() ?? []) {
        if (i > 0 && since < (health!.failing_since ?? Infinity)) break;
        await untilWritten(endpoint, exchange);
        const kept = await read(endpoint, exchange);
        if (kept !== null) return { ...kept, same: { count, since } };
      }
      return null;
    },
  };
  const reading = { ...d, of: exchanges.of };
  return exchanges;
}
