/**
 * Heartbeats. Each instance writes a row again and again, as often as its store is worth (`heartbeats` of the
 * drivers). The row says how long the instance may be silent. After that it is dead, and the jobs it had claimed
 * are due again at once. So a kill -9 costs seconds, not the minute that a claim lasts.
 *
 * The timeout adapts, because a false takeover repeats requests. An instance whose heartbeats run late, for lack of CPU
 * or on a slow store, asks for a longer timeout in its row. It also gives the others longer, as they may share the cause.
 *
 * Clocks may jump. A sign of life from a time to come counts as long as it keeps changing. Claims are looked for
 * wherever the instance's clock has been.
 */
import { CONFLICT, retryOnConflict } from "../../../lib/store/commit/change.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import { within } from "../../../lib/store/key.ts";
import { type KvEntry, setRow } from "../../../lib/store/kv.ts";
import { deadAfterOf, type Heartbeat as Beat, type Job, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { VISIBILITY_MS } from "../../../lib/limits.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { dueOf, hashOf, type Jobs } from "../../../lib/store/jobs/jobs.ts";
import type { Heartbeats } from "../../../lib/store/drivers/driver.ts";
import { type StoreFault, storeFault } from "../../../lib/store/faults/store_fault.ts";
import type { Schema } from "../../../lib/store/versions/schema.ts";
import type { TimerId, Timers } from "../../../lib/runtime/ports.ts";
import { TENANT_CACHE_MS } from "../../outbox/owner.ts";
import type { GuardedClock } from "../../../lib/store/clock/guarded_clock.ts";
import { clockKeys } from "../../../lib/store/rows/clock.ts";

/** A heartbeat may take this long on a healthy machine with a remote store. */
const USUAL_DELAY_MS = 250;
/** The timeout grows by this multiple of any further delay, because the next delay may be several times as long. */
const DELAY_FACTOR = 8;
/** The extension shrinks by this share of the time that passes. Below 1, no heartbeat moves its deadline back. */
const EXTENSION_DECAY = 1 / 4;
const MAX_EXTENDED_TIMEOUT_MS = VISIBILITY_MS / 2;

export interface HeartbeatDeps extends CommitDeps {
  background: BackgroundRunner;
  jobs: Jobs;
  /** Absent where no other release can run on the store, as in the simulator and the bench. */
  schema?: Schema | undefined;
  /** Its state is saved with the heartbeats. */
  guardedClock?: GuardedClock | undefined;
  heartbeats: Heartbeats;
  /** False: this instance sends nothing. */
  deliveries?: boolean;
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
  /** Rows became due. */
  freed(count: number): void;
  failed(what: string, error: unknown): void;
}

export class Heartbeat {
  /** Instances that live on the store, this one included, as of the last look. */
  living = 1;
  /** Why the store did not take the last sign of life. Null: it did, or it has not answered yet. */
  fault: StoreFault | null = null;
  /** Whether the last look found a heartbeat from a clock that is minutes ahead of this one. */
  isOtherAhead = false;
  #instances: string[] = [];
  #timer: TimerId | null = null;
  #stopped = false;
  #beating: Promise<void> = Promise.resolve();
  readonly #startedAt: number;
  /** The latest time the clock ever showed, Unix ms. */
  #latest = 0;
  #lookedAt = -Infinity;
  /** The time in its last sign of life. */
  #writtenAt = -Infinity;
  /** What `life` counts. */
  #life = 0;
  /** When its present life ends, unless a heartbeat is written first. */
  #aliveUntil = -Infinity;
  /** When the current or next heartbeat is due, in monotonic ms. */
  #dueAt = Infinity;
  /** When the extension of the timeout will have shrunk to nothing, in monotonic ms. */
  #extendedUntil = -Infinity;
  /** Signs of life from a time to come, and since when they have not changed. */
  #ahead = new Map<string, { versionstamp: string; since: number }>();

  constructor(readonly d: HeartbeatDeps) {
    this.#startedAt = d.now();
  }

  /**
   * Counts how often others may have taken this instance for dead: it stood still, or was cut off from the store. What it claimed in an earlier
   * life may be theirs now. One sign of life early, for clocks differ a little.
   */
  life(): number {
    const { everyMs, deadAfterMs } = this.d.heartbeats, now = this.d.now();
    if (now > this.#aliveUntil) {
      this.#aliveUntil = now + deadAfterMs - everyMs;
      this.#life++;
    }
    return this.#life;
  }

  /** Whether this instance is the one among the living that a name hashes to. All agree on it from their next look on. */
  leads(name: string): boolean {
    const index = this.#instances.indexOf(this.d.jobs.instance);
    return index < 0 || hashOf(name) % this.#instances.length === index;
  }

  /** Writes the first row, before anything is claimed in this instance's name. Then looks for dead instances. */
  async start(): Promise<void> {
    this.#dueAt = this.d.clock();
    await this.#write();
    this.#go(() => this.recover());
  }

  /** Removes the row: what is still claimed is then free for others. A row that stays is soon too old. Never rejects. */
  async stop(): Promise<void> {
    this.#stopped = true;
    if (this.#timer !== null) this.d.timers.cancel(this.#timer);
    await this.#beating;
    const key = jobKeys.heartbeat(this.d.jobs.instance);
    await this.d.committer.commit({ checks: [], writes: [{ op: "delete", key }] })
      .catch((error) => this.d.failed("heartbeat", error));
  }

  /** The same as `recover`, unless that was done a moment ago. */
  async glance(): Promise<void> {
    if (Math.abs(this.d.now() - this.#lookedAt) > this.d.heartbeats.everyMs) await this.recover();
  }

  /** Resolves when no other instance uses a tenant that it cached before now. */
  async tenantCachesExpired(): Promise<void> {
    await this.recover(); // counts them anew
    if (this.living > 1) await new Promise<void>((resolve) => this.d.timers.after(TENANT_CACHE_MS, resolve));
  }

  /** Frees the claims of instances that show no sign of life. */
  async recover(): Promise<void> {
    const lookedAt = this.#lookedAt = this.d.now();
    const beats: KvEntry<Beat>[] = [];
    for await (const row of this.d.kv.list({ prefix: jobKeys.heartbeats() })) beats.push(row);
    this.living = Math.max(1, beats.length);
    // An outbox in the store writes a row that is dead from the start. It would lead hosts to which nobody then sends.
    const alive = beats.filter(({ value }) => lookedAt - value.at <= deadAfterOf(value));
    this.#instances = alive.map(({ key }) => key[1] as string);
    this.isOtherAhead = beats.some(({ key, value }) =>
      key[1] !== this.d.jobs.instance && value.at > this.d.now() + VISIBILITY_MS
    );
    // That instance may end before its clock is right again, and then others must correct its rows.
    if (this.isOtherAhead && this.d.guardedClock) this.d.guardedClock.rewound = true;
    // While the store was away nobody could give a sign of life. The others get until this instance's next one.
    if (this.d.now() - this.#writtenAt > 2 * this.d.heartbeats.everyMs) return;
    for (const beat of beats) {
      const instance = beat.key[1] as string;
      if (instance === this.d.jobs.instance || !this.#isDead(instance, beat, lookedAt)) continue;
      const { freed, spared } = await this.#free(beat, lookedAt);
      if (spared) { // its row stays, for the next look
        this.d.freed(freed);
        continue;
      }
      await this.d.committer.commit({
        checks: [{ key: beat.key, versionstamp: beat.versionstamp }],
        writes: [{ op: "delete", key: beat.key }],
      });
      this.living = Math.max(1, this.living - 1); // two looks may find the same one dead
      this.d.freed(freed);
    }
  }

  /** Updates the extension with the delay of the current heartbeat, and returns it in ms. */
  #measureExtension(): number {
    const now = this.d.clock(), maxMs = MAX_EXTENDED_TIMEOUT_MS - this.d.heartbeats.deadAfterMs;
    const neededMs = Math.min(maxMs, DELAY_FACTOR * (now - this.#dueAt - USUAL_DELAY_MS));
    this.#extendedUntil = Math.max(this.#extendedUntil, now + neededMs / EXTENSION_DECAY);
    return Math.round(Math.max(0, this.#extendedUntil - now) * EXTENSION_DECAY);
  }

  #isDead(instance: string, { value, versionstamp }: KvEntry<Beat>, lookedAt: number): boolean {
    const now = this.d.now(), age = now - value.at, askedMs = deadAfterOf(value);
    const extendedMs = Math.min(askedMs + this.#measureExtension(), MAX_EXTENDED_TIMEOUT_MS);
    const deadAfterMs = Math.max(askedMs, extendedMs);
    const seen = this.#ahead.get(instance);
    if (age >= -deadAfterMs) {
      this.#ahead.delete(instance);
      return Math.min(now, lookedAt) - value.at > deadAfterMs; // the row may have been renewed during a slow read
    }
    if (seen?.versionstamp === versionstamp && now >= seen.since) {
      return now - seen.since > deadAfterMs;
    }
    this.#ahead.set(instance, { versionstamp, since: now });
    return false;
  }

  /**
   * A claim is a sign of life, too. An instance that stood still may claim before it has written its row again, and it will send what
   * it claims. So a recent claim of a new life is spared. Else a second copy of an event could arrive behind the next one (Q1).
   */
  async #free(expired: KvEntry<Beat>, lookedAt: number): Promise<{ freed: number; spared: boolean }> {
    const { key, versionstamp, value: beat } = expired, instance = key[1];
    const now = this.d.now(), { at, latest = at } = beat;
    const last = Math.max(now, latest, at + deadAfterOf(beat)) + VISIBILITY_MS + 1;
    const lifeEnded = Math.max(latest, at + deadAfterOf(beat) - this.d.heartbeats.everyMs);
    const recent = Math.max(lifeEnded, lookedAt - deadAfterOf(beat));
    let freed = 0, spared = false;
    for (let shard = 0; shard < this.d.jobs.shards; shard++) {
      const [start, end] = [now, last].map((due) => within(jobKeys.jobsOfShard(shard), due));
      const claimed: KvEntry<Job>[] = [];
      for await (const row of this.d.kv.list({ start: start!, end: end! })) {
        if (row.value.by !== instance) continue;
        if (dueOf(row.key) - VISIBILITY_MS > recent) spared = true;
        else claimed.push(row);
      }
      // Only now, not while a read is awaited: a commit that fails then would be a rejection nobody holds.
      const commits = claimed.map((row) => {
        // An instance that has written a heartbeat meanwhile keeps its claims.
        const checks = [{ key: row.key, versionstamp: row.versionstamp }, { key, versionstamp }];
        const { writes } = this.d.jobs.write(row.value, now);
        return this.d.committer.commit({ checks, writes: [{ op: "delete", key: row.key }, ...writes] });
      });
      freed += (await Promise.all(commits)).filter(({ ok }) => ok).length;
    }
    return { freed, spared };
  }

  /** Does this now, and gives the next sign of life a while later. */
  #go(work: () => Promise<void>): void {
    // This is an activity and not a task, because the heartbeat must go on while the runner stops.
    const activity = this.d.background.activity("heartbeat", { detached: true });
    this.#beating = activity.track(work()).catch((error) => this.d.failed("heartbeat", error)).finally(() => {
      if (this.#stopped) return;
      this.#measureExtension();
      this.#dueAt = this.d.clock() + this.d.heartbeats.everyMs;
      this.#timer = this.d.timers.after(this.d.heartbeats.everyMs, () => this.#go(() => this.#beat()));
    });
  }

  async #beat(): Promise<void> {
    await this.#write();
    await this.recover();
  }

  #write(): Promise<void> {
    return retryOnConflict(() => this.#tryWrite());
  }

  async #tryWrite(): Promise<void | typeof CONFLICT> {
    const at = this.d.now();
    this.#latest = Math.max(this.#latest, at);
    const wentBack = this.#latest > at + this.d.heartbeats.everyMs;
    const value: Beat = {
      at,
      started_at: this.#startedAt,
      dead_after: this.d.heartbeats.deadAfterMs + this.#measureExtension(),
      ...(wentBack ? { latest: this.#latest } : {}),
      ...this.d.deliveries === false && { deliveries_off: true },
    };
    const key = jobKeys.heartbeat(this.d.jobs.instance), { schema } = this.d;
    if (schema !== undefined) {
      value.release = schema.release;
      value.store_version = schema.newestVersion;
    }
    const stuck = this.d.background.stuck().filter(({ task }) => task !== "heartbeat");
    if (stuck.length > 0) value.stuck = stuck;
    const checks = schema === undefined ? [] : [schema.check()];
    const clock = schema?.isInTransfer ? null : this.d.guardedClock?.unsaved();
    const writes = [setRow(key, value), ...clock ? [setRow(clockKeys.clock(), clock)] : []];
    const settled = await this.d.committer.commit({ checks, writes })
      .catch((error) => {
        this.fault = storeFault(error);
        throw error;
      });
    this.fault = null;
    if (settled.ok) {
      if (clock) this.d.guardedClock!.markSaved(clock);
      this.life(); // nobody may have asked since it fell silent
      this.#writtenAt = at;
      this.#aliveUntil = at + deadAfterOf(value) - this.d.heartbeats.everyMs;
    }
    if (settled.ok || schema === undefined) return;
    await schema.refresh(); // its version was raised
    return CONFLICT;
  }
}
