/**
 * The outbox for an application that commits to the store itself.
 * `append` puts the rows of an event on the application's own `kv.atomic()`.
 * So the event exists if and only if the application's change committed (O1).
 * The rows are the same as those of an owner's turn (`turn.ts`): the event, its index, the owner's sequence
 * with its check (O2), and a Fanout job that is due now.
 * A service on the same store takes the job (J1).
 */
import type { EventKey, GivenId, Ids, TenantId } from "../../lib/ids.ts";
import { type Atomic, type CommitResult, type Kv, setRow } from "../../lib/store/kv.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { type FanoutJob, jobKeys } from "../../lib/store/rows/jobs.ts";
import { orderKeys } from "../../lib/store/rows/order.ts";
import { ownerKeys, type OwnerRef } from "../../lib/store/rows/owners.ts";
import { deletionKeys, tenantKeys, type TenantRow } from "../../lib/store/rows/tenants.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { invalidState, invariant, notFound } from "../../lib/errors.ts";
import { readJson } from "../../lib/json/json.ts";
import { RELEASE } from "../../lib/release.ts";
import { writeAll } from "../../lib/store/commit/commit_batch.ts";
import { makeCommitter } from "../../lib/store/commit/committer.ts";
import { type Jobs, makeJobs } from "../../lib/store/jobs/jobs.ts";
import { newLines, ordersOf } from "../../lib/store/orders.ts";
import type { Catalogue } from "../event_types/catalogue.ts";
import { appendCustom, type CustomEvent, customOwner } from "./custom_owner.ts";
import { makeEventTypes } from "../event_types/event_types.ts";
import type { Sender } from "../event_types/first_use.ts";
import { schemaOfRows, storeKeys } from "../../lib/store/rows/store.ts";
import { writableVersion } from "../../lib/store/versions/schema.ts";
import { indexWrites } from "../../lib/store/events/event_index.ts";
import type { StoredEvent } from "../../lib/store/events/event_store.ts";
import type { Appended, Tx } from "./owner.ts";
import { floorOf } from "../../lib/store/live/sequence_floor.ts";
import { fromFloor, Turn } from "./turn.ts";
import { Cache, isUnexpired } from "../../lib/runtime/cache.ts";
import type { SentExtras } from "../event_types/check_extras.ts";
import { requireRepeat } from "./repeats.ts";
import { ALWAYS_WRITTEN, type StoreFormat } from "../../lib/store/versions/formats.ts";
import type { AudienceDeps, Receivers } from "../event_types/check_missing_forms.ts";
import { ENDPOINT_CACHE_MS } from "../../lib/store/rows/endpoints.ts";

export interface OutboxDeps {
  kv: Kv;
  now(): number;
  ids: Ids;
  catalogue: Catalogue;
  /** Also send a queue message in the commit. For a service in this process, or on a KV with queues. */
  doorbell: boolean;
  /** Serializes an event's data. Default: `JSON.stringify`. */
  stringify?: (data: unknown) => string | undefined;
  /** Registers unknown types, in the commit of their first event. Absent: they are refused. */
  sender?: Sender | undefined;
  /** Finds the endpoints that an event lacks a form for. Absent: that is not checked. */
  directory?: Receivers | undefined;
  /** For the tenants without that policy. Default: refuse. */
  unknownTypes?: "refuse" | "register" | undefined;
}

export interface OutboxEvent extends SentExtras, Pick<CustomEvent, "priority"> {
  tenant: TenantId;
  /** The key of a custom owner. */
  owner: string;
  type: string;
  data: unknown;
  event_id?: GivenId | undefined;
  /** Valid by `eventChannels`. */
  channels?: readonly string[] | null | undefined;
}

/**
 * The instance that the job rows name. No such instance ever runs.
 * With each sign of life an instance of the service looks for rows of instances that are gone. So it finds these
 * within seconds. The sweep would take up to a minute.
 */
const WRITER = "outbox";
/** Every service drains shard 0, whatever its shard count. */
const SHARDS = 1;

