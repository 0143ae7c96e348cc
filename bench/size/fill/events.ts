/**
 * Past events of the fleet's tenants, and the four rows that each leaves when its first attempt succeeds: the event, its
 * index entry, its idempotency key and its attempt. A tenant's events all have the same order, which is compressed once.
 */
import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { urlHashOf } from "../../../actors/delivery/attempts/called_urls.ts";
import { uuidV7 } from "../../../clients/js/internal/uuid.js";
import { buildEnvelope } from "../../../lib/events/envelope.ts";
import {
  type EndpointId,
  type EventKey,
  firstAttemptId,
  idOfKey,
  readUlid,
  ULID_BYTES,
  ulidTime,
} from "../../../lib/ids.ts";
import { IDEMPOTENCY_TTL_MS } from "../../../lib/store/ends.ts";
import { indexWrites } from "../../../lib/store/events/event_index.ts";
import { encodePointer } from "../../../lib/store/events/event_pointer.ts";
import { eventWrites, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import { type Kv, setRow, type SetWrite, type Write } from "../../../lib/store/kv.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { controlKeys } from "../../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { fingerprintOf } from "../../../routes/server/idempotency/request_key.ts";
import { externalIdOf, HEALTHY, zipf } from "../../fleet/receivers/hosts.ts";
import { order, ORDER_TYPE } from "../../standard/order.ts";
import { HASH_KEY } from "../../payload.ts";

/** What the events of one tenant share. */
export interface Shop {
  endpoint: EndpointId;
  urlHash: string;
  /** The id of the API key that sent them. */
  caller: string;
  fingerprint: string;
  sample: StoredEvent;
  /** An event's row holds neither its id nor its time, which both follow from its key. */
  row: Uint8Array;
}

export interface PastEvent {
  shop: Shop;
  key: EventKey;
  at: number;
}

/** The `Idempotency-Key` of the request that created an event, which follows from the event's id. */
export function idempotencyKeyOf(id: string): string {
  const random = hash("md5", id).replace(/(.{8})(.{4}).(.{3}).(.{3})/, "$1-$2-4$3-8$4-");
  return uuidV7({ randomUUID: () => random }, ulidTime(id));
}

/** The body of the request. */
export const requestOf = (tenant: number, data: unknown): string =>
  JSON.stringify({ tenant: externalIdOf(tenant), type: ORDER_TYPE, data });

/** The tenants of a seeded store, the busiest first. */
export async function readShops(kv: Kv): Promise<Shop[]> {
  const [apiKey] = await Array.fromAsync(kv.list({ prefix: controlKeys.apiKeysById() })), shops: Shop[] = [];
  for await (const { value } of kv.list({ prefix: endpointKeys.endpoints() })) {
    const number = Number(/\d+/.exec(value.url));
    shops[number] = shopOf(number, value, apiKey!.key.at(-1) as string);
  }
  return shops;
}

function shopOf(number: number, endpoint: EndpointRow, caller: string): Shop {
  const at = Date.now(),
    key = keyAt(at),
    data = order(number),
    request = Buffer.from(requestOf(number, data));
  const head = { id: idOfKey(key), type: ORDER_TYPE, tenant: endpoint.tenant_id, identity: null };
  const body = buildEnvelope({ ...head, occurredAt: at, sequence: null, data });
  const sample: StoredEvent = {
    ...head,
    key,
    at,
    body,
    partner: null,
    about: null,
    kind: "custom",
    owner: "",
    seq: null,
  };
  return {
    endpoint: endpoint.id,
    urlHash: urlHashOf(endpoint),
    caller,
    fingerprint: fingerprintOf(HASH_KEY, "POST", "/v1/events", "application/json", request),
    sample,
    row: (eventWrites(sample, {}, "compressed", true)[0] as SetWrite).value as Uint8Array,
  };
}

const ulid = Buffer.alloc(ULID_BYTES);

function keyAt(at: number): EventKey {
  for (let i = ulid.writeUIntBE(at, 0, 6); i < ULID_BYTES; i++) ulid[i] = 256 * Math.random();
  return readUlid(ulid, 0) as EventKey;
}

/** `count` events at even intervals between two times (Unix ms), spread over the tenants as the load is. */
export function* pastEvents(
  shops: readonly Shop[],
  count: number,
  from: number,
  to: number,
): Generator<PastEvent> {
  const nextTenant = zipf(shops.length, Math.random);
  for (let i = 0; i < count; i++) {
    const at = Math.floor(from + (to - from) * i / count);
    yield { shop: shops[nextTenant()]!, key: keyAt(at), at };
  }
}

export function rowsOf({ shop, key, at }: PastEvent, now: number): Write[] {
  const { endpoint, fingerprint, sample } = shop, { tenant, type } = sample;
  const id = idOfKey(key), attempt = firstAttemptId(endpoint, key);
  const pointer = encodePointer({ fingerprint, event: key, tenant, sequence: 0 });
  return [
    setRow(eventKeys.event(key), shop.row),
    ...indexWrites([{ ...sample, key }]),
    setRow(controlKeys.timedRequest(shop.caller, "platform", idempotencyKeyOf(id))!, pointer, {
      expireIn: at + IDEMPOTENCY_TTL_MS - now,
    }),
    setRow(attemptKeys.attempt(endpoint, attempt), {
      id: attempt,
      event: key,
      event_id: id,
      event_type: type,
      tenant_id: tenant,
      attempt: 1,
      first_attempt: 1,
      status: "succeeded",
      http_status: 204,
      error: null,
      duration_ms: HEALTHY.responseMs,
      next_attempt_at: null,
      created_at: at,
      url_hash: shop.urlHash,
    }),
  ];
}
