/**
 * When the rows end that a store removes by itself. They are written with `expireIn`, and no store tells that again. So
 * who copies a row asks here.
 *
 *   ["session", "5f…"]           { expires_at: 1790000000000, … }   ends then
 *   ["idem_chunk", "key_1", …]   "…"                                ends with the request's own row
 */
import { type EndpointId, type ExchangeId, type Id, ulidTime } from "../ids.ts";
import { DAY_MS, HOUR_MS, REPLAY_WINDOW_MS, VISIBILITY_MS } from "../limits.ts";
import { decodePointer } from "./events/event_pointer.ts";
import type { KvKey } from "./key.ts";
import type { Kv } from "./kv.ts";
import type { AlertLimit, AlertNotice } from "./rows/alerts.ts";
import { attemptKeys, type ExchangeRow, type PastUrlRow } from "./rows/attempts.ts";
import {
  HOUR_KEPT_MS,
  type PortalLinkRow,
  type ReplayRunRow,
  type SessionRow,
  type SignInRow,
} from "./rows/console.ts";
import { controlKeys, type RequestRow } from "./rows/control.ts";
import type { TokenRow } from "./rows/endpoint_auth.ts";
import type { PayloadErasureRow } from "./rows/erasures.ts";
import type { NotificationRow } from "./rows/mail.ts";
import { HOLE_KEPT_MS } from "./rows/order.ts";
import { RECEIPTS_KEPT_MS, WITHDRAWALS_KEPT_MS } from "./rows/outboxes.ts";
import { recoveryKeys, type RecoveryRow } from "./rows/recoveries.ts";
import type { DuplicatesRow } from "./rows/duplicates.ts";
import type { MissingFormsRow } from "./rows/missing_forms.ts";
import type { RejectionsRow } from "./rows/rejections.ts";
import { SOURCE_ACTIVITY_KEPT_MS, type TroubledSource } from "./rows/source_activity.ts";
import type { SeenBodyRow } from "./rows/sources.ts";
import { type EvidenceRow, SILENCE_MS } from "./rows/incidents.ts";
import { MAX_EVENTS_DAYS } from "./rows/tenants.ts";
import { LOSSES_KEPT_MS } from "./rows/losses.ts";
import { USAGE_KEPT_MS, WRITER_KEPT_MS } from "./rows/counts.ts";
import { RESOLVED_KEPT_MS, type ResolvedIncident } from "./rows/resolved_incidents.ts";

/** How long the status of a completed erasure can be read. */
export const PAYLOAD_ERASURE_KEPT_MS = 30 * DAY_MS;
export const ALERT_EXPIRY_MS = 3 * DAY_MS;
/** A stored token's row outlives the token, because it also tells which client authentication works. */
export const TOKEN_STATE_KEPT_MS = 7 * DAY_MS;
export const IDEMPOTENCY_TTL_MS = 30 * DAY_MS;
/** How long a portal's session that is over still tells whose portal it was. */
export const PORTAL_REMEMBERED_MS = 30 * DAY_MS;
/** Notifications are shown this long. */
export const NOTIFICATION_SHOWN_MS = 30 * DAY_MS;
/** How long the page with a replay's progress is there. */
export const REPLAY_RUN_KEPT_MS = DAY_MS;
/** How long a key is remembered where requests are not compared (`routes/server/idempotency/request_key.ts`). */
export const FIRST_RESPONSE_TTL_MS = 12 * HOUR_MS;
/** A past URL outlives the attempts that name it, also under the longest retention. */
export const PAST_URL_KEPT_MS = MAX_EVENTS_DAYS * DAY_MS + REPLAY_WINDOW_MS;

interface Row {
  key: KvKey;
  value: unknown;
}

/** When an idempotency key is free again, Unix ms. */
export function endOfRequest(row: RequestRow): number {
  if (typeof row === "string") return ulidTime(row) + FIRST_RESPONSE_TTL_MS;
  return row instanceof Uint8Array ? ulidTime(decodePointer(row).event) + IDEMPOTENCY_TTL_MS : row.expires_at;
}

