/**
 * Requests: erasures and exports. Each is an owner of the stored kind `job`, whose row says how far it is:
 *
 *     ["own", "job", "ten_…", "job_01J…", "job"] → { kind: "erasure", id: "era_01J…", step: "messages", … }
 *
 * A runner takes a request step by step. Each step is one commit, so after a crash the next start or sweep goes on.
 * Requests take turns of some seconds. So a long one holds up no other, and goes on until it is complete.
 * The owner has the request's id with the prefix `job_`. So asking twice for `era_01J…` starts one.
 */
import { ApiError, invalidRequest, invariant, notFound } from "../../../lib/errors.ts";
import { eventRowOf } from "../../../lib/store/events/event_row.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { JOB_RETRY_MS, jobKeys, MAX_JOB_THROWS } from "../../../lib/store/rows/jobs.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { EventKey, Id, IdentityId, Ids, PartnerId, TenantId } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS, VISIBILITY_MS } from "../../../lib/limits.ts";
import type { By } from "../../audit/actor.ts";
import { changesOf } from "../../audit/changes.ts";
import { auditWrites } from "../../audit/write.ts";
import type { ErasureScope } from "./types.ts";
import type { ErasureRow, ExportRow, RequestRow } from "./rows.ts";
import { eraseStep, mailboxOf } from "./erasure.ts";
import { exportStep } from "./export.ts";
import { ending, type RequestDeps, requestKey, saveRequest, tell } from "./store.ts";
import { keepDeleted } from "../../delivery/matching/erased_events.ts";
import { holds } from "../mailbox/erase.ts";
import { deleteIdentity, type StartErasure } from "../mailbox/identity.ts";
import type { Owners, Tx } from "../../outbox/owner.ts";
import type { ChoreDeps } from "../../outbox/owner_kind.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

export { readRequest } from "./store.ts";

export interface ErasureRequest {
  scope: ErasureScope;
  identity_id?: IdentityId | undefined;
  message_id?: Id<"message"> | undefined;
  thread_id?: Id<"thread"> | undefined;
  reason: string;
}

/** Requests that take turns. The others come after them. */
const MAX_TAKING_TURNS = 50;
/** A request goes on for so long before the next one has its turn. */
const TURN_MS = 2 * SECOND_MS;
invariant(TURN_MS < VISIBILITY_MS / 2, "a request is claimed for longer than its turn");
/** A due time further ahead is from a clock that has gone back since. Those of two instances may differ by a minute. */
const MAX_AHEAD_MS = VISIBILITY_MS + MINUTE_MS;

/** The owner behind an `era_` or `exp_` id. */
export const requestOwner = (tenant: TenantId, request: string): OwnerRef => ({
  kind: "job",
  tenant,
  id: `job_${request.slice(request.indexOf("_") + 1)}`,
});

/**
 * Asks for an erasure. An identity is marked `deleting` first, so that nothing new comes in meanwhile.
 * @throws ApiError 400 when the ids do not fit the scope; 404 when there is nothing under them.
 */
export async function requestErasure(
  d: RequestDeps & { ids: Ids },
  { id: tenant, partner_id }: Pick<TenantRow, "id" | "partner_id">,
  request: ErasureRequest,
  by: By,
): Promise<OwnerRef> {
  const { scope, reason, identity_id, message_id, thread_id } = request;
  const mailboxOf = (id: IdentityId): OwnerRef => ({ kind: "mailbox", tenant, id });
  // The message tells its identity.
  if (identity_id === undefined && (scope !== "message" || message_id === undefined)) {
    throw invalidRequest([{ path: "identity_id", message: `is required for scope ${scope}` }]);
  }
  if (scope === "identity") {
    forbid(request, scope, "message_id", "thread_id");
    const { erasure } = await markIdentityDeleted(d.owners, mailboxOf(identity_id!), reason, by);
    await startErasure(d.owners, erasure);
    return requestOwner(tenant, erasure.id);
  }
  forbid(request, scope, scope === "message" ? "thread_id" : "message_id");
  const subject = scope === "message" ? message_id : thread_id;
  if (subject === undefined) {
    throw invalidRequest([{ path: `${scope}_id`, message: `is required for scope ${scope}` }]);
  }
  const id = d.ids.next("erasure");
  // All that may be gone later is looked up in the command. Under an Idempotency-Key it runs once, and a repeat
  // gets the owner that it answered.
  return await d.owners.run(requestOwner(tenant, id), async (tx) => {
    const identity = identity_id ?? await mailboxHolding(d.kv, tenant, message_id!);
    // A thread exists only by its messages, so a missing thread is a missing message.
    if (identity === null || !await holds(d.kv, mailboxOf(identity), scope, subject)) {
      throw notFound("message");
    }
    create(tx, newErasure(tx, id, scope, identity, request));
    audit(tx, "erasure.requested", by, partner_id, id, {
      scope,
      identity_id: identity,
      message_id,
      thread_id,
    });
    return tx.owner;
  });
}

