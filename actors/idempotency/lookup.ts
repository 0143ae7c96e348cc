/**
 * Finds the row of an idempotency key.
 *
 * A key of `/v1` is stored under a digest, and a UUIDv7 under its time. A store that had an earlier version may hold a
 * UUIDv7 under its digest too, from which no migration can tell the time. While a row may be in both locations, the commit
 * that takes a key checks both, and a live row stays where it is. So all instances agree about each key (U1).
 */
import { ApiError } from "../../lib/errors.ts";
import { HOUR_MS } from "../../lib/limits.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import type { Committer } from "../../lib/store/commit/committer.ts";
import { endOfRequest, IDEMPOTENCY_TTL_MS } from "../../lib/store/ends.ts";
import { withoutDeletedTenants } from "../../lib/store/events/deleted_tenants.ts";
import { decodePointer } from "../../lib/store/events/event_pointer.ts";
import { readRows } from "../../lib/store/events/event_store.ts";
import type { Key } from "../../lib/store/key.ts";
import { type Check, getAll, type Kv } from "../../lib/store/kv.ts";
import { controlKeys, type IdempotencyRow, type RequestRow } from "../../lib/store/rows/control.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import type { Schema } from "../../lib/store/versions/schema.ts";
import type { Owners } from "../outbox/owner.ts";

export interface IdempotencyDeps {
  kv: Kv;
  committer: Committer;
  now(): number;
  horizon(): number;
  timers: Timers;
  schema: Pick<Schema, "reachedAt"> | undefined;
  owners: Owners;
  jobs: { instance: string };
}

export interface RequestKey {
  id: readonly [caller: string, scope: string, name: string];
  /** In hex. Empty where requests are not compared. */
  fingerprint: string;
  /** Where its row may be. A new row goes to the first of these. */
  locations: readonly Key<RequestRow>[];
  ttlMs: number;
  /** Only in a dialect: what the name is a digest of. It holds the token, so it is never stored. */
  secret: string | null;
}

export interface KeyState {
  /** What an earlier request left. Null: the key is free. */
  row: RequestRow | null;
  /** Where the key's row is to be written, and its version there. */
  location: Key<RequestRow>;
  versionstamp: string | null;
  /** For the commit that takes the key. */
  checks: Check[];
}

/** The store version from which a UUIDv7 is stored under its time. */
export const TIMED_KEYS_VERSION = 10;
/** So long after the store's version rose, no request that began under the earlier one is still running. */
const SWITCH_MS = HOUR_MS;

/** `RequestKey.locations` for a key of `/v1`. */
export async function locationsOf(d: IdempotencyDeps, id: RequestKey["id"]): Promise<Key<RequestRow>[]> {
  const timed = controlKeys.timedRequest(...id);
  if (timed === null) return [controlKeys.request(...id)];
  const switchedAt = switchEnd(d);
  if (d.horizon() >= switchedAt + IDEMPOTENCY_TTL_MS) return [timed];
  const untimed = controlKeys.request(...id);
  // After the switch no such row is created any more, so a read can replace the check, which writes on PostgreSQL.
  // The time in the key cannot spare the read: a caller whose clock is ahead may have used the key before the upgrade.
  return d.now() < switchedAt || (await d.kv.get(untimed)).value !== null ? [timed, untimed] : [timed];
}

/** From when no instance writes a key in a format before that of timed keys, Unix ms. */
const switchEnd = ({ schema }: IdempotencyDeps): number =>
  (schema?.reachedAt(TIMED_KEYS_VERSION) ?? 0) + SWITCH_MS;

/** Where the row of a dialect's key is. @param isEvent the row points to an event, and holds no response */
export const dialectLocationOf = (id: RequestKey["id"], isEvent: boolean): Key<RequestRow> =>
  isEvent ? eventKeys.eventOfRequest(id[2]) : controlKeys.idempotency(...id);

/** The state of a key that was never used. Its checks fail for any other. */
export const unusedState = ({ locations }: RequestKey): KeyState => ({
  row: null,
  location: locations[0]!,
  versionstamp: null,
  checks: locations.map((key) => ({ key, versionstamp: null })),
});

/** @throws ApiError 409 when the key was used for another request */
export async function lookUp(d: IdempotencyDeps, { locations, fingerprint }: RequestKey): Promise<KeyState> {
  const entries = await getAll(d.kv, locations);
  const checks = entries.map(({ key, versionstamp }) => ({ key, versionstamp }));
  for (const { key: location, value: row, versionstamp } of entries) {
    if (row === null || !await isLive(d, row)) continue;
    if (!fingerprint.startsWith(fingerprintIn(row))) throw conflict();
    return { row, location, versionstamp, checks };
  }
  return { row: null, location: locations[0]!, versionstamp: entries[0]!.versionstamp, checks };
}

/** Whether the row holds a lease or a response, as opposed to pointing to an event. */
export const isClaimRow = (row: RequestRow | null): row is IdempotencyRow =>
  typeof row === "object" && row !== null && !(row instanceof Uint8Array);

async function isLive({ kv, horizon }: IdempotencyDeps, row: RequestRow): Promise<boolean> {
  if (endOfRequest(row) <= horizon()) return false; // a store removes expired rows late
  // A tenant that takes a deleted one's name has the same URLs, and so the same digests, but none of its events.
  return typeof row !== "string" || (await withoutDeletedTenants(kv, await readRows(kv, [row]))).size > 0;
}

const fingerprintIn = (row: RequestRow): string =>
  typeof row === "string" ? "" : (isClaimRow(row) ? row : decodePointer(row)).fingerprint;

const conflict = (): ApiError =>
  new ApiError(
    "idempotency_conflict",
    "Cannot run this request: its Idempotency-Key was used for another one.",
    "Use a fresh Idempotency-Key for a different request.",
  );
