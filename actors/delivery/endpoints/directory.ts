/**
 * The endpoint directory: a cache of the endpoints that can see an event. Every change of an endpoint writes one
 * revision row. Each job reads that row once and learns whether anything changed, in any instance. So no cached
 * endpoint is dialled after it was disabled or deleted (D2). A throttle or a notice outdates only its own endpoint (`revision.ts`).
 */
import type { EndpointId, PartnerId, TenantId } from "../../../lib/ids.ts";
import { makeLru } from "../../../lib/lru.ts";
import { getAll, type Kv, type KvEntry, MAX_GET_MANY_KEYS, type Peeked } from "../../../lib/store/kv.ts";
import { ENDPOINT_CACHE_MS, endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import {
  type Policy,
  type ScopeName,
  scopeNamed,
  tenantKeys,
  type TenantRow,
} from "../../../lib/store/rows/tenants.ts";
import type { MatchEvent } from "../../../lib/events/match.ts";
import { Cache, MAX_ENTRIES } from "../../../lib/runtime/cache.ts";
import { CACHE_BYTES, capacityOf, fitted, isMemoryTight, type MemoryDeps } from "../../../lib/memory.ts";
import { sameForEndpoints, withPolicy } from "../model/endpoint_policy.ts";
import type { Target } from "../model/target.ts";
import { CancellationCache } from "./cancellation_cache.ts";
import { joinTargets } from "./join_targets.ts";
import { namedBetween } from "./revision.ts";
import { rowBytes } from "./row_bytes.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

/** Another isolate's change is seen this much later at the most; a change made in this isolate at once. */
export const FRESH_MS = 50;
/** Asked again in the background this long before that, so that no attempt waits for that read. */
const RENEW_MS = 35;
const MAX_KEPT = 10_000;
/** The endpoints of so many events are read at once. Other reads wait behind them (F1). */
export const PREFETCHED_EVENTS = 32;

interface KeptRow {
  versionstamp: string;
  policy: Policy | undefined;
  row: WeakRef<EndpointRow>;
}

export interface Directory {
  /** Counts the changes that this isolate has learned of, except throttles and notices. */
  readonly generation: number;
  /** Reads the revision; drops what is stale. Called once a job, after its events were made and before their endpoints are looked up. */
  refresh(): Promise<void>;
  /**
   * A refresh for a commit that begins now and peeks at the revision. The function takes what the commit saw. It reads
   * the row only if that is not the cached revision.
   */
  refreshWithCommit(): (peeked: Peeked) => Promise<void>;
  /** The same endpoint as it is now, just before it is dialled (D2). No read while the directory is fresh. */
  current(target: Target): Target | Promise<Target | null>;
  /** Called after a commit of this isolate changed an endpoint, a tenant or a partner. */
  invalidate(): void;
  /** The same for a change that concerns only this endpoint's row, and not whether it may be dialled. */
  outdate(id: EndpointId): void;
  /** Endpoints of every scope that could see the event, disabled ones included. */
  candidates(event: Pick<MatchEvent, "tenant" | "partner">): Promise<Target[]>;
  /** Begins to read a tenant's endpoints unless they are cached, so that they share a round trip with other reads. */
  prefetch(tenant: TenantId): void;
  /** One endpoint, null when it never was. Deleted ones come with `deleted_at`. */
  endpoint(id: EndpointId): Promise<Target | null>;
}

export function makeDirectory(deps: MemoryDeps & { kv: Kv; now(): number; clock(): number }): Directory {
  const { kv, now, clock } = deps;
  let revision: { value: string | null; versionstamp: string | null } | undefined;
  let generation = 0;
  /** Counts throttles and notices too. */
  let sequence = 0;
  /** `sequence` at each endpoint's latest throttle or notice in this generation. */
  const outdatedAt = new Map<EndpointId, number>();
  /** Cached lists with their outdated rows replaced. Each stays one array, by which the matcher keeps its index of filters. */
  const patched = new WeakMap<Target[], Target[]>();
  let freshUntil = -Infinity;
  /** The read under way, and the one that begins after it. */
  let begun = Promise.resolve();
  let waiting: Promise<void> | null = null;
  let renewing = false;
  /** The last commit returned the revision. Where commits do not, the read runs beside the commit. */
  let storePeeks = false;
  const cacheOf = <K extends string, V>(bytesOf: (value: V) => number): Cache<K, V> =>
    new Cache(now, ENDPOINT_CACHE_MS, ...capacityOf(deps, MAX_ENTRIES, CACHE_BYTES.endpoints, bytesOf));
  const lists = cacheOf<ScopeName, Target[]>((list) => list.reduce((sum, { row }) => sum + rowBytes(row), 0));
  /** The endpoints that each scope had last. Their rows are read together with the scope's index, which saves a round trip. */
  const lastIds = makeLru<ScopeName, EndpointId[]>(fitted(MAX_KEPT, deps));
  const withFilters = makeLru<EndpointId, KeptRow>(fitted(MAX_KEPT, deps));
  const single = cacheOf<EndpointId, Target | null>((target) => target === null ? 0 : rowBytes(target.row));
  const cancellations = new CancellationCache(deps);
  // In a new generation the order gate, too, reads its lines again (Q1).
  kv.onFailover?.(invalidate);

  /** Callers share a read that begins after all of them asked, so that each sees every change made before it asked. */
  function refresh(): Promise<void> {
    return waiting ??= begun.then(() => {
      waiting = null;
      const read = readRevision();
      begun = read.catch(() => {});
      return read;
    });
  }

  function refreshWithCommit(): (peeked: Peeked) => Promise<void> {
    const asked = generation, asking = clock(), beside = storePeeks ? null : refresh();
    beside?.catch(() => {}); // nobody awaits it if the commit fails
    return (peeked) => {
      storePeeks = peeked !== undefined;
      if (beside !== null) return beside;
      if (!storePeeks || peeked !== revision?.versionstamp || asked !== generation) return refresh();
      freshUntil = Math.max(freshUntil, asking + FRESH_MS);
      return Promise.resolve();
    };
  }

  async function readRevision() {
    const asked = generation, asking = clock();
    const read = await kv.get(endpointKeys.endpointsRevision());
    if (asked === generation) freshUntil = asking + FRESH_MS;
    if (read.versionstamp === revision?.versionstamp) return;
    const named = revision && namedBetween(revision.value, read.value);
    revision = read;
    if (!named || outdatedAt.size > MAX_KEPT) drop();
    else named.forEach(outdate);
  }

  function outdate(id: EndpointId): void {
    outdatedAt.set(id, ++sequence);
    single.delete(id);
  }

  const isOutdated = (target: Target): boolean =>
    outdatedAt.size > 0 && target.sequence < (outdatedAt.get(target.row.id) ?? 0);
  const isCurrent = (target: Target): boolean => target.generation === generation && !isOutdated(target);

  function drop() {
    generation++;
    sequence++;
    outdatedAt.clear();
    lists.clear();
    single.clear();
  }

  function invalidate() {
    drop();
    freshUntil = -Infinity;
  }

  function current(target: Target): Target | Promise<Target | null> {
    const left = isCurrent(target) ? freshUntil - clock() : 0;
    if (left < RENEW_MS && left > 0 && !renewing) renew();
    if (left > 0) return target;
    return refresh().then(() => isCurrent(target) ? target : endpoint(target.row.id));
  }

  function renew(): void {
    renewing = true;
    // When it fails, the attempt that then finds the directory stale asks again and says so.
    refresh().catch(() => {}).then(() => renewing = false);
  }

  const listOf = (scope: ScopeName): Promise<Target[]> => lists.get(scope, () => load(scope));

  function candidates({ tenant, partner }: Pick<MatchEvent, "tenant" | "partner">): Promise<Target[]> {
    const scopes = [listOf("platform")];
    if (partner !== null) scopes.push(listOf(partner));
    if (tenant !== null) scopes.push(listOf(tenant));
    const listed = Promise.all(scopes).then(joinTargets);
    return outdatedAt.size === 0 ? listed : listed.then(withCurrentRows);
  }

  function withCurrentRows(listed: Target[]): Target[] | Promise<Target[]> {
    const targets = patched.get(listed) ?? listed;
    if (!targets.some(isOutdated)) return targets;
    return Promise.all(
      targets.map(async (target) =>
        isOutdated(target) ? await endpoint(target.row.id).catch(skipDamaged) ?? target : target
      ),
    ).then((current) => (patched.set(listed, current), current));
  }

  async function load(name: ScopeName): Promise<Target[]> {
    const loaded = { generation, sequence }, scope = scopeNamed(name), expected = lastIds.get(name) ?? [];
    const readRows = (ids: EndpointId[]) =>
      Promise.all([
        getAll(kv, ids.map(endpointKeys.endpoint)),
        tenantOf(scope.level === "tenant" && ids.length > 0 ? scope.tenant : null),
      ]);
    const [ids, early] = await Promise.all([
      Array.fromAsync(
        kv.list({ prefix: endpointKeys.endpointsOfScope(scope) }),
        ({ key }) => key[2] as EndpointId,
      ),
      readRows(expected),
    ]);
    const isAsExpected = ids.length === expected.length && ids.every((id, i) => id === expected[i]);
    if (!isAsExpected) lastIds.set(name, ids.length < MAX_GET_MANY_KEYS ? ids : []);
    const [rows, tenant] = isAsExpected ? early : await readRows(ids);
    if (ids.length === 0 || scope.level === "tenant" && tenant === null) return []; // a deleted tenant has none
    const holder = scope.level === "partner" ? scope.partner : tenant?.partner_id ?? null;
    const suspended = await isSuspended(holder);
    const common = { tenantUpdatedAt: tenant?.updated_at, partner: holder, suspended, ...loaded };
    const targets = rows.flatMap((found): Target[] =>
      found.value === null ? [] : [{ row: kept(found, tenant?.policy), ...common }]
    );
    return targets.some(hasCancellations) ? await Promise.all(targets.map(withCancellations)) : targets;
  }

  const hasCancellations = ({ row }: Target): boolean => (row.cancellations?.stored ?? 0) > 0;

  function withCancellations(target: Target): Target | Promise<Target> {
    if (!hasCancellations(target)) return target;
    return cancellations.of(target.row).then((cancellations) => ({ ...target, cancellations }));
  }

  /** A row with a filter stays one object while it is in use and unchanged, so that its filter is compiled once. */
  function kept(found: KvEntry<EndpointRow>, policy: Policy | undefined): EndpointRow {
    const row = withPolicy(found.value, policy), { versionstamp } = found;
    if (!row.filter) return row;
    const before = withFilters.get(row.id);
    const same = before?.versionstamp === versionstamp && sameForEndpoints(before.policy, policy) &&
      before.row.deref();
    if (same) return same;
    withFilters.set(row.id, { versionstamp, policy, row: new WeakRef(row) });
    return row;
  }

  function endpoint(id: EndpointId): Promise<Target | null> {
    return single.get(id, async () => {
      const loaded = { generation, sequence };
      const { value: row } = await kv.get(endpointKeys.endpoint(id));
      if (row === null) return null;
      const tenant = await tenantOf(row.tenant_id), partner = row.partner_id ?? tenant?.partner_id ?? null;
      // The endpoints of a deleted tenant are deleted at once, although their rows go later (D2).
      if (row.tenant_id !== null && tenant === null) row.deleted_at ??= now();
      return withCancellations({
        row: withPolicy(row, tenant?.policy),
        tenantUpdatedAt: tenant?.updated_at,
        partner,
        suspended: await isSuspended(partner),
        ...loaded,
      });
    });
  }

  async function tenantOf(id: TenantId | null): Promise<TenantRow | null> {
    return id === null ? null : (await kv.get(tenantKeys.tenant(id))).value;
  }

  async function isSuspended(partner: PartnerId | null): Promise<boolean> {
    if (partner === null) return false;
    return (await kv.get(tenantKeys.partner(partner))).value?.status === "suspended";
  }

  return {
    get generation() {
      return generation;
    },
    refresh,
    refreshWithCommit,
    current,
    invalidate,
    outdate,
    candidates,
    // The cache handles a failure. Where memory is tight, it may evict a list before that is used.
    prefetch: isMemoryTight(deps) ? () => {} : (tenant) => void listOf(tenant),
    endpoint,
  };
}
