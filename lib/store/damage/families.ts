/**
 * For each family of rows: how damage is recognized, and what becomes of a damaged row (K3).
 *
 * The checks run on every read. So they look only at what every release has written and no reader can do without.
 */
import type { EventKey } from "../../ids.ts";
import { eventRowOf } from "../events/event_row.ts";
import type { KvKey } from "../key.ts";
import type { Job } from "../rows/jobs.ts";
import type { PurgeRow } from "../rows/tenants.ts";
import { Undecodable } from "./damaged_row.ts";
import type { LineRow } from "../rows/order.ts";
import { UNEXPLAINED } from "../rows/troubles.ts";

export type Remedy =
  /** The row is deleted. The service builds it again, or can do without it. */
  | { kind: "remove" }
  /** The row gets a value that is right for any key of its family. */
  | { kind: "replace"; value: unknown }
  /**
   * The row stays for a person to restore, because its absence would mean something. A range leaves it out, and a read
   * of its key throws. With `inBatches`, `getMany` leaves it out too, because such a read serves many tenants.
   */
  | { kind: "keep"; inBatches?: true };

/** It may also throw for a damaged value. */
type Shape = (value: unknown, key: KvKey) => boolean;

const string: Shape = (value) => typeof value === "string";
const number: Shape = (value) => typeof value === "number";
const any: Shape = () => true;
const arrayOf = (item: Shape): Shape => (value, key) =>
  Array.isArray(value) && value.every((one) => item(one, key));

function object(fields: Record<string, Shape> = {}): Shape {
  const entries = Object.entries(fields);
  return (value, key) =>
    typeof value === "object" && value !== null && !(value instanceof Uint8Array) &&
    entries.every(([name, shape]) => shape((value as Record<string, unknown>)[name], key));
}

/** A block is JSON text. Earlier releases wrote an object for each entry. */
const block = (text: Shape, single: Shape): Shape => (value, key) =>
  typeof value === "string" ? text(JSON.parse(value), key) : single(value, key);

const item = object({ event: string, id: string, type: string, attempt: number, first: number });
const JOBS: Record<Job["kind"], Shape> = {
  fanout: object({ events: arrayOf(string) }),
  deliver: object({ endpoint: string, items: arrayOf(item) }),
};
const job: Shape = (value, key) => JOBS[(value as Job).kind](value, key);
const eventIndex = block(object({ keys: string, types: arrayOf(string) }), object({ type: string }));
const attempt = object({ event: string });
const retention = object({ due: number }), watermark = object({ oldest: number });

const secrets = object({
  master_keys: arrayOf(string),
  lost_master_keys: arrayOf(string),
  pepper: object(),
  hash_key: object(),
});
/** The rows about the store that are in the family `retention`. */
const STORE_ROWS: Record<string, Shape> = { secrets, migrations: object({ done: arrayOf(string) }) };
const refusals = object({ count: number, first_at: number, last_at: number, cause: string });
const ownerRef = object({ kind: string, id: string });

const REMOVED: Record<string, Shape> = {
  job,
  parked: job,
  dlq: object({ id: string, job, created_at: number }),
  instance: object({ at: number }),
  health: object({ consecutive_failures: number }),
  pair: object({ attempt: number, ids: arrayOf(string) }),
  // `true` marks a bucket that has blocks.
  attempt: block(object(), (value, key) => value === true || attempt(value, key)),
  place: object({ state: string, item }),
  orders: object(),
  sequence_hole: number,
  catch_up: object(),
  cancellation: object({ number, made: string }),
  recovery: object({ id: string, endpoint: string }),
  recovery_page: arrayOf(string),
  replay_run: object({ created_at: number }),
  retention: (value, key) =>
    key.length === 2
      ? STORE_ROWS[key[1] as string]?.(value, key) ?? true
      : (key.length === 1 ? retention : watermark)(value, key),
  repair: object({ cursor: string, due: number }),
  repair_recheck: arrayOf(string),
  usage: object({ upto: string, parts: arrayOf(arrayOf(number)) }),
  search_state: object({ seed: number, upto: string }),
  search_batch: object({ events: number }),
  search: string,
  incident: object({ since: number, types: arrayOf(object()) }),
  evidence: object({ saved_at: number, types: arrayOf(object()) }),
  given_up: object({ left: number }),
  loss: arrayOf(object({ reason: string, count: number })),
  rejections: object({ entries: arrayOf(object()) }),
  duplicates: object({ entries: arrayOf(object({ key: string, source: string, event_id: string })) }),
  missing_forms: object({ entries: arrayOf(object({ endpoints: arrayOf(string) })) }),
  source_activity: object({
    refusals: arrayOf(refusals),
    found: object(),
    unforwarded: arrayOf(arrayOf(any)),
    batches: arrayOf(string),
  }),
  source_body: object({ event_id: string, expires_at: number }),
  source_refusing: object({
    id: string,
    name: string,
    provider: string,
    warnings: arrayOf(string),
    written_at: number,
  }),
  alert_notice: object({ kind: string, at: number }),
  alert_queue: arrayOf(object({ to: string, due: number })),
  alert_history: object({ failing: arrayOf(number), disabled: arrayOf(number) }),
  alert_limit: object({ sent: arrayOf(object()) }),
  notify: object({ counted: arrayOf(object()), held: arrayOf(object()) }),
  outbox: object({ name: string, refused: object() }),
  tenant_purge_scan: object({ tenants: arrayOf(string) }),
  endpoints_revision: string,
  last_request: number,
  hour: object({ succeeded: number, failed: number }),
  count_journal: object({ entries: block(arrayOf(arrayOf(any)), string) }),
  count_rollup: object({ not_before: number }),
  count_day: block(object({ minutes: object(), types: arrayOf(any) }), string),
  count_top: block(arrayOf(any), string),
  count_usage: arrayOf(number),
  count_writer: any,
  incident_begun: object({ since: number }),
  incident_resolved: object({ endpoint: string, since: number, ended_at: number }),
  day: object({ quarters: string }),
  exchange: object({ sealed: string }),
  oauth_token: object({ sealed: string }),
  past_url: object({ url: string }),
  outbox_receipts: object({ issued: arrayOf(string) }),
  outbox_withdrawal: (value, key) =>
    [object({ events: arrayOf(string) }), object({ tenant: string }), object({ digests: arrayOf(object()) })]
      .some((fits) => fits(value, key)),
  outbox_withdrawals: number,
  session: object({ lookup: string }),
  ev_alias: object({ key: string }),
  ev_erased: string,
  ev_given: string,
  ev_id: string,
  ...Object.fromEntries([
    ...["backlog_sample", "ev_pending", "req", "idem", "ev_request", "sign_in", "portal_link"],
    ...["notification", "last_import", "master_rotation", "witness", "probe"],
  ].map((family) => [family, any])),
};

