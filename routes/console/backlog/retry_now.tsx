/** The "Retry now" forms of the first page and of an endpoint's page, and the note that says what they did. */
import { ApiError } from "../../../lib/errors.ts";
import { plural } from "../format.ts";
import { placeOf } from "../reach.ts";
import { type ConsoleContext, type Html, redirect, type View } from "../table.ts";
import { MAX_LOOKED_AT } from "../../../actors/incidents/trouble.ts";
import { isAged, sentences } from "./words.ts";

/** @returns the events that were in backoff. Null: the count is too old to tell. */
async function retry(c: ConsoleContext, webhook_id: string): Promise<number | null> {
  const once = c.form.get("once");
  const { count, counted_at } = await c.api.call<{ count: number; counted_at: string }>(
    "POST /v1/webhooks/{webhook_id}/retry-now",
    { params: { webhook_id }, once: once && `${once}-${webhook_id}` },
  );
  return isAged(Date.parse(counted_at), c.now) ? null : count;
}

const eventsParam = (events: number | null): string => events === null ? "" : `&events=${events}`;

export async function retryEndpoint(c: ConsoleContext): Promise<View> {
  const id = c.params.webhook_id!;
  return redirect(`/console/endpoints/${id}?done=retry${eventsParam(await retry(c, id))}`);
}

/** Ends the wait that the receiver asked for, and retries the events that it refused. */
export async function sendNow(c: ConsoleContext): Promise<View> {
  const webhook_id = c.params.webhook_id!;
  await c.api.call("PATCH /v1/webhooks/{webhook_id}", { params: { webhook_id }, body: { paused: false } });
  // An endpoint that is disabled or suspended cannot retry early, but its wait has ended all the same.
  await retry(c, webhook_id).catch(refusalWith(409));
  return redirect(`/console/endpoints/${webhook_id}?done=unthrottled`);
}

const refusalWith = (...statuses: number[]) => (error: unknown): ApiError => {
  if (error instanceof ApiError && statuses.includes(error.status)) return error;
  throw error;
};

/** Retries the endpoints of an incident. One that was paused, disabled or deleted meanwhile does not stop the others. */
export async function retryIncident(c: ConsoleContext): Promise<View> {
  const place = await placeOf({ kv: c.services.kv, key: c.visitor.key }, c.params.scope!);
  const ids = [...new Set(c.form.getAll("webhook_id"))];
  if (ids.length === 0 || ids.length > MAX_LOOKED_AT) {
    const message = `Cannot retry now: the form must name 1 to ${MAX_LOOKED_AT} endpoints.`;
    throw new ApiError("invalid_request", message, "Reload the page and try again.");
  }
  const refusals: ApiError[] = [];
  let events: number | null = 0;
  for (const id of ids) {
    const result: number | null | ApiError = await retry(c, id).catch(refusalWith(404, 409));
    if (result instanceof ApiError) refusals.push(result);
    else events = events === null || result === null ? null : events + result;
  }
  if (refusals.length === ids.length) throw refusals[0];
  const skipped = refusals.length === 0 ? "" : `&skipped=${refusals.length}`;
  return redirect(`/console/${place.path}?done=retry${eventsParam(events)}${skipped}`);
}

/** In the past tense, because it stays while the page refreshes. */
export function RetryNote({ query }: { query: URLSearchParams }): Html {
  if (query.get("done") !== "retry") return null;
  const numberOf = (name: string) =>
    /^\d{1,15}$/.test(query.get(name) ?? "") ? Number(query.get(name)) : null;
  const events = numberOf("events"), skipped = numberOf("skipped");
  const left = skipped !== null &&
    `Skipped ${plural(skipped, "endpoint")} that had been paused, disabled, suspended or deleted.`;
  const title = events === 0
    ? "No events were in backoff, so there was nothing to retry early."
    : `Started to retry ${events === null ? "the events in backoff" : plural(events, "event")}.`;
  const more = sentences(events !== 0 && TERMS, left);
  return (
    <div class="note ok above" role="status">
      <b>{title}</b>
      {more === "" ? null : <p>{more}</p>}
    </div>
  );
}

const TERMS =
  "Rate limits and Retry-After still apply. An event that fails again keeps its scheduled retries, " +
  "and many consecutive failures stop the early retries.";
