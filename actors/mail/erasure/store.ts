/**
 * Reads and writes the row of a request. Each step is one commit.
 * It has no effect if the row has changed since.
 */
import { notFound } from "../../../lib/errors.ts";
import { emit, typeNamed } from "../../outbox/built_in_event.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { encodeEventRow, eventRowOf } from "../../../lib/store/events/event_row.ts";
import type { EventKey, IdentityId } from "../../../lib/ids.ts";
import { bodyBytesOf, without } from "../../../lib/store/events/usage.ts";
import type { RequestRow } from "./rows.ts";
import { requestTypes } from "./types.ts";
import type { Appended, Owners, Tx } from "../../outbox/owner.ts";
import type { Key } from "../../../lib/store/key.ts";

export interface RequestDeps {
  kv: Kv;
  owners: Owners;
  now(): number;
}

/** More would hold up others, who share the commit. */
const MAX_EVENTS_PER_COMMIT = 40;
/** Events erased in one commit. Each is a row of another owner's, and so are the tenant's row and its usage. */
export const eventsPerCommit = ({ owners }: RequestDeps): number =>
  Math.min(MAX_EVENTS_PER_COMMIT, owners.maxReads - 2);

export const requestKey = (owner: OwnerRef): Key<RequestRow> => ownerKeys.ownerState(owner, "job");

/** @throws ApiError 404. */
export async function readRequest(kv: Kv, owner: OwnerRef): Promise<RequestRow> {
  const { value } = await kv.get(requestKey(owner));
  if (value === null) throw notFound("job");
  return value;
}

/** Writes a request's row, and its one row under the due time. `before` is null for a new request. */
export function saveRequest(tx: Tx, before: RequestRow | null, next: RequestRow): void {
  tx.set(requestKey(tx.owner), next);
  if (before !== null && before.due !== null && before.due !== next.due) {
    tx.delete(ownerKeys.ownerDue("job", before.due, tx.owner.id));
  }
  if (next.due !== null && next.due !== before?.due) {
    tx.set(ownerKeys.ownerDue("job", next.due, tx.owner.id), tx.owner);
  }
}

/**
 * Takes a step: `act` changes the store in the same commit that moves the request on.
 * If another runner was first, nothing happens, and the caller reads the row again.
 */
export async function step<R extends RequestRow>(
  d: RequestDeps,
  owner: OwnerRef,
  seen: R,
  act: (tx: Tx) => Promise<Partial<R>> | Partial<R>,
): Promise<void> {
  await d.owners.run(owner, async (tx) => {
    const row = await tx.get(requestKey(owner));
    if (row === null || row.version !== seen.version) return;
    const changed = await act(tx);
    saveRequest(tx, row, { ...row, throws: 0, ...changed, version: row.version + 1 } as RequestRow);
  });
}

/** Appends an event of the request. */
export const tell = (
  tx: Tx,
  type: string,
  data: unknown,
  identity: IdentityId | null = null,
): Promise<Appended> => emit(tx, typeNamed(requestTypes, type), data, { identity, always: true });

/** The event that a request ended with, as its row names it. */
export const ending = ({ id, type, sequence }: Appended): RequestRow["event"] => ({ id, type, sequence });

/**
 * Takes the payload of up to `eventsPerCommit` events away. Their rows stay, so that their open deliveries
 * end as `event_unavailable`.
 * @returns how many still had one.
 */
export async function eraseEvents(tx: Tx, events: readonly EventKey[]): Promise<number> {
  const usageKey = tenantKeys.usage(tx.owner.tenant);
  const [before, ...values] = await Promise.all([
    tx.get(usageKey),
    ...events.map((key) => tx.get(eventKeys.event(key))),
  ]);
  let usage = before, erased = 0;
  for (const [i, key] of events.entries()) {
    const row = eventRowOf(key, values[i]);
    if (row === null || row.erased) continue;
    for (let chunk = 0; chunk < row.chunks; chunk++) tx.delete(eventKeys.eventChunk(key, chunk));
    tx.set(eventKeys.event(key), encodeEventRow(key, { ...row, body: null }));
    usage &&= without(usage, key, bodyBytesOf(row)) ?? usage;
    erased++;
  }
  if (usage !== null && usage !== before) tx.set(usageKey, usage);
  return erased;
}
