/**
 * Accepts a message: one event without an owner, for a tenant that is known and admitted, with an id in the shape of
 * Svix's API.
 */
import type { Budget } from "../../lib/runtime/budget.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { nobody } from "../../lib/store/rows/owners.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import type { Principal } from "../accounts/model/principal.ts";
import { type CustomEvent, newEvent } from "../outbox/custom_owner.ts";
import type { EventTypes } from "../event_types/event_types.ts";
import type { Appended, Owners } from "../outbox/owner.ts";
import { type SenderDeps, senderOf } from "./sender.ts";
import { rawJsonOf } from "../../lib/events/raw_json.ts";
import type { JsonText } from "../../lib/json/json.ts";

export interface MessageDeps extends SenderDeps {
  eventTypes: EventTypes;
}

export interface Message {
  principal: Principal;
  tenant: TenantRow;
  event: CustomEvent;
  /** Its payload is erased after so long. Undefined: it stays as long as the tenant's events do. */
  payloadKeptMs?: number | undefined;
  /** The owners, or what adds the request's idempotency key to their commit. */
  runner: Pick<Owners, "run">;
  budget: Budget;
}

/**
 * @returns the event. `duplicate`: its `event_id` is taken, and nothing was written
 * @throws ApiError 400 for a type that is refused or data that its schema refuses; 429 when storage is full
 */
export async function acceptMessage(
  d: MessageDeps,
  { principal, tenant, event, payloadKeptMs, runner, budget }: Message,
): Promise<Appended> {
  const types = d.eventTypes.sentBy(senderOf(d, principal, true));
  const described = await types.check(tenant.id, event.type, event.data, "", budget).catch(async (error) => {
    // The schema of a raw payload may describe its text, or the JSON in that text.
    const json = event.raw_type &&
      await rawJsonOf((event.data as JsonText).value, event.raw_type, budget.run);
    if (!json) throw error;
    return await types.check(tenant.id, event.type, json, "", budget);
  });
  if (described.length > 0) {
    Object.assign(event, await types.checkMissingForms(tenant.id, event, { described, path: "", budget }));
  }
  const accepted = await runner.run(nobody(tenant.id), async (tx) => {
    const appended = await tx.append({ ...newEvent(event), asMessage: true });
    if (payloadKeptMs !== undefined && !appended.duplicate) {
      tx.set(eventKeys.payloadExpiry(appended.occurred_at + payloadKeptMs, appended.key), tenant.id);
    }
    return appended;
  });
  if (types.firstUse !== null) await types.committed([accepted]);
  return accepted;
}
