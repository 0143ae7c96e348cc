/** Reads the installation's payload versions. */
import { SECOND_MS } from "../../limits.ts";
import { Cache } from "../../runtime/cache.ts";
import type { Kv } from "../kv.ts";
import { type PayloadVersion, versionKeys, type VersionListRow } from "../rows/payload_versions.ts";
import { skipDamaged } from "../damage/damaged_row.ts";
import { ENDPOINT_CACHE_MS } from "../rows/endpoints.ts";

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
  /** For `inGeneration`, which keeps the list as long as the directory keeps an endpoint. */
  readonly #lasting: Cache<string, VersionListRow>;
  #emptyIn: number | null = null;

  constructor(readonly d: { kv: Kv; now(): number }) {
    this.#cache = new Cache(d.now, SECOND_MS, 1);
    this.#lasting = new Cache(d.now, ENDPOINT_CACHE_MS, 1);
  }

  /**
   * The list for events and endpoints that name no version. A change of the list also writes the endpoints' revision,
   * so one read serves a whole generation of the endpoint directory. A damaged list counts as empty (K3).
   */
  inGeneration(generation: number): Promise<VersionListRow> {
    return this.#lasting.get(String(generation), async () => {
      const row = await readVersionRow(this.d.kv).catch(skipDamaged) ?? NO_VERSIONS;
      this.#emptyIn = row.versions.length === 0 ? generation : null;
      return row;
    });
  }

  /** Lets the deliveries of a service without versions go on with no read and no wait. */
  isEmptyIn(generation: number): boolean {
    return this.#emptyIn === generation;
  }

  withNames(names: readonly string[]): Promise<PayloadVersion[]> {
    return this.#get(({ versions }) => names.every((name) => versions.some((one) => one.name === name)));
  }

  withRank(rank: number): Promise<PayloadVersion[]> {
    return this.#get(({ last_rank }) => last_rank >= rank);
  }

  clear(): void {
    this.#cache.clear();
    this.#lasting.clear();
  }

  async #get(suffices: (row: VersionListRow) => boolean): Promise<PayloadVersion[]> {
    const read = (): Promise<VersionListRow> => this.#cache.get("", () => readVersionRow(this.d.kv));
    const cached = await read();
    if (suffices(cached)) return cached.versions;
    this.#cache.clear();
    return (await read()).versions;
  }
}
