/**
 * The pump polls for due jobs. It reads the job rows shard by shard, claims as many as can start, and sleeps until
 * the next one is due or it is poked. It does not know what a job does. `queue_pump.ts` does the same for
 * the endpoints' queues.
 *
 * A claim is a lease, stored as a moved due time (J3). A row that another instance claimed first is skipped.
 * `heartbeat.ts` frees the claims of dead instances, and `sweep.ts` finds every minute what both missed.
 */
import type { Activity } from "../../../../lib/runtime/background/activity.ts";
import type { BackgroundRunner } from "../../../../lib/runtime/background/runner.ts";
import { after, type KvKey, within } from "../../../../lib/store/key.ts";
import type { KvEntry } from "../../../../lib/store/kv.ts";
import { type Job, jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { dueOf, hasJobs, headOfShard } from "../../../../lib/store/jobs/jobs.ts";
import type { TimerId, Timers } from "../../../../lib/runtime/ports.ts";
import { logContextOf } from "../../model/log_context.ts";
import { groupMergeable, mergeJobs, type Move } from "../merge_jobs.ts";
import { type Begin, claim, type Look, replaceRows } from "./claims.ts";
import { QueuePump, type QueuePumpDeps } from "./queue_pump.ts";

/**
 * What the pump may do with a due row. A function: start it; the room that was promised to it is given back by a call. `pass`: its tenant has
 * no room, others may. `full`: nobody has. `later`: move it to that time.
 */
export type Admission = (() => void) | "pass" | "full" | { later: number };

export interface PumpDeps extends QueuePumpDeps {
  background: BackgroundRunner;
  timers: Timers;
  /** Instances that live on the store. */
  instances(): number;
  /** Asked for each due row, in due order. */
  admit(job: Job): Admission;
}

const PAGE = 64, SHORT_PAGE = 4;
/** Rows read at once behind those that are passed over. */
const FAR_PAGE = 500;
/** Looks at all that is behind them are this far apart at the least, and take this part of the time at the most. */
const FAR_PAUSE_MS = SECOND_MS / 4;
const FAR_PART = 1 / 10;
/** A row may become visible this much later than it is due. */
const LATE_MS = 2 * SECOND_MS;
/** What was read so lately is not read again. */
const GLANCED_MS = 5 * SECOND_MS;
/** While there are jobs, other instances may leave an endpoint's backlog to this one. It then looks this often. */
const SHARED_SLEEP_MS = 5 * SECOND_MS;
/** Pause after the store refused a claim. */
const REFUSED_MS = 1_000;

export class Pump {
  #running = false;
  #again = false;
  #stopped = true;
  #timer: TimerId | null = null;
  #timerDue = Infinity;
  #turn = 0;
  #lookedAt = -Infinity;
  /** What the next round looks at. */
  #withQueues = false;
  #withShards = false;
  readonly #queues: QueuePump;
  /** How far the shards are looked through behind rows that are passed over. */
  #far = new Map<number, Far>();
  /** Shards whose last page had several rows, none of them due. */
  readonly #nothingDue = new Set<number>();
  #done: Promise<void> = Promise.resolve();
  /** When it last knew of any row, due or not, Unix ms. */
  sawJobAt = -Infinity;
  #onJob: (() => void) | null = null;
  readonly #activity: Activity;

  constructor(readonly d: PumpDeps) {
    this.#activity = d.background.activity("pump");
    this.#queues = new QueuePump(d, this);
  }

  start(): void {
    this.#stopped = false;
    this.poke();
  }

  /** Ends claiming; resolves when no claim is under way. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.resetTimer();
    await this.#done;
  }

  /** Forgets when to wake, because the clock has stepped, and looks again. */
  resetTimer(): void {
    if (this.#timer !== null) this.d.timers.cancel(this.#timer);
    this.#timer = null;
    this.#timerDue = Infinity;
    this.poke();
  }

  /** Something may be due: look. */
  poke(): void {
    this.#withQueues = true;
    this.pokeShards();
  }

  /** A Fanout job is due. New events pay no read for the queues. */
  pokeShards(): void {
    this.#withShards = true;
    this.#wake();
  }

  #wake(): void {
    if (this.#stopped) return;
    this.#again = true;
    if (!this.#running) this.#done = this.#run();
  }

  /** Looks, unless it did so a moment ago. On an idle store it would cost a read for nothing. */
  glance(): void {
    if (Math.abs(this.d.now() - this.#lookedAt) > GLANCED_MS) this.poke();
  }

  /** Calls `work` now if a job row was seen lately, or else when the next one is. A later call replaces it. */
  whenJobsExist(work: () => void): void {
    const exist = Math.abs(this.d.now() - this.sawJobAt) <= 2 * MINUTE_MS;
    this.#onJob = exist ? null : work;
    if (exist) work();
  }

  /** A job row was read or written. */
  sawJob(): void {
    this.sawJobAt = this.d.now();
    this.#onJob?.();
    this.#onJob = null;
  }

  /** The endpoint's lane has room, so its deferred jobs may start before they are due. */
  hasRoom(endpoint: EndpointId): void {
    this.#queues.want(endpoint);
    this.poke();
  }

  /** So many rows were written to the endpoint's queues, and are due. */
  queued(endpoint: EndpointId, rows: number): void {
    this.#queues.expect(endpoint, rows);
    this.#withQueues = true;
    this.#wake();
  }

  /** A row due at `due` was written: be awake then. */
  noteDue(due: number): void {
    if (this.#stopped || due >= this.#timerDue) return;
    if (this.#timer !== null) this.d.timers.cancel(this.#timer);
    this.#timerDue = due;
    this.#timer = this.d.timers.after(Math.max(0, due - this.d.now()), () => {
      this.#timer = null;
      this.#timerDue = Infinity;
      this.poke();
    });
  }

  async #run(): Promise<void> {
    this.#running = true;
    while (this.#again && !this.#stopped) {
      this.#again = false;
      const operation = this.#activity.begin();
      try {
        await this.#round(operation.progress);
        operation.end();
      } catch (error) {
        operation.end("failed");
        this.d.failed("pump", error);
        this.noteDue(this.d.now() + 1_000); // the store answers no reads: look again soon
      }
    }
    this.#running = false;
  }

  /**
   * One page of every shard in turn, from another one each time, so that none is starved; again while some shard has more. What is
   * taken of all shards is claimed together.
   */
  async #round(progress: () => void): Promise<void> {
    const shards = this.#withShards ? this.d.jobs.shards : 0, first = this.#turn++;
    this.#withShards = false;
    // A platform that starts an instance for each sweep bills every read of an idle store.
    if (first === 0 && await this.#findsNothing()) return;
    for (;; progress()) {
      const looks: Look[] = [];
      let answered: boolean[] = [];
      const lookAtQueues = async (): Promise<void> => {
        if (!this.#withQueues || this.#stopped) return;
        this.#withQueues = false;
        this.#lookedAt = this.d.now();
        looks.push(await this.#queues.look());
      };
      try {
        // Queues and shards take turns at being first, because the first may use up a tenant's memory.
        if (first % 2 === 1) await lookAtQueues();
        for (let i = 0; i < shards && !this.#stopped; i++) looks.push(await this.#look((first + i) % shards));
        if (first % 2 === 0) await lookAtQueues();
      } finally { // also when a shard cannot be read: no claim is under way behind a round
        answered = await Promise.all(looks.flatMap((look) => look.claims));
      }
      const next = Math.min(this.d.now() + this.#longestSleepMs, ...looks.map((look) => look.next));
      if (answered.includes(false)) {
        this.#again = false; // not at once, though the room of those claims is free again: the store may be down
        return this.noteDue(Math.min(next, this.d.now() + REFUSED_MS));
      }
      if (this.#stopped || !looks.some((look) => look.more)) return this.noteDue(next);
      this.#withQueues = true;
    }
  }

  get #longestSleepMs(): number {
    const sharesWork = this.d.instances() > 1 && Math.abs(this.d.now() - this.sawJobAt) < 2 * MINUTE_MS;
    return sharesWork ? SHARED_SLEEP_MS : MINUTE_MS;
  }

  async #findsNothing(): Promise<boolean> {
    this.#withQueues = false;
    this.#lookedAt = this.d.now();
    this.noteDue(this.#lookedAt + MINUTE_MS);
    const found = await hasJobs(this.d.kv);
    this.#withQueues ||= found;
    return !found;
  }

  /** Takes what is due in a page of a shard. Where tenants without room have rows there, the rows of others are looked for behind it (F1). */
  async #look(shard: number): Promise<ShardLook> {
    const rows = await this.#head(shard);
    if (rows.length > 0) this.sawJob();
    const look: ShardLook = {
      claims: [],
      next: Infinity,
      more: rows.length === PAGE,
      full: false,
      passed: new Set(),
    };
    const passed = this.#take(rows, look);
    if (look.more && passed) await this.#lookFar(shard, rows.at(-1)!.key, look);
    else this.#far.delete(shard);
    return look;
  }

  /** Each attempt in flight has a claim that is not due. While those fill a shard's head, a short page has all that is due. */
  async #head(shard: number): Promise<KvEntry<Job>[]> {
    const { jobs, kv, now } = this.d, isNotDue = (row: KvEntry<Job>): boolean => dueOf(row.key) > now();
    if (this.#nothingDue.has(shard)) {
      const first = await jobs.head(kv, shard, SHORT_PAGE);
      if (first.length < SHORT_PAGE || first.some(isNotDue)) return first;
    }
    const rows = await jobs.head(kv, shard, PAGE);
    if (rows.length > SHORT_PAGE && rows.every(isNotDue)) this.#nothingDue.add(shard);
    else this.#nothingDue.delete(shard);
    return rows;
  }

  /**
   * Goes on behind the head, page by page in each round. At the end of what is due it stays there, where new rows come. It begins anew
   * after a while, for who had no room may have some now.
   */
  async #lookFar(shard: number, head: KvKey, look: ShardLook): Promise<void> {
    const now = this.d.now();
    let far = this.#far.get(shard);
    if (far === undefined || now >= far.again || now < far.began) {
      this.#far.set(shard, far = { from: after(head), began: now, again: Infinity });
    }
    const rows = await headOfShard(this.d.kv, shard, FAR_PAGE, far.from);
    look.more = rows.length === FAR_PAGE;
    this.#take(rows, look);
    if (look.full) this.#far.delete(shard);
    else if (look.more) far.from = after(rows.at(-1)!.key);
    else {
      if (dueOf(far.from) < now - LATE_MS) far.from = within(jobKeys.jobsOfShard(shard), now - LATE_MS);
      far.again = Math.min(far.again, now + FAR_PAUSE_MS + (now - far.began) / FAR_PART);
      look.next = Math.min(look.next, far.again);
    }
  }

  /** @returns whether rows were passed over. */
  #take(rows: readonly KvEntry<Job>[], look: ShardLook): boolean {
    const moves: Move[] = [], begin: Begin[] = [];
    let passed = false;
    for (const row of rows) {
      const due = dueOf(row.key);
      const admission = due > this.d.now() ? null : this.#admit(row.value, look);
      if (admission === null) look.next = Math.min(look.next, due);
      if (admission === null || admission === "full") { // whoever frees room pokes
        look.more = false;
        look.full = admission !== null;
        break;
      }
      if (admission === "pass") passed = true;
      else if (typeof admission === "function") begin.push({ row, release: admission });
      else moves.push({ row, due: admission.later });
    }
    look.claims.push(...this.#claimAll(begin));
    for (const group of groupMergeable(moves, this.d.checksPerCommit)) {
      look.claims.push(this.#postpone(group));
    }
    return passed;
  }

  /** A tenant's events do not overtake those that were passed over: at an ordered endpoint each would have to wait in the store. */
  #admit(job: Job, { passed }: ShardLook): Admission {
    if (job.kind !== "fanout" || job.whose === undefined) return this.d.admit(job);
    const admission = passed.has(job.whose) ? "pass" : this.d.admit(job);
    if (admission === "pass") passed.add(job.whose);
    return admission;
  }

  /** Neighbours go on as one. In a shard among others the events of two rows do not lie side by side, and would be found one by one. */
  #claimAll(rows: readonly Begin[]): Promise<boolean>[] {
    const groups = this.d.jobs.shards === 1
      ? groupMergeable(rows, this.d.checksPerCommit)
      : rows.map((row) => [row]);
    return groups.map((group) => this.#claim(group));
  }

  /** Rows that go on as one. False: the store did not answer. */
  async #claim(rows: readonly Begin[]): Promise<boolean> {
    const outcome = await claim(rows, this.d);
    if (outcome === "conflict" && rows.length > 1) this.poke(); // somebody else took one of them, and maybe not the others
    return outcome !== "unknown";
  }

  /** Rows that go on as one, due with the last of them. */
  async #postpone(moves: Move[]): Promise<boolean> {
    const due = Math.max(...moves.map((move) => move.due));
    const job = mergeJobs(moves);
    if (job.kind === "deliver") job.early = true;
    const later = this.d.jobs.write(job, due);
    try {
      const settled = await replaceRows(this.d.committer, moves, later.writes);
      if (settled.ok) {
        this.noteDue(due);
        if (job.kind === "deliver") this.d.stored(job.endpoint);
      } else later.undo();
      return true;
    } catch (error) {
      this.d.failed("claim", error, logContextOf(job));
      later.undo();
      return false;
    }
  }
}

/** What a page of a shard came to. */
interface ShardLook extends Look {
  /** Nothing more is taken now. */
  full: boolean;
  /** Whose Fanout rows were passed over. */
  passed: Set<string>;
}

/** How far a shard was looked through. */
interface Far {
  /** Where the next page begins. */
  from: KvKey;
  /** When the look through it began, and when it begins anew, Unix ms. */
  began: number;
  again: number;
}
