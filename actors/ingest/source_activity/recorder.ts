/**
 * Counts each source's requests in a write-behind buffer, so that no response waits for the store. A batch stays in
 * memory until it is written, so an outage of the store loses no count (T2). A crash loses the buffer.
 *
 * While the store is away, a request's source cannot be read. Its refusal is then counted under the URL's token, which is
 * checked when the store is back.
 */
import type { Ids, SourceId } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { makeLru } from "../../../lib/lru.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Task } from "../../../lib/runtime/background/task.ts";
import { MAX_ENTRIES } from "../../../lib/runtime/cache.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { DamagedRowError } from "../../../lib/store/damage/damaged_row.ts";
import {
  activityKeys,
  type RefusingSource,
  SOURCE_ACTIVITY_KEPT_MS,
  type SourceActivity,
  type TroubledSource,
} from "../../../lib/store/rows/source_activity.ts";
import type { SourceRow } from "../../../lib/store/rows/sources.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { expiryOfToken, sourceIdOf } from "../../accounts/sources/token.ts";
import type { SourceCache } from "../../delivery/endpoints/source_cache.ts";
import type { Description } from "../rejections/describe.ts";
import { isInScope } from "../rejections/read.ts";
import { includesBatch, lookupsOf, mergeActivity, NO_ACTIVITY, openPeriodOf } from "./merge.ts";
import { writeActivity } from "./write.ts";

export const ACTIVITY_FLUSH_MS = 2 * SECOND_MS;
/** A source that only accepts requests costs each instance one read and one write in this time. */
export const STEADY_FLUSH_MS = 15 * SECOND_MS;
export const RETRY_MS = 5 * SECOND_MS;
/** Made-up URLs can fill this room during an outage. Tokens that the instance has seen before have room beyond it. */
export const MAX_UNSEEN_TOKENS = 1_000;
/** The most that Deno KV returns in one read. */
export const MAX_LISTED_SOURCES = 500;
const MAX_TOKEN_CHARS = 100, WRITES_AT_ONCE = 20, MAX_READER_WAIT_MS = 2 * SECOND_MS;

export interface ActivityDeps extends CommitDeps {
  ids: Ids;
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
  sources: Pick<SourceCache, "get">;
  background: BackgroundRunner;
  failed(what: string, error: unknown): void;
}

/** A request as the handler knows it. */
export interface SourceRequest {
  token: string;
  source?: SourceRow;
  unforwarded?: string[];
  missing?: string[];
}

export class SourceActivityRecorder {
  /** By source. */
  readonly #buffered = new Map<string, SourceActivity>();
  /** By source: a batch whose write has begun. It is repeated unchanged until it succeeds. */
  readonly #batches = new Map<string, SourceActivity>();
  /** By token. */
  readonly #unchecked = new Map<string, SourceActivity>();
  /** The sources with refusals that are not written yet. */
  readonly #urgent = new Set<string>();
  readonly #seenTokens = makeLru<string, true>(MAX_ENTRIES);
  readonly #steadyUntil = makeLru<string, number>(MAX_ENTRIES);
  /** Its keys are the ids of sources, and unchecked tokens. */
  readonly #task: Task<string>;
  /** After a failure all keys pause, so that an outage costs few calls and lines of the log. Monotonic ms. */
  #retryAt = -Infinity;

