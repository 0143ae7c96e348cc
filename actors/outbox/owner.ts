/**
 * The outbox: a state change and its events are one commit.
 * An owner is what has a sequence of events: a mailbox, a domain, a request, or a thing of the application.
 * In: commands on an owner (`run`).
 * Out: the owner's rows, its events, and a Fanout job that gets them delivered.
 *
 * Commands of one owner run one after another. Those that wait are one turn (`turn.ts`) and one commit.
 * When two isolates write to one owner, the check on its meta row lets one win.
 * The other runs its commands again. For a while it then reads each meta row before use, and reserves it where the
 * store can: a failed check refuses a whole group commit, but a reservation delays only its own owner.
 * On a store where tenants are deleted, the commit also checks the tenant's row, which is cached here.
 * So it does while a failover could still lose a tenant that an event has created.
 * Keeps O1: an event exists if and only if its state change committed.
 * Keeps O2: `sequence` strictly increases and is never reused. After a restore or a failover it jumps to the store's floor.
 */
import { ApiError, type FieldError, invariant, notFound } from "../../lib/errors.ts";
import type { EventId, EventKey, GivenId, IdentityId, Ids, TenantId } from "../../lib/ids.ts";
import type { Key, KvKey } from "../../lib/store/key.ts";
import { type Check, type KvEntryMaybe, MAX_MUTATIONS_PER_COMMIT } from "../../lib/store/kv.ts";
import { orderKeys, type OrdersRow } from "../../lib/store/rows/order.ts";
import { isNumbered, ownerKeys, type OwnerRef } from "../../lib/store/rows/owners.ts";
import { deletionKeys, tenantKeys, type TenantRow } from "../../lib/store/rows/tenants.ts";
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { Cache, isUnexpired, MAX_ENTRIES } from "../../lib/runtime/cache.ts";
import type { CommitDeps } from "../../lib/store/commit/committer.ts";
import type { PayloadLayout } from "../../lib/store/events/payload/layout.ts";
import type { StoreFormat } from "../../lib/store/versions/formats.ts";
import { newLines, ordersOf } from "../../lib/store/orders.ts";
import { fitted, type MemoryDeps } from "../../lib/memory.ts";
import type { StagedEvent } from "./large_event.ts";
import type { Storage } from "./storage/storage.ts";
import type { LiveState, Numbering } from "../../lib/store/live/live_state.ts";
import { fromFloor, MAX_READS_OF_OTHERS, type Meta, Turn, TurnFull } from "./turn.ts";
import type { Priority } from "../../lib/events/priority.ts";
import type { NewExtras } from "../../lib/store/events/payload/extras.ts";

/**
 * What a command appends. `data` is a JSON value.
 * It may hold `JSON.rawJSON` numbers, which go out as written.
 */
export interface NewEvent {
  type: string;
  data: unknown;
  /** Set for mailbox events and `identity.deleted`. */
  identity?: IdentityId | null;
  /**
   * The producer's own id. If this owner has seen it before, nothing is appended and no number is spent, and
   * another type or other data is refused. No receiver sees it: another owner may give the same one (O4).
   */
  event_id?: GivenId | undefined;
  /** The caller has just found no event under `event_id`. The commit checks that, in place of another read. */
  isUnseen?: boolean;
  /** See `EventAlias`. */
  fingerprint?: string | undefined;
  /** An id of ours that is computed from what happened. Receivers see it. Without an `event_id`, it counts as one. */
  id?: EventId | undefined;
  /** Its id has the shape of Svix's API (`messageIdOfKey`). */
  asMessage?: boolean | undefined;
  /** Valid by `eventChannels`. Null and an empty list: none. */
  channels?: readonly string[] | null | undefined;
  /** See `EventRow`. */
  raw_type?: string | undefined;
  item_types?: string[] | undefined;
  extras?: NewExtras | undefined;
  /** Set by `runWithLargeEvent`, which has made the event and written its chunks. */
  staged?: StagedEvent;
  /** For its sender. They come back in `Appended`. */
  warnings?: FieldError[] | undefined;
  priority?: Priority | null | undefined;
  /** The message that the event carries. The message's erasure finds the event by it. */
  message?: string;
  /** Appended also when the tenant may store no more: it tells of an end, or of what time did. */
  always?: true;
}

