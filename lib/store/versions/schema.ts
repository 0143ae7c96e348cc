/**
 * The store's version: which forms of rows may be written. Two releases can run on one store at once (U1), so
 * a new form is written only once no instance of an older release lives.
 *
 *   ["schema"]   { version: 2, job_shards: 8 }
 *
 * - A start reads this row, and nothing else. It refuses a version that it does not know.
 * - A start raises a store from before version 8 at once. It refuses to while a release that would misread it runs.
 * - The minute's sweep raises the version by one when every sign of life is of a release that knows the next.
 * - Each sign of life checks that the row is still the same. So an instance that the sweep did not see, because
 *   it was starting or hung, learns of the raise within seconds. If its release is too old, it ends.
 * - New forms are written from a minute after the raise. By then that has happened everywhere.
 * - A transfer (`transfer/`) is announced in the same row, so every instance learns of it in the same way.
 */
import { invariant, OperatorError } from "../../errors.ts";
import { DAY_MS, GRACEFUL_STOP_MS, MINUTE_MS, SECOND_MS, STOP_EXTENSION_MS } from "../../limits.ts";
import { KeyedMutex } from "../../runtime/keyed_mutex.ts";
import { realTimers, type Timers } from "../../runtime/ports.ts";
import { CONFLICT, retryOnConflict } from "../commit/change.ts";
import type { Check, Kv } from "../kv.ts";
import { FORMAT_8, MIGRATION_VERSIONS, type MigrationFlag } from "./formats.ts";
import { findRunningRelease, heartbeatsBefore, isBefore } from "./older_instances.ts";
import { schemaOfRows, type SchemaRow, schemaRow, storeKeys } from "../rows/store.ts";

export interface StoreVersion {
  /** 1, 2, 3 … */
  version: number;
  /** The first release that knows it. */
  release: string;
  /** Changes the rows whose meaning depends on this version, before a start raises the store to it. It may be repeated. */
  prepare?(kv: Kv): Promise<void>;
}

export interface SchemaDeps {
  kv: Kv;
  now(): number;
  /** For watching the heartbeat of an older release. Default: the real timers. */
  timers?: Timers;
  /** This release: its signs of life name it. */
  release: string;
  versions: readonly StoreVersion[];
  /** How many job shards a new store gets. */
  jobShards: number;
}

/** The longest pause between two signs of life of an instance. */
export const MAX_HEARTBEAT_MS = 10 * SECOND_MS;
/** Forms up to this version are written without asking: a start raises an older store to it. */
const ALWAYS_WRITTEN = FORMAT_8;
/** A rolling upgrade from a release before `before` has to pass through the release `via`. */
const BRIDGE_RELEASES = [{ before: "0.9.0", via: "0.11.0" }, { before: "0.12.0", via: "0.12.0" }];
/** Up to 0.2.0 the store did not say how many job shards it has. This was the default. */
export const JOB_SHARDS_BEFORE = 8;
const SETTLED_AFTER_MS = MINUTE_MS;
invariant(
  MAX_HEARTBEAT_MS + GRACEFUL_STOP_MS + STOP_EXTENSION_MS < SETTLED_AFTER_MS,
  "U1 (who has to end has ended by then)",
);

/** The store has rows, or will have, that this release cannot read. */
export class SchemaTooNewError extends OperatorError {
  override name = "SchemaTooNewError";
  constructor(found: number, known: number) {
    super(
      `Cannot run on this store: it has version ${found}, this release knows ${known}. ` +
        "Start the newer release, or restore the backup made before it.",
    );
  }
}

/** An instance runs on the store that would misread what this release writes. */
export class OlderReleaseRunningError extends OperatorError {
  override name = "OlderReleaseRunningError";
  constructor(running: string, oldestAllowed: string) {
    const path = BRIDGE_RELEASES.filter(({ before }) => isBefore(running, before)).map(({ via }) => via);
    super(
      `Cannot run on this store: release ${running} is running on it, and only ${oldestAllowed} or later can share ` +
        `a store with this release. Stop every instance of ${running} and try again. ` +
        `To upgrade without downtime, first upgrade to ${path.join(" and then to ")}.`,
    );
  }
}

