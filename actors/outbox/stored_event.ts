/** Makes a new event's fields and its bytes, once (O3). Pure. */
import { concatBytes } from "../../lib/bytes.ts";
import { storedChannels } from "../../lib/events/channels.ts";
import { buildEnvelope, tooLarge } from "../../lib/events/envelope.ts";
import { type EventKey, idOfKey, messageIdOfKey, ulidTime } from "../../lib/ids.ts";
import { MAX_ENVELOPE_BYTES } from "../../lib/limits.ts";
import type { EventAbout, StoredEvent } from "../../lib/store/events/event_store.ts";
import { encodeExtras, type NewExtras, splitPayload } from "../../lib/store/events/payload/extras.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import type { NewEvent } from "./owner.ts";

export interface EventPlace {
  owner: OwnerRef;
  tenant: TenantRow;
  /** Null: its owner does not number its events. */
  seq: number | null;
}

/** @throws ApiError 400 for a payload over `maxBytes` */
export function storedEventOf(
  event: NewEvent,
  key: EventKey,
  { owner, tenant, seq }: EventPlace,
  maxBytes: number = MAX_ENVELOPE_BYTES,
): StoredEvent {
  const stored: StoredEvent = {
    key,
    id: event.id ?? idOfKey(key), // never the producer's (O4)
    type: event.type,
    tenant: owner.tenant,
    partner: tenant.partner_id,
    identity: event.identity ?? null,
    kind: owner.kind,
    owner: owner.id,
    about: null,
    seq,
    at: ulidTime(key), // so keys are in the order of `occurred_at`, whatever the clock does
    body: null,
  };
  if (event.asMessage) stored.id = messageIdOfKey(key);
  const channels = storedChannels(event.channels);
  if (channels !== undefined) stored.channels = channels;
  if (event.raw_type !== undefined) stored.raw_type = event.raw_type;
  if (event.item_types !== undefined) stored.item_types = event.item_types;
  if (event.priority === "low") stored.low = true;
  stored.body = buildEnvelope({
    id: stored.id,
    type: stored.type,
    occurredAt: stored.at,
    tenant: stored.tenant,
    identity: stored.identity,
    owner: stored.owner,
    sequence: stored.seq,
    data: event.data,
  }, maxBytes);
  if (event.extras !== undefined) addExtras(stored, event.extras, maxBytes);
  return stored;
}

export const aboutOf = ({ event_id, message, fingerprint }: NewEvent): EventAbout => ({
  given: event_id,
  message,
  fingerprint,
});

/** @throws ApiError 400: the extras share the envelope's limit */
function addExtras(stored: StoredEvent, extras: NewExtras, maxBytes: number): void {
  const payload = concatBytes([stored.body!, encodeExtras(extras)]);
  if (payload.length > maxBytes) {
    // The note of missing forms is ours, so it does not count.
    const hasOwn = extras.headers !== undefined || extras.forms.length > 0;
    const sent = stored.body!.length + (hasOwn ? encodeExtras({ ...extras, missing: undefined }).length : 0);
    if (sent > maxBytes) throw tooLarge(sent, extras.forms.length > 0 ? "versions" : "headers");
  }
  Object.assign(stored, splitPayload(payload));
}
