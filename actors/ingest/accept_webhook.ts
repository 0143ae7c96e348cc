/**
 * Accepts a request that its source has verified, as an event that the source owns. Neither its type nor its shape
 * refuses it: no schema applies, and its type is registered only if there is room.
 */
import { ApiError } from "../../lib/errors.ts";
import type { EventKey, GivenId } from "../../lib/ids.ts";
import { MAX_ENVELOPE_BYTES } from "../../lib/limits.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { DeliveryIds } from "../../lib/sources/identify.ts";
import { loadEvent } from "../../lib/store/events/event_store.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import type { SourceRow } from "../../lib/store/rows/sources.ts";
import type { Principal } from "../accounts/model/principal.ts";
import type { EventTypes } from "../event_types/event_types.ts";
import type { Appended, NewEvent, Owners } from "../outbox/owner.ts";
import type { Admission } from "./admission.ts";
import { type SenderDeps, senderOf } from "./sender.ts";

export interface WebhookDeps extends SenderDeps {
  kv: Kv;
  owners: Pick<Owners, "run" | "tenantOf">;
  eventTypes: Pick<EventTypes, "registerIfNew">;
}

export const principalOfSource = ({ id, tenant_id: tenant }: SourceRow): Principal => ({
  id,
  scope: { level: "tenant", tenant },
  mayCreateTenants: false,
});

export type Webhook = Omit<NewEvent, "event_id"> & { ids: DeliveryIds | undefined };

/** @throws ApiError 413; 429 for the tenant's rate or storage; 404 for a deleted tenant */
export async function acceptWebhook(
  d: WebhookDeps,
  source: SourceRow,
  { ids, ...event }: Webhook,
  admission: Admission,
  budget: Budget,
): Promise<Appended> {
  const owner: OwnerRef = { kind: "source", tenant: source.tenant_id, id: source.id };
  const { usual, former, alternative } = ids ?? {};
  // An owner's commands run one at a time, so this read would cost each of them a round trip there.
  const find = async (id: GivenId | undefined): Promise<EventKey | undefined> =>
    id && (await d.kv.get(eventKeys.eventAlias(id, owner))).value?.key;
  const isOther = (key: EventKey): Promise<boolean> => isOtherDelivery(d.kv, key, event, alternative?.header);

  async function append(event_id: GivenId | undefined, seen: EventKey | undefined): Promise<Appended> {
    let isUnseen = seen === undefined;
    // Anybody who has seen a request can repeat it, so a repeat is not charged to the tenant.
    if (isUnseen) {
      await admission.begin(d.owners.tenantOf);
      await admission.arrived(admission.atMost.bytes());
    }
    return await d.owners.run(owner, (tx) => {
      tx.onConflict(() => isUnseen = false);
      return tx.append({ ...event, event_id, isUnseen });
    }).catch((error) => {
      throw error instanceof ApiError && error.code === "invalid_request" ? tooLargeToStore() : error;
    });
  }

  const [seen, seenFormerly] = await Promise.all([find(usual), find(former)]);
  if (seen === undefined && seenFormerly && !await isOther(seenFormerly)) return append(former, seenFormerly);
  let appended = await append(usual, seen);
  // Deliveries that share an id arrive at the same time, so only the commit tells which of them got the id.
  if (appended.duplicate && alternative && await isOther(appended.key)) {
    appended = await append(alternative.id, await find(alternative.id));
  }
  if (!appended.duplicate) {
    await d.eventTypes.registerIfNew(senderOf(d, admission.principal), event.type, budget);
  }
  return appended;
}

/**
 * Whether the stored event came with another value in the header. An erased event has no headers, and counts as the
 * same delivery, so that a repeat does not bring its data back.
 */
async function isOtherDelivery(
  kv: Kv,
  key: EventKey,
  { extras }: Pick<NewEvent, "extras">,
  header: string = "",
): Promise<boolean> {
  const valueIn = (headers: Record<string, string> = {}): string | undefined =>
    Object.entries(headers).find(([name]) => name.toLowerCase() === header.toLowerCase())?.[1];
  const stored = (await loadEvent(kv, key))?.extras;
  return stored !== undefined && valueIn(stored.headers) !== valueIn(extras?.headers);
}

const tooLargeToStore = (): ApiError =>
  new ApiError(
    "payload_too_large",
    `Cannot accept the request: with its headers, and escaped as JSON, it is over ${MAX_ENVELOPE_BYTES} bytes.`,
    "Send a smaller request.",
    { limit: MAX_ENVELOPE_BYTES },
  );
