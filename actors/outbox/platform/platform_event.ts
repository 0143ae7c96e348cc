/**
 * Platform events: what happens to the platform, a tenant or an endpoint. They have no owner and no sequence.
 */
import { notFound } from "../../../lib/errors.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { buildEnvelope } from "../../../lib/events/envelope.ts";
import {
  type EndpointId,
  type EventId,
  type EventKey,
  type GivenId,
  idOfKey,
  type Ids,
  type PartnerId,
  type TenantId,
  ulidTime,
} from "../../../lib/ids.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import { eventRowOf } from "../../../lib/store/events/event_row.ts";
import { requireRepeat } from "../repeats.ts";
import { eventWrites, type StoredEvent, unpack } from "../../../lib/store/events/event_store.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import type { Appended, NewEvent, Owners } from "../owner.ts";
import { type By, markerWrites } from "../../audit/actor.ts";
import type { Storage } from "../storage/storage.ts";
import { builtInUseWrites, namesTaken, takenNames } from "../../event_types/built_in_names.ts";

export interface PlatformEvent {
  type: string;
  tenant: TenantId | null;
  partner: PartnerId | null;
  /** The endpoint that the event is about, if it is one of `ENDPOINT_EVENTS`. It does not get the event itself. */
  about?: EndpointId;
  data: unknown;
}

/** @param id names the event and says when it occurred. */
export function platformEvent(
  id: EventId,
  { type, tenant, partner, about, data }: PlatformEvent,
): StoredEvent {
  const key = id.slice(4) as EventKey, at = ulidTime(key);
  return {
    key,
    id,
    type,
    tenant,
    partner,
    identity: null,
    about: about ?? null,
    kind: "platform",
    owner: "platform",
    seq: null,
    at,
    body: buildEnvelope({ id, type, occurredAt: at, tenant, identity: null, sequence: null, data }),
  };
}

/** The event's rows, for the commit of the change it tells of (O1). That unit carries the event, too (J1). */
export const platformEventWrites = (event: StoredEvent, given?: GivenId): Write[] => [
  ...eventWrites(event, { given }),
  setRow(eventKeys.platformPending(event.key), event.at),
];

/** What a caller is told of one, as `Appended` of an owner's event. */
export interface PlatformAppended extends Pick<Appended, "id" | "event_id" | "type" | "duplicate"> {
  sequence: null;
}

export const asAppended = (
  event: Pick<StoredEvent, "key" | "type">,
  event_id: GivenId | null = null,
  duplicate = false,
): PlatformAppended => ({ id: idOfKey(event.key), event_id, type: event.type, sequence: null, duplicate });

export interface PlatformEventDeps {
  kv: Kv;
  committer: Committer;
  ids: Ids;
  owners: Pick<Owners, "tenantOf">;
  storage: Pick<Storage, "refusal">;
}

/**
 * Appends an event of a tenant. Its `event_id` is unique among the tenant's platform events. If it was seen
 * before, nothing is appended, and the first event is answered.
 * @throws ApiError 429 `storage_full`; 409 when the tenant sees an application's type of this name, or the first
 * event is another one
 */
export async function appendPlatformEvent(
  d: PlatformEventDeps,
  tenant: TenantId,
  { type, data, event_id: given }: Pick<NewEvent, "type" | "data" | "event_id">,
  by: By = null,
): Promise<PlatformAppended> {
  const tenantRow = await d.owners.tenantOf(tenant), partner = tenantRow.partner_id;
  const alias = given && eventKeys.eventAlias(given, { kind: "platform", tenant, id: "platform" });
  return await change(d.committer, alias?.join(" ") ?? d.ids.ulid(), async () => {
    const [current, seen] = await Promise.all([
      d.kv.get(tenantKeys.tenant(tenant)),
      alias && d.kv.get(alias),
    ]);
    if (current.value === null) throw notFound("tenant"); // deleted, and still cached here
    const first = seen?.value?.key;
    const row = first && eventRowOf(first, (await d.kv.get(eventKeys.event(first))).value);
    if (row) {
      const stored = await unpack(d.kv, first, row), { checksum } = seen.value!;
      requireRepeat({ id: stored.id, type: row.type, occurred_at: row.at, checksum, stored }, { type, data });
      return { unit: null, result: asAppended({ key: first, type }, given, true) };
    }
    const full = d.storage.refusal({ id: tenant });
    if (full !== null) throw full;
    const [taken, markers] = await Promise.all([
      takenNames(d.kv, tenantRow, [type]),
      builtInUseWrites(d.kv, tenantRow, type),
    ]);
    if (taken.length > 0) throw namesTaken("send the platform event", taken);
    const event = platformEvent(d.ids.next("event"), { type, tenant, partner, data });
    const writes = [...platformEventWrites(event, given), ...markers];
    // With an `event_id`, a repeat finds the event itself.
    if (given === undefined) {
      writes.push(...markerWrites(by, { action: type, subject: event.id, at: event.at }));
    }
    return {
      unit: { checks: seen ? [current, seen] : [current], writes, carry: [event], tenant },
      result: asAppended(event, given),
    };
  });
}
