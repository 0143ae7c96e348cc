/** One delivery: its attempts, what the open one sent and what came back, and why it failed. */
import { throttledUntil } from "../../../../actors/delivery/endpoints/throttle.ts";
import { UNSENT } from "../../../../lib/failures/attempt_errors.ts";
import { bareBody, EVENT_TYPE_HEADER } from "../../../../lib/events/bare_body.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { attributesOf } from "../../../../lib/destinations/attributes.ts";
import { kindOf } from "../../../../lib/destinations/kinds.ts";
import { diagnose } from "../../../../lib/destinations/diagnosis.ts";
import type { AttemptId } from "../../../../lib/ids.ts";
import { readRows } from "../../../../lib/store/events/event_store.ts";
import type { AttemptRow, DeliveryState } from "../../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { readsAnswers } from "../../../../actors/accounts/reach.ts";
import { attemptOf, readAttempts } from "../../../../actors/delivery/attempts/attempt_store.ts";
import { scheduledAttemptOf } from "../../../../actors/delivery/attempts/early_retries.ts";
import { headersOfAttempt } from "../../../../actors/delivery/attempts/exchange_store.ts";
import { JSON_TYPE } from "../../../../actors/delivery/transform/body.ts";
import { readState } from "../../../../actors/delivery/attempts/delivery_state.ts";
import type { Exchange } from "../../../../actors/delivery/model/exchange.ts";
import { givenOfAttempts } from "../../../api/endpoints/delivery_shown.ts";
import { showTransformed } from "../../../api/transformations.ts";
import { asCurl } from "../../curl.ts";
import { evidenceOf } from "../../evidence.ts";
import { clock, relative, span, zonedMoment } from "../../format.ts";
import { nameOf } from "../../incident_words.ts";
import { type Endpoint, endpointOf } from "../../reach.ts";
import { attemptStatus } from "../../parts/attempt_status.tsx";
import { type ConsoleContext, type Html, page, redirect, type View, type Visitor } from "../../table.ts";
import { Code, Head, Mark, Note } from "../../ui/kit.ts";
import { afterSuccess, chatDiagnosis } from "../../../../lib/destinations/chat/diagnosis.ts";
import { NotSent } from "./not_sent.tsx";
import { TestResult } from "./test_result.tsx";
import { mayManage } from "../endpoint/acts.tsx";
import { Answer, Request } from "../endpoint/exchange.tsx";
import { Act, baseOf } from "../endpoint/frame.tsx";

/** At most this many attempts are shown. An event that was replayed over and over has more. */
const MAX_SHOWN = 100;

/** @throws ApiError 404 */
export async function openDelivery(
  c: ConsoleContext,
  endpoint: Endpoint,
  id: string,
): Promise<{ attempt: AttemptRow; body: Html }> {
  const { kv, exchanges } = c.services, { row } = endpoint;
  const attempt = await attemptOf(kv, row.id, id as AttemptId);
  const [{ row: state }, { body: sent, ...made }, exchange, names] = await Promise.all([
    readState(kv, row.id, attempt.event),
    sentBy(c, row, attempt),
    exchanges.of(row.id, attempt),
    givenOfAttempts(kv, [attempt]),
  ]);
  const attempts = await attemptsOf(c, endpoint, state, attempt);
  const readable = readsAnswers(c.visitor.key);
  // Who may not read the event sees nothing of the request and its answer, which may repeat it.
  const seen = sent === null || !readable ? null : exchange;
  const url = seen?.url ?? (row.updated_at <= attempt.created_at ? row.url : null);
  const headers = headersFor(c.visitor, {
    ...made.headers,
    ...seen?.request.headers ?? plainHeaders(attempt),
    ...made.headers?.["content-type"] && { "content-type": made.headers["content-type"] },
  });
  const until = throttledUntil(row, c.now);
  const unsent = UNSENT.has(attempt.error), hasRequest = attempt.status !== "skipped" && !unsent;
  const deliveredLater = attempts.some((one) => one.status === "succeeded" && one.attempt > attempt.attempt);
  const isResent = state !== null && Math.max(state.attempt, state.first) > attempt.attempt;
  const service = row.destination && kindOf(row).title;
  const curl = !hasRequest || sent === null || url === null || service
    ? null
    : asCurl({ url, headers, body: sent });
  const again = mayManage(c.visitor, endpoint) && attempt.event_type !== "webhook.test";
  const body = (
    <section class="card delivery" aria-label="Delivery">
      <header>
        <div>
          <h2>{attempt.event_type}</h2>
          <a class="wrap" href={`/console/events/${attempt.event_id}`}>
            {names.get(attempt.event) ?? attempt.event_id}
          </a>
        </div>
        <div class="actions">
          {again
            ? (
              <Act c={c} action={`${baseOf(row)}/deliveries/${id}/redeliver`} busy="Queueing …">
                Deliver again
              </Act>
            )
            : null}
          {curl === null ? null : <button type="button" data-copy="curl" hidden>Copy as curl</button>}
        </div>
      </header>
      {until === null ? DONE[c.query.get("done") ?? ""] ?? null : (
        <div class="inset">
          <Note
            tone="warn"
            title={`Events wait until ${
              zonedMoment(until, c.now)
            }, because the receiver asked (Retry-After).`}
          >
            <p>
              {c.query.get("done") === "queued"
                ? "This one is queued, and is sent after that."
                : "Only tests are sent until then."}
            </p>
          </Note>
        </div>
      )}
      <TestResult c={c} endpoint={endpoint} attempt={attempt} />
      {unsent
        ? <NotSent row={row} attempt={attempt} isResent={isResent} deliveredLater={deliveredLater} />
        : (
          <Why
            endpoint={endpoint}
            attempt={attempt}
            delivered={state?.succeeded ?? false}
            deliveredLater={deliveredLater}
            exchange={seen}
            now={c.now}
          />
        )}
      <Tries c={c} endpoint={endpoint} attempts={attempts} state={state} here={attempt} />
      {!hasRequest ? null : (
        <div class="exchange">
          <Request
            error={attempt.error}
            url={url}
            present={row.url}
            headers={service ? attributesShown(row, attempt, headers) : headers}
            body={sent}
            version={made.version}
            service={service}
          />
          <Answer base={baseOf(row)} attempt={attempt} exchange={seen} readable={readable} />
        </div>
      )}
      {curl === null ? null : (
        <details class="more inset">
          <summary>The request as a curl command</summary>
          <Code id="curl" text={curl} label="curl command" wrap />
          <p class="hint">
            <code>***</code>{" "}
            stands for what is secret or signed. A receiver that checks signatures refuses this request:
            deliver it again instead.
          </p>
        </details>
      )}
    </section>
  );
  return { attempt, body };
}

