/**
 * Accepts a request that its source has verified, as an event that the source owns. Neither its type nor its shape
 * refuses it: no schema applies, and its type is registered only if there is room.
 */
import { ApiError } from "../../lib/errors.ts";
import { MAX_ENVELOPE_BYTES } from "../../lib/limits.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { DeliveryIds } from "../../lib/sources/identify.ts";
import { REMEMBERED_MS } from "../../lib/sources/signature_scheme.ts";
import { CONFLICT, retryOnConflict } from "../../lib/store/commit/change.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { sourceKeys, type SourceRow } from "../../lib/store/rows/sources.ts";
import type { Principal } from "../accounts/model/principal.ts";
import type { EventTypes } from "../event_types/event_types.ts";
import type { Appended, NewEvent, Owners } from "../outbox/owner.ts";
import type { Admission } from "./admission.ts";
import { findDelivery, type FoundDelivery, ownerOfSource } from "./find_delivery.ts";
import { forwardAgain, type ForwardAgainDeps } from "./forward_again.ts";
import { type SenderDeps, senderOf } from "./sender.ts";

export interface WebhookDeps extends SenderDeps, ForwardAgainDeps {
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

export interface Accepted extends Appended {
  /** Of a duplicate: the event had failed at an endpoint, and is sent there again. */
  isResent?: boolean;
}

/** @throws ApiError 413; 429 for the tenant's rate or storage; 404 for a deleted tenant */
export async function acceptWebhook(
  d: WebhookDeps,
  source: SourceRow,
  { ids, ...event }: Webhook,
  admission: Admission,
  budget: Budget,
): Promise<Accepted> {
  const owner = ownerOfSource(source);
  const bodyKey = ids?.bodyHash === undefined ? undefined : sourceKeys.seenBody(source.id, ids.bodyHash);
  let charged: Promise<void> | undefined;
  const charge = (): Promise<void> =>
    charged ??= (async () => {
      await admission.begin(d.owners.tenantOf);
      await admission.arrived(admission.atMost.bytes());
    })();

  /** @returns CONFLICT if what was found no longer holds, as when requests with one id arrive at the same time */
  async function append(found: FoundDelivery | undefined): Promise<Appended | typeof CONFLICT> {
    // Anybody who has seen a request can repeat it, so a repeat is not charged to the tenant.
    if (!found?.isSeen) await charge();
    let isUnseen = true;
    return await d.owners.run(owner, async (tx) => {
      tx.onConflict(() => isUnseen = false);
      const seenBody = bodyKey && await tx.get(bodyKey),
        first = seenBody && await tx.appendedAs(seenBody.event_id);
      if (first) return first;
      const appended = found?.isSeen
        ? await tx.appendedAs(found.event_id)
        : await tx.append({ ...event, event_id: found?.event_id, fingerprint: ids?.fingerprint, isUnseen });
      if (appended === null || appended.duplicate && !found?.isSeen) return CONFLICT;
      if (bodyKey) {
        tx.set(bodyKey, { event_id: found!.event_id, expires_at: tx.now + REMEMBERED_MS }, REMEMBERED_MS);
      }
      return appended;
    }).catch((error) => {
      throw error instanceof ApiError && error.code === "invalid_request" ? tooLargeToStore() : error;
    });
  }

  // An owner's commands run one at a time, so the reads of `findDelivery` would cost each of them a round trip there.
  const appended = await retryOnConflict(async () =>
    await append(ids && await findDelivery(d.kv, source, event.type, ids))
  );
  if (appended.duplicate) {
    return {
      ...appended,
      isResent: await forwardAgain(d, await d.owners.tenantOf(owner.tenant), appended, charge),
    };
  }
  await d.eventTypes.registerIfNew(senderOf(d, admission.principal), event.type, budget);
  return appended;
}

const tooLargeToStore = (): ApiError =>
  new ApiError(
    "payload_too_large",
    `Cannot accept the request: with its headers, and escaped as JSON, it is over ${MAX_ENVELOPE_BYTES} bytes.`,
    "Send a smaller request.",
    { limit: MAX_ENVELOPE_BYTES },
  );
