/**
 * Which claims and results share one record commit. A commit takes few checks, and each delivery, endpoint and claim may need one. So
 * a batch counts the checks as it takes results, and leaves the rest to the next one.
 */
import { isGivenUpUnsent } from "../../../lib/failures/attempt_errors.ts";
import { invariant } from "../../../lib/errors.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { type Check, getAll, type Kv, LEAST_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";
import { HANDOVER_AFTER_MS } from "../../../lib/store/rows/jobs.ts";
import { fillStates, MAX_STATE_CHECKS, NO_STATE, recordChecks } from "../attempts/delivery_state.ts";
import { scheduledAttemptOfItem } from "../attempts/early_budget.ts";
import type { ScheduleOf } from "../attempts/retry_schedule.ts";
import { isFailure } from "../attempts/failure_index.ts";
import { isGone } from "../endpoints/health.ts";
import { type Delivery, isRecorded, type OpenClaim, type OpenLine, type Result } from "../model/delivery.ts";
import type { Lanes } from "../scheduling/lanes.ts";
import type { LinesRevision } from "../order/revision.ts";
import { asksToDisable, isAborted } from "../model/delivery_control.ts";

/** Far below the commit's limits, so that a record shares its commit with appends. */
export const MAX_RESULTS = 250;
const checksToTake = (checksPerCommit: number) => checksPerCommit - Math.floor(checksPerCommit / 5);
/** What one result needs at the most: its claim, its state, its line, the lines' revision, its endpoint and the endpoint's health. */
const MAX_CHECKS_OF_RESULT = 1 + MAX_STATE_CHECKS + 4;
invariant(MAX_CHECKS_OF_RESULT <= checksToTake(LEAST_CHECKS_PER_COMMIT), "J2 (any result fits a commit)");
/** So long after its event and its commit the first attempt of the hot path needs no check of its state: `replay` keeps off it. */
const UNCHECKED_MS = HANDOVER_AFTER_MS + SECOND_MS;

/** Once it has failed, the delivery is dead. */
const isLastAttempt = ({ item, target }: Delivery, scheduleOf: ScheduleOf): boolean =>
  scheduledAttemptOfItem(item) > scheduleOf(target.row).length;

/** What a batch takes of a claim. */
export interface Taken {
  claim: OpenClaim;
  results: Result[];
  /** Open attempts that get a claimed job of their own. */
  handover: Delivery[];
  /** Nothing is left of it: its job row goes. */
  close: boolean;
}

/** Deliveries of an endpoint may share a check. It has one name, and counts once. */
export const checkName = ({ key, versionstamp }: Check): string => `${key.join(" ")} ${versionstamp}`;

export class RecordBatch {
  taken: Taken[] = [];
  readonly lines = new Set<OpenLine>();
  #count = 0;
  #checked = 0;
  /** What the results have to check, by name. */
  #names = new Set<string>();
  /** A result found no room. */
  #closed = false;
  readonly #maxChecked: number;

  constructor(
    readonly now: () => number,
    readonly checksPerCommit: number,
    readonly maxLines: number,
    readonly revision: LinesRevision,
    readonly scheduleOf: ScheduleOf,
    readonly maxResults = MAX_RESULTS,
  ) {
    this.#maxChecked = checksToTake(checksPerCommit);
  }

  get full(): boolean {
    return this.#closed || this.#count >= this.maxResults || this.#checked >= this.#maxChecked;
  }

  /** Checks that are left, for endpoints that their attempts change. */
  get spare(): number {
    return this.checksPerCommit - this.#checked;
  }

  /** More checks than one commit takes, now that each delivery needs its own. */
  get overfull(): boolean {
    return this.#checked > this.#maxChecked;
  }

  get empty(): boolean {
    return this.taken.length === 0;
  }

  /** Deliveries that it records or hands over. */
  get size(): number {
    return this.taken.reduce((sum, { results, handover }) => sum + results.length + handover.length, 0);
  }

  get claims(): OpenClaim[] {
    return this.taken.map(({ claim }) => claim);
  }

  /** Endpoints whose health the batch touches. */
  get endpoints(): Set<EndpointId> {
    const endpoints = new Set<EndpointId>();
    for (const { results } of this.taken) {
      for (const { kind, delivery } of results) {
        if (kind === "succeeded" || kind === "failed") endpoints.add(delivery.target.row.id);
      }
    }
    return endpoints;
  }

