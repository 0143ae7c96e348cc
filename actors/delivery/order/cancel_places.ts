/** Cancels deliveries that wait in lines. Each leaves its line for a job row that ends it without a request, as any cancelled one (J1). */
import type { EndpointId } from "../../../lib/ids.ts";
import { deliverWrites } from "../../../lib/store/jobs/jobs.ts";
import type { DeliverItem } from "../../../lib/store/rows/jobs.ts";
import { type LineRef, orderKeys, type PlaceRow } from "../../../lib/store/rows/order.ts";
import { changeLine, type LineDeps, type Listed, placesIn } from "./changes.ts";
import { lineName, outOfLine, seqOf } from "./line.ts";

/** Places that are changed at once. */
const AT_ONCE = 100;
/** Each line takes a commit, and records wait behind those. */
const LINES_AT_ONCE = 5;

/** Whether it may end now. A replay that keeps off a first attempt may not (D1). */
export const mayLeave = ({ state, not_before = 0 }: PlaceRow, now: number): boolean =>
  state === "waits" && not_before <= now;

/** @returns how many were cancelled. */
export async function cancelPlaces(
  endpoint: EndpointId,
  fits: (item: DeliverItem) => boolean,
  d: LineDeps,
): Promise<number> {
  let count = 0, found: Listed[] = [];
  const cancelFound = async () => {
    const lines = [...Map.groupBy(found, ({ ref }) => lineName(ref)).values()];
    while (lines.length > 0) {
      const some = lines.splice(0, LINES_AT_ONCE).map((of) =>
        cancelIn(of[0]!.ref, of.map(({ place }) => seqOf(place)), d)
      );
      for (const more of await Promise.all(some)) count += more;
    }
    found = [];
  };
  for await (const listed of placesIn(d.kv, orderKeys.placesOf(endpoint))) {
    if (mayLeave(listed.place, d.now()) && fits(listed.place.item) && found.push(listed) === AT_ONCE) {
      await cancelFound();
    }
  }
  await cancelFound();
  return count;
}

/** Those of these sequences that wait. @returns how many. */
export async function cancelIn(ref: LineRef, seqs: readonly number[], d: LineDeps): Promise<number> {
  let items: DeliverItem[] = [];
  const done = await changeLine(ref, d, async (line) => {
    const places = await Promise.all(seqs.map((seq) => line.place(seq)));
    const leaving = places.flatMap((place) => place !== null && mayLeave(place, d.now()) ? place : []);
    for (const place of leaving) line.remove(seqOf(place));
    items = leaving.map(({ item }) => outOfLine(item));
    return items.length === 0
      ? null
      : deliverWrites(d.jobs, { endpoint: ref.endpoint, items, cancelled: true }, d.now());
  });
  return done ? items.length : 0;
}