/** `pylota-webhooks store copy` was interrupted. */
export class UnfinishedStoreError extends OperatorError {
  override name = "UnfinishedStoreError";
  constructor() {
    super(
      "Cannot run on this store: a copy into it has not finished. Run the same pylota-webhooks store copy again: " +
        "it starts over. Or keep using the store that was copied.",
    );
  }
}

/** The store is frozen, or is being imported over the API. A service waits on it; a command cannot use it. */
export class StoreInTransferError extends OperatorError {
  override name = "StoreInTransferError";
  constructor(readonly state: "frozen" | "importing") {
    super(
      state === "frozen"
        ? "Cannot use this store: it is frozen for a copy. Use the copy, or run: pylota-webhooks store thaw"
        : "Cannot use this store: an import into it has not finished. Run the same pylota-webhooks store copy again.",
    );
  }
}

/** The version whose forms may be written at the time `now`. */
export function writableVersion(row: SchemaRow, now: number): number {
  const { version, raised_at = -Infinity } = schemaOfRows(row);
  // A raise that is dated days ahead was made while the clock was wrong.
  return now < raised_at + SETTLED_AFTER_MS && now > raised_at - DAY_MS ? version - 1 : version;
}

/** When the store reached `version`, Unix ms, or else its present one. 0: it never had an earlier version. */
export function reachedAt(
  { reached_at: earlier = {}, raised_at: latest = 0 }: SchemaRow,
  version: number,
): number {
  // The keys are integers, so they come in ascending order.
  return Object.entries(earlier).find(([one]) => Number(one) >= version)?.[1] ?? latest;
}

export class Schema {
  #row: SchemaRow;
  #versionstamp: string | null;
  readonly #outgrown = Promise.withResolvers<SchemaTooNewError>();
  readonly #transferBegun = Promise.withResolvers<void>();
  #inTransfer = false;
  readonly #notes = new KeyedMutex();
  /** The reads of the row are numbered as they begin, because their responses may come in another order. */
  #lastReadBegun = 0;
  #lastReadApplied = 0;

  private constructor(readonly d: SchemaDeps, row: SchemaRow, versionstamp: string | null) {
    this.#row = row;
    this.#versionstamp = versionstamp;
  }

  /**
   * Reads the row. An empty store gets one with the newest version.
   * @throws SchemaTooNewError
   * @throws OlderReleaseRunningError
   * @throws UnfinishedStoreError
   * @throws StoreInTransferError
   */
  static async open(d: SchemaDeps): Promise<Schema> {
    const newest = d.versions.length;
    return await retryOnConflict(async () => {
      const { value, versionstamp } = await d.kv.get(storeKeys.schema());
      const row = value === null ? null : schemaRow.parse(value);
      const transfer = row?.transfer;
      if (transfer?.state === "frozen" || transfer?.direct === false) {
        throw new StoreInTransferError(transfer.state);
      }
      if (row?.unfinished) throw new UnfinishedStoreError();
      if (row !== null && row.version > newest) throw new SchemaTooNewError(row.version, newest);
      if (row?.job_shards !== undefined && row.version >= ALWAYS_WRITTEN) {
        return new Schema(d, row, versionstamp);
      }
      const made: SchemaRow = row === null
        ? { version: newest, job_shards: d.jobShards }
        : { ...row, job_shards: row.job_shards ?? Math.max(d.jobShards, JOB_SHARDS_BEFORE) };
      if (row !== null && row.version < ALWAYS_WRITTEN) {
        const always = d.versions[ALWAYS_WRITTEN - 1]!, { release, prepare } = always;
        const running = await findRunningRelease({ timers: realTimers, ...d }, always);
        if (running !== null) throw new OlderReleaseRunningError(running, release);
        await prepare?.(d.kv);
        made.version = ALWAYS_WRITTEN;
        made.raised_at = d.now(); // Without it, the store would count as new, and no migration would run.
      }
      // Another process may be faster. What is there then is read.
      await d.kv.atomic().check({ key: storeKeys.schema(), versionstamp }).set(storeKeys.schema(), made)
        .commit();
      return CONFLICT;
    });
  }

