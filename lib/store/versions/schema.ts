/**
 * The store's version: which forms of rows may be written. Two releases can run on one store at once (U1), so
 * a new form is written only once no instance of an older release lives.
 *
 *   ["schema"]   { version: 11, job_shards: 8 }
 *
 * - A start reads this row, and nothing else. It refuses a version that it does not know.
 * - A start raises a store from before `ALWAYS_WRITTEN` at once. It refuses to while a release that would misread it runs.
 * - The minute's sweep raises the version by one when every sign of life is of a release that knows the next.
 * - Each sign of life checks that the row is still the same. So an instance that the sweep did not see, because
 *   it was starting or hung, learns of the raise within seconds. If its release is too old, it ends.
 * - New forms are written from a minute after the raise. By then that has happened everywhere.
 * - A transfer (`transfer/`) is announced in the same row, so every instance learns of it in the same way. So are a hold and its end (`live/`).
 */
import { invariant, OperatorError } from "../../errors.ts";
import { DAY_MS, GRACEFUL_STOP_MS, MINUTE_MS, SECOND_MS, STOP_EXTENSION_MS } from "../../limits.ts";
import { CONFLICT, retryOnConflict } from "../commit/change.ts";
import type { Check, Kv, KvEntryMaybe } from "../kv.ts";
import { ALWAYS_WRITTEN } from "./formats.ts";
import { instanceHeartbeats } from "./live_instances.ts";
import { schemaOfRows, type SchemaRow, schemaRow, storeKeys } from "../rows/store.ts";

export interface StoreVersion {
  /** 1, 2, 3 … */
  version: number;
  /** The first release that knows it. */
  release: string;
}

export interface SchemaDeps {
  kv: Kv;
  now(): number;
  /** This release: its signs of life name it. */
  release: string;
  versions: readonly StoreVersion[];
  /** How many job shards a new store gets. */
  jobShards: number;
  /** Returns the row that a store from before `ALWAYS_WRITTEN` gets. Absent: the store keeps its version. */
  raiseOld?(row: SchemaRow): Promise<SchemaRow>;
}

/** The longest pause between two signs of life of an instance. */
export const MAX_HEARTBEAT_MS = 10 * SECOND_MS;
/** The job shards of a store whose schema row has no number. */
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

/** The row of a store that has at least the version `next`. @param now Unix ms */
export function raisedTo(row: SchemaRow, next: number, now: number): SchemaRow {
  const { version, raised_at = 0, reached_at } = row;
  if (version >= next) return row;
  return { ...row, version: next, raised_at: now, reached_at: { ...reached_at, [version]: raised_at } };
}

/** When the store reached `version`, Unix ms, or else its present one. 0: it never had an earlier version. */
export function reachedAt(
  { reached_at: earlier = {}, raised_at: latest = 0 }: SchemaRow,
  version: number,
): number {
  // The keys are integers, so they come in ascending order.
  return Object.entries(earlier).find(([one]) => Number(one) >= version)?.[1] ?? latest;
}

/**
 * Parses the value of the schema row. Null: the store has none.
 * @param newest the newest version that this release knows
 * @throws SchemaTooNewError
 * @throws UnfinishedStoreError
 * @throws StoreInTransferError
 */
export function usableRow(value: unknown, newest: number): SchemaRow | null {
  if (value === null) return null;
  const row = schemaRow.parse(value), { transfer } = row;
  if (transfer?.state === "frozen" || transfer?.direct === false) {
    throw new StoreInTransferError(transfer.state);
  }
  if (row.unfinished) throw new UnfinishedStoreError();
  if (row.version > newest) throw new SchemaTooNewError(row.version, newest);
  return row;
}

export class Schema {
  #row: SchemaRow;
  #versionstamp: string | null;
  readonly #outgrown = Promise.withResolvers<SchemaTooNewError>();
  readonly #transferBegun = Promise.withResolvers<void>();
  #inTransfer = false;
  /** Called when `refresh` has found the row changed, which waits for it. */
  onChange: (() => Promise<unknown>) | null = null;
  /** The reads of the row are numbered as they begin, because their responses may come in another order. */
  #lastReadBegun = 0;
  #lastReadApplied = 0;

  private constructor(readonly d: SchemaDeps, row: SchemaRow, versionstamp: string | null) {
    this.#row = row;
    this.#versionstamp = versionstamp;
  }

  /**
   * Reads the row. An empty store gets one with the newest version.
   * @throws what `usableRow` and `raiseOld` throw
   */
  static async open(d: SchemaDeps): Promise<Schema> {
    const newest = d.versions.length;
    return await retryOnConflict(async () => {
      const { value, versionstamp } = await d.kv.get(storeKeys.schema());
      const row = usableRow(value, newest);
      let made: SchemaRow = row ?? { version: newest, job_shards: d.jobShards };
      if (made.job_shards === undefined) {
        made = { ...made, job_shards: Math.max(d.jobShards, JOB_SHARDS_BEFORE) };
      }
      if (made.version < ALWAYS_WRITTEN && d.raiseOld) made = await d.raiseOld(made);
      if (made === row) return new Schema(d, row, versionstamp);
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

  /** The version in the row, whose forms may not be written yet. */
  get storedVersion(): number {
    return this.#row.version;
  }

  reachedAt(version: number): number {
    return reachedAt(this.#row, version);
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

  /** Does nothing if the row has changed meanwhile. */
  async noteSecretsChecked(digest: string): Promise<void> {
    if (this.#inTransfer) return;
    const row: SchemaRow = { ...this.#row, secrets_checked: { digest, at: this.d.now() } };
    await this.d.kv.atomic().check(this.check()).set(storeKeys.schema(), row).commit();
    await this.refresh();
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

  /** The row as it was last read. */
  get entry(): KvEntryMaybe<SchemaRow> {
    return { ...this.check(), value: this.#row } as KvEntryMaybe<SchemaRow>;
  }

  /** A commit with this check fails once the row has changed. `refresh` is due then. */
  check(): Check {
    return { key: storeKeys.schema(), versionstamp: this.#versionstamp };
  }

  async refresh(): Promise<void> {
    const read = ++this.#lastReadBegun;
    const { value, versionstamp } = await this.d.kv.get(storeKeys.schema());
    if (versionstamp !== this.#versionstamp) await this.onChange?.();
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
    return retryOnConflict(() => this.#tryRaise());
  }

  async #tryRaise(): Promise<void | typeof CONFLICT> {
    const next = this.d.versions[this.#row.version];
    if (next === undefined || writableVersion(this.#row, this.d.now()) < this.#row.version) return;
    const heartbeats = await instanceHeartbeats(this.d.kv);
    if (heartbeats.some(({ value: { store_version = 0 } }) => store_version < next.version)) return;
    if (this.#inTransfer) return; // the row must keep saying so
    const raised = raisedTo(this.#row, next.version, this.d.now());
    const { ok } = await this.d.kv.atomic().check(this.check()).set(storeKeys.schema(), raised).commit();
    await this.refresh();
    if (!ok) return CONFLICT;
  }
}
