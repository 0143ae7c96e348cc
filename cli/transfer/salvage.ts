/**
 * `store copy --salvage`: a source that leaves out its damaged rows, and lists them. The source gets only its hold.
 * The temporary copy of a damaged file lies beside the new file, or beside the old one if the target is a database.
 */
import { rm } from "node:fs/promises";
import { realIds } from "../../lib/runtime/ports.ts";
import { keyText, SALVAGE_ADVICE } from "../../lib/store/damage/damaged_row.ts";
import { type DamageHandler, reportOnly } from "../../lib/store/damage/row_guard.ts";
import { raisedFloor } from "../../lib/store/live/sequence_floor.ts";
import { driverIn } from "../../lib/store/open_store.ts";
import { type SchemaRow, storeKeys } from "../../lib/store/rows/store.ts";
import { JOB_SHARDS_BEFORE } from "../../lib/store/versions/schema.ts";
import { VERSIONS } from "../../migrations/versions.ts";
import type { ProcessHost } from "../../service/host.ts";
import { rescueRows } from "../backup/rescue_rows.ts";
import { damageOfFile } from "../backup/sqlite_backup.ts";
import { Refused } from "../command.ts";
import { mustBeStopped, opened, type Place } from "./places.ts";

/** Without such a row, events would be dropped or misnumbered in silence. The copy gets a value that reads as damaged. */
const STAYS_DAMAGED: readonly unknown[] = [
  "partner",
  "tenant",
  "tenant_external",
  "tenant_slug",
  "endpoint",
  "seq",
];

export class Salvage {
  /** The keys of the rows that the copy lacks, and of those that it has with a new value. */
  readonly lost = new Set<string>();
  readonly rebuilt = new Set<string>();
  /** False: further rows may be lost, whose keys are unreadable too. */
  isListComplete: boolean = true;

  /** @param beside a path whose folder has room for a temporary copy of a damaged file */
  constructor(readonly beside: string) {}

  async open<T>(host: ProcessHost, store: string, work: (place: Place) => Promise<T>): Promise<T> {
    const lenient = (place: Place): Place => (place.rowGuard.handler = this.#handler(place), place);
    if (!driverIn(host.storage, store).can.file || damageOfFile(store, "quick_check") === null) {
      return await opened(host, store, (place) => work(lenient(place)));
    }
    // A file that is too damaged for this check has no running service either.
    await opened(host, store, mustBeStopped).catch((error) =>
      error instanceof Refused && Promise.reject(error)
    );
    const draft = `${this.beside}.${realIds().ulid()}.salvage`;
    try {
      await opened(host, draft, () => Promise.resolve());
      this.isListComplete = rescueRows(store, draft);
      return await opened(
        host,
        draft,
        (place) => work(lenient({ ...place, store, shown: store, isStandIn: true })),
      );
    } finally {
      for (const suffix of ["", "-wal", "-shm"]) await rm(draft + suffix, { force: true });
    }
  }

  report(): string {
    const { lost, rebuilt, isListComplete } = this;
    if (lost.size + rebuilt.size === 0 && isListComplete) return "No row was damaged.";
    return [
      `Damaged rows: ${lost.size} left out, ${rebuilt.size} rebuilt.`,
      ...Array.from(lost, (key) => `  left out  ${key}`),
      ...Array.from(rebuilt, (key) => `  rebuilt   ${key}`),
      ...isListComplete ? [] : ["More rows may be missing: the file's index of keys is damaged too."],
      "To queue the deliveries of lost jobs again, run on the copy: pylota-webhooks doctor --deep",
    ].join("\n");
  }

  #handler({ guardedClock }: Place): DamageHandler {
    const listing = reportOnly((key, { kind }) =>
      (kind === "replace" ? this.rebuilt : this.lost).add(keyText(key))
    );
    // This release reads every older form, and with `raised_at` it repeats the backfills.
    const schema: SchemaRow = {
      version: VERSIONS.length,
      job_shards: JOB_SHARDS_BEFORE,
      raised_at: guardedClock.now(),
      sequence_floor: raisedFloor({ version: VERSIONS.length }, guardedClock.now()),
    };
    return {
      ...listing,
      row: async (row, remedy) => {
        const isSchema = row.key[0] === storeKeys.schema()[0];
        const rebuilt = await listing.row(row, isSchema ? { kind: "replace", value: schema } : remedy);
        return STAYS_DAMAGED.includes(row.key[0]) ? { ...row, value: { damaged: true } } : rebuilt;
      },
    };
  }
}

/** Opens the source of a copy. @throws Refused for a damaged file, whose scan may skip rows without an error */
export function openSource<T>(
  host: ProcessHost,
  store: string,
  salvage: Salvage | null,
  work: (place: Place) => Promise<T>,
): Promise<T> {
  if (salvage !== null) return salvage.open(host, store, work);
  const damage = driverIn(host.storage, store).can.file ? damageOfFile(store, "quick_check") : null;
  if (damage !== null) {
    throw new Refused("damaged", `Cannot copy ${store}: it is damaged (${damage}).`, SALVAGE_ADVICE);
  }
  return opened(host, store, work);
}
