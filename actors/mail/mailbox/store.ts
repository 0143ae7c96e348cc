/** Reads and writes a mailbox's rows, through the transaction of its owner. */
import type * as z from "zod";
import { MAX_CHUNK_BYTES } from "../../../lib/store/kv.ts";
import { emit as emitBuiltIn } from "../../outbox/built_in_event.ts";
import type { EventType } from "../../event_types/catalogue.ts";
import { invalidRequest, invalidState, invariant, notFound } from "../../../lib/errors.ts";
import type { Id, IdentityId } from "../../../lib/ids.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import type { AddressRow, IdentityRow, MailboxRows, MessageHeader, MessageRow } from "./payloads/rows.ts";
import type { Appended, NewEvent, Tx } from "../../outbox/owner.ts";
import type { Bound } from "../../../lib/store/key.ts";

/** The groups of a mailbox's rows. An erasure of the identity empties them from the last to the first. */
export const PARTS = [
  "identity",
  "addresses",
  "key",
  "message",
  "header",
  "text",
  "recipients",
  "suppression",
  "thread",
  "thread_message",
  "rfc_id",
] as const;
export type Part = (typeof PARTS)[number];

/** What a command did: the new state, the event that the answer shows, and all events that it caused. */
export interface Done<T> {
  state: T;
  event: Appended | null;
  events: Appended[];
}

/** Makes a `Done`. The answer shows the first event. */
export const done = <T>(state: T, ...events: Appended[]): Done<T> => ({
  state,
  event: events[0] ?? null,
  events,
});

/** The key of one row of a part or, with less of `rest`, the prefix of several. */
export const stateKey = <P extends Part>(
  owner: OwnerRef,
  part: P,
  ...rest: string[]
): Bound<MailboxRows[P]> => ownerKeys.ownerState(owner, part, ...rest);

export const identityId = (tx: Tx): IdentityId => tx.owner.id as IdentityId;

/** Appends an event of the identity. */
export function emit<S extends z.ZodType>(
  tx: Tx,
  type: EventType & { data: S },
  data: z.input<S>,
  about: Pick<NewEvent, "message" | "id" | "always"> = {},
): Promise<Appended> {
  return emitBuiltIn(tx, type, data, { identity: identityId(tx), ...about });
}

/** @throws `identity_not_found`; 409 while it is being deleted, because nothing may happen to it any more. */
export async function loadIdentity(tx: Tx): Promise<IdentityRow> {
  const row = await tx.get(stateKey(tx.owner, "identity"));
  if (row === null) throw notFound("identity");
  if (row.status === "deleting") {
    throw invalidState("Cannot change this identity: it is being deleted.", "Use another identity.");
  }
  return row;
}

export const saveIdentity = (tx: Tx, row: IdentityRow): void => tx.set(stateKey(tx.owner, "identity"), row);

export const loadAddresses = async (tx: Tx): Promise<AddressRow[]> =>
  await tx.get(stateKey(tx.owner, "addresses")) ?? [];

export const saveAddresses = (tx: Tx, rows: AddressRow[]): void =>
  tx.set(stateKey(tx.owner, "addresses"), rows);

/** @throws `message_not_found`. */
export async function loadMessage(tx: Tx, message: Id<"message">): Promise<MessageRow> {
  const row = await tx.get(stateKey(tx.owner, "message", message));
  if (row === null) throw notFound("message");
  return row;
}

export const saveMessage = (tx: Tx, row: MessageRow): void =>
  tx.set(stateKey(tx.owner, "message", row.id), row);

export async function loadHeader(tx: Tx, row: MessageRow): Promise<MessageHeader> {
  return JSON.parse(
    joinChunks(await Promise.all(headerKeys(tx.owner, row).map((key) => tx.get(key)))),
  );
}

export const loadText = async (tx: Tx, row: MessageRow): Promise<string> =>
  joinChunks(await Promise.all(textKeys(tx.owner, row).map((key) => tx.get(key))));

export const headerKeys = (owner: OwnerRef, row: MessageRow) =>
  chunkKeys(owner, "header", row.id, row.header_chunks);
export const textKeys = (owner: OwnerRef, row: MessageRow) =>
  chunkKeys(owner, "text", row.id, row.text_chunks);

const chunkKeys = (owner: OwnerRef, part: "header" | "text", id: string, count: number) =>
  Array.from({ length: count }, (_, index) => stateKey(owner, part, id, chunkName(index)));

/**
 * Joins chunk rows to their text. They are decoded as one stream, because a cut may lie inside a character.
 */
export function joinChunks(chunks: (Uint8Array | null)[]): string {
  invariant(chunks.every((chunk) => chunk !== null), "O1 (a message has all its chunks)");
  const decoder = new TextDecoder();
  return chunks.map((chunk) => decoder.decode(chunk!, { stream: true })).join("") + decoder.decode();
}

/** Writes a text as chunk rows under 64 KiB. @returns how many. */
export function saveChunks(tx: Tx, part: "header" | "text", id: string, text: string): number {
  const bytes = new TextEncoder().encode(text);
  let count = 0;
  for (let at = 0; at < bytes.length; at += MAX_CHUNK_BYTES) {
    tx.set(stateKey(tx.owner, part, id, chunkName(count++)), bytes.slice(at, at + MAX_CHUNK_BYTES));
  }
  return count;
}

const chunkName = (index: number): string => String(index).padStart(3, "0");

export const badField = (path: string, message: string) => invalidRequest([{ path, message }]);
