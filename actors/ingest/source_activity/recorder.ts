/**
 * Counts each source's requests in a write-behind buffer.
 *
 * While the store is away, a request's source cannot be read. Its refusal is then counted under the URL's token, which is
 * checked when the store is back.
 */
import type { Ids, SourceId } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { makeLru } from "../../../lib/lru.ts";
import { MAX_ENTRIES } from "../../../lib/runtime/cache.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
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
import { WriteBehind, type WriteBehindDeps, WRITES_AT_ONCE } from "../../core/write_behind.ts";
import type { SourceCache } from "../../delivery/endpoints/source_cache.ts";
import type { Description } from "../rejections/describe.ts";
import { isInScope } from "../rejections/read.ts";
import { includesBatch, lookupsOf, mergeActivity, NO_ACTIVITY, openPeriodOf } from "./merge.ts";
import { writeActivity } from "./write.ts";

export const ACTIVITY_FLUSH_MS = 2 * SECOND_MS;
/** A source that only accepts requests costs each instance one read and one write in this time. */
export const STEADY_FLUSH_MS = 15 * SECOND_MS;
/** Made-up URLs can fill this room during an outage. Tokens that the instance has seen before have room beyond it. */
export const MAX_UNSEEN_TOKENS = 1_000;
/** The most that Deno KV returns in one read. */
export const MAX_LISTED_SOURCES = 500;
const MAX_TOKEN_CHARS = 100, MAX_READER_WAIT_MS = 2 * SECOND_MS;

export interface ActivityDeps extends CommitDeps, WriteBehindDeps {
  ids: Ids;
  timers: Timers;
  sources: Pick<SourceCache, "get">;
}

/** A request as the handler knows it. */
export interface SourceRequest {
  token: string;
  source?: SourceRow;
  unforwarded?: string[];
  missing?: string[];
}

const hasRefusals = ({ refusals }: SourceActivity): boolean => refusals.length > 0;

export class SourceActivityRecorder {
  readonly #bySource: WriteBehind<SourceActivity, SourceActivity, SourceId>;
  readonly #byToken: WriteBehind<SourceActivity, SourceActivity, string>;
  readonly #seenTokens = makeLru<string, true>(MAX_ENTRIES);
  readonly #steadyUntil = makeLru<string, number>(MAX_ENTRIES);

  constructor(readonly d: ActivityDeps) {
    const merge = (buffer = NO_ACTIVITY, added: SourceActivity): SourceActivity =>
      mergeActivity(buffer, added, d.now());
    this.#bySource = new WriteBehind(d, {
      name: "source_activity",
      merge,
      seal: (buffer) => ({ ...buffer, batches: hasRefusals(buffer) ? [d.ids.ulid()] : [] }),
      write: (batch, id) => this.#write(id, batch),
      isUrgent: hasRefusals,
    });
    this.#byToken = new WriteBehind(d, {
      name: "source_tokens",
      merge,
      write: (batch, token) => this.#check(token, batch),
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
    const room = MAX_UNSEEN_TOKENS + (this.#seenTokens.has(token) ? MAX_ENTRIES : 0);
    if (this.#byToken.unwritten(token) === undefined && this.#byToken.size >= room) return;
    this.#byToken.add(activity, ACTIVITY_FLUSH_MS, token);
  }

  /** A source's activity, with what this instance has yet to write. */
  async read(id: SourceId): Promise<SourceActivity> {
    await this.#flushForReader(this.#bySource.unwritten(id)?.batch ? [id] : []);
    return this.#withUnwritten(id, (await this.d.kv.get(activityKeys.activity(id))).value ?? NO_ACTIVITY);
  }

  /** The sources whose last request was refused, and those with a warning. That takes one read, whatever their number. */
  async refusing(
    scope: Scope,
  ): Promise<{ sources: RefusingSource[]; warned: TroubledSource[]; isComplete: boolean }> {
    await this.#flushForReader(this.#bySource.urgentKeys().take(WRITES_AT_ONCE).toArray());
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

  async #flushForReader(ids: readonly SourceId[]): Promise<void> {
    if (ids.length === 0) return;
    await inTime(
      Promise.all(ids.map((id) => this.#bySource.flush(id))),
      MAX_READER_WAIT_MS,
      [],
      this.d.timers,
    );
  }

  #withUnwritten(id: SourceId, stored: SourceActivity): SourceActivity {
    const { batch, buffer = NO_ACTIVITY } = this.#bySource.unwritten(id) ?? {}, now = this.d.now();
    const sum = batch && !includesBatch(stored, batch) ? mergeActivity(stored, batch, now) : stored;
    return mergeActivity(sum, buffer, now);
  }

  #add(id: SourceId, activity: SourceActivity): void {
    const isUrgent = hasRefusals(activity) || this.#bySource.isUrgent(id);
    const steadyMs = isUrgent ? 0 : (this.#steadyUntil.get(id) ?? 0) - this.d.clock();
    this.#bySource.add(activity, Math.max(ACTIVITY_FLUSH_MS, steadyMs), id);
  }

  /** Moves a token's refusals to its source, if the token is genuine. */
  async #check(token: string, batch: SourceActivity): Promise<void> {
    const source = await this.d.sources.get(sourceIdOf(token)!);
    if (!source?.secrets || expiryOfToken(token, source.row, source.secrets) === undefined) return;
    this.#add(source.row.id, batch);
    await this.#bySource.flush(source.row.id); // in a stop, its own flush has passed
  }

  async #write(id: SourceId, batch: SourceActivity): Promise<void> {
    await writeActivity(this.d, id, batch);
    this.#steadyUntil.set(id, hasRefusals(batch) ? 0 : this.d.clock() + STEADY_FLUSH_MS);
  }
}
