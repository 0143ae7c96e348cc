/**
 * The committer: every write of the system goes through it.
 *
 * In come units, each a change that is written whole or not at all. Those that wait are merged into one
 * `kv.atomic()`, and each gets its own answer. A commit on a file is one fsync and they run one at a time, so
 * throughput is units per commit.
 *
 * - A commit starts at once when a slot is free, else when one ends. Meanwhile the next one is built.
 * - After a failed check the units whose checks fail get their answer, and the others are committed without them. So
 *   one conflict never fails its neighbours.
 * - A commit that meets a row which somebody keeps, in a database, is split in halves.
 * - Another commit that threw is never repeated, for nobody knows whether it was written. Its units reject
 *   (J2, D4).
 * - While units wait, tenants take turns (waiting.ts). Units keep the order they came in wherever it makes a
 *   difference (commit_batch.ts).
 */
import {
  addRoom,
  Batch,
  CommitTooLargeError,
  type Entry,
  NO_ROOM,
  type Room,
  tooLarge,
} from "./commit_batch.ts";
import { invariant } from "../../errors.ts";
import type { KvKey } from "../key.ts";
import { type Check, type Kv, LEAST_CHECKS_PER_COMMIT, type Peeked, type Write } from "../kv.ts";
import { measure } from "./measure.ts";
import { storeFault } from "../faults/store_fault.ts";
import { type Answer, Waiting } from "./waiting.ts";

export { CommitTooLargeError } from "./commit_batch.ts";

/** A change that is written whole or not at all. Its values must not be changed until it has its answer. */
export interface Unit {
  checks: Check[];
  writes: Write[];
  /** Who caused it, where that is a tenant (F1). */
  tenant?: string | undefined;
  /**
   * For `combine`, which gets what all units of the commit carry. Here it is events: together they want one
   * Fanout job.
   */
  carry?: readonly unknown[];
}

/**
 * `ok: false`: a check failed and nothing of the unit was written. When the store fails, the promise rejects
 * and the result is unknown.
 */
export type Settled = { ok: true; versionstamp: string } | { ok: false };

export interface Committer {
  /** Rejects with `CommitTooLargeError` if no commit can hold the unit. Nothing is written then. */
  commit(unit: Unit): Promise<Settled>;
  /** Resolves when nothing is waiting or in flight. */
  idle(): Promise<void>;
}

/** What `combine` adds to a commit. */
export interface Combined {
  /** Rows of its own: keys that no unit writes or checks. */
  writes: Write[];
  /** See `Atomic.peek`. */
  peek?: KvKey | undefined;
  /**
   * Called once, before the units get their answers: with the versionstamp when the commit was written, with
   * null when it was not or when nobody knows. After a split `combine` is called anew for each part. Must not
   * throw.
   */
  settled?(versionstamp: string | null, peeked?: Peeked): void;
}

/** What work needs that reads the store and commits to it. */
export interface CommitDeps {
  kv: Kv;
  committer: Committer;
  /** Unix ms. */
  now(): number;
}

export interface CommitterOptions {
  /** Commits under way at once. 1 on a file, where they run one at a time anyway; more where each takes long. */
  maxInFlight: number;
  /** Checks that a commit may hold on this store. Without it there are as few as on any. */
  maxChecks?: number;
  /** Called when a commit starts, with what its units carry, in order. Not called when they carry nothing. */
  combine?: (carried: unknown[]) => Combined;
  /** What `combine` may add for one carried item, at most. So much stays free in a commit that holds it. */
  roomOf?: (item: unknown) => Room;
  /** Is told of each commit that threw. Must not throw. */
  commitFailed?: ((error: unknown) => void) | undefined;
}

/**
 * A freed slot waits so many turns of the microtask queue. A caller needs them from its result to its next
 * unit.
 */
const GATHER_HOPS = 40;
/** While more may come, fewer units are not worth a commit of their own. */
const MIN_GATHERED = 16;

