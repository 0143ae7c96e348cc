/**
 * Owners of kind `custom`: an application's own things, under keys that the application chooses.
 * They only append events.
 * Such an owner has no row but its sequence. So it exists from its first event on and costs nothing before.
 */
import { Buffer } from "node:buffer";
import { invalidRequest } from "../../lib/errors.ts";
import type { EventId, GivenId, TenantId } from "../../lib/ids.ts";
import type { JsonText } from "../../lib/json/json.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import type { TypeCheck } from "../event_types/event_types.ts";
import type { Appended, NewEvent, Owners } from "./owner.ts";
import type { SentExtras } from "../event_types/check_extras.ts";
import type { ScopeName } from "../../lib/store/rows/tenants.ts";

/** Events that one commit of an owner takes. */
export const MAX_BATCH_EVENTS = 100;
export const MAX_OWNER_KEY_BYTES = 256;

export interface CustomEvent
  extends SentExtras, Pick<NewEvent, "channels" | "raw_type" | "extras" | "warnings" | "priority"> {
  type: string;
  /** A `JsonText` goes out as the producer wrote it. */
  data: JsonText | unknown;
  /** If this owner has seen the id before, nothing is appended, and the first event is answered. */
  event_id?: GivenId | undefined;
  /** Of `emittedEventId`. No producer chooses it (O4). */
  emittedId?: EventId | undefined;
}

export interface CustomOwnerDeps {
  owners: Pick<Owners, "run">;
  types: TypeCheck;
  /** That of the request. Without one nothing bounds the checks. */
  budget?: Budget;
}

/**
 * The owner under an application's key.
 * @throws ApiError 400 at `path`: empty, over 256 bytes of UTF-8, or not well-formed Unicode.
 */
export function customOwner(tenant: TenantId, key: string, path = "key"): OwnerRef {
  if (key === "" || !key.isWellFormed() || Buffer.byteLength(key) > MAX_OWNER_KEY_BYTES) {
    throw invalidRequest(
      [{ path, message: `must be 1 to ${MAX_OWNER_KEY_BYTES} bytes of UTF-8` }],
      path === "key" ? "Percent-encode the key as one segment of the path." : undefined,
    );
  }
  return { kind: "custom", tenant, id: key };
}

/** `TypeCheck.check` for a whole event. It also sets `extras`, to the checked `headers` and `versions`, and `warnings`. */
export async function checkEvent(
  types: TypeCheck,
  whose: ScopeName,
  event: CustomEvent,
  path: string,
  budget?: Budget,
): Promise<void> {
  const described = await types.check(whose, event.type, event.data, path, budget);
  if (event.headers !== undefined || event.versions !== undefined) {
    Object.assign(event, await types.checkExtras(whose, event, path, budget));
  }
  if (described.length > 0) {
    Object.assign(event, await types.checkMissingForms(whose, event, { described, path, budget }));
  }
}

/**
 * Appends one event.
 * @throws ApiError 400 for an unknown type (it names the nearest) or data that its schema refuses.
 */
export async function appendCustom(
  deps: CustomOwnerDeps,
  owner: OwnerRef,
  event: CustomEvent,
): Promise<Appended> {
  await checkEvent(deps.types, owner.tenant, event, "", deps.budget);
  return await deps.owners.run(owner, (tx) => tx.append(newEvent(event)));
}

/**
 * Appends up to 100 events in order, in one commit: all or none.
 * Paths in errors start with `events.<index>.`.
 */
export async function appendCustomBatch(
  deps: CustomOwnerDeps,
  owner: OwnerRef,
  events: readonly CustomEvent[],
): Promise<Appended[]> {
  if (events.length === 0 || events.length > MAX_BATCH_EVENTS) {
    throw invalidRequest([{ path: "events", message: `must hold 1 to ${MAX_BATCH_EVENTS} events` }]);
  }
  for (const [i, event] of events.entries()) {
    await checkEvent(deps.types, owner.tenant, event, `events.${i}.`, deps.budget);
  }
  return await deps.owners.run(owner, async (tx) => {
    const appended: Appended[] = [];
    for (const event of events) appended.push(await tx.append(newEvent(event)));
    return appended;
  });
}

/** Only the fields that ingestion may set. */
export function newEvent(
  { type, data, event_id, channels, raw_type, extras, warnings, priority, emittedId }: CustomEvent,
): NewEvent {
  return { type, data, event_id, channels, raw_type, extras, warnings, priority, id: emittedId };
}
