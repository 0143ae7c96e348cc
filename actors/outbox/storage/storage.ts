/**
 * What tenants store, and who may add more. A tenant's new events, and larger event types, are refused
 *
 * - when it stores as much as its quota: `storage_quota_bytes` of its policy, else `PM_STORAGE_QUOTA_MB`, else there is none;
 * - when less than a tenth of the disk is free, and it stores more than is left. So the largest tenant is refused first, and each that
 *   stores little can go on until little is left. Nobody can take more than half of what was free.
 *
 * A tenant's figure is what was added up from its index (`lib/store/events/usage.ts`), and what this instance appended since. So it is
 * right at once for what comes in here, and up to some minutes late for what other instances take.
 * The size of its event types (`type_usage.ts`) is in the same row, and changes in the commit of each type.
 */
import { type ApiError, notFound } from "../../../lib/errors.ts";
import { type TenantId, ulidFloor, ulidTime } from "../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { makeLru } from "../../../lib/lru.ts";
import type { Activity } from "../../../lib/runtime/background/activity.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Ports } from "../../../lib/runtime/ports.ts";
import type { Committer, Settled, Unit } from "../../../lib/store/commit/committer.ts";
import { bytesOf } from "../../../lib/store/events/event_index.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { getAll, getValues, setRow, type Write } from "../../../lib/store/kv.ts";
import { tenantKeys, type TenantRow, type UsageRow } from "../../../lib/store/rows/tenants.ts";
import { addUp, totalOf } from "../../../lib/store/events/usage.ts";
import { DiskWatch } from "./disk_watch.ts";
import { diskLow, quotaReached } from "./refusals.ts";
import type { ListDeps } from "../../event_types/seen_types.ts";
import { countTypes, hasTypes } from "../../event_types/type_usage.ts";

export interface StorageDeps extends ListDeps {
  committer: Committer;
  now(): number;
  background: BackgroundRunner;
  disk: Ports["disk"];
  /** The quota of a tenant whose policy names none, bytes. Null: none. */
  storageQuotaBytes: number | null;
  failed(what: string, error: unknown): void;
}

/** How full a tenant is. */
export interface Usage {
  bytes: number;
  /** Null: none. */
  quota: number | null;
  /** Why new events are refused now. */
  refusal: ApiError | null;
}

interface Known {
  /** What was added up, and the time up to which. */
  counted: number;
  until: number;
  /** What this instance appended since, by minute. */
  recent: [minute: number, bytes: number][];
  quota: number | null;
  /** It is being added up. */
  adding: Promise<void> | null;
}

/** What was added up is so old at the most, while events come in. */
const STALE_MS = 3 * MINUTE_MS;
const MAX_KNOWN = 20_000;
/** For so long a minute's sweep adds up what is far behind: a store that was never counted. */
const CATCH_UP_MS = 5 * SECOND_MS;
/** So often it goes on with one tenant in that time. */
const MAX_GOES = 20;
/** Events wait behind the reads and the commit of so many tenants (F1). */
const RENEWED_AT_ONCE = 20;

export class Storage {
  readonly disk: DiskWatch;
  readonly #adding: Activity;
  #known = makeLru<TenantId, Known>(MAX_KNOWN);
  /** Tenants with more to add up than one go takes. */
  #behind = new Map<TenantId, TenantRow>();
  /** Tenants whose rows the next sweep brings up to date, in the order in which they were met. */
  readonly #stale = new Set<TenantId>();

  constructor(readonly d: StorageDeps) {
    this.disk = new DiskWatch(d);
    this.#adding = d.background.activity("usage");
  }

  /**
   * Takes in the row of a tenant that is about to append. An old row is brought up to date: at once if the figure can
   * refuse events, and otherwise by the next sweep, where many tenants share their reads and commits.
   */
  met(tenant: TenantRow, row: UsageRow | null): void {
    const known = this.#take(tenant, row);
    if (this.d.now() - known.until <= STALE_MS) return;
    const canWait = known.quota === null && this.disk.left === null && this.#stale.size < MAX_KNOWN;
    if (canWait) this.#stale.add(tenant.id);
    else void this.#add(tenant, known);
  }