/**
 * Starts an identity's erasure under the id that its mailbox keeps.
 * If there is one already, it stays; if that one had failed, it goes on.
 */
export const startErasure: StartErasure = async (owners, { id, tenant, scope, identity, reason }) => {
  await owners.run(requestOwner(tenant, id), async (tx) => {
    const row = await tx.get(requestKey(tx.owner));
    if (row === null) create(tx, newErasure(tx, id, scope, identity, { reason }));
    else if (row.status === "failed") {
      saveRequest(tx, row, { ...row, status: "queued", throws: 0, due: tx.now, version: row.version + 1 });
    }
  });
};

/** Asks for an export of a tenant's events, or of one identity's. */
export async function requestExport(
  d: { owners: Owners; ids: Ids },
  { id: tenant, partner_id }: Pick<TenantRow, "id" | "partner_id">,
  identity: IdentityId | null,
  by: By,
): Promise<OwnerRef> {
  const id = d.ids.next("export");
  return await d.owners.run(requestOwner(tenant, id), (tx) => {
    const row: ExportRow = {
      kind: "export",
      ...fresh(tx, id),
      identity_id: identity,
      until: tx.ids.ulid(),
      expires_at: null,
    };
    create(tx, row);
    audit(tx, "export.requested", by, partner_id, id);
    return tx.owner;
  });
}

/**
 * Takes steps of a request until it is over, or `goesOn` says no.
 * An error in a step is counted, not thrown. After 13 in a row the request fails.
 * @returns the row as it is then.
 */
export async function advanceRequest(
  d: RequestDeps,
  owner: OwnerRef,
  goesOn: (taken: number) => boolean = () => true,
): Promise<RequestRow> {
  for (let taken = 0;; taken++) {
    const { value: row } = await d.kv.get(requestKey(owner));
    if (row === null) throw notFound("job");
    if (row.due === null || !goesOn(taken)) return row;
    try {
      await (row.kind === "erasure" ? eraseStep(d, owner, row) : exportStep(d, owner, row));
    } catch (error) {
      await countThrow(d, owner, row, error);
      return (await d.kv.get(requestKey(owner))).value ?? row;
    }
  }
}

type TurnDeps = RequestDeps & Pick<ChoreDeps, "jobs" | "stopping">;

/** Goes on with the requests that are due, in turns, until none is. @returns how many turns there were. */
export async function runDueRequests(d: TurnDeps): Promise<number> {
  for (let turns = 0;;) {
    const before = turns;
    for (const owner of await dueRequests(d)) {
      if (d.stopping()) return turns;
      if (!await claim(d, owner).catch(skipDamaged)) continue;
      const began = d.now();
      const goesOn = () => !d.stopping() && Math.abs(d.now() - began) < TURN_MS; // the clock may go back
      await release(d, owner, await advanceRequest(d, owner, goesOn));
      turns++;
    }
    if (turns === before) return turns;
  }
}

/** Those that are due, then those that are claimed or wait after an error. */
async function dueRequests(d: RequestDeps): Promise<OwnerRef[]> {
  const rows = d.kv.list({ prefix: ownerKeys.ownersDue("job") }, { limit: MAX_TAKING_TURNS });
  return await Array.fromAsync(rows, ({ value }) => value);
}

/**
 * Moves the due time on, so that other instances leave the request alone meanwhile (as J3 does for job rows). What an
 * instance had claimed that shows no sign of life any more is free.
 */
function claim(d: TurnDeps, owner: OwnerRef): Promise<boolean> {
  return d.owners.run(owner, async (tx) => {
    const row = await tx.get(requestKey(owner));
    if (row === null || row.due === null) return false;
    const waits = row.due > tx.now && row.due <= tx.now + MAX_AHEAD_MS;
    if (waits && (row.by === undefined || await lives(d, row.by))) return false;
    if (row.kind === "erasure" && row.scope === "identity") await keepDeleted(tx, mailboxOf(owner, row));
    saveRequest(tx, row, {
      ...row,
      status: "running",
      due: tx.now + VISIBILITY_MS,
      by: d.jobs.instance,
      version: row.version + 1,
    });
    return true;
  });
}

const lives = async ({ kv, jobs }: TurnDeps, instance: string): Promise<boolean> =>
  instance === jobs.instance || (await kv.get(jobKeys.heartbeat(instance))).value !== null;