  /** Forms of this version may be written. To be read are those of every version that the release knows. */
  get version(): number {
    return Math.max(ALWAYS_WRITTEN, writableVersion(this.#row, this.d.now()));
  }

  /** The version that every instance writes by now, also one whose clock is behind or whose commit was slow. */
  get versionEverywhere(): number {
    return writableVersion(this.#row, this.d.now() - SETTLED_AFTER_MS);
  }

  reachedAt(version: number): number {
    return reachedAt(this.#row, version);
  }

  /** Whether the store has no row that the migration converts: it has ended, or the store never had an older version. */
  isMigrated(flag: MigrationFlag): boolean {
    const row = this.#row;
    return row[flag] ?? (row.raised_at === undefined && row.version >= MIGRATION_VERSIONS[flag]);
  }

  noteMigrated(flag: MigrationFlag): Promise<void> {
    return this.#note({ [flag]: true });
  }

  get release(): string {
    return this.d.release;
  }

  /** The newest version that this release knows. */
  get newestVersion(): number {
    return this.d.versions.length;
  }

  get jobShards(): number {
    return this.#row.job_shards!; // `open` sees to it
  }

  get secretsChecked(): SchemaRow["secrets_checked"] {
    return this.#row.secrets_checked;
  }

  noteSecretsChecked(digest: string): Promise<void> {
    return this.#note({ secrets_checked: { digest, at: this.d.now() } });
  }

  /** Does nothing if the row has changed meanwhile. The notes of one instance take turns, so they never conflict. */
  #note(fields: Partial<SchemaRow>): Promise<void> {
    return this.#notes.run("schema", async () => {
      if (this.#inTransfer) return;
      const row: SchemaRow = { ...this.#row, ...fields };
      await this.d.kv.atomic().check(this.check()).set(storeKeys.schema(), row).commit();
      await this.refresh();
    });
  }

  /** Resolves when a newer release has raised the version beyond this one. The process has to end then. */
  get outgrown(): Promise<SchemaTooNewError> {
    return this.#outgrown.promise;
  }

  /** Resolves when `refresh` finds the store frozen or being imported. The pipeline has to stop then. */
  get transferBegun(): Promise<void> {
    return this.#transferBegun.promise;
  }

  get isInTransfer(): boolean {
    return this.#inTransfer;
  }

  /** A commit with this check fails once the row has changed. `refresh` is due then. */
  check(): Check {
    return { key: storeKeys.schema(), versionstamp: this.#versionstamp };
  }

  async refresh(): Promise<void> {
    const read = ++this.#lastReadBegun;
    const { value, versionstamp } = await this.d.kv.get(storeKeys.schema());
    if (read < this.#lastReadApplied) return;
    const row = schemaRow.parse(value);
    this.#versionstamp = versionstamp;
    this.#lastReadApplied = read;
    if (row.transfer !== undefined) { // what is still in flight is written in the forms it began with
      this.#inTransfer = true;
      return this.#transferBegun.resolve();
    }
    this.#row = row;
    const { version } = this.#row, newest = this.newestVersion;
    if (version > newest) this.#outgrown.resolve(new SchemaTooNewError(version, newest));
  }

  /** Raises the version by one, if there is a next one and no instance lives that does not know it. */
  raise(): Promise<void> {
    return retryOnConflict(() => this.#tryRaise()); // The migrations of the same sweep write the row too.
  }

  async #tryRaise(): Promise<void | typeof CONFLICT> {
    const next = this.d.versions[this.#row.version];
    if (next === undefined || writableVersion(this.#row, this.d.now()) < this.#row.version) return;
    if ((await heartbeatsBefore(this.d.kv, next)).length > 0) return;
    if (this.#inTransfer) return; // the row must keep saying so
    const { version, raised_at = 0, reached_at } = this.#row;
    const raised: SchemaRow = {
      ...this.#row,
      version: next.version,
      raised_at: this.d.now(),
      reached_at: { ...reached_at, [version]: raised_at },
    };
    // With `raised_at`, only the flags tell which migrations the store never needed.
    for (const flag of Object.keys(MIGRATION_VERSIONS) as MigrationFlag[]) {
      if (this.isMigrated(flag)) raised[flag] = true;
    }
    const { ok } = await this.d.kv.atomic().check(this.check()).set(storeKeys.schema(), raised).commit();
    await this.refresh();
    if (!ok) return CONFLICT;
  }
}
