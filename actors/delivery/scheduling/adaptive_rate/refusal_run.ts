/**
 * Weighs the refusals since the last accepted request, to tell a busy receiver from bad events and from chance (F2). Pure.
 *
 * A refusal counts for more the less usual it is. Where half of all requests are refused at any pace, it takes five in a row
 * to show that the receiver is busy. Where none is, one is enough.
 */

/** An event's first, second, third or any later attempt. Each has its own usual share, because an event that has failed says little. */
export const KINDS = ["first", "second", "third", "later"] as const;
export type AttemptKind = typeof KINDS[number];

/** So many first attempts in a row show a busy receiver, until the usual share is known. */
export const BUSY_RUN = 5;
/**
 * A run shows a busy receiver if chance explains it less often than this. A wrong verdict costs one short pause, but those add
 * up at a receiver that is known to refuse at random.
 */
const CHANCE = { usually: 1 / 20, atRandomRefusals: 1 / 5_000 };
/** So many refusals that no limit explains, and this share of them, show that a receiver refuses at random. */
const RANDOM_REFUSALS = 2, RANDOM_SHARE = 0.15;
/** Below this share, two refusals in a row are already unlikely. */
const FEW_SHARE = 0.1;
/** Above this share, runs of refusals are the rule. It takes so many measurements, because a limit may spoil the first few. */
const MOST_SHARE = 0.6, MOST_MEASURED = 8;
/**
 * A limit that is far exceeded still accepts a request now and then, so its runs stay short. An accepted request makes up for twice
 * the usual refusals, and at least for two. A receiver also counts as busy once so many accepted requests are missing.
 */
const FLOOD_EXCESS = 8;
/** The usual shares before any measurement. They make a run of five first attempts, of eleven second ones, or of nineteen later ones. */
const ASSUMED_SHARES: Readonly<Record<AttemptKind, number>> = {
  first: 0.5,
  second: 0.75,
  third: 0.85,
  later: 0.85,
};
/** The assumption weighs as much as the first number of requests, and the average covers about the second. */
const ASSUMED_REQUESTS = 2, AVERAGED_REQUESTS = 16;
/** A receiver that refuses everything must still be recognised, after 60 requests at the most. */
export const MAX_SHARE = 0.95;
/**
 * Some receivers refuse every event at first, and a limit treats all attempts alike. So once a later kind has ended so many
 * runs of one kind at its first try, its refusals say nothing. A limit does that by chance too, so it takes more runs after a
 * success of that kind or of an earlier one.
 */
const OVERTAKEN_RUNS = 3, RUNS_AFTER_SUCCESS = 5;

export class RefusalRun {
  length = 0;
  #firstAttempts = 0;
  /** How likely the run is at a receiver that is not busy. */
  #chance = 1;
  #shares: Record<AttemptKind, number> = { ...ASSUMED_SHARES };
  #measured: Record<AttemptKind, number> = { first: 0, second: 0, third: 0, later: 0 };
  /** How many accepted requests are missing to make up for the recent refusals. */
  #excess = 0;
  /** The refusals that no limit explains. */
  #unexplained = 0;
  /** The kinds in the current run, and how many runs of each a later attempt has ended since its last success. */
  readonly #kinds = new Set<AttemptKind>();
  readonly #overtaken: Record<AttemptKind, number>;

  /** @param hasAccepted the receiver has lately accepted a request. Otherwise one run fewer shows that a kind is always refused. */
  constructor(hasAccepted: boolean) {
    const runs = hasAccepted ? 0 : 1;
    this.#overtaken = { first: runs, second: runs, third: runs, later: 0 };
  }

  get showsBusy(): boolean {
    if (this.#excess >= FLOOD_EXCESS) return true;
    return this.#chance < CHANCE[this.refusesAtRandom ? "atRandomRefusals" : "usually"];
  }

  get refusesAtRandom(): boolean {
    return this.#unexplained >= RANDOM_REFUSALS && this.#shares.first >= RANDOM_SHARE;
  }

  /** Whether the receiver refuses most requests at any pace, so that a run which ends without a pause says nothing. */
  get refusesMost(): boolean {
    return this.#measured.first >= MOST_MEASURED && this.#shares.first > MOST_SHARE;
  }

  /** Whether pauses by chance are so rare that the ones that come may be called a limit's. */
  get refusesFew(): boolean {
    return this.usualShare("first") < FEW_SHARE;
  }

  /** The share of such requests that is refused at any pace. */
  usualShare(kind: AttemptKind): number {
    return this.isAlwaysRefused(kind) ? 1 : Math.min(MAX_SHARE, this.#shares[kind]);
  }

  isAlwaysRefused(kind: AttemptKind): boolean {
    return this.#overtaken[kind] >= OVERTAKEN_RUNS;
  }

  /** @param weight it counts as so many refusals */
  add(kind: AttemptKind, weight: number = 1): void {
    this.length++;
    this.#firstAttempts += Number(kind === "first");
    const share = this.#measured.first === 0 && !this.isAlwaysRefused(kind) ? 0 : this.usualShare(kind);
    this.#excess += Math.min(1, (1 - share) / share) / 2;
    this.#kinds.add(kind);
    this.#chance *= this.usualShare(kind) ** weight;
  }

  /** An attempt of this kind has got a success as its response. */
  succeeded(kind: AttemptKind): void {
    for (const cleared of KINDS.slice(KINDS.indexOf(kind))) {
      this.#overtaken[cleared] = OVERTAKEN_RUNS - RUNS_AFTER_SUCCESS;
    }
  }

  /**
   * @param by the kind of the accepted request
   * @returns whether another kind has now turned out to be always refused
   */
  end(by: AttemptKind): boolean {
    const overtaken = this.#kinds.has(by)
      ? []
      : [...this.#kinds].filter((kind) => KINDS.indexOf(kind) < KINDS.indexOf(by));
    for (const kind of overtaken) this.#overtaken[kind]++;
    this.#kinds.clear();
    this.#excess = Math.max(0, this.#excess - 1);
    this.length = this.#firstAttempts = 0;
    this.#chance = 1;
    return overtaken.some((kind) => this.#overtaken[kind] === OVERTAKEN_RUNS);
  }

  /** The run has turned out to be one of bad events, so its first attempts show what share of the new events is bad. */
  wasOfBadEvents(): void {
    for (let i = Math.min(AVERAGED_REQUESTS, this.#firstAttempts); i > 0; i--) this.measure("first", true);
    this.measure("first", false);
  }

  /** A pause has answered the refusals so far. */
  paused(): void {
    this.#excess = 0;
  }

  /** A run has ended although nothing had slowed down. */
  endedByItself(): void {
    this.#unexplained++;
  }

  /** A limit treats all attempts alike, and may have caused the refusals that were measured so far. */
  assumeLimit(): void {
    const { first } = ASSUMED_SHARES;
    this.#shares = { first, second: first, third: first, later: first };
    this.#measured = { first: 0, second: 0, third: 0, later: 0 };
    this.#unexplained = this.#excess = 0;
  }

  /** Takes the result of a request that came so slowly that no limit can have refused it. */
  measure(kind: AttemptKind, isRefused: boolean): void {
    const requests = Math.min(AVERAGED_REQUESTS, ASSUMED_REQUESTS + ++this.#measured[kind]);
    this.#unexplained += Number(isRefused);
    this.#shares[kind] += (Number(isRefused) - this.#shares[kind]) / requests;
  }
}
