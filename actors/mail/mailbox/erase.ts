/**
 * What an erasure deletes of a mailbox: the rows of a message, or of the whole identity.
 * The events that carry them are erased by the request (`erasure/erasure.ts`).
 * The row of the sequence stays, so that no number is given out twice (O2).
 */
import type { KvKey } from "../../../lib/store/key.ts";
import { type Kv, MAX_COMMIT_KEY_BYTES } from "../../../lib/store/kv.ts";
import { mailKeys } from "../../../lib/store/rows/mail.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import type { Id } from "../../../lib/ids.ts";
import { keyBytes } from "../../../lib/store/commit/measure.ts";
import type { AddressRow } from "./payloads/rows.ts";
import type { Owners, Tx } from "../../outbox/owner.ts";
import { headerKeys, loadHeader, PARTS, stateKey, textKeys } from "./store.ts";
import { leaveThread } from "./threads.ts";

/** Rows deleted in one commit. It takes 1,000 mutations at most. */
const ROWS_PER_COMMIT = 400;
/** A mail's own id is part of a key, and its sender chose it. */
const KEY_BYTES_PER_COMMIT = MAX_COMMIT_KEY_BYTES / 2;

/** Deletes all rows of a message. @returns false if it is not there. */
export async function eraseMessage(tx: Tx, message: string): Promise<boolean> {
  const row = await tx.get(stateKey(tx.owner, "message", message));
  if (row === null) return false;
  const header = await loadHeader(tx, row);
  for (const key of [...headerKeys(tx.owner, row), ...textKeys(tx.owner, row)]) tx.delete(key);
  tx.delete(stateKey(tx.owner, "message", message));
  tx.delete(stateKey(tx.owner, "recipients", message));
  await leaveThread(tx, { thread: row.thread_id, message, rfcId: header.message_id });
  return true;
}

/** Ids of a mailbox's messages in order, or of one thread's. An erasure finds its work with it. */
export async function* messagesOf(
  kv: Kv,
  owner: OwnerRef,
  thread?: Id<"thread">,
): AsyncGenerator<Id<"message">> {
  const prefix: KvKey = thread === undefined
    ? stateKey(owner, "message")
    : stateKey(owner, "thread_message", thread);
  for await (const { key } of kv.list({ prefix })) yield key.at(-1) as Id<"message">;
}

/** Whether a mailbox holds this message or thread. */
export async function holds(
  kv: Kv,
  owner: OwnerRef,
  part: "message" | "thread",
  id: string,
): Promise<boolean> {
  return (await kv.get(stateKey(owner, part, id))).value !== null;
}

/** Takes messages off the list of an identity that is being erased. Their other rows go with the identity's. */
export function unlistMessages(tx: Tx, messages: readonly string[]): void {
  for (const message of messages) tx.delete(stateKey(tx.owner, "message", message));
}

/**
 * Deletes the next rows of an identity, in one commit. With the last ones go its entries in the tenant's indexes.
 * Nothing new comes in meanwhile: the identity is `deleting`, and the row that says so goes last.
 * @returns whether any may be left.
 */
export async function eraseIdentity(d: { kv: Kv; owners: Owners }, owner: OwnerRef): Promise<boolean> {
  const page: KvKey[] = [];
  let bytes = 0, left = false;
  for await (const key of rowsOf(d.kv, owner)) {
    page.push(key);
    bytes += keyBytes(key);
    left = page.length === ROWS_PER_COMMIT || bytes > KEY_BYTES_PER_COMMIT;
    if (left) break;
  }
  await d.owners.run(owner, async (tx) => {
    await erasePage(tx, page);
    if (left) return;
    tx.delete(ownerKeys.ownerOf(owner.id));
    tx.delete(ownerKeys.ownerOfTenant(owner));
  });
  return left;
}

/** The keys of an identity's rows, the identity's own last. */
async function* rowsOf(kv: Kv, owner: OwnerRef): AsyncGenerator<KvKey> {
  for (const part of [...PARTS].reverse()) {
    const prefix = stateKey(owner, part);
    for await (const { key } of kv.list({ prefix })) yield key;
    // A list by prefix leaves out the row under the prefix itself.
    if ((await kv.get(prefix)).value !== null) yield prefix;
  }
}

async function erasePage(tx: Tx, page: KvKey[]): Promise<void> {
  const addresses = stateKey(tx.owner, "addresses");
  for (const key of page) {
    if (key.length === addresses.length && key.at(-1) === addresses.at(-1)) {
      for (const row of await tx.get(addresses) ?? []) freeAddress(tx, row);
    }
    tx.delete(key);
  }
}

function freeAddress(tx: Tx, row: AddressRow): void {
  if (row.status !== "retired") tx.delete(mailKeys.mailAddress(tx.owner.tenant, row.address));
  if (row.retire_at !== null) tx.delete(mailKeys.retireDue(row.retire_at, row.id, tx.owner));
}
