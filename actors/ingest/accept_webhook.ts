/**
 * Accepts a request that its source has verified, as an event that the source owns. Neither its type nor its shape
 * refuses it: no schema applies, and its type is registered only if there is room.
 */
import { Buffer } from "node:buffer";
import { ApiError } from "../../lib/errors.ts";
import { isFamily } from "../../lib/events/type_names.ts";
import type { JsonText } from "../../lib/json/json.ts";
import { MAX_ENVELOPE_BYTES } from "../../lib/limits.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { DeliveryIds } from "../../lib/sources/identify.ts";
import { REMEMBERED_MS } from "../../lib/sources/signature_scheme.ts";
import { CONFLICT, retryOnConflict } from "../../lib/store/commit/change.ts";
import { encodeExtras, type NewExtras } from "../../lib/store/events/payload/extras.ts";
import { sourceKeys, type SourceRow } from "../../lib/store/rows/sources.ts";
import { allowsVersion, FORMAT_11, type StoreFormat } from "../../lib/store/versions/formats.ts";
import type { Principal } from "../accounts/model/principal.ts";
import type { EventTypes } from "../event_types/event_types.ts";
import { type LargeEventDeps, runWithLargeEvent } from "../outbox/large_event.ts";
import type { Appended, NewEvent, Tx } from "../outbox/owner.ts";
import type { Admission } from "./admission.ts";
import { findDelivery, type FoundDelivery, ownerOfSource } from "./find_delivery.ts";
import { forwardAgain, type ForwardAgainDeps } from "./forward_again.ts";
import { type SenderDeps, senderOf } from "./sender.ts";

export interface WebhookDeps extends SenderDeps, ForwardAgainDeps, LargeEventDeps {
  schema?: StoreFormat;
  owners: LargeEventDeps["owners"];
  eventTypes: Pick<EventTypes, "registerIfNew">;
}

export const principalOfSource = ({ id, tenant_id: tenant }: SourceRow): Principal => ({
  id,
  scope: { level: "tenant", tenant },
  mayCreateTenants: false,
});

export type Webhook = Omit<NewEvent, "event_id"> & {
  data: JsonText;
  extras: NewExtras;
  ids: DeliveryIds | undefined;
};

/** The most that an envelope has beside its data. */
const HEAD_BYTES = 1_024;

export interface Accepted extends Appended {
  /** Of a duplicate: the event had failed at an endpoint, and is sent there again. */
  isResent?: boolean;
}

/** @throws ApiError 429 for the tenant's rate or storage; 404 for a deleted tenant; 503 */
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
    let isUnseen = true;
    async function command(tx: Tx, fresh: NewEvent | null): Promise<Appended | typeof CONFLICT> {
      tx.onConflict(() => isUnseen = false);
      const seenBody = bodyKey && await tx.get(bodyKey),
        first = seenBody && await tx.appendedAs(seenBody.event_id);
      if (first) return first;
      const appended = await (fresh ? tx.append({ ...fresh, isUnseen }) : tx.appendedAs(found!.event_id));
      if (appended === null || fresh && appended.duplicate) return CONFLICT;
      if (bodyKey) {
        tx.set(bodyKey, { event_id: found!.event_id, expires_at: tx.now + REMEMBERED_MS }, REMEMBERED_MS);
      }
      return appended;
    }
    // Anybody who has seen a request can repeat it, so a repeat is not charged to the tenant.
    if (found?.isSeen) return await d.owners.run(owner, (tx) => command(tx, null));
    const isLarge = Buffer.byteLength(event.data.text) + encodeExtras(event.extras).length + HEAD_BYTES >
      MAX_ENVELOPE_BYTES;
    if (isLarge) demandFormat11(d.schema, "a body of this size");
    if (event.item_types) demandFormat11(d.schema, "a batch with several types");
    await charge();
    const fresh = { ...event, event_id: found?.event_id, fingerprint: ids?.fingerprint };
    return await (isLarge
      ? runWithLargeEvent(d, owner, fresh, budget.run, command)
      : d.owners.run(owner, (tx) => command(tx, fresh)));
  }

  // An owner's commands run one at a time, so the reads of `findDelivery` would cost each of them a round trip there.
  const appended = await retryOnConflict(async () =>
    await append(ids && await findDelivery(d.kv, source, event.type, ids))
  );
  if (appended.duplicate) {
    return {
      ...appended,
      isResent: await forwardAgain(d, await d.owners.tenantOf(owner.tenant), {
        ...appended,
        item_types: event.item_types,
      }, charge),
    };
  }
  for (const type of [event.type, ...event.item_types ?? []]) {
    if (!isFamily(type)) await d.eventTypes.registerIfNew(senderOf(d, admission.principal), type, budget);
  }
  return appended;
}

/** @throws ApiError 503, after which the provider retries, while a release that would mishandle the event may run (U1) */
function demandFormat11(schema: StoreFormat, what: string): void {
  if (allowsVersion(schema, FORMAT_11)) return;
  throw new ApiError(
    "unavailable",
    `Cannot accept ${what} yet: an earlier release may still be running on this store.`,
    "Send the request again a few minutes after the last instance has been upgraded.",
    undefined,
    { "retry-after": "60" },
  );
}