/** By the first part of the key: when such a row ends, Unix ms. */
const ENDS: Record<string, (row: Row, now: number) => number> = {
  hour: ({ key }) => (key[2] as number) + HOUR_MS + HOUR_KEPT_MS,
  day: ({ key }) => (key[2] as number) + DAY_MS + HOUR_KEPT_MS,
  count_day: ({ key }) => (key[2] as number) + DAY_MS + HOUR_KEPT_MS,
  count_top: ({ key }) => (Math.floor(key[3] as number / DAY_MS) + 1) * DAY_MS + HOUR_KEPT_MS,
  count_usage: ({ key }) => (key[1] as number) + DAY_MS + USAGE_KEPT_MS,
  count_writer: (_, now) => now + WRITER_KEPT_MS,
  incident_begun: ({ key }) => (key[2] as number) + RESOLVED_KEPT_MS,
  incident_resolved: ({ value }) => (value as ResolvedIncident).ended_at + RESOLVED_KEPT_MS,
  exchange: ({ value }, now) => (value as ExchangeRow).expires_at ?? now + REPLAY_WINDOW_MS,
  past_url: ({ value }) => (value as PastUrlRow).until + PAST_URL_KEPT_MS,
  recovery: ({ value }) => (value as RecoveryRow).updated_at + REPLAY_WINDOW_MS,
  replay_run: ({ value }) => (value as ReplayRunRow).created_at + REPLAY_RUN_KEPT_MS,
  notification: ({ value }) => (value as NotificationRow).created_at + NOTIFICATION_SHOWN_MS,
  req: ({ value }) => endOfRequest(value as RequestRow),
  idem: ({ value }) => endOfRequest(value as RequestRow),
  ev_request: ({ value }) => endOfRequest(value as RequestRow),
  oauth_token: ({ value }) => (value as TokenRow).saved_at + TOKEN_STATE_KEPT_MS,
  portal_link: ({ value }) => (value as PortalLinkRow).expires_at,
  session: ({ value }) => {
    const { expires_at, portal } = value as SessionRow;
    return portal === null ? expires_at : expires_at + PORTAL_REMEMBERED_MS;
  },
  sign_in: ({ value }) => (value as SignInRow).expires_at,
  alert_notice: ({ value }) => (value as AlertNotice).at + ALERT_EXPIRY_MS,
  evidence: ({ value }) => (value as EvidenceRow).saved_at + SILENCE_MS,
  alert_limit: ({ value }) => (value as AlertLimit).expires_at,
  rejections: ({ value }) => (value as RejectionsRow).expires_at,
  duplicates: ({ value }) => (value as DuplicatesRow).expires_at,
  missing_forms: ({ value }) => (value as MissingFormsRow).expires_at,
  source_body: ({ value }) => (value as SeenBodyRow).expires_at,
  source_refusing: ({ value }) => (value as TroubledSource).written_at + SOURCE_ACTIVITY_KEPT_MS,
  payload_erasure: ({ value }, now) =>
    ((value as PayloadErasureRow).completed_at ?? now) + PAYLOAD_ERASURE_KEPT_MS,
  sequence_hole: (_, now) => now + HOLE_KEPT_MS,
  loss: ({ key }) => ulidTime(key[1] as string) + LOSSES_KEPT_MS,
  outbox_receipts: (_, now) => now + RECEIPTS_KEPT_MS,
  outbox_withdrawal: ({ key }) => (key[1] as number) + WITHDRAWALS_KEPT_MS,
  outbox_withdrawals: ({ value }) => (value as number) + WITHDRAWALS_KEPT_MS,
  ev_deleted: (_, now) => now + VISIBILITY_MS,
};

const request = ([, key, scope, name]: KvKey) =>
  [controlKeys.timedRequest, controlKeys.request, controlKeys.idempotency]
    .map((at) => at(key as string, scope as string, name as string)).filter((location) => location !== null);
const recovery = (
  [, endpoint, id]: KvKey,
) => [recoveryKeys.recovery(endpoint as EndpointId, id as Id<"recovery">)];

/** Rows that end with another one: the keys that it may have. */
const ENDS_WITH: Record<string, (key: KvKey) => KvKey[]> = {
  exchange_of: ([, , endpoint, id]) => [attemptKeys.exchange(endpoint as EndpointId, id as ExchangeId)],
  recovering: recovery,
  recovery_page: recovery,
  idem_chunk: request,
  idem_part: request,
};

/** For a row whose other one is gone. It may live too long, but not for ever. */
const LONGEST_MS = Math.max(IDEMPOTENCY_TTL_MS, REPLAY_WINDOW_MS);

/** Whether the store removes such a row by itself. */
export const endsByItself = ([family]: KvKey): boolean =>
  Object.hasOwn(ENDS, family as string) || Object.hasOwn(ENDS_WITH, family as string);

/** When a row of such a family ends, Unix ms. `kv` has the row. */
export async function endOf(row: Row, kv: Pick<Kv, "get">, now: number): Promise<number> {
  const others = ENDS_WITH[row.key[0] as string]?.(row.key);
  const rows: Row[] = others === undefined ? [row] : await Promise.all(others.map((key) => kv.get(key)));
  const told = rows.find(({ value }) => value !== null);
  return told === undefined ? now + LONGEST_MS : ENDS[told.key[0] as string]!(told, now);
}
