/**
 * Writes exchanges in batches, after the commit of their attempts, so that no delivery depends on them. Like the
 * recorder, it writes the first one after a pause at once, and lets those that follow share a commit (linger).
 *
 * An erasure looks for exchanges once it has erased the events, and a tenant's deletion once it has removed the tenant.
 * A batch checks both rows, so neither misses an exchange.
 */
import type { EndpointId, ExchangeId } from "../../../../lib/ids.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import type { Timers } from "../../../../lib/runtime/ports.ts";
import type { Activity } from "../../../../lib/runtime/background/activity.ts";
import type { BackgroundRunner } from "../../../../lib/runtime/background/runner.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import { CONFLICT, retryOnConflict } from "../../../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../../../lib/store/commit/committer.ts";
import { eventRowOf } from "../../../../lib/store/events/event_row.ts";
import type { StoredEvent } from "../../../../lib/store/events/event_store.ts";
import { type Check, getAll, setRow, type Write } from "../../../../lib/store/kv.ts";
import { attemptKeys, type ExchangeRow } from "../../../../lib/store/rows/attempts.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import type { Kept } from "../../model/exchange.ts";
import type { ResponseBudget } from "./budget.ts";
import { sealExchange } from "./sealing.ts";

export interface WriterDeps extends CommitDeps {
  checksPerCommit: number;
  recordLingerMs: number;
  timers: Timers;
  background: BackgroundRunner;
  /** Monotonic ms. */
  clock(): number;
  sealer: Pick<Sealer, "seal" | "open">;
  /** Whether the policy of the event's tenant lets responses be stored. */
  keepsAnswers(event: Pick<StoredEvent, "tenant">): Promise<boolean>;
  /** How long an event stays replayable, ms. */
  windowOf(event: Pick<StoredEvent, "tenant">): Promise<number>;
}

export interface NewExchange {
  endpoint: EndpointId;
  id: ExchangeId;
  event: StoredEvent;
  kept: Kept;
  /** The budget's bucket that pays for it. */
  bucket?: string;
  /** Of a delivery's latest failure, which replaces that of an earlier attempt. */
  attempt?: number;
}

/** Attempts outlive their event by as much. */
export const GRACE_MS = DAY_MS;
/** So many of the largest exchanges fit a commit. */
const MAX_BATCH = 14;

export class ExchangeWriter {
  /** The batches that still have room, by tenant. */
  readonly #open = new Map<string | null, { batch: NewExchange[]; written: Promise<void> }>();
  readonly #maxBatch: number;
  #nextFlush: Promise<void> | null = null;
  #flushedAt = -Infinity;
  #endLinger: (() => void) | null = null;
  #isStopping = false;
  readonly #activity: Activity;

  constructor(readonly d: WriterDeps, readonly budget: ResponseBudget) {
    this.#maxBatch = Math.min(MAX_BATCH, Math.floor((d.checksPerCommit - 1) / 2));
    this.#activity = d.background.activity("exchange");
    d.background.onStop(() => {
      this.#isStopping = true;
      this.#endLinger?.();
    });
  }

  /** Stores the exchange unless it is there, or its event or its tenant's policy rules it out. */
  write(exchange: NewExchange): Promise<void> {
    const { tenant } = exchange.event;
    let open = this.#open.get(tenant);
    // A delivery's latest failure may come twice, and only separate commits check each other.
    const isRepeat = open?.batch.some(({ id, endpoint }) =>
      id === exchange.id && endpoint === exchange.endpoint
    );
    if (open === undefined || open.batch.length === this.#maxBatch || isRepeat) {
      const batch: NewExchange[] = [], written = this.#writeLater(batch);
      this.#open.set(tenant, open = { batch, written });
    }
    open.batch.push(exchange);
    return open.written;
  }

  async #writeLater(batch: readonly NewExchange[]): Promise<void> {
    const operation = this.#activity.begin(), flush = this.#nextFlush ??= this.#linger();
    await (this.#endLinger === null ? flush : operation.waitFor(flush));
    try {
      await retryOnConflict(() => this.#commit(batch));
      operation.end();
    } catch (error) {
      operation.end("failed");
      throw error;
    }
  }

  async #linger(): Promise<void> {
    const { clock, timers, recordLingerMs } = this.d, leftMs = this.#flushedAt + recordLingerMs - clock();
    await new Promise<void>((resolve) => {
      if (leftMs <= 0 || this.#isStopping) return resolve();
      const timer = timers.after(leftMs, resolve);
      this.#endLinger = () => (timers.cancel(timer), resolve());
    });
    this.#flushedAt = clock();
    this.#nextFlush = this.#endLinger = null;
    this.#open.clear();
  }

  async #commit(batch: readonly NewExchange[]): Promise<void | typeof CONFLICT> {
    const { d } = this, { tenant } = batch[0]!.event;
    if (!await d.keepsAnswers({ tenant })) return;
    const keptMs = await d.windowOf({ tenant }) + GRACE_MS;
    const rows = await getAll<unknown>(d.kv, [
      ...batch.flatMap((
        { endpoint, id, event },
      ) => [attemptKeys.exchange(endpoint, id), eventKeys.event(event.key)]),
      ...tenant === null ? [] : [tenantKeys.tenant(tenant)],
    ]);
    const ofTenant = rows.slice(2 * batch.length);
    if (ofTenant[0]?.value === null) return;
    const checks: Check[] = ofTenant, writes: Write[] = [], charges: [bucket: string, bytes: number][] = [];
    await Promise.all(batch.map(async ({ endpoint, id, event, kept, bucket, attempt }, i) => {
      const stored = rows[2 * i]!, source = rows[2 * i + 1]!;
      const expires_at = event.at + keptMs, expireIn = expires_at - d.now();
      if (expireIn <= 0 || !mayReplace(stored.value as ExchangeRow | null, attempt)) return;
      if (eventRowOf(event.key, source.value)?.erased ?? true) return;
      const sealed = await sealExchange(d, endpoint, id, kept);
      const row: ExchangeRow = { sealed, expires_at, ...attempt !== undefined && { attempt } };
      checks.push(stored, source);
      writes.push(setRow(attemptKeys.exchange(endpoint, id), row, { expireIn }));
      if (event.identity !== null) {
        writes.push(setRow(attemptKeys.exchangeOfIdentity(event.identity, endpoint, id), true, { expireIn }));
      }
      if (bucket !== undefined) charges.push([bucket, sealed.length]);
    }));
    if (writes.length === 0) return;
    if (!(await d.committer.commit({ checks, writes })).ok) return CONFLICT;
    for (const charge of charges) this.budget.charge(...charge);
  }
}

const mayReplace = (stored: ExchangeRow | null, attempt = 0): boolean =>
  stored === null || stored.replaceable === true || (stored.attempt ?? 0) < attempt;
