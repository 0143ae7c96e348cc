/**
 * Whether this process runs on the live store (H1), and from where owners number their events (O2). The schema row has
 * both, with the environment and the database in which the store last ran.
 *
 * - settled: the row has been compared with the surroundings, and any hold or jump is committed.
 * - in doubt: the store's server has changed, or has lost a commit of this process. Numbered events and requests wait
 *   until the row is compared again.
 */
import { isDeepStrictEqual } from "node:util";
import { CONFLICT, retryOnConflict } from "../commit/change.ts";
import type { Check, Kv, KvEntryMaybe, Server } from "../kv.ts";
import { type SchemaRow, type StoredHold, storeKeys } from "../rows/store.ts";
import { FORMAT_11 } from "../versions/formats.ts";
import { liveHeartbeats } from "../versions/live_instances.ts";
import { raisedTo } from "../versions/schema.ts";
import type { Hold } from "./hold.ts";
import { lastActivityOf, lastHeartbeatOf } from "./last_activity.ts";
import { holdOf, judgeDatabase, type Verdict } from "./recognise.ts";
import { floorOf, withRaisedFloor } from "./sequence_floor.ts";

export interface LiveStateDeps {
  kv: Kv;
  /** Unix ms. */
  now(): number;
  /** From `environmentOf`. */
  environment: string;
  /** Called when this process has raised the floor after a failover. */
  jumped?(): void;
}

export interface Numbering {
  /** A postponed floor begins to count without a change of the row. */
  floor(): number;
  /** For each commit that gives out a number. It fails after a failover. Null: the store has none. */
  check: Check | null;
}

export class LiveState {
  /** Null: the store is the live one. */
  hold: Hold | null = null;
  /** When the store became a staging copy, Unix ms. */
  stagingSince: number | undefined;
  /** Null: in doubt, or not read yet. */
  numbering: Numbering | null = null;
  readonly #changed = Promise.withResolvers<void>();
  #floor = 0;
  /** The server at the last comparison. Null: there has been none. */
  #compared: Server | undefined | null = null;
  /** The losses of commits that are proven, and how many of them a jump has covered. */
  #losses = 0;
  #coveredLosses = 0;
  #reading: Promise<Numbering> | null = null;

  constructor(readonly d: LiveStateDeps) {
    d.kv.onFailover?.((isLoss) => {
      if (isLoss) this.#losses++;
      if (!this.#isCurrent) this.numbering = null;
    });
  }

  /** Resolves when a hold has begun or ended since the first comparison. */
  get changed(): Promise<void> {
    return this.#changed.promise;
  }

  /** Waits while the state is in doubt. */
  async isLive(): Promise<boolean> {
    if (this.numbering === null) await this.refresh();
    return this.hold === null;
  }

  /** Concurrent callers share one comparison. @param known the schema row, if the caller has just read it */
  refresh(known?: KvEntryMaybe<SchemaRow>): Promise<Numbering> {
    return this.#reading ??= retryOnConflict(() => {
      const entry = known;
      known = undefined;
      return this.#compare(entry);
    }).finally(() => this.#reading = null);
  }

  /** For a caller that knows of a change, which a comparison that is under way may have missed. */
  async reread(): Promise<void> {
    await this.#reading;
    await this.refresh();
  }

  get #isCurrent(): boolean {
    return this.#losses === this.#coveredLosses && this.#compared === this.d.kv.server?.();
  }

  async #compare(known: KvEntryMaybe<SchemaRow> | undefined): Promise<Numbering | typeof CONFLICT> {
    const { kv, now, environment } = this.d, key = storeKeys.schema();
    const losses = this.#losses, server = kv.server?.();
    const { value: row, versionstamp } = known ?? await kv.get(key), check = { key, versionstamp };
    // A transfer stops this process's pipeline, and the next one compares again.
    if (row !== null && row.transfer === undefined) {
      const verdict = await this.#judge(row, server, losses),
        next = await this.#recorded(row, server, verdict);
      if (!isDeepStrictEqual(next, row)) {
        if (!(await kv.atomic().check(check).set(key, next).commit()).ok) return CONFLICT;
        this.#coveredLosses = losses;
        if (verdict === "failover") this.d.jumped?.();
        return CONFLICT;
      }
      const hold = holdOf(row, environment), isNews = (hold === null) !== (this.hold === null);
      if (isNews && this.#compared !== null) this.#changed.resolve();
      this.#floor = Math.max(this.#floor, floorOf(row, now(), hold !== null && isNews));
      this.hold = hold;
      this.stagingSince = row.staging_since;
    }
    this.#compared = server;
    this.#coveredLosses = losses;
    if (!this.#isCurrent) return CONFLICT;
    const floor = (): number =>
      row?.postponed_floor ? Math.max(this.#floor, floorOf(row, now(), false)) : this.#floor;
    return this.numbering = { floor, check: kv.onFailover ? check : null };
  }

  async #judge({ database }: SchemaRow, server: Server | undefined, losses: number): Promise<Verdict> {
    const hasMoved = database && server && !isDeepStrictEqual(database, server.identity);
    const verdict = hasMoved
      ? judgeDatabase(database, {
        server,
        wasRunning: this.#compared !== null,
        lastHeartbeatAt: await lastHeartbeatOf(this.d.kv),
      })
      : "same";
    return verdict === "same" && losses > this.#coveredLosses ? "failover" : verdict;
  }

  /** The row with the verdict and the present surroundings. */
  async #recorded(row: SchemaRow, server: Server | undefined, verdict: Verdict): Promise<SchemaRow> {
    const { kv, now, environment } = this.d;
    const next: SchemaRow = verdict === "failover" ? withRaisedFloor(row, now()) : { ...row };
    if (server !== undefined) next.database = server.identity;
    if (verdict !== "same" && verdict !== "failover") next.hold ??= { reason: verdict };
    if (next.hold && next.hold.as_of === undefined) {
      next.hold = { ...next.hold, as_of: await lastActivityOf(kv) };
    }
    if (holdOf(next, environment) === null) next.environment = environment;
    // An earlier release knows no hold, and would deliver. One that runs already is not stopped (U1).
    const mayRaise = next.hold && next.version < FORMAT_11 && !await this.#hasEarlierInstance(next.hold);
    return mayRaise ? raisedTo(next, FORMAT_11, now()) : next;
  }

  /** A backup has the heartbeats of the live store's instances, which do not count. */
  async #hasEarlierInstance({ reason, as_of }: StoredHold): Promise<boolean> {
    const since = reason === "backup" ? as_of ?? 0 : 0;
    return (await liveHeartbeats(this.d.kv, this.d.now)).some(({ value: { at, store_version = 0 } }) =>
      at > since && store_version < FORMAT_11
    );
  }
}
