/** Reads the installation's payload versions. An event or a delivery that has no version reads nothing. */
import { SECOND_MS } from "../../limits.ts";
import { Cache } from "../../runtime/cache.ts";
import type { Kv } from "../kv.ts";
import { type PayloadVersion, versionKeys, type VersionListRow } from "../rows/payload_versions.ts";

export const NO_VERSIONS: VersionListRow = { versions: [], last_rank: 0 };

export const readVersionRow = async (kv: Kv): Promise<VersionListRow> =>
  (await kv.get(versionKeys.payloadVersions())).value ?? NO_VERSIONS;

/** The oldest first. Empty: the installation has no versions. */
export const readVersions = async (kv: Kv): Promise<PayloadVersion[]> => (await readVersionRow(kv)).versions;

export interface PlannedVersions {
  /** Stands for the stored list in a dry run. */
  plannedVersions?: readonly PayloadVersion[];
}

/** A cache of the list. It is read again at once if it lacks what a caller needs, which another instance may have added. */
export class VersionList {
  readonly #cache: Cache<"", VersionListRow>;

  constructor(readonly d: { kv: Kv; now(): number }) {
    this.#cache = new Cache(d.now, SECOND_MS, 1);
  }

  withNames(names: readonly string[]): Promise<PayloadVersion[]> {
    return this.#get(({ versions }) => names.every((name) => versions.some((one) => one.name === name)));
  }

  withRank(rank: number): Promise<PayloadVersion[]> {
    return this.#get(({ last_rank }) => last_rank >= rank);
  }

  clear(): void {
    this.#cache.clear();
  }

  async #get(suffices: (row: VersionListRow) => boolean): Promise<PayloadVersion[]> {
    const read = (): Promise<VersionListRow> => this.#cache.get("", () => readVersionRow(this.d.kv));
    const cached = await read();
    if (suffices(cached)) return cached.versions;
    this.clear();
    return (await read()).versions;
  }
}
