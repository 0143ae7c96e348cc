/**
 * The steps of an erasure. It deletes messages and takes away the payload of every event that carries them.
 *
 * The rows of a message go first. Then no command can add an event about it, so the events found are all.
 * Every step can run again after a crash. Counts stay exact: the commit that erases an event also counts it.
 */
import { unreachable } from "../../../lib/errors.ts";
import { rfc3339 } from "../../../lib/events/envelope.ts";
import type { EndpointId, EventKey, ExchangeId, Id, IdentityId } from "../../../lib/ids.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import type { OwnerRef } from "../../../lib/store/rows/owners.ts";
import type { ErasureRow } from "./rows.ts";
import type { ErasedRequest } from "./types.ts";
import { eraseIdentity, eraseMessage, messagesOf, unlistMessages } from "../mailbox/erase.ts";
import { scrubPayloads } from "../../../lib/store/events/payload/erase_payload.ts";
import { behind, eventsIn } from "../../../lib/store/events/event_index.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import { eventsAreErased, ownerIsErased } from "../../delivery/matching/erased_events.ts";
import { outputRowsOf } from "../../delivery/transform/output_store.ts";
import type { Tx } from "../../outbox/owner.ts";
import { ending, eraseEvents, eventsPerCommit, type RequestDeps, step, tell } from "./store.ts";

const move = step<ErasureRow>;
const MESSAGES_AT_ONCE = 100;
/** A step looks at this many events of the tenant at most, however few are the identity's. */
const SCANNED_PER_STEP = 2_000;
/** It reads so many of the identity's. Most were erased with their messages. */
const READ_PER_STEP = 100;

export async function eraseStep(d: RequestDeps, owner: OwnerRef, row: ErasureRow): Promise<void> {
  if (await eraseOutputs(d, owner, row)) return;
  await scrubPayloads(d.kv, owner.tenant, (row.erased ?? []) as EventKey[]);
  switch (row.step) {
    case "find":
      return await find(d, owner, row);
    case "messages":
      await eraseMessages(d, mailboxOf(owner, row), row);
      return await move(d, owner, row, () => ({ step: "message_events" }));
    case "message_events":
      return await messageEvents(d, owner, row);
    case "mailbox":
      if (await eraseIdentity(d, mailboxOf(owner, row))) return;
      return await move(d, owner, row, () => ({ step: "identity_events" }));
    case "identity_events":
      return await identityEvents(d, owner, row);
    case "finish":
      if (await eraseExchanges(d, owner, row)) return;
      return await move(d, owner, row, (tx) => finish(tx, row));
    default:
      return unreachable(row.step);
  }
}

/** The erasure as `erasure.completed` shows it, with its receipt. Null until it is complete. */
export function erasedRequest(row: ErasureRow): ErasedRequest | null {
  if (row.completed_at === null) return null;
  return {
    id: row.id,
    scope: row.scope,
    identity_id: row.identity_id,
    message_id: row.message_id,
    thread_id: row.thread_id,
    requested_at: rfc3339(row.created_at),
    receipt: { messages: row.messages, events: row.events, completed_at: rfc3339(row.completed_at) },
  };
}

/** The mailbox that an erasure is of. */
export const mailboxOf = (owner: OwnerRef, row: ErasureRow): OwnerRef => ({
  kind: "mailbox",
  tenant: owner.tenant,
  id: row.identity_id,
});

/**
 * Finds the next messages to erase. Erased ones are no longer listed, so the list itself keeps the progress.
 */
async function find(d: RequestDeps, owner: OwnerRef, row: ErasureRow): Promise<void> {
  const current: string[] = [];
  if (row.scope === "message") {
    if (row.messages === 0) current.push(row.message_id!);
  } else {
    const thread = row.scope === "thread" ? row.thread_id as Id<"thread"> : undefined;
    for await (const id of messagesOf(d.kv, mailboxOf(owner, row), thread)) {
      if (current.push(id) === MESSAGES_AT_ONCE) break;
    }
  }
  const after = row.scope === "identity" ? "mailbox" : "finish";
  await move(d, owner, row, () => ({ current, step: current.length > 0 ? "messages" : after }));
}

async function eraseMessages(
  d: RequestDeps,
  mailbox: OwnerRef,
  { scope, current }: ErasureRow,
): Promise<void> {
  if (scope === "identity") return await d.owners.run(mailbox, (tx) => unlistMessages(tx, current));
  await Promise.all(current.map((id) => d.owners.run(mailbox, (tx) => eraseMessage(tx, id))));
}