/** What one atomic operation holds so far. */
interface Carried {
  seqs: Map<string, { seq: number; versionstamp: string | null }>;
  /** Events appended here under ids of the caller's. No read of the store can see them yet. */
  seen: Map<string, Appended>;
  events: Map<EventKey, StoredEvent>;
  /** Types that the operation registers. */
  types: Set<string>;
  /** An event on the operation. Its row tells later whether the operation was written. */
  witness: EventKey | null;
  /** The operation checks that no tenant was deleted since its first event. */
  guarded?: true;
  /** The last append of the operation. The next one waits for it. */
  tail: Promise<unknown>;
}

export function makeOutbox(deps: OutboxDeps) {
  const { kv, now, ids, catalogue, stringify = JSON.stringify } = deps;
  const jobs = makeJobs({ now, ulid: ids.ulid, instance: WRITER, shards: SHARDS, doorbell: false });
  const { sender, directory } = deps;
  const tenants = new Cache<TenantId, Pick<TenantRow, "partner_id">>(now, ENDPOINT_CACHE_MS);
  const tenantOf: AudienceDeps["tenantOf"] = (id) =>
    tenants.get(
      id,
      async () => ({ partner_id: (await kv.get(tenantKeys.tenant(id))).value?.partner_id ?? null }),
    );
  const eventTypes = makeEventTypes({
    kv,
    committer: makeCommitter(kv, { maxInFlight: 1 }),
    now,
    catalogue,
    audience: directory && { directory: () => directory, tenantOf },
    unknownTypes: deps.unknownTypes ?? "refuse",
    registerOption: 'the option unknownTypes: "register"',
  });
  const operations = new WeakMap<Atomic, Carried>();
  let rungUntil = -Infinity;

  /**
   * Puts the event on the operation. Nothing is written before the caller commits it.
   * When that commit fails, another writer took the sequence number, or a tenant was deleted.
   * Then the operation is built again from the start.
   * @throws ApiError 400 for an unknown type, data its schema refuses or a bad owner key
   * @throws ApiError 404 for an unknown tenant
   * @throws ApiError 409 for an `event_id` that another event has.
   */
  function append(operation: Atomic, event: OutboxEvent): Promise<Appended> {
    const carried: Carried = operations.get(operation) ??
      {
        seqs: new Map(),
        seen: new Map(),
        events: new Map(),
        types: new Set(),
        witness: null,
        tail: Promise.resolve(),
      };
    operations.set(operation, carried);
    const appended = carried.tail.then(async () => {
      const { tenant, owner, type, event_id, channels, headers, versions, priority } = event;
      const name = `${tenant} ${owner} ${event_id}`;
      const seen = event_id === undefined ? undefined : carried.seen.get(name);
      // The data as JSON has it: dates are text, undefined members are gone.
      const data = readJson(stringify(event.data) ?? "", "data");
      if (seen !== undefined) {
        requireRepeat({ ...seen, isPending: true, stored: carried.events.get(seen.key)! }, {
          type,
          data,
          channels,
        });
        return { ...seen, duplicate: true };
      }
      const [{ value: row }, deletions, { value: schema }] = await kv.getMany([
        tenantKeys.tenant(tenant),
        deletionKeys.deletionsUsed(),
        storeKeys.schema(),
      ]);
      if (row === null) throw notFound("tenant"); // else the error would be about the type
      if (schema !== null) requireUpgraded(schemaOfRows(schema).version);
      // The library is no instance of the service, so it reads for itself which forms the store takes (U1).
      const format = schema === null ? undefined : { version: writableVersion(schema, now()) };
      const floor = schema === null ? 0 : floorOf(schemaOfRows(schema), now());
      const run = <T>(owner: OwnerRef, command: (tx: Tx) => Promise<T> | T) =>
        turnOnto(operation, carried, { owner, tenant: row, format, floor }, command);
      const registers = (row.policy?.unknown_types ?? deps.unknownTypes) === "register";
      const request = sender && registers ? eventTypes.sentBy(sender) : undefined,
        types = request ?? eventTypes;
      const made = await appendCustom({ owners: { run }, types }, customOwner(tenant, owner), {
        type,
        data,
        event_id,
        channels,
        headers,
        versions,
        priority,
      });
      if (request?.firstUse?.usedBy([made]).has(type) && !carried.types.has(type)) {
        const { checks, writes } = await request.firstUse.unit(type);
        writeAll(operation.check(...checks), writes);
        carried.types.add(type);
      }
      if (deletions.value !== null && !made.duplicate && !carried.guarded) {
        // The commit fails if a tenant is deleted before it. One check covers all tenants of the operation.
        operation.check({ key: deletions.key, versionstamp: deletions.versionstamp });
        carried.guarded = true;
      }
      if (event_id !== undefined && !made.duplicate) carried.seen.set(name, made);
      return made;
    });
    carried.tail = appended.catch(() => {});
    return appended;
  }

  /** Runs a command as a turn of its owner. What it writes goes on the operation, not to the committer. */
  async function turnOnto<T>(
    operation: Atomic,
    carried: Carried,
    { owner, tenant, format, floor }: {
      owner: OwnerRef;
      tenant: TenantRow;
      format: StoreFormat;
      floor: number;
    },
    command: (tx: Tx) => Promise<T> | T,
  ): Promise<T> {
    const name = `${owner.tenant} ${owner.id}`;
    const [meta, ordering] = await kv.getMany([ownerKeys.ownerMeta(owner), orderKeys.ordering()]);
    const before = carried.seqs.get(name) ??
      fromFloor({ seq: meta.value ?? 0, versionstamp: meta.versionstamp }, floor);
    const orders = ordering.value && !carried.seqs.has(name) ? await ordersOf(kv, tenant) : null;
    const turn = new Turn(
      { ...deps, schema: format },
      owner,
      tenant,
      before,
      orders === null ? [] : await newLines(kv, orders, owner, before),
      floor,
    );
    const result = await turn.step(command) as T;
    const unit = turn.unit();
    if (unit === null) return result; // appended before under this id
    invariant(turn.seq > before.seq, "O2");
    // A second event of the owner takes the next number, under the first one's check.
    if (!carried.seqs.has(name)) operation.check(...unit.checks);
    writeAll(operation, unit.writes);
    const events = unit.carry as StoredEvent[];
    for (const event of events) carried.events.set(event.key, event);
    carried.witness ??= events[0]!.key;
    writeAll(operation, indexWrites(events));
    writeAll(operation, handOver(jobs, events));
    carried.seqs.set(name, { seq: turn.seq, versionstamp: before.versionstamp });
    return result;
  }

  /** The Fanout job, and what makes a service look at it soon. */
  function handOver(jobs: Jobs, events: readonly StoredEvent[]) {
    const job: FanoutJob = {
      v: 1,
      kind: "fanout",
      events: events.map((event) => event.key),
      untouched: true,
      whose: events[0]!.tenant!, // one owner's events
    };
    const { writes } = jobs.write(job, now());
    writes.push(setRow(jobKeys.heartbeat(WRITER), { at: 0, started_at: 0, release: RELEASE }));
    // The queue gets slow under many messages, so it gets one a second. The row above covers the rest.
    if (deps.doorbell && !isUnexpired(rungUntil, now(), SECOND_MS)) {
      rungUntil = now() + SECOND_MS;
      writes.push({ op: "enqueue", value: { v: 1, kind: "doorbell", due: now() }, delay: 0 });
    }
    return writes;
  }

  /**
   * Commits the operation, and knows what became of it (W1). A store behind a network may answer `ok: false` for
   * a commit that it wrote: the answer was lost, and the client sent the commit again.
   */
  async function commit(operation: Atomic): Promise<CommitResult> {
    const witness = operations.get(operation)?.witness ?? null;
    const result = await operation.commit().catch((error: unknown) => error as Error);
    if (witness === null || "ok" in result && result.ok) return orThrow(result);
    const { versionstamp } = await kv.get(eventKeys.event(witness));
    return versionstamp === null ? orThrow(result) : { ok: true, versionstamp };
  }

  return { append, commit };
}

/**
 * A service raises an old store when it starts. The library cannot, so an old service may still be running there.
 * @throws ApiError 409 when such a service could misread the event
 */
function requireUpgraded(version: number): void {
  if (version >= ALWAYS_WRITTEN) return;
  throw invalidState(
    `Cannot append an event: the store has version ${version}, and its service could misread the event.`,
    `Upgrade the service to release ${RELEASE} first.`,
  );
}

function orThrow<T extends object>(result: T | Error): T {
  if (result instanceof Error) throw result;
  return result;
}