export interface Appended {
  /** The event's id, which receivers get as `webhook-id`. */
  id: EventId;
  /** What a repeat is known by: the id that the producer gave, or the computed one. */
  event_id: GivenId | null;
  key: EventKey;
  type: string;
  /** 0: it has no owner. */
  sequence: number;
  /** Unix ms. */
  occurred_at: number;
  /** Its `event_id` was seen before. The other fields are those of the first event. */
  duplicate: boolean;
  /** Absent: none, or it is a duplicate. */
  warnings?: FieldError[];
}

/**
 * What a command sees of the store. Its writes and events are ONE commit (O1).
 * The commit fails if somebody changed meanwhile what the command read.
 */
export interface Tx {
  readonly owner: OwnerRef;
  readonly tenant: TenantRow;
  /** Unix ms, the same throughout the command. */
  readonly now: number;
  readonly ids: Ids;
  /** Reads any number of the owner's own rows, and up to `MAX_READS_OF_OTHERS` others. */
  get<T = unknown>(key: Key<T>): Promise<T | null>;
  /** @param expireIn ms after which the store removes the row */
  set<T = never>(key: Key<T>, value: NoInfer<T>, expireIn?: number): void;
  delete(key: KvKey): void;
  /** For a row of others that was read before: the commit checks it. */
  check(check: Check): void;
  /** Called with the commit's versionstamp, before the command resolves. Not called for a run that was not committed. */
  onCommit(listener: (versionstamp: string) => void): void;
  /** Called when a check of the commit has failed, before any command of the turn runs again. */
  onConflict(listener: () => void): void;
  /** @throws ApiError 409 `event_id_conflict` */
  append(event: NewEvent): Promise<Appended>;
  /** What this command's last `append` returned. */
  readonly lastAppended: Appended | null;
  /** The event that this owner has under an id, as a duplicate. Null: none, or retention took it. */
  appendedAs(id: GivenId): Promise<Appended | null>;
}

export interface Owners {
  /**
   * Rows of others that a command may read on this store. Every store takes `MAX_READS_OF_OTHERS`. Once tenants are
   * deleted on it, an owner with a counter may read one fewer.
   */
  readonly maxReads: number;
  /**
   * Runs a command on its owner, one at a time per owner. Resolves once its commit is durable.
   * After a conflict the command runs again, so it may have no effect but through `tx`.
   * What it throws (`ApiError`) comes out, and nothing is written.
   */
  run<T>(owner: OwnerRef, command: (tx: Tx) => Promise<T> | T): Promise<T>;
  /** Begins to read what a command on this owner will need. Changes nothing. */
  expect(owner: OwnerRef): void;
  /** The row of a tenant, which may be a few seconds old. @throws ApiError 404 */
  tenantOf(tenant: TenantId): Promise<TenantRow>;
  /** Forgets the cached row of a tenant. Whoever changes that row in this isolate calls it. */
  forgetTenant(tenant: TenantId): void;
  /** The same for all tenants, when an order begins or ends. */
  forgetTenants(): void;
}

export interface OwnerDeps extends CommitDeps, MemoryDeps {
  ids: Ids;
  /** Default: plain. */
  payloadLayout?: PayloadLayout;
  schema?: StoreFormat;
  /** See `Owners`. */
  maxReads?: number;
  /** Absent where the store is never restored, as in the bench. */
  liveState?: Pick<LiveState, "numbering" | "refresh"> | undefined;
  /** Who may store more. Absent where nobody is refused. */
  storage?: Pick<Storage, "met" | "refusal">;
}