/** Erases the next events of the messages under way, as many as one commit takes. */
async function messageEvents(d: RequestDeps, owner: OwnerRef, row: ErasureRow): Promise<void> {
  if (row.current.length === 0) return await move(d, owner, row, () => ({ step: "find" }));
  const limit = eventsPerCommit(d);
  const found = await Promise.all(
    row.current.slice(0, limit).map((message) => {
      const rows = d.kv.list({ prefix: eventKeys.eventsOfMessage(message) }, { limit });
      return Array.fromAsync(rows, ({ key }) => key);
    }),
  );
  let room = limit, ended = 0;
  const taken = found.flatMap((rows) => {
    const some = rows.slice(0, room);
    room -= some.length;
    if (room > 0) ended++; // with room left, it had no more
    return some;
  });
  await move(d, owner, row, async (tx) => {
    for (const key of taken) tx.delete(key);
    const erased = taken.map((key) => key[2] as EventKey);
    return {
      erased,
      events: row.events + await eraseEvents(tx, erased),
      messages: row.messages + ended,
      current: row.current.slice(ended),
    };
  });
}

/** Erases the rest of an identity's events: those that carry no message. */
async function identityEvents(d: RequestDeps, owner: OwnerRef, row: ErasureRow): Promise<void> {
  const mine: EventKey[] = [];
  let last = row.cursor, scanned = 0;
  const from = last === null ? "" : behind(last);
  for await (const { key, identity } of eventsIn(d.kv, eventKeys.eventsOfTenant(owner.tenant), { from })) {
    scanned++;
    last = key;
    if (identity === row.identity_id) mine.push(key);
    if (mine.length === READ_PER_STEP || scanned === SCANNED_PER_STEP) break;
  }
  const stored = await readRows(d.kv, mine);
  const left = mine.filter((key) => stored.get(key)?.erased === false);
  const taken = left.slice(0, eventsPerCommit(d));
  await move(d, owner, row, async (tx) => {
    const done = { erased: taken, events: row.events + await eraseEvents(tx, taken) };
    if (taken.length < left.length) return { ...done, cursor: taken.at(-1)! };
    if (mine.length === READ_PER_STEP || scanned === SCANNED_PER_STEP) return { ...done, cursor: last };
    return { ...done, cursor: null, step: "finish" };
  });
}

/**
 * An answer of a receiver may repeat what is erased, and no row says whether it does. So those to all events of the identity go, also when
 * one message is erased. @returns whether there were some.
 */
async function eraseExchanges(d: RequestDeps, owner: OwnerRef, row: ErasureRow): Promise<boolean> {
  const rows = await exchangeRowsOf(d.kv, row.identity_id as IdentityId);
  if (rows.length > 0) await d.owners.run(owner, (tx) => rows.forEach((key) => tx.delete(key)));
  return rows.length > 0;
}

/** What endpoints' code made of the events that were erased last. No more can be made of them. @returns whether there was some. */
async function eraseOutputs(d: RequestDeps, owner: OwnerRef, row: ErasureRow): Promise<boolean> {
  const rows = await outputRowsOf(d.kv, owner.tenant, (row.erased ?? []) as EventKey[]);
  if (rows.length > 0) await d.owners.run(owner, (tx) => rows.forEach((key) => tx.delete(key)));
  return rows.length > 0;
}

async function finish(tx: Tx, row: ErasureRow): Promise<Partial<ErasureRow>> {
  const completed = { ...row, completed_at: tx.now };
  let deleted: ErasureRow["deleted"] = null;
  if (row.scope !== "identity") eventsAreErased(tx);
  else {
    ownerIsErased(tx, mailboxOf(tx.owner, row));
    const data = { identity_id: row.identity_id, erasure_request_id: row.id };
    const event = await tell(tx, "identity.deleted", data, row.identity_id as IdentityId);
    deleted = ending(event);
  }
  const event = await tell(tx, "erasure.completed", { erasure_request: erasedRequest(completed) });
  return { status: "completed", completed_at: tx.now, due: null, event: ending(event), deleted };
}

/** Rows of exchanges with events of an identity, some hundred at once. Its erasure deletes them, and asks again. */
async function exchangeRowsOf(kv: Kv, identity: IdentityId): Promise<KvKey[]> {
  const found = kv.list({ prefix: attemptKeys.exchangesOfIdentity(identity) }, { limit: 100 });
  const rows = await Array.fromAsync(found, ({ key }) => {
    const [endpoint, id] = key.slice(-2) as [EndpointId, ExchangeId];
    return [attemptKeys.exchange(endpoint, id), key];
  });
  return rows.flat();
}
