/**
 * Lets go what waits in a line for nothing (J1):
 *
 * - The order has ended: it was switched off, or its endpoint deleted. All that waited goes on without one.
 * - An owner is stopped, and its endpoint stops none any more, or the event that stopped it is gone.
 * - A dead letter is waited for, and its event is gone.
 * - An event is waited for that no job has: retention took it before it was fanned out.
 */
import { type EndpointId, type EventKey, ulidTime } from "../../../lib/ids.ts";
import { HOUR_MS, VISIBILITY_MS } from "../../../lib/limits.ts";
import { CONFLICT, retryOnConflict } from "../../../lib/store/commit/change.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import { deliverWrites } from "../../../lib/store/jobs/jobs.ts";
import type { Prefix } from "../../../lib/store/key.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import { type LineRef, orderKeys, type PlaceRow } from "../../../lib/store/rows/order.ts";
import { orderOf, ownerName } from "../../../lib/store/orders.ts";
import { DeadLetters, shardedJobs } from "../../../lib/store/jobs/pending_jobs.ts";
import type { Directory } from "../endpoints/directory.ts";
import { changeLine, type LineDeps, type Listed, placesIn } from "./changes.ts";
import { isDeadLetter } from "./holders.ts";
import { outOfLine, ownerOf, readLine, seqOf } from "./line.ts";
import { LINES_CHANGED } from "./revision.ts";
import { isUnexpired } from "../../../lib/runtime/cache.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

export interface TendDeps extends LineDeps {
  directory: Directory;
  /** The check for dropped deliveries. A gap is not skipped while that check may still fill it in order (Q1). */
  repairer: { mayRepairBefore(event: EventKey): Promise<boolean> } | null;
}

/** Lines that are changed at once, and places of one line in a commit. */
const LINES_AT_ONCE = 20, PLACES_AT_ONCE = 200;
/** An event is waited for so long before anybody asks whether it will come. */
const PATIENCE_MS = HOUR_MS;
/** With more old events that are not fanned out, the service is behind, and every one may yet come. */
const MAX_UNROUTED = 1_000;

/** Looks at all lines now and then, and at those of a changed endpoint for as long as deliveries under way may go by its old row. */
export class Tender {
  /** Until when, Unix ms. */
  readonly #changed = new Map<EndpointId, number>();

  constructor(readonly d: TendDeps & { isTime(): boolean }) {}

  changed(endpoint: EndpointId): void {
    this.#changed.set(endpoint, this.d.now() + VISIBILITY_MS);
  }

  async run(stopping: () => boolean): Promise<void> {
    for (const [endpoint, until] of [...this.#changed]) {
      if (!isUnexpired(until, this.d.now(), VISIBILITY_MS)) this.#changed.delete(endpoint);
      await tendLines(orderKeys.placesOf(endpoint), this.d, stopping);
    }
    if (this.d.isTime()) await tendLines(orderKeys.places(), this.d, stopping);
  }
}

async function tendLines(prefix: Prefix<PlaceRow>, d: TendDeps, stopping: () => boolean): Promise<void> {
  let heads: Listed[] = [], coming: Promise<Set<string> | null> | null = null;
  const tend = async ({ ref, place }: Listed): Promise<unknown> => {
    const row = (await d.directory.endpoint(ref.endpoint))?.row, { event } = place.item;
    if (row === undefined || orderOf(row) !== ref.order) return await dissolve(ref, d, stopping);
    if ((await readLine(d.kv, ref)).row?.ended) return await dissolve(ref, d, stopping); // It was damaged.
    const isGone = async () => (await readRows(d.kv, [event])).get(event)?.erased ?? true;
    if (place.state === "stopped") {
      if (row.on_dead === "stop" && !await isGone()) return;
      return await removePlace(ref, place, d);
    }
    if (Math.abs(d.now() - ulidTime(event)) < PATIENCE_MS) return;
    if (place.state === "out") {
      return await isGone() && await isDeadLetter(d.kv, ref.endpoint, event, place) &&
        await removePlace(ref, place, d);
    }
    if (await d.repairer?.mayRepairBefore(event)) return;
    if ((await (coming ??= ownersToCome(d)))?.has(ref.owner) !== false) return;
    return await changeLine(ref, d, async (line) => {
      if (line.row.head?.state !== "waits" || seqOf(line.row.head) !== seqOf(place)) return null;
      line.beginAt(seqOf(place));
      return [];
    });
  };
  const tendAll = async () => {
    await d.directory.refresh(); // after the places were read, so that it knows their order
    await Promise.all(heads.map((head) => tend(head).catch(skipDamaged)));
    heads = [];
  };
  for await (const listed of placesIn(d.kv, prefix)) {
    if (stopping()) return;
    if (listed.first && heads.push(listed) === LINES_AT_ONCE) await tendAll();
  }
  if (heads.length > 0) await tendAll();
}

/** Unless the place has changed meanwhile. */
export const removePlace = (ref: LineRef, place: PlaceRow, d: LineDeps): Promise<boolean> =>
  changeLine(ref, d, async (line) => {
    if ((await line.place(seqOf(place)))?.item.line?.turn !== place.item.line!.turn) return null;
    line.remove(seqOf(place));
    return [];
  });

/** The line's row stays, and says that it has ended: an instance may still work on it. */
export async function dissolve(ref: LineRef, d: LineDeps, stopping: () => boolean): Promise<void> {
  /** @returns whether places may be left. */
  const dissolveSome = async (): Promise<boolean | typeof CONFLICT> => {
    const { row, versionstamp } = await readLine(d.kv, ref), key = orderKeys.line(ref);
    const places = await Array.fromAsync(
      d.kv.list({ prefix: orderKeys.placesOfLine(ref) }, { limit: PLACES_AT_ONCE }),
    );
    if (places.length === 0) return false;
    const waiting = places.flatMap(({ value }) => value.state === "waits" ? value : []);
    const due = Math.max(d.now(), ...waiting.map(({ not_before = 0 }) => not_before));
    const writes: Write[] = [
      setRow(key, { from: 1, seen: 0, turn: (row?.turn ?? 0) + 1, ended: true }),
      LINES_CHANGED,
      ...places.map(({ key }): Write => ({ op: "delete", key })),
      ...deliverWrites(
        d.jobs,
        { endpoint: ref.endpoint, items: waiting.map(({ item }) => outOfLine(item)) },
        due,
      ),
    ];
    return (await d.committer.commit({ checks: [{ key, versionstamp }], writes })).ok || CONFLICT;
  };
  while (!stopping()) if (!await retryOnConflict(dissolveSome)) return d.poke();
}

/** The owners of old events that some Fanout job still has. Null: too many to tell. */
async function ownersToCome(d: TendDeps): Promise<Set<string> | null> {
  const events = new Set<EventKey>(), until = d.now() - PATIENCE_MS / 2;
  // Twice, for a row that moves meanwhile may be passed by.
  const letters = new DeadLetters(d.kv);
  for (const range of [shardedJobs(d.kv), letters, shardedJobs(d.kv)]) {
    for await (const row of range) {
      const job = "job" in row ? row.job : row.value;
      if (job.kind !== "fanout") continue;
      for (const event of job.events) if (ulidTime(event) < until) events.add(event);
      if (events.size > MAX_UNROUTED) return null;
    }
  }
  if (letters.isCut) return null;
  return new Set((await readRows(d.kv, [...events])).values().map((row) => ownerName(ownerOf(row))));
}
