/**
 * Accepts a message: one event without an owner, for a tenant that is known and admitted, with an id in the shape of
 * Svix's API.
 *
 * Under an idempotency key the event's own commit writes a row that points to it, and checks that there was none. So
 * a key costs no further commit and keeps no payload, and no crash or second instance can create two events.
 */
import { ApiError } from "../../lib/errors.ts";
import { type EventKey, ulidTime } from "../../lib/ids.ts";
import { FIRST_RESPONSE_TTL_MS, SECOND_MS } from "../../lib/limits.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import { KeyedMutex } from "../../lib/runtime/keyed_mutex.ts";
import { withoutDeletedTenants } from "../../lib/store/events/deleted_tenants.ts";
import { readRows } from "../../lib/store/events/event_store.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { nobody } from "../../lib/store/rows/owners.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import type { Principal } from "../accounts/principal.ts";
import { type CustomEvent, newEvent } from "../outbox/custom_owner.ts";
import type { EventTypes } from "../outbox/event_types.ts";
import type { Appended, Owners, Tx } from "../outbox/owner.ts";
import { type SenderDeps, senderOf } from "./sender.ts";

export interface MessageDeps extends SenderDeps {
  kv: Kv;
  owners: Owners;
  eventTypes: EventTypes;
}

/** A request's idempotency key. */
export interface RequestKey {
  /** Of the caller's token, the key and the URL. */
  digest: string;
  /** A client library made the key up for this call, so only its own retry repeats it. */
  isGenerated: boolean;
}

export interface Message {
  principal: Principal;
  tenant: TenantRow;
  event: CustomEvent;
  /** Its payload is erased after so long. Undefined: it stays as long as the tenant's events do. */
  payloadKeptMs?: number | undefined;
  requestKey: RequestKey | null;
  budget: Budget;
}

export type MessageResult =
  /** `event.duplicate`: its `event_id` is taken, and nothing was written. */
  | { kind: "appended"; event: Appended }
  /** An earlier request under the same idempotency key created this event. */
  | { kind: "repeated"; key: EventKey };

/** After a repeat met its first request only in the commit, every key is looked up first for so long. */
const LOOK_FIRST_MS = 10 * SECOND_MS;

/** What one service knows of its requests' keys. */
interface Keys {
  running: KeyedMutex;
  /** Unix ms. */
  lookFirstUntil: number;
}
const KEYS = new WeakMap<Owners, Keys>();

/** @throws ApiError 400 for a type that is refused or data that its schema refuses; 429 when storage is full */
export function acceptMessage(d: MessageDeps, message: Message): Promise<MessageResult> {
  const { requestKey } = message;
  if (requestKey === null) return append(d, message, (tx) => write(tx, message));
  let keys = KEYS.get(d.owners);
  if (keys === undefined) KEYS.set(d.owners, keys = { running: new KeyedMutex(), lookFirstUntil: -Infinity });
  return keys.running.run(requestKey.digest, (waited) => {
    // A failed check makes the neighbours in the commit run again, so only a key that is likely new skips the read.
    const likelyNew = requestKey.isGenerated && !waited && d.now() >= keys.lookFirstUntil;
    return appendOnce(d, keys, message, requestKey.digest, likelyNew);
  });
}

/** The event that a request under this key created, if it still counts. */
export async function eventOfRequest(
  d: Pick<MessageDeps, "kv" | "now">,
  digest: string,
): Promise<EventKey | null> {
  const { value } = await d.kv.get(eventKeys.eventOfRequest(digest));
  return counts(value, d.now()) && await isStored(d.kv, value) ? value : null;
}

/** A store removes expired rows late. */
const counts = (event: EventKey | null, now: number): event is EventKey =>
  event !== null && ulidTime(event) + FIRST_RESPONSE_TTL_MS > now;

/** A tenant that takes a deleted one's name has the same URLs, and so the same digests, but none of its events. */
const isStored = async (kv: Kv, event: EventKey): Promise<boolean> =>
  (await withoutDeletedTenants(kv, await readRows(kv, [event]))).size > 0;

async function appendOnce(
  d: MessageDeps,
  keys: Keys,
  message: Message,
  digest: string,
  likelyNew: boolean,
): Promise<MessageResult> {
  const key = eventKeys.eventOfRequest(digest);
  const { value, versionstamp } = likelyNew ? { value: null, versionstamp: null } : await d.kv.get(key);
  if (counts(value, d.now()) && await isStored(d.kv, value)) return { kind: "repeated", key: value };
  let runs = 0;
  const command = async (tx: Tx): Promise<MessageResult> => {
    if (runs++ === 0) tx.check({ key, versionstamp });
    else {
      const first = await tx.get(key);
      if (counts(first, tx.now) && await isStored(d.kv, first)) {
        keys.lookFirstUntil = tx.now + LOOK_FIRST_MS;
        return { kind: "repeated", key: first };
      }
    }
    const result = await write(tx, message);
    if (!result.event.duplicate) tx.set(key, result.event.key, FIRST_RESPONSE_TTL_MS);
    return result;
  };
  // A refusal commits nothing, so no check has told whether the request is a repeat.
  const repeated = async (): Promise<MessageResult | null> => {
    const first = await eventOfRequest(d, digest);
    return first && { kind: "repeated", key: first };
  };
  try {
    const result = await append(d, message, command);
    return result.kind === "appended" && result.event.duplicate ? await repeated() ?? result : result;
  } catch (error) {
    const first = error instanceof ApiError ? await repeated() : null;
    if (first === null) throw error;
    return first;
  }
}

async function append(
  d: MessageDeps,
  { principal, tenant, event, budget }: Message,
  command: (tx: Tx) => Promise<MessageResult>,
): Promise<MessageResult> {
  const types = d.eventTypes.sentBy(senderOf(d, principal, true));
  await types.check(tenant.id, event.type, event.data, "", budget);
  const result = await d.owners.run(nobody(tenant.id), command);
  if (types.firstUse !== null && result.kind === "appended") await types.committed([result.event]);
  return result;
}

async function write(
  tx: Tx,
  { event, payloadKeptMs }: Message,
): Promise<{ kind: "appended"; event: Appended }> {
  const appended = await tx.append({ ...newEvent(event), asMessage: true });
  if (payloadKeptMs !== undefined && !appended.duplicate) {
    tx.set(eventKeys.payloadExpiry(appended.occurred_at + payloadKeptMs, appended.key), tx.tenant.id);
  }
  return { kind: "appended", event: appended };
}