/** What a message to a `destination` carried in place of these headers. */
function attributesShown(
  row: EndpointRow,
  attempt: AttemptRow,
  headers: Record<string, string>,
): Record<string, string> {
  if (kindOf(row).configuration?.maxAttributes === 0) return {};
  return Object.fromEntries(attributesOf(headers, headers[EVENT_TYPE_HEADER] ?? attempt.event_type));
}

const DONE: Record<string, Html> = {
  queued: (
    <div class="inset">
      <Note tone="ok" title="Queued to be resent.">
        <p>The new attempt shows up here within seconds.</p>
      </Note>
    </div>
  ),
};

/** What an attempt sent: the envelope, the data alone, or what the endpoint's code made of it. `body` null: not to be seen. */
export async function sentBy(
  c: ConsoleContext,
  row: EndpointRow,
  attempt: AttemptRow,
): Promise<{ body: string | null; headers?: Record<string, string>; version?: number }> {
  if (row.transformation !== undefined && !readsAnswers(c.visitor.key)) return { body: null };
  const output = await showTransformed(c.services.kv, row, attempt, c.visitor.key);
  if (output !== null) return { ...output, headers: { "content-type": JSON_TYPE, ...output.headers } };
  const envelope = await bodyOf(c, attempt);
  if (envelope === null || attempt.body === undefined) return { body: envelope };
  const rawType = (await readRows(c.services.kv, [attempt.event])).get(attempt.event)?.raw_type;
  const body = bareBody(new TextEncoder().encode(envelope), rawType);
  return {
    body: new TextDecoder("utf-8", { ignoreBOM: true }).decode(body),
    headers: { "content-type": rawType ?? JSON_TYPE },
  };
}

/** The event's envelope. Null when it is erased, or out of the visitor's reach. */
export async function bodyOf(c: ConsoleContext, { event_id }: { event_id: string }): Promise<string | null> {
  try {
    return await c.api.text("GET /v1/events/{event_id}", { params: { event_id } });
  } catch (error) {
    if (error instanceof ApiError && error.status < 429) return null;
    throw error;
  }
}

/** A customer knows the application, and not the service that sends for it. */
export const headersFor = ({ portal }: Visitor, headers: Record<string, string>): Record<string, string> =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !portal || name !== "user-agent"));

/** What every request has. Of an attempt that succeeded no more is known. */
const plainHeaders = (attempt: AttemptRow): Record<string, string> =>
  headersOfAttempt({
    "content-type": JSON_TYPE,
    "webhook-id": "",
    "webhook-timestamp": "",
    "webhook-signature": "***",
  }, attempt);

async function attemptsOf(
  c: ConsoleContext,
  { row }: Endpoint,
  state: DeliveryState | null,
  attempt: AttemptRow,
): Promise<AttemptRow[]> {
  const ids = (state?.ids ?? []).slice(-MAX_SHOWN);
  const rows = (await readAttempts(c.services.kv, row.id, ids)).filter((found) => found !== null);
  return rows.some(({ id }) => id === attempt.id) ? rows : [...rows, attempt];
}