  /** A commit with these events is durable. */
  appended(events: readonly StoredEvent[]): void {
    for (const event of events) {
      if (event.tenant === null) continue;
      const { recent } = this.#of(event.tenant),
        minute = event.at - event.at % MINUTE_MS,
        last = recent.at(-1);
      if (last?.[0] === minute) last[1] += bytesOf(event);
      else recent.push([minute, bytesOf(event)]);
    }
  }

  /** Why the tenant may append nothing now, or may not add `typeBytes` to its types. Null: it may. */
  refusal({ id }: Pick<TenantRow, "id">, typeBytes = 0): ApiError | null {
    const known = this.#known.get(id), { left } = this.disk;
    if (known === undefined || known.quota === null && left === null) return null;
    const bytes = bytesIn(known);
    if (known.quota !== null && bytes + Math.max(typeBytes, 1) > known.quota) {
      return quotaReached(bytes, known.quota, typeBytes);
    }
    return left !== null && bytes + typeBytes > left ? diskLow(bytes, typeBytes) : null;
  }

  /** @throws ApiError 429 `storage_full` unless the tenant's types may grow by `growth` bytes */
  async requireRoom(id: TenantId, growth: number): Promise<void> {
    if (growth <= 0) return;
    const { value: tenant } = await this.d.kv.get(tenantKeys.tenant(id));
    if (tenant === null || this.#quotaOf(tenant) === null && this.disk.left === null) return;
    await this.usageOf([tenant]);
    const refusal = this.refusal(tenant, growth);
    if (refusal !== null) throw refusal;
  }

  /**
   * Commits a change of a tenant's types together with their new size. The commit checks the usage row, so concurrent
   * changes cannot share the last room.
   * @throws as `requireRoom`
   */
  async commitTypes(id: TenantId, growth: number, { checks, writes }: Unit): Promise<Settled> {
    const key = tenantKeys.usage(id);
    const [{ value: tenant }, { value, versionstamp }] = await this.d.kv.getMany([
      tenantKeys.tenant(id),
      key,
    ]);
    if (tenant === null) throw notFound("tenant");
    await this.requireRoom(id, growth);
    const before = value?.types ?? { bytes: await countTypes(this.d, id), exact: true };
    const types = { ...before, bytes: Math.max(0, (before.bytes ?? 0) + growth) };
    const row: UsageRow = { upto: ulidFloor(0), parts: [], ...value, types };
    const settled = await this.d.committer.commit({
      checks: [...checks, { key, versionstamp }],
      writes: [...writes, setRow(key, row)],
    });
    if (settled.ok) this.#take(tenant, row);
    return settled;
  }

  /** How full tenants are. One alone is added up first, as far as that is quick. */
  async usageOf(tenants: readonly TenantRow[]): Promise<Usage[]> {
    const rows = await getAll(this.d.kv, tenants.map(({ id }) => tenantKeys.usage(id)));
    const known = tenants.map((tenant, i) => this.#take(tenant, rows[i]!.value));
    if (tenants.length === 1) {
      const isStale = this.d.now() - known[0]!.until > STALE_MS ||
        rows[0]!.value?.types === undefined && await hasTypes(this.d.kv, tenants[0]!.id);
      if (isStale) await this.#add(tenants[0]!, known[0]!);
    }
    return known.map((known, i) => ({
      bytes: bytesIn(known),
      quota: known.quota,
      refusal: this.refusal(tenants[i]!),
    }));
  }

  /** Brings a tenant's row up to date. Never rejects. @returns false if more is left to add up */
  async renew(tenant: TenantRow): Promise<boolean> {
    await this.#add(tenant, this.#of(tenant.id));
    return !this.#behind.has(tenant.id);
  }

  /** Brings old rows up to date, and goes on where there was more to add up than one go takes. */
  async catchUp(): Promise<void> {
    const until = this.d.now() + CATCH_UP_MS;
    await this.#renewStale(until - CATCH_UP_MS / 2);
    for (const tenant of [...this.#behind.values()]) {
      for (let goes = 0; goes < MAX_GOES && this.#behind.has(tenant.id); goes++) {
        if (this.d.now() > until) return;
        await this.renew(tenant);
      }
    }
  }

  async #renewStale(until: number): Promise<void> {
    const stale = [...this.#stale];
    while (stale.length > 0 && this.d.now() <= until) {
      const ids = stale.splice(0, RENEWED_AT_ONCE);
      // A tenant may have been changed or deleted since it was met.
      const tenants = await getValues(this.d.kv, ids.map(tenantKeys.tenant));
      await Promise.all(tenants.map((tenant) => tenant && this.renew(tenant)));
      for (const id of ids) this.#stale.delete(id);
    }
  }

  /** The largest tenant and the fullest quota among those that this instance has met. */
  largest(): { bytes: number; ofQuota: number } {
    let largest = 0, ofQuota = 0;
    for (const known of this.#known.values()) {
      const bytes = bytesIn(known);
      largest = Math.max(largest, bytes);
      if (known.quota !== null) ofQuota = Math.max(ofQuota, bytes / known.quota);
    }
    return { bytes: largest, ofQuota };
  }

  #of(tenant: TenantId): Known {
    let known = this.#known.get(tenant);
    if (known === undefined) {
      this.#known.set(tenant, known = { counted: 0, until: 0, recent: [], quota: null, adding: null });
    }
    return known;
  }

  #quotaOf({ policy }: TenantRow): number | null {
    return (policy.storage_quota_bytes ?? this.d.storageQuotaBytes) || null;
  }

  #take(tenant: TenantRow, row: UsageRow | null): Known {
    const known = this.#of(tenant.id);
    known.quota = this.#quotaOf(tenant);
    known.counted = totalOf(row);
    const times = [tenant.created_at, row === null ? 0 : ulidTime(row.upto)];
    known.until = Math.max(0, ...times.filter((at) => at <= this.d.now() + MINUTE_MS));
    known.recent = known.recent.filter(([minute]) => minute + MINUTE_MS > known.until);
    return known;
  }

