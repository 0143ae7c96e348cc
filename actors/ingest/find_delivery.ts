/** Decides whether a source has accepted a request's delivery before, and under which `event_id` it belongs. */
import { normalHeaders } from "../../lib/http/endpoint_headers.ts";
import type { EventKey, GivenId } from "../../lib/ids.ts";
import { originalBody } from "../../lib/sources/content.ts";
import { type DeliveryIds, fingerprintOf } from "../../lib/sources/identify.ts";
import { providerOf } from "../../lib/sources/providers.ts";
import type { HeaderOf } from "../../lib/sources/signature_scheme.ts";
import { loadEvent, readRows } from "../../lib/store/events/event_store.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { type EventAlias, eventKeys } from "../../lib/store/rows/events.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import { sourceKeys, type SourceRow } from "../../lib/store/rows/sources.ts";

export interface FoundDelivery {
  event_id: GivenId;
  /** The event under that id is this very delivery. False: no event has that id. */
  isSeen: boolean;
}

export const ownerOfSource = ({ id, tenant_id: tenant }: SourceRow): OwnerRef => ({
  kind: "source",
  tenant,
  id,
});

/** @param type the type of the event that the request would become */
export async function findDelivery(
  kv: Kv,
  source: SourceRow,
  type: string,
  { usual, alternative, fingerprint, bodyHash }: DeliveryIds,
): Promise<FoundDelivery> {
  const find = async (id: GivenId): Promise<EventAlias | null> =>
    (await kv.get(eventKeys.eventAlias(id, ownerOfSource(source)))).value;

  // Where the stored event no longer tells, it counts as the same delivery, so that a repeat does not bring erased data back.
  async function isSame({ key, fingerprint: kept }: EventAlias): Promise<boolean> {
    if (fingerprint === undefined) return ((await readRows(kv, [key])).get(key)?.type ?? type) === type;
    return kept === fingerprint ||
      (await storedFingerprint(kv, source, key) ?? kept ?? fingerprint) === fingerprint;
  }

  const [seen, seenBody] = await Promise.all([
    find(usual),
    bodyHash === undefined
      ? null
      : kv.get(sourceKeys.seenBody(source.id, bodyHash)).then(({ value }) => value),
  ]);
  if (seenBody !== null && await find(seenBody.event_id) !== null) {
    return { event_id: seenBody.event_id, isSeen: true };
  }
  if (seen === null || await isSame(seen)) return { event_id: usual, isSeen: seen !== null };
  return { event_id: alternative, isSeen: await find(alternative) !== null };
}

/**
 * The previous release keeps no fingerprint for a provider with `reusesIds`, and leaves less of a body out of one. So it is
 * computed from the stored event (U1). Undefined: the event was erased.
 */
async function storedFingerprint(kv: Kv, source: SourceRow, key: EventKey): Promise<string | undefined> {
  const { body, raw_type, extras } = await loadEvent(kv, key) ?? {};
  if (!body || !extras?.original) return undefined;
  const headers = normalHeaders(extras.headers ?? {}),
    header: HeaderOf = (name) => headers[name.toLowerCase()] ?? null;
  return fingerprintOf(providerOf(source), header, originalBody(body, raw_type, extras.original));
}