/** What happened, in one sentence, and what else is known. */
function Why({ endpoint: { row, health }, attempt, delivered, deliveredLater, exchange, now }: {
  endpoint: Endpoint;
  attempt: AttemptRow;
  /** Whether any attempt delivered the event. */
  delivered: boolean;
  deliveredLater: boolean;
  exchange: Exchange | null;
  now: number;
}) {
  if (attempt.status === "skipped") {
    return (
      <div class="why idle">
        <p>
          <b>Skipped by the code.</b> The <a href={`${baseOf(row)}/transformation`}>transformation</a>{" "}
          returned <code>cancel: true</code>, so nothing was sent.
          {delivered ? null : " To send it after all, change the code and replay it."}
        </p>
      </div>
    );
  }
  const found = chatDiagnosis(row, attempt) ?? diagnose(attempt);
  if (found === null) {
    return (
      <div class="why ok">
        <p>
          <b>Delivered.</b> The receiver responded {attempt.http_status} in {span(attempt.duration_ms)}.
        </p>
        {afterSuccess(row) && <p>{afterSuccess(row)}</p>}
      </div>
    );
  }
  const known = {
    http_status: attempt.http_status,
    at: attempt.created_at,
    same: exchange?.same ?? null,
    lastGood: health?.last_success_at ?? null,
  };
  const evidence = attempt.event_type === "webhook.test"
    ? ""
    : deliveredLater
    ? "A later attempt delivered this event."
    : evidenceOf(known, now);
  return (
    <div class="why">
      <p>
        <b>{found.what}</b> {evidence}
      </p>
      <p>{found.help}</p>
    </div>
  );
}

/** A tab for each attempt, and when the next one is due. It renews itself as long as one is to come. */
function Tries({ c, endpoint: { row }, attempts, state, here }: {
  c: ConsoleContext;
  endpoint: Endpoint;
  attempts: AttemptRow[];
  state: DeliveryState | null;
  here: AttemptRow;
}) {
  const last = attempts.at(-1)!, queued = state !== null && state.attempt < state.first;
  const over = !queued && (state?.status !== "failed" || last.next_attempt_at === null);
  const query = new URLSearchParams(c.query);
  query.delete("done");
  const search = query.size === 0 ? "" : `?${query}`;
  return (
    <nav class="tabs tries" id="tries" aria-label="Attempts" {...(over ? {} : { "data-live": "3000" })}>
      {attempts.map((one) => {
        const { tone, word } = attemptStatus(one), unsent = UNSENT.has(one.error);
        return (
          <a
            class={tone}
            href={`${baseOf(row)}/deliveries/${one.id}${search}`}
            {...(one.id === here.id ? { "aria-current": "page" } : {})}
          >
            <Mark tone={tone} size={8} />
            {unsent
              ? ""
              : one.attempt === one.first_attempt && one.attempt > 1
              ? "Again "
              : one.attempt === 1
              ? "Attempt "
              : ""}
            {unsent ? word : one.early ? "Early" : scheduledAttemptOf(one)} · {clock(one.created_at)}
            {unsent ? null : <span class="sr">, {word}</span>}
          </a>
        );
      })}
      {queued
        ? <span>next as soon as there is capacity</span>
        : row.enabled && last.status === "failed" && last.next_attempt_at !== null
        ? (
          <span>
            {row.paused_at
              ? "next when the endpoint resumes"
              : (throttledUntil(row, c.now) ?? 0) > last.next_attempt_at
              ? `next ${relative(throttledUntil(row, c.now)!, c.now)}`
              : last.next_attempt_at <= c.now
              ? "next at any moment"
              : `next ${relative(last.next_attempt_at, c.now)}`}
          </span>
        )
        : null}
    </nav>
  );
}

export async function redeliver(c: ConsoleContext): Promise<View> {
  const { webhook_id, delivery_id } = c.params as { webhook_id: string; delivery_id: string };
  const { queued } = await c.api.call<{ queued: number }>(
    "POST /v1/webhooks/{webhook_id}/deliveries/{delivery_id}/redeliver",
    { params: { webhook_id, delivery_id }, once: c.form.get("once") },
  );
  const here = `/console/endpoints/${webhook_id}/deliveries/${delivery_id}`;
  if (queued > 0) return redirect(`${here}?done=queued`);
  const { place, row } = await endpointOf({ kv: c.services.kv, key: c.visitor.key }, webhook_id);
  return page(
    "Not queued",
    <>
      <Head title="Not queued" lead={nameOf(row)} />
      <Note tone="bad" title="This event cannot be delivered again.">
        <p>
          It is over 30 days old, its payload was erased, or the endpoint no longer subscribes to its type.
          {" "}
          <a href={here}>Back to the delivery</a>
        </p>
      </Note>
    </>,
    { place, nav: "endpoints", status: 409 },
  );
}