  /**
   * Takes the results of a claim, as many as there is room for. With `lanes`, what is still open of it goes on in Deliver rows: claimed
   * ones for attempts under way, later ones for what waits.
   * @returns whether something is left for the next batch.
   */
  take(claim: OpenClaim, lanes: Lanes | null): boolean {
    this.#checked++; // its own row
    const results: Result[] = [], left: Result[] = [], handover: Delivery[] = [];
    for (const result of claim.results) {
      const fits = this.#count < this.maxResults && this.#fits(result.delivery, this.#checksOf(result));
      (fits ? results : left).push(result);
      // With its index entries, a failure writes twice as many rows.
      if (fits && isFailure(result.kind)) this.#count++;
    }
    claim.results = left;
    if (lanes !== null && left.length === 0) {
      for (const delivery of claim.open) {
        if (!this.#fits(delivery, [])) break;
        if (delivery.started || !lanes.remove(delivery)) handover.push(delivery);
        else if (claim.open.delete(delivery)) results.push(lanes.deferred(delivery));
      }
    }
    const close = !claim.opening && left.length === 0 && claim.open.size === handover.length;
    if (results.length > 0 || handover.length > 0 || close) {
      if (close) this.#count += claim.again.length + claim.putOff.length;
      this.taken.push({ claim, results, handover, close });
    } else this.#checked--;
    return left.length > 0 || (lanes !== null && claim.open.size > handover.length);
  }

  /** Counts a delivery in, with its line and these checks. If there is no room for it, the batch takes no further claim. */
  #fits({ line }: Delivery, checks: readonly string[]): boolean {
    const newLine = line !== undefined && !this.lines.has(line);
    if (this.#count < this.maxResults && !(newLine && this.lines.size >= this.maxLines)) {
      const more = checks.filter((name) => !this.#names.has(name));
      if (newLine && !this.revision.covers(line)) more.push(line.name);
      if (newLine && this.lines.size === 0 && this.revision.check !== null) more.push("lines");
      if (this.#checked + more.length <= this.#maxChecked) {
        for (const name of more) this.#names.add(name);
        this.#checked += more.length;
        if (newLine) this.lines.add(line);
        this.#count += line === undefined ? 1 : 2; // its places take as much again
        return true;
      }
    }
    this.#closed = true;
    return false;
  }

  /** What a result has to check: the delivery's state, the endpoint's streak, and the endpoint that it surely changes. */
  #checksOf(result: Result): string[] {
    const { delivery } = result, endpoint = delivery.target.row.id;
    // Past the handover an attempt is no longer the only one there can be (D1): a replay or another fan-out may have been first. A
    // replay goes by the event's time, so that counts where the clock went on before the commit.
    const { takenAt } = delivery.claim, since = Math.min(takenAt, delivery.event?.at ?? takenAt);
    if (this.now() - since > UNCHECKED_MS) delivery.state ??= NO_STATE;
    const checked = isRecorded(result) || result.kind === "missed";
    const names = checked ? recordChecks(delivery).map(checkName) : [];
    if (result.kind === "failed") {
      names.push(`health ${endpoint}`);
      if (isGone(result) || isAborted(result) || isLastAttempt(delivery, this.scheduleOf)) {
        names.push(`endpoint ${endpoint}`);
      }
    }
    if (result.kind === "dead" && isGivenUpUnsent(result.error) || asksToDisable(result)) {
      names.push(`endpoint ${endpoint}`);
    }
    return names;
  }

  /** Gives every result back to its claim, as if it had not been taken. @returns the claims. */
  restore(): OpenClaim[] {
    for (const { claim, results } of this.taken) claim.results.unshift(...results);
    return this.claims;
  }

  /**
   * After a failed check: reads the states again, each delivery now under a check of its own. @returns the claims that are lost. They have
   * left the batch.
   */
  async reread(kv: Kv): Promise<OpenClaim[]> {
    const rows = await getAll(kv, this.taken.map(({ claim }) => claim.key));
    const lost = this.claims.filter((claim, i) => rows[i]!.versionstamp !== claim.versionstamp);
    const kept = this.taken.filter(({ claim }) => !lost.includes(claim));
    const deliveries = kept.flatMap(({ results }) => results.map(({ delivery }) => delivery));
    const tried = deliveries.filter((delivery) => delivery.state !== null);
    const sharing = tried.filter((delivery) => delivery.state!.replays !== undefined);
    await fillStates(kv, tried);
    this.taken = kept; // only now: if the read fails, the caller must still find the lost claims in the batch
    for (const delivery of sharing) this.#checked += recordChecks(delivery).length;
    return lost;
  }
}
