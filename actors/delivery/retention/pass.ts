/**
 * The hourly pass over all tenants, the platform, and all endpoints. It skips those whose watermark shows nothing old,
 * reads the oldest rows of the others in groups, and visits those that have something to delete one by one.
 */
import type { TenantId } from "../../../lib/ids.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";
import { after, type Prefix, within } from "../../../lib/store/key.ts";
import type { KvEntry } from "../../../lib/store/kv.ts";
import { pacedScan } from "../../../lib/store/paced_scan.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { SubjectKind } from "../../../lib/store/rows/retention.ts";
import { tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { transformationKeys } from "../../../lib/store/rows/transformations.ts";
import { hasOutputs } from "../transform/output_store.ts";
import { ENDPOINT_RANGES, oldestOfEndpoint } from "./endpoint_ranges.ts";
import type { Progress, RangeName } from "./progress.ts";
import { horizonOf, type PageReader, type RangeDeps, readTenant, ROWS_PER_LOOK, windowOf } from "./range.ts";
import { oldestOfTenant, TENANT_RANGES } from "./tenant_ranges.ts";
import {
  activeTenants,
  hasBackdatedEvents,
  readWatermarks,
  type Subject,
  watermarkWrite,
} from "./watermarks.ts";

export interface PassDeps extends RangeDeps {
  /** Recounts what a tenant stores, and tells whether the count is complete. */
  storage?: { renew(tenant: TenantRow): Promise<boolean> };
}

/** Deletes one page of each of a subject's ranges. @returns its work, measured in rows */
export type Visit = <S>(
  ranges: Record<string, PageReader<S>>,
  subject: S,
  whose: Omit<RangeName, "range">,
) => Promise<number>;

/** What the runs of one pass share within a process. It decides only what is skipped. */
export class PassCache {
  /** The due time of the pass that it belongs to. */
  due: number | undefined;
  readonly windows: Map<TenantId | null, number> = new Map();
  trustsWatermarks: boolean | undefined;
  /** Whether a tenant has events that its storage usage may not include. */
  isUncounted: ((tenant: string) => boolean) | undefined;

  reset(due?: number): void {
    this.due = due;
    this.windows.clear();
    this.trustsWatermarks = this.isUncounted = undefined;
  }
}

/** What a pass does differently for tenants and for endpoints. Times are Unix ms. */
interface Kind<S> {
  name: SubjectKind;
  family: Prefix<S>;
  /** The retention period in ms. Undefined: the tenant's row is damaged. */
  window(subject: S): Promise<number | undefined>;
  oldest(subject: S): Promise<number>;
  visit(subject: S): Promise<number>;
  /** Follows the deletions. @returns the latest time that the subject's watermark may have */
  settle(subject: S, hasWatermark: boolean): Promise<number>;
}

/** A store with fewer tenants, or with fewer endpoints, keeps no watermarks for them. */
export const SUBJECTS_PER_READ: number = 100;
/** Events wait behind the reads and the commit of a group (F1). On PostgreSQL its reads share statements. */
const SUBJECTS_PER_GROUP = 20;
/** A count of storage usage leaves out the events of up to this time. */
const UNCOUNTED_MS = 2 * MINUTE_MS;

export class Pass {
  #hasOutputs: boolean = true;
  #settleGroup: (() => Promise<void>) | undefined;

  constructor(
    readonly d: PassDeps,
    readonly progress: Progress,
    readonly cache: PassCache,
    readonly visit: Visit,
  ) {}

  /** Continues from the stored position, and yields the work of each step, measured in rows. */
  async *steps(): AsyncGenerator<number, void> {
    const { d, cache, progress: { pass } } = this;
    if (cache.due !== pass.due) cache.reset(pass.due);
    this.#hasOutputs = await hasOutputs(d.kv, transformationKeys.outputs());
    if (pass.phase === "tenants") yield* this.#walk(this.#tenants());
    if (pass.phase !== "endpoints") {
      const work = await this.#visitTenant(null);
      Object.assign(pass, {
        phase: "endpoints",
        after: null,
        counted: Math.min(pass.due, horizonOf(d)) - UNCOUNTED_MS,
      });
      yield work;
    }
    yield* this.#walk(this.#endpoints());
    cache.reset();
  }

  /** Completes the subjects that the position has passed. A run calls it before it saves that position. */
  async settle(): Promise<void> {
    await this.#settleGroup?.();
    this.#settleGroup = undefined;
  }

  #tenants(): Kind<TenantRow> {
    const { d, cache } = this;
    return {
      name: "tenants",
      family: tenantKeys.tenants(),
      async window(tenant) {
        cache.windows.set(tenant.id, windowOf(tenant));
        return windowOf(tenant);
      },
      oldest: ({ id }) => oldestOfTenant(d.kv, id, this.#hasOutputs),
      visit: (tenant) => this.#visitTenant(tenant),
      settle: async (tenant) => await d.storage?.renew(tenant) === false ? 0 : Infinity,
    };
  }

  #visitTenant(tenant: TenantRow | null): Promise<number> {
    const { outputs: _, ...withoutOutputs } = TENANT_RANGES;
    return this.visit(this.#hasOutputs ? TENANT_RANGES : withoutOutputs, tenant, {
      tenant: tenant?.id ?? null,
      endpoint: null,
    });
  }

  #endpoints(): Kind<EndpointRow> {
    const { d, cache, visit } = this;
    const readWindow = (tenant: TenantId | null) => readTenant(d.kv, tenant).then(windowOf, skipDamaged);
    return {
      name: "endpoints",
      family: endpointKeys.endpoints(),
      window: async ({ tenant_id }) => cache.windows.get(tenant_id) ?? await readWindow(tenant_id),
      oldest: (endpoint) => oldestOfEndpoint(d, endpoint),
      async visit(endpoint) {
        // The period may have been lengthened since it was cached.
        const { id, tenant_id: tenant } = endpoint, windowMs = await readWindow(tenant);
        return windowMs === undefined
          ? 0
          : await visit(ENDPOINT_RANGES, { endpoint, windowMs }, { tenant, endpoint: id });
      },
      // A replay writes rows under the time of its event, which may be any event in the endpoint's scope.
      settle: async ({ tenant_id }, hasWatermark) =>
        hasWatermark && tenant_id !== null ? await oldestOfTenant(d.kv, tenant_id, false) : 0,
    };
  }

  async *#walk<S extends Subject>(kind: Kind<S>): AsyncGenerator<number, void> {
    const { d, progress: { pass } } = this, prefix = kind.family;
    for (let isLast = false; !isLast;) {
      const selector = pass.after === null
        ? { prefix }
        : { prefix, start: after(within(prefix, pass.after)) };
      const page = await Array.fromAsync(
        d.kv.list(selector, { limit: SUBJECTS_PER_READ, batchSize: SUBJECTS_PER_READ }),
      );
      if (page.length === 0) return;
      isLast = page.length < SUBJECTS_PER_READ;
      const hasWatermarks = pass.after !== null || !isLast;
      const left = hasWatermarks ? await this.#withoutIdle(kind, page).catch(skipDamaged) ?? page : page;
      for (let i = 0; i < left.length; i += SUBJECTS_PER_GROUP) {
        yield* this.#group(kind, left.slice(i, i + SUBJECTS_PER_GROUP), hasWatermarks);
      }
      pass.after = page.at(-1)!.value.id;
      if (left.length < page.length) yield page.length - left.length;
    }
  }

  async #withoutIdle<S extends Subject>(kind: Kind<S>, page: KvEntry<S>[]): Promise<KvEntry<S>[]> {
    const { d, cache, progress } = this;
    if (!(cache.trustsWatermarks ??= !await hasBackdatedEvents(d.kv))) return page;
    const { times, orphans } = await readWatermarks(d, kind.name, progress.pass.after, page);
    progress.add(orphans);
    const isUncounted = kind.name === "tenants" ? cache.isUncounted ??= await this.#findUncounted() : null;
    const isOld = await Promise.all(
      page.map(({ value }) => this.#isOld(kind, value, times.get(value.id) ?? 0)),
    );
    return page.filter(({ value }, i) => isOld[i] || isUncounted?.(value.id));
  }

  async #findUncounted(): Promise<(tenant: string) => boolean> {
    const { counted = Infinity } = this.progress.pass;
    const active = counted > this.d.now()
      ? undefined
      : await activeTenants(pacedScan(this.d), counted).catch(skipDamaged);
    return (tenant) => active?.has(tenant) ?? true;
  }

  async #isOld<S>(kind: Kind<S>, subject: S, oldest: number): Promise<boolean> {
    return oldest <= horizonOf(this.d) - (await kind.window(subject) ?? Infinity);
  }

  async *#group<S extends Subject>(
    kind: Kind<S>,
    group: KvEntry<S>[],
    hasWatermarks: boolean,
  ): AsyncGenerator<number, void> {
    const { d, progress } = this;
    const oldestOf = async (subject: S): Promise<number> =>
      await kind.oldest(subject).catch(skipDamaged) ?? 0;
    const checked = await Promise.all(group.map(async (entry) => {
      const oldest = await oldestOf(entry.value);
      return { entry, oldest, isOld: await this.#isOld(kind, entry.value, oldest) };
    }));
    const passed: typeof checked = [];
    this.#settleGroup = async () => {
      await progress.commit(true);
      const limits = await Promise.all(
        passed.map(({ entry }) => kind.settle(entry.value, hasWatermarks).catch(skipDamaged)),
      );
      if (!hasWatermarks) return;
      const writes = await Promise.all(
        passed.map(async ({ entry, oldest, isOld }, i) =>
          watermarkWrite(
            d,
            kind.name,
            entry,
            Math.min(limits[i] ?? 0, isOld ? await oldestOf(entry.value) : oldest),
          )
        ),
      );
      await d.committer.commit({ checks: [], writes });
    };
    let idleWork = 0;
    for (const one of checked) {
      const work = one.isOld ? await kind.visit(one.entry.value) : null;
      progress.pass.after = one.entry.value.id;
      passed.push(one);
      if (work === null) idleWork += ROWS_PER_LOOK;
      else yield work;
    }
    await this.settle();
    if (idleWork > 0) yield idleWork;
  }
}
