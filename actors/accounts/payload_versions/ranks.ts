/** Gives the versions of a new list their ranks. A version that stays keeps its rank. Pure. */
import { invalidRequest } from "../../../lib/errors.ts";
import type { PayloadVersion, VersionListRow } from "../../../lib/store/rows/payload_versions.ts";

/** @param names the oldest first, each once @throws ApiError 400 if two versions would change places */
export function withNames(old: VersionListRow, names: readonly string[]): VersionListRow {
  const rankOf = new Map(old.versions.map(({ name, rank }) => [name, rank]));
  const lastKept = names.findLastIndex((name) => rankOf.has(name));
  const versions = names.slice(lastKept + 1).map((name, i): PayloadVersion => ({
    name,
    rank: old.last_rank + 1 + i,
  }));
  const last_rank = old.last_rank + versions.length;
  for (const name of names.slice(0, lastKept + 1).reverse()) {
    const next = versions[0], rank = rankOf.get(name) ?? rankBefore(next!.rank);
    if (next !== undefined && rank >= next.rank) {
      throw invalidRequest(
        [{ path: "versions", message: `must keep the order of ${[...rankOf.keys()].join(", ")}` }],
        "List the oldest version first. To correct a wrong order, send an empty list and then the right one.",
      );
    }
    versions.unshift({ name, rank });
  }
  return { versions, last_rank };

  /** A version in the place of a removed one takes over its rank, and so its endpoints. */
  function rankBefore(upper: number): number {
    const below = old.versions.findLast(({ rank }) => rank < upper);
    return below !== undefined && !names.includes(below.name) ? below.rank : ((below?.rank ?? 0) + upper) / 2;
  }
}