const REPLACED: Record<string, [Shape, unknown]> = {
  // Nobody knows any more which event is next, so the owner's events go on without order.
  line: [
    object({ from: number, seen: number }),
    { from: 1, seen: 0, turn: 0, ended: true } satisfies LineRow,
  ],
  trouble: [object({ as_of: number }), UNEXPLAINED],
  tenant_deletions_used: [string, "announced"],
  tenant_purge: [
    object({ stage: string, due: number }),
    { stage: "scan", round: 1, due: 0 } satisfies PurgeRow,
  ],
  // The key of such a row says everything.
  ...Object.fromEntries([
    ...[
      "delayed",
      "job_wake",
      "endpoint_of",
      "tenant_of",
      "failure",
      "undelivered",
      "missed",
      "superseded",
      "recovering",
    ],
    ...["replays", "ordering", "lines_revision", "repair_fence", "ev_deleted", "ev_message", "exchange_of"],
    ...["audit_endpoint", "built_in_use", "notify_due"],
  ].map((family) => [family, [any, true]])),
};

const KEPT_AND_LEFT_OUT: Record<string, Shape> = {
  tenant: object({ id: string, policy: object({ retention: object({ events_days: number }) }) }),
  endpoint: object({ id: string, url: string, events: arrayOf(string), created_at: number }),
  // An object is no damage: a migration has yet to read it.
  ev: (value, key) =>
    value instanceof Uint8Array
      ? eventRowOf(key[1] as EventKey, value) !== null
      : object({ type: string })(value, key),
  ev_chunk: (value) => value instanceof Uint8Array,
  tenant_deletion: object({ requested_at: number }),
};

const KEPT: Record<string, Shape> = {
  partner: object({ id: string, status: string }),
  seq: number,
  payload_versions: object({ versions: arrayOf(object({ name: string, rank: number })), last_rank: number }),
  tenant_external: string,
  tenant_lower_case: string,
  tenant_deleted_name: number,
  tenant_slug: string,
  endpoint_named: string,
  source: object({ id: string, tenant_id: string, name: string, provider: string, secrets_enc: string }),
  source_named: string,
  import_record: object({ sealed: string }),
  endpoint_count: number,
  key: object({ id: string, hash: string, permissions: arrayOf(string) }),
  key_id: string,
  key_of: string,
  event_type: object({ name: string, description: string }),
  audit: object({ id: string, at: number, action: string }),
  audit_detail: object({ changes: arrayOf(any) }),
  transformation: object({ version: number }),
  alert_recipients: arrayOf(object({ address: string })),
  certificates: object({ revision: string }),
  owner_of: ownerRef,
  retire_due: ownerRef,
  ev_tenant: eventIndex,
  ev_partner: eventIndex,
  ev_platform: eventIndex,
  ev_expiry: string,
  ev_staged: number,
  erasing: (value, key) => number(value, key) || object({ erasure: object(), due: number })(value, key),
};

const FAMILIES = new Map<unknown, { shape: Shape; remedy: Remedy }>();
const register = (shapes: Record<string, Shape>, remedy: Remedy): void =>
  Object.entries(shapes).forEach(([family, shape]) => FAMILIES.set(family, { shape, remedy }));
register(REMOVED, { kind: "remove" });
register(KEPT, { kind: "keep" });
register(KEPT_AND_LEFT_OUT, { kind: "keep", inBatches: true });
for (const [family, [shape, value]] of Object.entries(REPLACED)) {
  register({ [family]: shape }, { kind: "replace", value });
}

export function isDamaged(key: KvKey, value: unknown): boolean {
  try {
    return value instanceof Undecodable || FAMILIES.get(key[0])?.shape(value, key) === false;
  } catch {
    return true;
  }
}

/** A family that is not listed may be an application's own, so its rows are never changed. */
export const remedyOf = ([family]: KvKey): Remedy => FAMILIES.get(family)?.remedy ?? { kind: "keep" };

/** Whether the row held a job. Its deliveries have to be found again, and it has no content (P1). */
export const holdsJob = ([family]: KvKey): boolean =>
  ["job", "parked", "dlq", "place"].includes(family as string);
