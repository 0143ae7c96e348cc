/**
 * Runs a route under an idempotency key, in either API: the same request gets the first response again. A request for
 * one event writes its key in the event's commit (`KeyedEvent`). Any other takes a lease first (`begin`).
 * The rows are those of `actors/idempotency/`.
 */
import { tenantInReach } from "../../../actors/accounts/tenants/in_reach.ts";
import { ApiError } from "../../../lib/errors.ts";
import { type GivenId, idOfKey } from "../../../lib/ids.ts";
import { decodePointer, encodePointer } from "../../../lib/store/events/event_pointer.ts";
import type { MarkedChange, RequestRow } from "../../../lib/store/rows/control.ts";
import { storeFault } from "../../../lib/store/faults/store_fault.ts";
import type { Services } from "../services.ts";
import type { Call, Received } from "../stages/receive.ts";
import { bodyText } from "../stages/render.ts";
import type { BaseContext, Reply, Route } from "../table.ts";
import { abandon, begin, type Claiming, finish, whileRunning } from "../../../actors/idempotency/claims.ts";
import { CHANGE_MARKER } from "../../../actors/audit/actor.ts";
import { alreadyApplied, earlierChange, markerWrite } from "../../../actors/idempotency/change_marker.ts";
import { KeyedEvent, oneAtATime, Repeated, type RowOf } from "../../../actors/idempotency/keyed_event.ts";
import { lookUp, type RequestKey } from "../../../actors/idempotency/lookup.ts";
import { ownersUnder, Parts } from "../../../actors/idempotency/parts.ts";
import { hasGeneratedKey } from "./request_key.ts";
import { storedBody, storedReply } from "./responses.ts";
import { rowFor } from "../../../actors/idempotency/rows.ts";

interface KeyedCall {
  call: Call;
  key: RequestKey;
  received: Received;
  context: Pick<
    BaseContext<unknown, unknown, unknown, unknown, Services>,
    "services" | "key" | "admission" | "parts" | "keyedEvent"
  >;
}

const replayed = (reply: Reply<number>): Reply<number> => ({
  ...reply,
  headers: { "idempotent-replayed": "true" },
});

export const replyOnce = (keyed: KeyedCall, d: Services): Promise<Reply<number>> =>
  keyed.call.row.eventReply || keyed.call.row.replay ? inOneCommit(keyed, d) : underLease(keyed, d);

/** In a dialect, the first response for a repeat whose body could not be read. Null: there is none. */
export async function earlierReply(call: Call, key: RequestKey, d: Services): Promise<Reply<number> | null> {
  const { row } = await lookUp(d, key), reply = row && await firstReply({ call, key }, row, d);
  return reply && replayed(reply);
}

async function inOneCommit(keyed: KeyedCall, d: Services): Promise<Reply<number>> {
  const { call, key, context } = keyed,
    event = context.keyedEvent = new KeyedEvent(d, key, rowOfEvent(keyed, d));
  try {
    return await call.row.handler(context);
  } catch (thrown) {
    // A refusal commits nothing, so no check has told whether the request is a repeat.
    const cause: unknown = thrown instanceof ApiError
      ? await event.requireFree().then(() => thrown, (found) => found)
      : thrown;
    if (!(cause instanceof Repeated)) throw cause;
    await refuseDeletedTenant(keyed, d);
    const reply = await firstReply(keyed, cause.row, d);
    if (reply !== null) return replayed(reply);
  }
  // An earlier release has committed the event under a lease, and has not stored the response.
  context.keyedEvent = null;
  return await underLease(keyed, d);
}

const rowOfEvent = ({ call: { row }, key, received }: KeyedCall, d: Services): RowOf => (event, tenant) => {
  if (row.eventReply === undefined) return event.duplicate ? null : event.key;
  if (!event.duplicate && event.warnings === undefined) {
    return encodePointer({
      fingerprint: key.fingerprint,
      event: event.key,
      tenant: tenant === received.found.tenant ? null : tenant,
      sequence: event.sequence,
    });
  }
  // A duplicate may differ from the request's body, and a pointer has no room for warnings.
  const reply = row.eventReply({ ...event, tenant, sequence: event.sequence || null }, received.params);
  return {
    ...rowFor(key, d.now()),
    response: { status: reply.status ?? row.status, body: bodyText(reply) },
  };
};