/** Makes a request due again at once if its turn ended before it was finished. */
async function release(d: RequestDeps, owner: OwnerRef, seen: RequestRow): Promise<void> {
  if (seen.due === null || seen.throws > 0) return;
  await d.owners.run(owner, async (tx) => {
    const row = await tx.get(requestKey(owner));
    if (row?.version === seen.version) {
      saveRequest(tx, row, { ...row, due: tx.now, version: row.version + 1 });
    }
  });
}

/** Counts a step that threw. The request goes on in 30 s, or fails for good after 13 in a row. */
async function countThrow(d: RequestDeps, owner: OwnerRef, seen: RequestRow, error: unknown): Promise<void> {
  const code = error instanceof ApiError ? error.code : "store_failed";
  await d.owners.run(owner, async (tx) => {
    const row = await tx.get(requestKey(owner));
    if (row === null || row.version !== seen.version) return;
    const throws = row.throws + 1;
    const failed = throws >= MAX_JOB_THROWS;
    const next: RequestRow = {
      ...row,
      throws,
      error: code,
      due: tx.now + JOB_RETRY_MS,
      version: row.version + 1,
    };
    if (failed) Object.assign(next, { status: "failed", due: null });
    if (failed && row.kind === "erasure") {
      const data = { erasure_request_id: row.id, step: row.step, error: code };
      next.event = ending(await tell(tx, "erasure.failed", data));
    }
    saveRequest(tx, row, next);
  });
}

function create(tx: Tx, row: RequestRow): void {
  saveRequest(tx, null, row);
  tx.set(ownerKeys.ownerOf(tx.owner.id), tx.owner);
  tx.set(ownerKeys.ownerOf(row.id), tx.owner);
  tx.set(ownerKeys.ownerOfTenant(tx.owner), { created_at: tx.now });
}

/** Begins the deletion of an identity, with its audit row. The caller starts the erasure that it returns. */
export async function markIdentityDeleted(
  owners: Owners,
  mailbox: OwnerRef,
  reason: string,
  by: By,
): ReturnType<typeof deleteIdentity> {
  const { partner_id } = await owners.tenantOf(mailbox.tenant);
  return await owners.run(mailbox, async (tx) => {
    const deleted = await deleteIdentity(tx, reason);
    audit(tx, "erasure.requested", by, partner_id, deleted.erasure.id, {
      scope: "identity",
      identity_id: mailbox.id,
    });
    return deleted;
  });
}

/** @param erased the ids that say what is erased, so that a promotion can repeat it */
function audit(
  tx: Tx,
  action: string,
  by: By,
  partner: PartnerId | null,
  subject: string,
  erased: object = {},
): void {
  const d = { now: () => tx.now, ids: tx.ids }, changes = changesOf(null, erased, Object.keys(erased));
  for (const write of auditWrites(d, { action, by, tenant: tx.owner.tenant, partner, subject, changes })) {
    if (write.op === "set") tx.set(write.key, write.value);
  }
}

const fresh = (tx: Tx, id: string) => ({
  id,
  status: "queued" as const,
  version: 0,
  due: tx.now,
  throws: 0,
  error: null,
  cursor: null,
  events: 0,
  created_at: tx.now,
  completed_at: null,
  event: null,
});

function newErasure(
  tx: Tx,
  id: Id<"erasure">,
  scope: ErasureScope,
  identity: IdentityId,
  request: Pick<ErasureRequest, "message_id" | "thread_id" | "reason">,
): ErasureRow {
  return {
    kind: "erasure",
    ...fresh(tx, id),
    scope,
    identity_id: identity,
    message_id: request.message_id ?? null,
    thread_id: request.thread_id ?? null,
    reason: request.reason,
    step: "find",
    current: [],
    messages: 0,
  };
}

function forbid(request: ErasureRequest, scope: string, ...fields: ("message_id" | "thread_id")[]): void {
  const given = fields.filter((field) => request[field] !== undefined);
  if (given.length > 0) {
    throw invalidRequest(given.map((path) => ({ path, message: `is not allowed for scope ${scope}` })));
  }
}

/** The identity whose mailbox has a message. The first event that carries the message tells it. */
async function mailboxHolding(
  kv: Kv,
  tenant: TenantId,
  message: Id<"message">,
): Promise<IdentityId | null> {
  for await (const entry of kv.list({ prefix: eventKeys.eventsOfMessage(message) }, { limit: 1 })) {
    const key = entry.key[2] as EventKey;
    const row = eventRowOf(key, (await kv.get(eventKeys.event(key))).value);
    if (row !== null && row.tenant === tenant) return row.identity;
  }
  return null;
}
