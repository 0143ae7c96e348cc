/** The row of an attempt, as its result tells it: what the delivery log shows. */
import { type AttemptId, type EventKey, idOfKey, ulidTime } from "../../../lib/ids.ts";
import { column, inColumn } from "../../../lib/store/events/blocks.ts";
import type { AttemptBlock, AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { Recorded } from "../model/delivery.ts";
import { formatOf } from "../model/request_format.ts";
import { urlHashOf } from "./called_urls.ts";
import { isEarly } from "./early_retries.ts";
import { missingFormOf } from "../model/event_request.ts";

/** @param next when the next attempt comes, Unix ms; null: never. A failure without one is dead. */
export function attemptRow(result: Recorded, id: AttemptId, next: number | null): AttemptRow {
  const { delivery: { item, target, event }, kind, at } = result;
  const dead = kind === "dead" || (kind === "failed" && next === null);
  const isSent = kind === "succeeded" || kind === "failed", early = isSent && isEarly(item, at);
  const early_attempts = (item.early_attempts ?? 0) + (early ? 1 : 0);
  const missing = kind === "dead" && result.error === "missing_form" && missingFormOf(result.delivery);
  return {
    id,
    event: item.event,
    event_id: item.id,
    event_type: item.type,
    tenant_id: event === null ? target.row.tenant_id : event.tenant,
    attempt: item.attempt,
    first_attempt: item.first,
    status: dead ? "dead" : kind,
    http_status: kind === "dead" || kind === "skipped" ? null : result.httpStatus,
    error: kind === "succeeded" || kind === "skipped" ? null : result.error,
    duration_ms: kind === "dead" || kind === "skipped" ? 0 : Math.round(result.durationMs),
    next_attempt_at: next,
    created_at: at,
    ...early && { early },
    ...early_attempts > 0 && { early_attempts },
    ...isSent && { url_hash: urlHashOf(target.row) },
    ...(kind === "failed" || kind === "dead") && result.cause !== undefined && { cause: result.cause },
    ...missing && { missing_form: missing.version },
    ...(target.row.body || target.row.svix_headers) && formatOf(target.row),
  };
}

/** The columns of a block, which `attemptAt` reads. @param since the id whose time an attempt's lag counts from */
export function columnsOf(
  rows: readonly AttemptRow[],
  since: "event" | "id",
): Omit<AttemptBlock, "events" | "ends"> {
  return {
    ids: column(rows, ({ event, event_id }) => event_id === idOfKey(event) ? null : event_id),
    types: column(rows, (row) => row.event_type),
    tenants: column(rows, (row) => row.tenant_id),
    http: column(rows, (row) => row.http_status),
    took: column(rows, (row) => row.duration_ms),
    lags: column(rows, (row) => row.created_at - ulidTime(row[since])),
    ...rows.some((row) => row.url_hash) && { urls: column(rows, (row) => row.url_hash ?? null) },
    ...rows.some((row) => row.body) && { bare: column(rows, (row) => row.body !== undefined) },
    ...rows.some((row) => row.svix_headers) && { svix: column(rows, (row) => row.svix_headers === true) },
  };
}

/** An attempt of a block (first_attempts.ts). @param since what the block's `lags` count from, Unix ms */
export const attemptAt = (
  block: AttemptBlock,
  i: number,
  event: EventKey,
  id: AttemptId,
  since: number,
): AttemptRow => ({
  id,
  event,
  event_id: inColumn(block.ids, i) ?? idOfKey(event),
  event_type: inColumn(block.types, i),
  tenant_id: inColumn(block.tenants, i),
  attempt: 1,
  first_attempt: 1,
  status: "succeeded",
  http_status: inColumn(block.http, i),
  error: null,
  duration_ms: inColumn(block.took, i),
  next_attempt_at: null,
  created_at: since + inColumn(block.lags, i),
  ...block.urls && inColumn(block.urls, i) !== null && { url_hash: inColumn(block.urls, i)! },
  ...block.bare && inColumn(block.bare, i) && { body: "data" },
  ...block.svix && inColumn(block.svix, i) && { svix_headers: true },
});
