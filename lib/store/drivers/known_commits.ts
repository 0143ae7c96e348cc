/**
 * Makes the result of every commit known (W1), on a store behind a network.
 *
 * There an answer can be lost. Deno's client then sends the commit again. The second copy fails the checks
 * that the first one moved, and comes back as `ok: false`, as if another writer had been faster. So each
 * commit also writes a witness: a row that nobody else writes, under a check of its last version.
 *
 *   ["witness", "01K6…", 0]   17     the first slot of one process, and the number of its last write
 *
 * After `ok: true` all is clear. After anything else the witness is written once more, under the same check:
 *
 * - It is taken: the commit was not written. No copy of it that is still on its way can land any more.
 * - It is refused: the witness has moved. Its number tells whether the commit moved it.
 *
 * A slot has one commit under way, so its witness has one question to answer.
 */
import { DAY_MS, SECOND_MS } from "../../limits.ts";
import type { Timers } from "../../runtime/ports.ts";
import { pause } from "../../runtime/waits.ts";
import type { Key } from "../key.ts";
import type { Atomic, Check, Kv } from "../kv.ts";
import { storeKeys } from "../rows/store.ts";
import { StoreError } from "../faults/store_fault.ts";
import type { Answers } from "./answers.ts";

/**
 * The store removes a witness by itself so long after its last write. Nobody else may remove it: a row that is
 * gone tells nothing.
 */
const WITNESS_MS = 7 * DAY_MS;
/**
 * A slot gets another witness after so many writes. PostgreSQL goes through all earlier versions of a row that some
 * transaction might still see.
 */
export const MAX_WRITES = 500;
/** Pause before a store that refuses is asked again. */
const AGAIN_MS = SECOND_MS;

interface Slot {
  key: Key<number>;
  /** Version of its witness after the last write. Null: it was never written. */
  versionstamp: string | null;
  /** Number of the last write. */
  writes: number;
  /** When its last commit began, Unix ms. The witness was written then or later. */
  usedAt: number;
}

export interface KnownCommitsDeps {
  timers: Timers;
  now(): number;
  /** Names this process in the keys of its witnesses. No two may share it. */
  instance: string;
  answers: Answers;
  /**
   * What the store answers to a commit is true: its client never sends a commit again. Then only a commit without an
   * answer is looked for.
   */
  truthful: boolean;
}

export class KnownCommits {
  /** Slots without a commit, the one used last at the end: an idle process has few witnesses. */
  readonly #free: Slot[] = [];
  #slots = 0;
  /** See `Kv.onFailover`. */
  readonly failoverListeners: ((isLoss: boolean) => void)[] = [];

  constructor(readonly kv: Pick<Kv, "get" | "atomic">, readonly d: KnownCommitsDeps) {}

  /** An operation as the store has it, whose `commit` tells what became of it. */
  atomic(): Atomic {
    const operation = this.kv.atomic();
    const known: Atomic = {
      check: (...checks: Check[]) => (operation.check(...checks), known),
      set: (key, value, options) => (operation.set(key, value, options), known),
      delete: (key) => (operation.delete(key), known),
      peek: (key) => operation.peek?.(key),
      enqueue: (value, options) => (operation.enqueue(value, options), known),
      commit: () => this.d.answers.during("write", () => this.#commit(operation)),
    };
    return known;
  }

  /** Throws only when nothing was written. Takes as long as the store is away. */
  async #commit(operation: Atomic): ReturnType<Atomic["commit"]> {
    if (this.d.truthful && (this.#free.at(-1)?.writes ?? 0) >= MAX_WRITES) {
      await this.#retire(this.#free.pop()!);
    }
    const slot = this.#freeSlot() ?? this.#newSlot();
    slot.usedAt = this.d.now();
    const number = this.#witness(operation, slot);
    let refusal: unknown = null;
    try {
      const result = await this.d.answers.once("write", () => operation.commit());
      if (result.ok) {
        slot.versionstamp = result.versionstamp;
        this.#free.push(slot);
        return result;
      }
    } catch (error) {
      refusal = error;
    }
    if (this.d.truthful && !isUnanswered(refusal)) {
      const isKnown = refusal !== null || await this.#isAsWritten(slot);
      this.#free.push(slot);
      if (refusal !== null) throw refusal;
      if (isKnown) return { ok: false };
      this.#suspectFailover(true);
      throw new StoreError("unanswered");
    }
    const written = await this.#find(slot, number);
    this.#free.push(slot);
    if (written !== null) return { ok: true, versionstamp: written };
    this.#suspectFailover(false);
    if (refusal !== null) throw refusal;
    return { ok: false };
  }

  /** The first check of a new witness passes after a failover, too. So the used-up witness is compared one last time. */
  async #retire(slot: Slot): Promise<void> {
    if (this.#isOld(slot) || await this.#isAsWritten(slot)) return;
    this.#suspectFailover(true);
    throw new StoreError("unanswered");
  }

  #suspectFailover(isLoss: boolean): void {
    for (const listener of this.failoverListeners) listener(isLoss);
  }

  /**
   * After a fail-over the store may lack the witness's last write. Then its check failed, and perhaps no other one. From
   * now on the slot goes by what is there.
   */
  async #isAsWritten(slot: Slot): Promise<boolean> {
    const { versionstamp } = await this.d.answers.read(() => this.kv.get(slot.key));
    const isSame = versionstamp === slot.versionstamp;
    slot.versionstamp = versionstamp;
    return isSame;
  }

  /** The version under which the slot's last commit was written, or null: it was not, and never will be. */
  async #find(slot: Slot, number: number): Promise<string | null> {
    for (;; await pause(AGAIN_MS, this.d.timers)) {
      if (this.#isOld(slot)) throw new StoreError("broken");
      try {
        const again = this.kv.atomic();
        this.#witness(again, slot);
        const result = await this.d.answers.again("write", () => again.commit());
        if (result.ok) {
          slot.versionstamp = result.versionstamp;
          return null;
        }
        const { value, versionstamp } = await this.d.answers.once(
          "read",
          () => this.kv.get(slot.key),
        );
        if (versionstamp === slot.versionstamp) continue;
        slot.versionstamp = versionstamp;
        if ((value ?? 0) < number) this.#suspectFailover(true); // the witness went back
        return value === number ? versionstamp : null;
      } catch (error) {
        // Nothing is wrong with a witness: whoever calls it malformed has a fault.
        if (!(error instanceof StoreError || error instanceof TypeError)) throw error;
      }
    }
  }

  /** Adds the next write of the slot's witness. @returns its number. */
  #witness(operation: Atomic, slot: Slot): number {
    const { key, versionstamp } = slot, number = ++slot.writes;
    operation.check({ key, versionstamp }).set(key, number, { expireIn: WITNESS_MS });
    return number;
  }

  /** Those that are old or used up are dropped. In quiet days most slots wait. */
  #freeSlot(): Slot | undefined {
    let slot = this.#free.pop();
    while (slot !== undefined && (this.#isOld(slot) || slot.writes >= MAX_WRITES)) slot = this.#free.pop();
    return slot;
  }

  /** Whether the store may have removed the witness by now. */
  #isOld({ usedAt }: Slot): boolean {
    return this.d.now() - usedAt > WITNESS_MS / 2;
  }

  #newSlot(): Slot {
    return {
      key: storeKeys.witness(this.d.instance, this.#slots++),
      versionstamp: null,
      writes: 0,
      usedAt: 0,
    };
  }
}

const isUnanswered = (error: unknown): boolean => error instanceof StoreError && error.fault === "unanswered";
