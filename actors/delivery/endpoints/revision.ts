/**
 * The value of the endpoints' revision row. A change of an endpoint writes a new id, and every instance empties its
 * caches. Receivers can cause many throttles and notices a second, so those keep the id and name their endpoints instead (F1).
 * Pure.
 *
 *   "01K6…"                    after a change
 *   "01K6… 2 whk_B whk_A"      after two throttles or notices since, the latest first
 */
import type { EndpointId } from "../../../lib/ids.ts";

/** An instance that has missed more names empties its caches. */
const MAX_NAMED = 32;
/** The commits of an instance that check the revision take turns under this name (`change`). */
export const REVISION_TURNS = "revision";

function parse(revision: string | null): { id: string; count: number; named: EndpointId[] } {
  const [id = "", count = "0", ...named] = (revision ?? "").split(" ");
  return { id, count: Number(count), named: named as EndpointId[] };
}

/** The revision that outdates only these endpoints. Commit it with a check of the row, or it may hide a change. */
export function naming(revision: string | null, endpoints: readonly EndpointId[]): string {
  const { id, count, named } = parse(revision);
  return [id, count + endpoints.length, ...[...endpoints, ...named].slice(0, MAX_NAMED)].join(" ");
}

/** The endpoints that were named between two revisions. Null: anything may have changed. */
export function namedBetween(before: string | null, after: string | null): EndpointId[] | null {
  const old = parse(before), { id, count, named } = parse(after), added = count - old.count;
  return id === old.id && added > 0 && added <= named.length ? named.slice(0, added) : null;
}
