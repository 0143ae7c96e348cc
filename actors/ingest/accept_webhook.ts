/**
 * Accepts a request that its source has verified, as an event that the source owns. Neither its type nor its shape
 * refuses it: no schema applies, and its type is registered only if there is room.
 */
import { ApiError } from "../../lib/errors.ts";
import { MAX_ENVELOPE_BYTES } from "../../lib/limits.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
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

/** @throws ApiError 413; 429 for the tenant's rate or storage; 404 for a deleted tenant */
export async function acceptWebhook(
  d: WebhookDeps,
  source: SourceRow,
  event: NewEvent,
  admission: Admission,
  budget: Budget,
): Promise<Appended> {
  const owner: OwnerRef = { kind: "source", tenant: source.tenant_id, id: source.id }, { event_id } = event;
  // An owner's commands run one at a time, so this read would cost each of them a round trip there.
  const isRepeat = event_id !== undefined &&
    (await d.kv.get(eventKeys.eventAlias(event_id, owner))).value !== null;
  // Anybody who has seen a request can repeat it, so a repeat is not charged to the tenant.
  if (!isRepeat) {
    await admission.begin(d.owners.tenantOf);
    await admission.arrived(admission.atMost.bytes());
  }
  let isUnseen = !isRepeat;
  const appended = await d.owners.run(owner, (tx) => {
    tx.onConflict(() => isUnseen = false);
    return tx.append({ ...event, isUnseen });
  }).catch((error) => {
    throw error instanceof ApiError && error.code === "invalid_request" ? tooLargeToStore() : error;
  });
  if (!appended.duplicate) {
    await d.eventTypes.registerIfNew(senderOf(d, admission.principal), event.type, budget);
  }
  return appended;
}

const tooLargeToStore = (): ApiError =>
  new ApiError(
    "payload_too_large",
    `Cannot accept the request: with its headers, and escaped as JSON, it is over ${MAX_ENVELOPE_BYTES} bytes.`,
    "Send a smaller request.",
    { limit: MAX_ENVELOPE_BYTES },
  );
