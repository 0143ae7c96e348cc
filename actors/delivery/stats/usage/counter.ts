/**
 * Counts events and deliveries in memory, and appends the counts of all tenants to the journal every few seconds.
 *
 * An event and its deliveries count when its Fanout job is deleted. Every event has such a job, however it was accepted,
 * and only one commit can delete it (J2). A crash loses what was counted since the last write, and counts nothing twice.
 */
import { type EventKey, type Ids, type PartnerId, type TenantId, ulidTime } from "../../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import type { BackgroundRunner } from "../../../../lib/runtime/background/runner.ts";
import type { Task } from "../../../../lib/runtime/background/task.ts";
import type { Pacer } from "../../../../lib/runtime/fair/pacer.ts";
import { inTime } from "../../../../lib/runtime/waits.ts";
import { nothingWritten } from "../../../../lib/store/faults/store_fault.ts";
import { type Check, MAX_BLOCK_BYTES, setRow } from "../../../../lib/store/kv.ts";
import { pacedScan } from "../../../../lib/store/paced_scan.ts";
import { countKeys, type JournalEntry, WRITER_KEPT_MS } from "../../../../lib/store/rows/counts.ts";
import type { OpenClaim, Result } from "../../model/delivery.ts";
import { STATS_FLUSH_MS } from "../stats.ts";
import { rollUp, type RollupDeps } from "./rollup.ts";

export interface CounterDeps extends RollupDeps {
  background: BackgroundRunner;
  ids: Ids;
  pacer?: Pacer;
}

/** A long rollup, or a store that takes no write, holds up a reader no longer. */
const REFRESH_MS = 2 * SECOND_MS;
/** The rollup of so many entries waits for more, so that it does not compete with the deliveries of their burst. */
const BURST_ENTRIES = 100, BURST_DELAY_MS = 2 * STATS_FLUSH_MS;
/** Positions in a journal entry. */
const EVENTS = 4, DELIVERIES = 5, DELIVERED = 6;

export class UsageCounter {
  readonly #entries = new Map<string, JournalEntry>();
  /** The texts of journal rows that are not known to be written. */
  readonly #unwritten: string[] = [];
  /** The first of them may have been written by a commit that threw. */
  #isInDoubt = false;
  #writer: Check | null = null;
  #flushing: Promise<void> = Promise.resolve();
  readonly #startedAt: number;
  readonly #journal: Task;
  readonly #rollup: Task;

  constructor(readonly d: CounterDeps) {
    this.#startedAt = d.now();
    this.#journal = d.background.task("usage_journal", () => this.flush(), { detached: true });
    this.#rollup = d.background.task("usage_rollup", async (run) => {
      const waitMs = await rollUp({ ...d, kv: pacedScan(d) }, run.checkpoint);
      if (waitMs !== null) this.#rollup.wakeAfter(waitMs);
    }, { detached: true });
  }

  /** The claim's job row is deleted. Events that continue in another Fanout job count with that job. */
  closed({ job, routed, again, putOff, refused }: OpenClaim): void {
    if (job.kind !== "fanout" || job.repeated) return;
    const later = again.length + putOff.length === 0 ? refused : new Set(
      [...refused, ...[...again, ...putOff].flatMap((next) => next.kind === "fanout" ? next.events : [])],
    );
    for (const { key, type, tenant, partner, isService, targets } of routed ?? []) {
      if (later.has(key)) continue;
      const own = isService ? null : this.#entry(tenant, partner, type, key);
      if (own !== null) own[EVENTS]++;
      for (const { row: { tenant_id }, partner } of targets) {
        (own && tenant && tenant_id === tenant ? own : this.#entry(tenant_id, partner, type, key))[
          DELIVERIES
        ]++;
      }
    }
  }

  /** A delivery is delivered once, by whichever attempt or resend. One that the endpoint's code skips is no delivery. */
  recorded({ kind, delivery: { item, target, state } }: Result): void {
    const before = state?.row;
    if (before?.succeeded) return;
    const isNew = before?.status === "skipped" ||
      item.replay && item.attempt === 1 && target.row.created_at > ulidTime(item.event);
    const deliveries = (isNew ? 1 : 0) - Number(kind === "skipped");
    if (deliveries === 0 && kind !== "succeeded") return;
    const entry = this.#entry(target.row.tenant_id, target.partner, item.type, item.event);
    entry[DELIVERIES] += deliveries;
    if (kind === "succeeded") entry[DELIVERED]++;
  }

  /** Writes this instance's counts, and runs the rollup unless it is pausing. Never rejects. */
  refresh(): Promise<void> {
    return inTime(this.flush().then(() => this.#rollup.wake()), REFRESH_MS, undefined, this.d.timers);
  }

  /** Appends to the journal. What fails is kept for the next time. Never rejects. */
  flush(): Promise<void> {
    return this.#flushing = this.#flushing.then(async () => {
      if (this.#unwritten.length + this.#entries.size === 0) return;
      await this.#write();
      this.#unwritten.push(...inRows(this.#entries.values()));
      const isBurst = this.#entries.size >= BURST_ENTRIES;
      this.#entries.clear();
      await this.#write();
      if (this.#rollup.nextWakeMs() !== Infinity) return;
      if (isBurst) this.#rollup.wakeAfter(BURST_DELAY_MS);
      else void this.#rollup.wake();
    }).catch((error) => {
      this.#isInDoubt ||= !nothingWritten(error);
      this.#journal.wakeAfter(STATS_FLUSH_MS);
    });
  }

  async #write(): Promise<void> {
    const { committer, ids } = this.d;
    while (this.#unwritten.length > 0) {
      const { key } = this.#writer ??= { key: countKeys.writer(ids.ulid()), versionstamp: null };
      const settled = await committer.commit({
        checks: [this.#writer],
        writes: [
          setRow<true>(key, true, { expireIn: WRITER_KEPT_MS }),
          setRow(countKeys.journal(ids.ulid()), {
            started_at: this.#startedAt,
            entries: this.#unwritten[0]!,
          }),
        ],
      });
      // Without a commit in doubt, the check fails only if the writer's row has expired or was lost in a failover.
      if (settled.ok || this.#isInDoubt) this.#unwritten.shift();
      this.#isInDoubt = false;
      this.#writer = settled.ok ? { key, versionstamp: settled.versionstamp } : null;
    }
  }

  #entry(tenant: TenantId | null, partner: PartnerId | null, type: string, event: EventKey): JournalEntry {
    const minute = Math.floor(ulidTime(event) / MINUTE_MS), name = `${tenant ?? partner} ${minute} ${type}`;
    let entry = this.#entries.get(name);
    if (entry === undefined) {
      if (this.#entries.size === 0) this.#journal.wakeAfter(STATS_FLUSH_MS);
      this.#entries.set(name, entry = [tenant, partner, type, minute * MINUTE_MS, 0, 0, 0]);
    }
    return entry;
  }
}

/** Ids and types are ASCII. But V8 stores two bytes a character for a part of a request that was not, until it is copied. */
const asOneByte = (text: string): string => new TextDecoder().decode(new TextEncoder().encode(text));

function* inRows(entries: Iterable<JournalEntry>): Generator<string> {
  let row = "";
  for (const entry of entries) {
    row += (row === "" ? "[" : ",") + JSON.stringify(entry);
    if (row.length < MAX_BLOCK_BYTES) continue;
    yield asOneByte(`${row}]`);
    row = "";
  }
  if (row !== "") yield asOneByte(`${row}]`);
}
