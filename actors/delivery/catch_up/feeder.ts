/**
 * Feeds one endpoint's waiting retries to the pipeline, a window of them at a time. The window grows with each success
 * (slow start). The lane then keeps concurrency, rate, order and fairness as for any delivery. All other retries stay
 * in their rows, so a catch-up that stops has little to put back.
 *
 * Nothing here is durable. After a crash, or on a second instance, another feeder finds the rows that are left.
 */
import type { EndpointId } from "../../../lib/ids.ts";
import { VISIBILITY_MS } from "../../../lib/limits.ts";
import { deliverWrites } from "../../../lib/store/jobs/jobs.ts";
import type { Key } from "../../../lib/store/key.ts";
import { type Check, getAll, setRow, type Write } from "../../../lib/store/kv.ts";
import type { CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import { type DeliverItem, type Job, MAX_ITEMS_PER_JOB } from "../../../lib/store/rows/jobs.ts";
import { readStates } from "../attempts/delivery_state.ts";
import { withForward } from "../attempts/early_retries.ts";
import type { WaitingDeps } from "../scheduling/make_due.ts";
import { coveredItems } from "./job_scanner.ts";

export interface FeederDeps extends WaitingDeps {
  /** Monotonic ms. */
  clock(): number;
}

/** The first window is less than the failures that stop a catch-up: one bad batch of events does not stop it. */
const FIRST_WINDOW = 4, MAX_WINDOW = 256;
/** With a `max_per_second` the window holds what is sent in so many seconds. */
const WINDOW_SECONDS = 4;

export class Feeder {
  /** Rows that a scan has found. The last one is next, or after a `turn` the first. */
  queue: Key<Job>[] = [];
  /** Brought forward, and not attempted yet. */
  #open: DeliverItem[] = [];
  #window = FIRST_WINDOW;
  #movedAt = 0;
  #isTurned = false;
  #turnedFor: number | null = null;

  constructor(readonly endpoint: EndpointId, readonly d: FeederDeps) {}

  get isIdle(): boolean {
    return this.#open.length === 0;
  }

  /** Finds out which open deliveries were attempted. @returns whether any was. */
  async collect(): Promise<boolean> {
    const before = this.#open.length;
    if (before === 0) return false;
    const states = await readStates(this.d.kv, this.endpoint, this.#open.map(({ event }) => event));
    this.#open = this.#open.filter((item, i) => {
      const state = states[i]!.row;
      if (state?.succeeded) this.#window = Math.min(MAX_WINDOW, this.#window + 1);
      return state !== null && state.attempt < item.attempt && state.first <= item.first &&
        !(state.succeeded && !item.replay);
    });
    if (this.#open.length < before) this.#movedAt = this.d.clock();
    // They wait for something else, such as the endpoint's code. Their rows answer for them (J1).
    else if (this.d.clock() - this.#movedAt > VISIBILITY_MS) this.#open = [];
    return this.#open.length < before;
  }

  /**
   * How many it may bring forward now. None until half of the window is free: larger steps cost fewer commits.
   * @param maxOpen with those that are open
   */
  room(perSecond: number | null | undefined, maxOpen: number): number {
    const window = Math.min(this.#window, Math.ceil((perSecond ?? Infinity) * WINDOW_SECONDS));
    return this.#open.length > window / 2 ? 0 : Math.min(window, maxOpen) - this.#open.length;
  }

  /** Goes on at the other end of the queue, once for each streak of failures: bad events are often neighbours. */
  turn(streakSince: number | null): void {
    if (streakSince !== this.#turnedFor) this.#isTurned = !this.#isTurned;
    this.#turnedFor = streakSince;
  }

  /** Brings up to `room` deliveries forward, in one commit. Rows that have changed meanwhile are left to the next scan. */
  async feed(row: CatchUpRow, run: Check, room: number): Promise<void> {
    const most = Math.min(room, MAX_ITEMS_PER_JOB), maxRows = Math.floor(this.d.checksPerCommit / 2);
    const rows = Math.min(most, maxRows), isTurned = this.#isTurned;
    const keys = isTurned ? this.queue.splice(0, rows) : this.queue.splice(-rows).reverse();
    const checks = [run], writes: Write[] = [], items: DeliverItem[] = [], left: Key<Job>[] = [];
    for (const [i, { value: job, versionstamp }] of (await getAll(this.d.kv, keys)).entries()) {
      if (job?.kind !== "deliver") continue;
      const key = keys[i]!, covered = coveredItems(row, key, job, this.d.now());
      const taken = (isTurned ? covered.toReversed() : covered).slice(0, most - items.length);
      if (taken.length < covered.length) left.push(key);
      if (taken.length === 0) continue;
      items.push(...taken.map(({ item, backoff }) => withForward(row, item, backoff)));
      const rest = job.items.filter((item) => !taken.some((one) => one.item === item));
      checks.push({ key, versionstamp });
      writes.push(rest.length === 0 ? { op: "delete", key } : setRow(key, { ...job, items: rest }));
    }
    if (isTurned) this.queue.unshift(...left);
    else this.queue.push(...left.reverse());
    if (items.length === 0) return;
    writes.push(...deliverWrites(this.d.jobs, { endpoint: this.endpoint, items }, this.d.now()));
    if (!(await this.d.committer.commit({ checks, writes })).ok) return;
    this.#open.push(...items);
    this.#movedAt = this.d.clock();
    this.d.poke();
  }
}