async function firstReply(
  { call: { row, request }, key, received }: Pick<KeyedCall, "call" | "key"> & Partial<KeyedCall>,
  stored: RequestRow,
  d: Services,
): Promise<Reply<number> | null> {
  if (typeof stored === "string") return await row.replay!(stored, new URL(request.url), d);
  if (!(stored instanceof Uint8Array)) return await storedReply(d, key, row, stored);
  // The fingerprints are equal, so this body is the first request's.
  const { type, event_id = null } = received!.parsed as { type: string; event_id?: GivenId };
  const { event, sequence, tenant: named } = decodePointer(stored), tenant = named ?? received!.found.tenant!;
  const first = { tenant, id: idOfKey(event), event_id, type, sequence: sequence || null, duplicate: false };
  return row.eventReply!(first, received!.params);
}

/** What was accepted for a tenant that is deleted since must not be reported as accepted again. */
async function refuseDeletedTenant(
  { call, context, received: { found } }: KeyedCall,
  d: Services,
): Promise<void> {
  if (context.admission !== null && found.tenant !== null) await tenantInReach(d.kv, found.tenant, call.key!);
}

function underLease(keyed: KeyedCall, d: Services): Promise<Reply<number>> {
  const { call: { row: route, request }, key } = keyed, resumable = route.items !== undefined;
  if (!route.dialect) {
    return whileRunning(d, key.id, (isAlone) => claimAndRun(keyed, { resumable, isAlone, isSafe: false }, d));
  }
  // A generated key comes again only with the same body, for which a get-or-create finds the same thing.
  const isSafe = hasGeneratedKey(request) && route.getsOrCreates?.(request) === true;
  return oneAtATime(d, key, () => claimAndRun(keyed, { resumable, isAlone: true, isSafe }, d));
}

/** Whether the route creates, rotates or deletes one thing. The others do no harm when they run again. */
const changesOnce = ({ method, status, oneTime }: Route): boolean =>
  method === "DELETE" || status === 201 || oneTime.length > 0;

async function claimAndRun(keyed: KeyedCall, claiming: Claiming, d: Services): Promise<Reply<number>> {
  const { call: { row, requestId }, key, context } = keyed;
  const begun = await begin(d, key, claiming, (stored) => storedReply(d, key, row, stored));
  if (begun.kind === "replay" || begun.claim.ran !== null) await refuseDeletedTenant(keyed, d);
  if (begun.kind === "replay") return replayed(begun.reply);
  const { claim } = begun, { isSafe } = claiming;
  if (!row.dialect) {
    context.parts = new Parts(claim, d);
    context.services = { ...d, owners: ownersUnder(claim, d) };
  }
  if (!isSafe && changesOnce(row)) {
    context.key = {
      ...keyed.call.key!,
      [CHANGE_MARKER]: (change: MarkedChange) => markerWrite(claim, change),
    };
  }
  let reply: Reply<number>;
  try {
    const made = isSafe || claim.ran !== null || claiming.resumable
      ? null
      : await earlierChange(d.kv, claim, d.now());
    if (made !== null && row.status !== 204) throw alreadyApplied(made);
    reply = made === null ? await row.handler(context) : replayed({});
  } catch (thrown) {
    // Where nobody knows what was written, a repeat must not run now. The first error is the one to report.
    if (!isSafe && storeFault(thrown) !== "broken") await abandon(d, claim).catch(() => {});
    throw thrown;
  }
  const status = reply.status ?? row.status;
  if (isSafe && status !== 201) return reply;
  try {
    if (status >= 400) await abandon(d, claim);
    else await finish(d, claim, status, await storedBody(d, key, row, bodyText(reply)));
  } catch (thrown) {
    if (thrown instanceof ApiError) throw thrown;
    // The change is made, so the caller gets the response. A repeat finds the lease.
    d.log.error("idempotency_not_kept", { request_id: requestId, route: row.path });
  }
  return reply;
}
