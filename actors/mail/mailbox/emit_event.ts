/**
 * Events whose cause lies outside the mailbox, such as a new signing key. They are in its sequence.
 * The mailbox has a row for each signing key. A key event that changes no row is not sent.
 */
import { invalidState } from "../../../lib/errors.ts";
import type { GivenId, Id } from "../../../lib/ids.ts";
import { keyCreated, keyRevoked, keyRotated } from "./payloads/identity.ts";
import { verificationReceived } from "./payloads/message.ts";
import type { SigningKeyRow } from "./payloads/rows.ts";
import { quotaWarning } from "./payloads/suppression.ts";
import type { Appended, Tx } from "../../outbox/owner.ts";
import { badField, type Done, done, identityId, loadIdentity, loadMessage, stateKey } from "./store.ts";
import type * as z from "zod";

/** The types that a caller may emit. All others follow from commands. */
export const emittable = [keyCreated, keyRotated, keyRevoked, quotaWarning, verificationReceived] as const;

/**
 * An event to emit. Its schema has accepted `data`.
 * If `wire` is given, it is sent instead: the data as the producer wrote it.
 */
export type Emission =
  & { event_id?: GivenId | undefined; wire?: unknown }
  & (
    | { type: "identity.key_created"; data: z.infer<typeof keyCreated.data> }
    | { type: "identity.key_rotated"; data: z.infer<typeof keyRotated.data> }
    | { type: "identity.key_revoked"; data: z.infer<typeof keyRevoked.data> }
    | { type: "quota.warning"; data: z.infer<typeof quotaWarning.data> }
    | { type: "verification.received"; data: z.infer<typeof verificationReceived.data> }
  );

/** @throws 409 for an impossible key change; 400 for another identity's id; 404 for an unknown message. */
export async function emitEvent(tx: Tx, emission: Emission): Promise<Done<{ emitted: boolean }>> {
  await loadIdentity(tx);
  const { type, data, event_id, wire } = emission;
  if ("identity_id" in data && data.identity_id !== tx.owner.id) {
    throw badField("data.identity_id", "is not the identity of the path");
  }
  const change = await changeOf(tx, emission);
  if (change === null) return done({ emitted: false });
  const message = "message_id" in data ? data.message_id : undefined;
  const event: Appended = await tx.append({
    type,
    data: wire ?? data,
    identity: identityId(tx),
    ...(event_id === undefined ? {} : { event_id }),
    ...(message === undefined ? {} : { message }),
  });
  // An event id that was seen before makes no event. Then the rows stay as they are, too (O1).
  if (!event.duplicate) change();
  return done({ emitted: !event.duplicate }, event);
}

/** The change of rows that the event tells of. Null if the rows say so already. */
async function changeOf(tx: Tx, emission: Emission): Promise<(() => void) | null> {
  switch (emission.type) {
    case "identity.key_created": {
      const { kid } = emission.data;
      if (await loadKey(tx, kid) !== null) return null;
      return () => saveKey(tx, kid, { status: "active", created_at: tx.now });
    }
    case "identity.key_rotated":
      return await rotation(tx, emission.data.kid, emission.data.previous_kid);
    case "identity.key_revoked": {
      const { kid } = emission.data;
      const key = await loadKey(tx, kid);
      if (key === null) throw unknownKey();
      return key.status === "revoked" ? null : () => saveKey(tx, kid, { ...key, status: "revoked" });
    }
    case "verification.received":
      await loadMessage(tx, emission.data.message_id as Id<"message">);
      return () => {};
    case "quota.warning":
      return () => {};
  }
}

async function rotation(tx: Tx, kid: string, previousKid: string | null): Promise<(() => void) | null> {
  if (await loadKey(tx, kid) !== null) return null;
  const fresh = () => saveKey(tx, kid, { status: "active", created_at: tx.now });
  if (previousKid === null) return fresh;
  const previous = await loadKey(tx, previousKid);
  if (previous === null) throw unknownKey();
  if (previous.status !== "active") {
    throw invalidState(
      `Cannot rotate the key: the previous one is ${previous.status}.`,
      "Name the active key.",
    );
  }
  return () => {
    saveKey(tx, previousKid, { ...previous, status: "retired" });
    fresh();
  };
}

const unknownKey = () =>
  invalidState(
    "Cannot change the key: the identity has none of this name.",
    "Emit its identity.key_created first.",
  );

const loadKey = (tx: Tx, kid: string) => tx.get(stateKey(tx.owner, "key", kid));
const saveKey = (tx: Tx, kid: string, row: SigningKeyRow) => tx.set(stateKey(tx.owner, "key", kid), row);
