/**
 * Recognises a receiver that refuses a request whenever all its workers are busy (F3). A rate would fit it badly, because its
 * capacity changes with each response time. Pure.
 *
 *   unknown ── three refusals, each beside the same number of open requests ──▶ known ── one more, accepted twice ──▶ unknown
 */
import type { Permit } from "./rounds.ts";

type Start = Pick<Permit, "inFlight" | "sequence">;

/** A rate limit may refuse beside the same number twice by chance, but seldom once more. */
const CONFIRMING_REFUSALS = 3;
/** People are told of the limit after so many, because random refusals also meet a few trials in a row. */
const CERTAIN_REFUSALS = 10;
/** One more request is tried after so many successes, so these trials cost few refusals. */
const TRIAL_EVERY = 20;

export class WorkerCount {
  /** The open requests beside the latest refusal, and how many refusals in a row had that many, with successes between them. */
  #busy = 0;
  #refusals = 0;
  #successes = 0;
  /** The first of those refusals, and whether a later request has succeeded. Until then, no result can contradict them. */
  #first = { sequence: 0, isTested: false };
  #wasOffByOne = false;
  /** Since the latest refusal, a request was accepted beside as many others. */
  #tookOneMore = false;

  get isKnown(): boolean {
    return this.#refusals >= CONFIRMING_REFUSALS;
  }

  get isCertain(): boolean {
    return this.#refusals >= CERTAIN_REFUSALS;
  }

  /** How many requests may be open. */
  get limit(): number {
    return this.isKnown ? this.#busy + Number(this.#successes >= TRIAL_EVERY) : Infinity;
  }

  succeeded({ inFlight, sequence }: Start): void {
    this.#first.isTested ||= sequence > this.#first.sequence;
    this.#successes++;
    if (inFlight <= this.#busy) return;
    // A worker may have finished while the request was on its way. Only a repeat shows that there is one more.
    if (!this.isKnown || this.#tookOneMore) this.#refusals = 0;
    this.#tookOneMore = true;
  }

  /** @returns whether a lack of workers explains the refusal */
  refused({ inFlight, sequence }: Start): boolean {
    const busy = inFlight - 1;
    // Two requests that start together may arrive in either order. Only a repeat shows that a worker is gone.
    this.#wasOffByOne = this.#refusals > 0 && busy === this.#busy - 1 && !this.#wasOffByOne;
    if (!this.#wasOffByOne) this.#count(busy, sequence);
    this.#successes = 0;
    this.#tookOneMore = false;
    return this.isKnown;
  }

  /** The same number after a success shows that another request has got that worker. A closed window would refuse beside ever fewer. */
  #count(busy: number, sequence: number): void {
    if (busy !== this.#busy || this.#refusals === 0) {
      this.#refusals = Number(busy > 0);
      this.#first = { sequence, isTested: false };
    } else if (this.#successes > 0 && this.#first.isTested) this.#refusals++;
    this.#busy = busy;
  }
}
