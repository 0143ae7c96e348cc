/**
 * Addresses that get no mail any more.
 * A row is filed under a keyed hash of its address, so the store does not tell who it is.
 * The event's id is derived from the identity and the address, so suppressing an address twice is one event.
 */
import {
  maskAddress,
  suppressionCreated,
  suppressionData,
  suppressionEventId,
  suppressionHash,
  type SuppressionReason,
} from "./payloads/suppression.ts";
import type { SuppressionRow } from "./payloads/rows.ts";
import type { Id } from "../../../lib/ids.ts";
import type { Tx } from "../../outbox/owner.ts";
import { type Done, done, emit, loadIdentity, loadMessage, stateKey } from "./store.ts";

export interface NewSuppression {
  address: string;
  reason: SuppressionReason;
  source_message_id: Id<"message"> | null;
}

/**
 * Suppresses an address. The second time it answers the first row, and the first event marked `duplicate`. Once
 * retention has taken that event there is none: another one would have the same id (O4).
 */
export async function suppress(
  tx: Tx,
  hashKey: Uint8Array,
  input: NewSuppression,
): Promise<Done<SuppressionRow>> {
  const key = stateKey(tx.owner, "suppression", suppressionHash(hashKey, input.address));
  const before = await tx.get(key);
  const row: SuppressionRow = before ?? {
    address_hint: maskAddress(input.address),
    reason: input.reason,
    source_message_id: input.source_message_id,
    created_at: tx.now,
  };
  const id = suppressionEventId(hashKey, tx.owner.id, input.address);
  if (before !== null) {
    const event = await tx.appendedAs(id);
    return event === null ? done(row) : done(row, event);
  }
  tx.set(key, row);
  const event = await emit(tx, suppressionCreated, suppressionData(row), {
    id,
    ...(row.source_message_id === null ? {} : { message: row.source_message_id }),
  });
  return done(row, event);
}

/** Suppresses an address on request. @throws `message_not_found` for an unknown source message. */
export async function createSuppression(
  tx: Tx,
  hashKey: Uint8Array,
  input: NewSuppression,
): Promise<Done<SuppressionRow>> {
  await loadIdentity(tx);
  if (input.source_message_id !== null) await loadMessage(tx, input.source_message_id);
  return await suppress(tx, hashKey, input);
}

export const isSuppressed = async (tx: Tx, hashKey: Uint8Array, address: string): Promise<boolean> =>
  await tx.get(stateKey(tx.owner, "suppression", suppressionHash(hashKey, address))) !== null;