  constructor(readonly d: ActivityDeps) {
    const expectsWork = (): boolean => this.#urgent.size + this.#unchecked.size > 0;
    const options = { expectsWork, concurrency: WRITES_AT_ONCE };
    this.#task = d.background.task("source_activity", async (_, key: string) => {
      const pauseMs = this.#retryAt - d.clock();
      if (pauseMs > 0) this.#task.wakeAfter(pauseMs, key);
      else await this.#flush(key);
    }, options);
    d.background.onStop(async () => {
      for (const maps of [[this.#unchecked], [this.#batches, this.#buffered]]) {
        const keys = new Set(maps.flatMap((map) => [...map.keys()]));
        await Promise.all(Array.from(keys, (key) => this.#flush(key)));
      }
    });
  }

  accepted({ token, source, unforwarded = [], missing }: SourceRequest & { source: SourceRow }): void {
    const at = this.d.now(), lookups = missing ? lookupsOf(source.custom) : [];
    this.#seenTokens.set(token, true);
    this.#add(source.id, {
      ...NO_ACTIVITY,
      accepted_at: at,
      found: Object.fromEntries(lookups.map(({ key, field }) => [key, !missing!.includes(field)])),
      unforwarded: unforwarded.map((name) => [name, at]),
    });
  }

  refused({ token, source }: SourceRequest, { status, reason }: Description): void {
    const at = this.d.now();
    const period = {
      count: 1,
      first_at: at,
      last_at: at,
      ended_at: null,
      http_status: status,
      cause: reason,
    };
    const activity = { ...NO_ACTIVITY, refusals: [period] };
    const mayBeToken = token.length <= MAX_TOKEN_CHARS && sourceIdOf(token) !== null;
    if (source !== undefined) {
      if (mayBeToken) this.#seenTokens.set(token, true);
      return this.#add(source.id, activity);
    }
    if (status < 500 || !mayBeToken) return;
    const room = MAX_UNSEEN_TOKENS + (this.#seenTokens.has(token) ? MAX_ENTRIES : 0),
      held = this.#unchecked.get(token);
    if (held === undefined && this.#unchecked.size >= room) return;
    this.#unchecked.set(token, mergeActivity(held ?? NO_ACTIVITY, activity, at));
    this.#task.wakeAfter(ACTIVITY_FLUSH_MS, token);
  }

  /** A source's activity, with what this instance has yet to write. */
  async read(id: SourceId): Promise<SourceActivity> {
    await this.#flushForReader(this.#batches.has(id) ? [id] : []);
    return this.#withUnwritten(id, (await this.d.kv.get(activityKeys.activity(id))).value ?? NO_ACTIVITY);
  }

  /** The sources whose last request was refused, and those with a warning. That takes one read, whatever their number. */
  async refusing(
    scope: Scope,
  ): Promise<{ sources: RefusingSource[]; warned: TroubledSource[]; isComplete: boolean }> {
    await this.#flushForReader(this.#urgent.values().take(WRITES_AT_ONCE).toArray());
    const prefix = scope.level === "tenant"
      ? activityKeys.refusingOf(scope.tenant)
      : activityKeys.allRefusing();
    const options = { limit: MAX_LISTED_SOURCES, batchSize: MAX_LISTED_SOURCES };
    const rows = await Array.fromAsync(this.d.kv.list({ prefix }, options), ({ value }) => value);
    const oldest = this.d.now() - SOURCE_ACTIVITY_KEPT_MS;
    const current = rows.filter((row) => isInScope(row, scope) && row.written_at > oldest);
    const sources = current.filter((row): row is RefusingSource =>
      row.period !== undefined &&
      openPeriodOf(this.#withUnwritten(row.id, { ...NO_ACTIVITY, refusals: [row.period] })) !== undefined
    );
    const warned = current.filter(({ warnings }) => warnings.length > 0);
    return { sources, warned, isComplete: rows.length < MAX_LISTED_SOURCES };
  }

  async #flushForReader(keys: readonly string[]): Promise<void> {
    if (keys.length === 0) return;
    await inTime(Promise.all(keys.map((key) => this.#flush(key))), MAX_READER_WAIT_MS, [], this.d.timers);
  }

  #withUnwritten(id: SourceId, stored: SourceActivity): SourceActivity {
    const batch = this.#batches.get(id), now = this.d.now();
    const sum = batch && !includesBatch(stored, batch) ? mergeActivity(stored, batch, now) : stored;
    return mergeActivity(sum, this.#buffered.get(id) ?? NO_ACTIVITY, now);
  }

  #add(id: SourceId, activity: SourceActivity): void {
    this.#buffered.set(id, mergeActivity(this.#buffered.get(id) ?? NO_ACTIVITY, activity, this.d.now()));
    if (activity.refusals.length > 0) this.#urgent.add(id);
    const steadyMs = this.#urgent.has(id) ? 0 : (this.#steadyUntil.get(id) ?? 0) - this.d.clock();
    this.#task.wakeAfter(Math.max(ACTIVITY_FLUSH_MS, steadyMs), id);
  }

  /** Never rejects. */
  async #flush(key: string): Promise<void> {
    try {
      await (this.#unchecked.has(key) ? this.#check(key) : this.#write(key as SourceId));
    } catch (error) {
      this.d.failed("source_activity", error);
      if (error instanceof DamagedRowError) {
        return [this.#unchecked, this.#batches, this.#buffered, this.#urgent].forEach((held) =>
          held.delete(key)
        );
      }
      this.#retryAt = this.d.clock() + RETRY_MS;
      this.#task.wakeAfter(RETRY_MS, key);
    }
  }

  async #check(token: string): Promise<void> {
    const source = await this.d.sources.get(sourceIdOf(token)!), activity = this.#unchecked.get(token);
    this.#unchecked.delete(token);
    if (activity && source?.secrets && expiryOfToken(token, source.row, source.secrets) !== undefined) {
      this.#add(source.row.id, activity);
    }
  }

  /** It may run twice at once for a source, because writing a batch again changes nothing. */
  async #write(id: SourceId): Promise<void> {
    if (this.#batches.has(id)) await this.#writeBatch(id);
    const next = this.#buffered.get(id);
    if (next === undefined || this.#batches.has(id)) return;
    this.#buffered.delete(id);
    this.#batches.set(id, { ...next, batches: next.refusals.length > 0 ? [this.d.ids.ulid()] : [] });
    await this.#writeBatch(id);
  }

  async #writeBatch(id: SourceId): Promise<void> {
    const batch = this.#batches.get(id)!;
    await writeActivity(this.d, id, batch);
    if (this.#batches.get(id) !== batch) return;
    this.#batches.delete(id);
    this.#steadyUntil.set(id, batch.refusals.length > 0 ? 0 : this.d.clock() + STEADY_FLUSH_MS);
    if (!this.#buffered.get(id)?.refusals.length) this.#urgent.delete(id);
  }
}
