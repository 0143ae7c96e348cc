/** Gives the versions of a new list their ranks. A version that stays keeps its rank, as does one that returns to its place. Pure. */
import { invalidRequest } from "../../../lib/errors.ts";
import type { PayloadVersion, VersionListRow } from "../../../lib/store/rows/payload_versions.ts";
import { MAX_PAYLOAD_VERSIONS } from "../../../lib/events/payload_versions.ts";

/** @param names the oldest first, each once @throws ApiError 400 if two versions would change places */
export function withNames(old: VersionListRow, names: readonly string[]): VersionListRow {
  const { back = [], gone = [] } = Object.groupBy(
    old.removed ?? [],
    ({ name }) => names.includes(name) ? "back" : "gone",
  );
  const undone = ranked(
    { ...old, versions: [...old.versions, ...back].sort((a, b) => a.rank - b.rank) },
    names,
  );
  // No endpoint may be left above the last version, where it would have none.
  const highest = (old.versions.at(-1) ?? old.removed?.at(-1))?.rank ?? 0;
  const next = (undone?.versions.at(-1)?.rank ?? -1) >= highest ? undone : ranked(old, names);
  if (next === null) {
    throw invalidRequest(
      [{
        path: "versions",
        message: `must keep the order of ${old.versions.map(({ name }) => name).join(", ")}`,
      }],
      "List the oldest version first. To correct a wrong order, send an empty list and then the right one.",
    );
  }
  const removed = [...gone, ...old.versions.filter(({ name }) => !names.includes(name))];
  return { ...next, removed: removed.slice(-MAX_PAYLOAD_VERSIONS) };
}

/** Null: two versions would change places. */
function ranked(old: VersionListRow, names: readonly string[]): VersionListRow | null {
  const rankOf = new Map(old.versions.map(({ name, rank }) => [name, rank]));
  const lastKept = names.findLastIndex((name) => rankOf.has(name));
  const versions = names.slice(lastKept + 1).map((name, i): PayloadVersion => ({
    name,
    rank: old.last_rank + 1 + i,
  }));
  const last_rank = old.last_rank + versions.length;
  for (const name of names.slice(0, lastKept + 1).reverse()) {
    const next = versions[0], rank = rankOf.get(name) ?? rankBefore(next!.rank);
    if (next !== undefined && rank >= next.rank) return null;
    versions.unshift({ name, rank });
  }
  return { versions, last_rank };

  /** A version in the place of a removed one takes over its rank, and so its endpoints. */
  function rankBefore(upper: number): number {
    const below = old.versions.findLast(({ rank }) => rank < upper);
    return below !== undefined && !names.includes(below.name) ? below.rank : ((below?.rank ?? 0) + upper) / 2;
  }
}