/** How long an instance appends by what it has read of a tenant and of the orders that see it. */
export const TENANT_CACHE_MS = 5 * SECOND_MS;
const MAX_ACTORS = 20_000;
const MAX_CONFLICTS = 32;
/** For so long after another isolate wrote to one of our owners, others are taken to write to any. */
const SHARED_MS = 10 * SECOND_MS;
/** A standby is taken to be at most so far behind. */
const REPLICATION_LAG_MS = 2 * MINUTE_MS;
/** Past these a turn takes no further command, so that the last one still fits its commit. */
const TURN_MUTATIONS = MAX_MUTATIONS_PER_COMMIT / 4;
const TURN_BYTES = 200_000;
const NO_FLOOR: Numbering = { floor: () => 0, check: null };

interface Waiting {
  command(tx: Tx): unknown;
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

/** What appends know of a tenant. */
interface Known {
  tenant: TenantRow;
  /** The ordered endpoints that see it, and the same as a text. */
  orders: OrdersRow | null;
  ordersName: string;
  /** The check of the tenant's row. Null until the store's first deletion of a tenant. */
  guard: Check | null;
  /** The same check while the tenant may not be replicated yet. An owner's meta row, which is younger, replaces it. */
  unreplicated: Check | null;
}

interface Actor {
  owner: OwnerRef;
  waiting: Waiting[];
  busy: boolean;
  /** The meta row as last read or written. With it, the hot path reads nothing. */
  meta: Meta | null;
  /** The meta row, read before its command came. It may be old: the commit checks it. */
  expected: Promise<Meta> | null;
  /** The meta row after its last commit here. Another version means that another isolate wrote. */
  committed: Meta | null;
  /** Ends the reservation of the meta row, which lasts until no command waits. */
  release: (() => void) | null;
  /** The `ordersName` at its last commit: it has a line in each of those. */
  lined: string;
}

const toMeta = ({ value, versionstamp }: KvEntryMaybe<number>): Meta => ({ seq: value ?? 0, versionstamp });

const guardOf = ({ guard, unreplicated }: Known, owner: OwnerRef, meta: Meta): Check | null =>
  guard ?? (meta.versionstamp === null || !isNumbered(owner) ? unreplicated : null);

export function makeOwners(deps: OwnerDeps): Owners {
  const actors = new Map<string, Actor>();
  const tenants = new Cache<TenantId, Known>(deps.now, TENANT_CACHE_MS, fitted(MAX_ENTRIES, deps));
  const maxActors = fitted(MAX_ACTORS, deps);
  /** Until then no meta row is kept for the next command, Unix ms. One that is old costs a commit. */
  let sharedUntil = -Infinity;
  const { liveState } = deps;
  // The check of the floor needs a slot.
  const maxReads = (deps.maxReads ?? MAX_READS_OF_OTHERS) - (liveState && deps.kv.onFailover ? 1 : 0);
  const turnDeps = { ...deps, maxReads };
  /** The tenant's check needs a slot. Events without an owner have that of the meta row. */
  const guardedDeps = { ...deps, maxReads: maxReads - 1 };
  deps.kv.onFailover?.(() => tenants.clear());

  function run<T>(owner: OwnerRef, command: (tx: Tx) => Promise<T> | T): Promise<T> {
    const actor = actorOf(owner);
    return new Promise<T>((resolve, reject) => {
      actor.waiting.push({ command, resolve: resolve as (value: unknown) => void, reject });
      if (!actor.busy) void drain(actor);
    });
  }

  function actorOf(owner: OwnerRef): Actor {
    const name = `${owner.kind} ${owner.tenant} ${owner.id}`;
    let actor = actors.get(name);
    if (actor === undefined) {
      if (actors.size >= maxActors) forgetIdle();
      actor = {
        owner,
        waiting: [],
        busy: false,
        meta: null,
        expected: null,
        committed: null,
        release: null,
        lined: "",
      };
      actors.set(name, actor);
    }
    if (!actor.busy && isUnexpired(sharedUntil, deps.now(), SHARED_MS)) actor.meta = null;
    return actor;
  }

  function forgetIdle() {
    let left = Math.ceil(maxActors / 10);
    for (const [name, actor] of actors) {
      if (actor.busy) continue;
      actors.delete(name);
      if (--left === 0) return;
    }
  }

  async function drain(actor: Actor) {
    actor.busy = true;
    await undefined; // callers of the same tick share the turn
    while (actor.waiting.length > 0) await takeTurn(actor);
    actor.release?.();
    actor.release = null;
    actor.busy = false;
  }

  /** Runs waiting commands as one turn and answers each. After a conflict it runs them again. */
  async function takeTurn(actor: Actor) {
    let batch: Waiting[] = [];
    try {
      if (actor.meta === null && !shouldReserve(actor)) expect(actor.owner); // both reads at once
      const knowing = knownOf(actor.owner.tenant), waitedBefore = actor.waiting.length;
      // After slow reads or conflicts, a later command may follow an order that this turn does not know (Q1).
      const mayJoin = (): boolean => batch.length < waitedBefore || knownOf(actor.owner.tenant) === knowing;
      let known = await knowing;
      for (let conflicts = 0;; conflicts++) {
        const before = batch;
        batch = [];
        actor.waiting.unshift(...before);
        const numbering = liveState && isNumbered(actor.owner)
          ? liveState.numbering ?? await liveState.refresh()
          : NO_FLOOR;
        const turn = await startTurn(actor, known, numbering.floor());
        const results: (() => void)[] = [];
        do {
          const waiting = actor.waiting.shift()!;
          const result = await turn.step(waiting.command).then(
            (value) => () => waiting.resolve(value),
            (error) => error instanceof TurnFull ? null : () => waiting.reject(error),
          );
          if (result === null) {
            actor.waiting.unshift(waiting);
            break;
          }
          batch.push(waiting);
          results.push(result);
        } while (actor.waiting.length > 0 && !turn.exceeds(TURN_MUTATIONS, TURN_BYTES) && mayJoin());
        const unit = turn.unit(), guard = guardOf(known, actor.owner, turn.meta);
        if (guard !== null) unit?.checks.push(guard);
        if (numbering.check !== null) unit?.checks.push(numbering.check);
        const settled = unit === null ? null : await deps.committer.commit(unit);
        // Also without a commit: a duplicate of a deleted tenant's event must not be acknowledged.
        if (guard !== null && !settled?.ok && !await stillHolds(guard)) {
          tenants.delete(actor.owner.tenant);
          known = await knownOf(actor.owner.tenant);
          if (conflicts < MAX_CONFLICTS) continue;
        }
        if (settled?.ok) {
          actor.meta = { seq: turn.seq, versionstamp: settled.versionstamp };
          actor.committed = actor.meta;
          for (const listener of turn.commitListeners) listener(settled.versionstamp);
          actor.lined = known.ordersName;
        }
        if (settled === null || settled.ok) return results.forEach((settle) => settle());
        for (const listener of turn.conflictListeners) listener();
        actor.meta = null;
        // The floor is seldom the cause, so the next try does not wait for it. A failure shows in that try.
        if (numbering.check !== null) liveState!.refresh().catch(() => {});
        if (turn.counts) sharedUntil = deps.now() + SHARED_MS;
        if (conflicts >= MAX_CONFLICTS) {
          throw new ApiError(
            "unavailable",
            "Cannot commit: others keep changing this owner.",
            "Send the request again.",
          );
        }
      }
    } catch (error) {
      actor.meta = null; // the result of a failed commit is unknown
      if (batch.length === 0) batch = actor.waiting.splice(0);
      for (const waiting of batch) waiting.reject(error);
    }
  }

  async function startTurn(actor: Actor, known: Known, floor: number): Promise<Turn> {
    const { tenant, orders, ordersName } = known;
    actor.meta ??= await loadMeta(actor);
    actor.expected = null;
    invariant(Number.isSafeInteger(actor.meta.seq), "O2");
    const { owner } = actor, meta = fromFloor(actor.meta, floor);
    const lined = orders === null || actor.lined === ordersName || !isNumbered(owner);
    const lines = lined ? [] : await newLines(deps.kv, orders, owner, meta);
    const needsSlot = guardOf(known, owner, meta) !== null && isNumbered(owner);
    return new Turn(needsSlot ? guardedDeps : turnDeps, owner, tenant, meta, lines, floor);
  }

  async function stillHolds({ key, versionstamp }: Check): Promise<boolean> {
    return (await deps.kv.get(key)).versionstamp === versionstamp;
  }

  async function loadMeta(actor: Actor): Promise<Meta> {
    const { owner, committed } = actor;
    const reserved = shouldReserve(actor) && await deps.kv.reserve!(ownerKeys.ownerMeta(owner));
    if (reserved) actor.release = reserved.release;
    const meta = reserved ? toMeta(reserved.entry) : await (actor.expected ?? metaOf(owner));
    // Without this, sharing would end whenever conflicts were avoided for long enough.
    if (committed !== null && meta.versionstamp !== committed.versionstamp && isNumbered(owner)) {
      sharedUntil = deps.now() + SHARED_MS;
      // A failover may have lost that commit, and the lines that began with it (Q1).
      if (meta.seq <= committed.seq) actor.lined = "";
    }
    return meta;
  }

  const shouldReserve = ({ owner, release }: Actor): boolean =>
    deps.kv.reserve !== undefined && release === null && isUnexpired(sharedUntil, deps.now(), SHARED_MS) &&
    isNumbered(owner);

  async function metaOf(owner: OwnerRef): Promise<Meta> {
    if (!isNumbered(owner)) return { seq: 0, versionstamp: null };
    return toMeta(await deps.kv.get(ownerKeys.ownerMeta(owner)));
  }

  const knownOf = (tenant: TenantId): Promise<Known> =>
    tenants.get(tenant, async () => {
      const [{ key, value, versionstamp }, usage, ordering, deletions] = await deps.kv.getMany([
        tenantKeys.tenant(tenant),
        tenantKeys.usage(tenant),
        orderKeys.ordering(),
        deletionKeys.deletionsUsed(),
      ]);
      if (value === null) {
        await deps.kv.get(key); // A batch leaves a damaged row out. This read throws, so that the caller retries.
        throw notFound("tenant");
      }
      deps.storage?.met(value, usage.value);
      const orders = ordering.value && await ordersOf(deps.kv, value);
      const guard = deletions.value === null ? null : { key, versionstamp };
      const isNew = value.external_id && deps.now() - value.created_at < REPLICATION_LAG_MS;
      const unreplicated = isNew && deps.kv.onFailover ? { key, versionstamp } : null;
      return { tenant: value, orders, ordersName: JSON.stringify(orders), guard, unreplicated };
    });

  function expect(owner: OwnerRef): void {
    const actor = actorOf(owner);
    // A reservation waits for the command: without one, nobody would release it.
    if (actor.meta === null && !shouldReserve(actor)) actor.expected ??= metaOf(owner);
    // What fails here fails for the command, too.
    actor.expected?.catch(() => actor.expected = null);
    knownOf(owner.tenant); // the cache handles its failure
  }

  return {
    maxReads,
    run,
    expect,
    tenantOf: (tenant) => knownOf(tenant).then((known) => known.tenant),
    forgetTenant: (tenant) => tenants.delete(tenant),
    forgetTenants: () => tenants.clear(),
  };
}