  /** Adds up what came since. Who asks meanwhile waits for the same. */
  #add(tenant: TenantRow, known: Known): Promise<void> {
    return known.adding ??= this.#adding.track(this.#addNow(tenant))
      .catch((error) => this.d.failed("storage", error))
      .finally(() => known.adding = null);
  }

  async #addNow(tenant: TenantRow): Promise<void> {
    const { kv, committer, now } = this.d, key = tenantKeys.usage(tenant.id);
    const { value, versionstamp } = await kv.get(key);
    const windowMs = tenant.policy.retention.events_days * DAY_MS;
    const { row, complete } = await addUp(kv, tenant.id, value, windowMs, now());
    const bytes = value?.types?.exact ? value.types.bytes : await countTypes(this.d, tenant.id);
    if (bytes !== null || row.parts.length > 0) row.types = { bytes: bytes ?? 0, exact: true };
    if (complete) this.#behind.delete(tenant.id);
    else this.#behind.set(tenant.id, tenant);
    // Most tenants are idle. Their rows stay as they are.
    const same = complete && row.upto >= (value?.upto ?? "") &&
      JSON.stringify([row.parts, row.types]) === JSON.stringify([value?.parts ?? [], value?.types]);
    const writes: Write[] = same ? [] : [setRow(key, row)];
    const written = same || (await committer.commit({ checks: [{ key, versionstamp }], writes })).ok;
    if (written) this.#take(tenant, row); // else another instance was faster, and its row is read soon
  }
}

const bytesIn = ({ counted, recent }: Known): number =>
  recent.reduce((sum, [, bytes]) => sum + bytes, counted);