export function makeCommitter(kv: Kv, options: CommitterOptions): Committer {
  const { maxInFlight, maxChecks = LEAST_CHECKS_PER_COMMIT, combine, roomOf } = options;
  invariant(maxChecks >= LEAST_CHECKS_PER_COMMIT, "O1 (every unit fits a commit)");
  const inFlight = new Set<Batch>();
  const idlers: (() => void)[] = [];
  let forming = new Batch(kv, maxChecks, combine !== undefined);
  const waiting = new Waiting();
  let startPlanned = false;
  /**
   * The commit that ended last. Its slot waits for the units that follow from its results, until there are
   * `enough`.
   */
  let gathering: Batch | null = null;
  let enough = 0;

  function roomFor({ carry }: Unit): Readonly<Room> {
    if (roomOf === undefined || carry === undefined) return NO_ROOM;
    const room = { ...NO_ROOM };
    for (const item of carry) addRoom(room, roomOf(item));
    return room;
  }

  function take(entry: Entry): void {
    if (!waiting.isEmpty || ask(entry) !== "in") waiting.add(entry);
    if (gathering !== null && forming.entries.length >= enough) return free(gathering);
    if (inFlight.size < maxInFlight && !startPlanned) {
      startPlanned = true;
      queueMicrotask(start);
    }
  }

  /** Puts the entry in the batch being built, if it may be there. If it cannot be serialised, it rejects. */
  function ask(entry: Entry): Answer {
    if (!forming.hasRoomFor(entry)) return "full";
    if (mustWait(entry)) return "later";
    try {
      forming.add(entry);
    } catch (error) {
      entry.reject(error);
    }
    return "in";
  }

  function mustWait(entry: Entry): boolean {
    if (forming.clashesWith(entry)) return true;
    // With one slot the batch being built starts after the one in flight has ended.
    if (maxInFlight > 1) { for (const batch of inFlight) if (batch.racesWith(entry)) return true; }
    return false;
  }

  /** Starts as many commits as there are slots, then builds the next one while they are under way. */
  function start(): void {
    startPlanned = false;
    waiting.offer(ask);
    while (inFlight.size < maxInFlight && forming.entries.length > 0) {
      const batch = forming;
      forming = new Batch(kv, maxChecks, combine !== undefined);
      inFlight.add(batch);
      void run(batch).then(async () => {
        for (let hop = 0; hop < GATHER_HOPS && inFlight.has(batch); hop++) await undefined;
        // Callers who reserve their rows first come back a read later. A commit that is half full does not wait.
        const reserving = inFlight.has(batch) && forming.entries.length < maxChecks / 2 && kv.reserving?.();
        if (reserving) {
          await reserving;
          for (let hop = 0; hop < GATHER_HOPS && inFlight.has(batch); hop++) await undefined;
        }
        free(batch);
      });
      waiting.offer(ask);
    }
    if (inFlight.size === 0 && waiting.isEmpty) { for (const wake of idlers.splice(0)) wake(); }
  }

  /**
   * Keeps the slot of a commit that ended free for a moment. Callers who got their results often come back
   * with the next change, and so share the next commit instead of missing it. When all units carried
   * something, half of them are enough: the rest is built while that commit is under way.
   */
  function gather(ended: Batch): void {
    const { entries } = ended;
    gathering = ended;
    enough = entries.every(carries) ? Math.max(MIN_GATHERED, entries.length >> 1) : Infinity;
    if (forming.entries.length >= enough) free(ended);
  }

  /** Gives a commit's slot to the next. */
  function free(ended: Batch): void {
    if (gathering === ended) gathering = null;
    if (inFlight.delete(ended)) start();
  }

  /** Commits the batch, in parts if it must, and settles every entry. Never rejects. */
  async function run(batch: Batch): Promise<void> {
    let combined: Combined | undefined;
    let versionstamp: string | null = null, peeked: Peeked;
    try {
      if (combine && batch.carried.length > 0) {
        combined = combine(batch.carried);
        batch.addCombined(combined.writes);
      }
      const result = await batch.commit(combined?.peek);
      if (result.ok) ({ versionstamp, peeked } = result);
    } catch (error) {
      combined?.settled?.(null);
      // Refused before anything was written, for its size or for one of its rows. The parts may pass.
      if (refused(error) && batch.entries.length > 1) return split(batch);
      options.commitFailed?.(error);
      for (const entry of batch.entries) entry.reject(error);
      return;
    }
    combined?.settled?.(versionstamp, peeked);
    if (versionstamp !== null) {
      if (inFlight.has(batch)) gather(batch); // a part of a split commit has no slot
      for (const entry of batch.entries) entry.resolve({ ok: true, versionstamp });
    } else if (batch.entries.length === 1) batch.entries[0]!.resolve({ ok: false });
    else await sift(batch);
  }

  /** Some of its units met a change of somebody else. */
  async function sift(batch: Batch): Promise<void> {
    const { entries } = batch;
    const hold = await Promise.all(entries.map(({ unit }) => holds(unit.checks))).catch(() => null);
    if (!hold?.includes(false)) return split(batch); // the store does not say
    for (const [i, entry] of entries.entries()) if (!hold[i]) entry.resolve({ ok: false });
    const others = entries.filter((_, i) => hold[i]);
    if (others.length > 0) await runPart(others);
  }

  async function holds(checks: readonly Check[]): Promise<boolean> {
    const found = await Promise.all(checks.map(({ key }) => kv.get(key)));
    return found.every(({ versionstamp }, i) => versionstamp === checks[i]!.versionstamp);
  }

  async function split({ entries }: Batch): Promise<void> {
    const middle = entries.length >> 1;
    await runPart(entries.slice(0, middle));
    await runPart(entries.slice(middle));
  }

  async function runPart(entries: readonly Entry[]): Promise<void> {
    const part = new Batch(kv, maxChecks, false);
    for (const entry of entries) {
      try {
        part.add(entry);
      } catch (error) {
        entry.reject(error);
      }
    }
    await run(part);
  }

  return {
    commit: (unit) =>
      new Promise((resolve, reject) => {
        const size = measure(unit.checks, unit.writes);
        const what = tooLarge(size, maxChecks);
        if (what) throw new CommitTooLargeError(what);
        take({ unit, size, room: roomFor(unit), resolve, reject });
      }),
    idle: () =>
      new Promise((resolve) => {
        idlers.push(resolve);
        if (!startPlanned) {
          startPlanned = true;
          queueMicrotask(start);
        }
      }),
  };
}

const carries = ({ unit }: Entry): boolean => unit.carry !== undefined && unit.carry.length > 0;

/**
 * Whether the store refused the operation before it wrote, and not for a reason that all operations share. Deno KV
 * says so with a `TypeError`, but with one for its own faults, too.
 */
const refused = (error: unknown): boolean =>
  error instanceof CommitTooLargeError || storeFault(error) === "held" ||
  (error instanceof TypeError && storeFault(error) === null);
