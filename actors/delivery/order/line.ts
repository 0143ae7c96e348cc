/**
 * A line: the events of one owner on their way to one ordered endpoint. Read this first of this folder.
 *
 *   ["line", "whk_1", 1, "3q2…"]        { from: 1, seen: 9, gaps: [[8, 8]], head: { …the place of 6 }, last: 9, turn: 12 }
 *   ["place", "whk_1", 1, "3q2…", 6]    { state: "out", item: { attempt: 3, … } }     a job row has its retry
 *   ["place", "whk_1", 1, "3q2…", 9]    { state: "waits", item: { attempt: 1, … } }   it waits for 6, and for 8
 *
 * Here 1 to 5 and 7 have ended, or were not for this endpoint. 8 is still with its Fanout job.
 *
 * Q1: a delivery is sent only when no lower sequence has a place or is unseen. Every event of the owner is seen once, by the commit that
 * takes it from its Fanout job. One that is next and succeeds at once never has a place. The commit that makes a waiting place the next one
 * also writes its Deliver job (J1).
 *
 * Each commit writes the line's row and checks it (or revision.ts does), so it stands for its places.
 * After a crash or a replay two job rows may hold one
 * delivery. Only the item with the `turn` of its place counts.
 */
import type { EndpointId } from "../../../lib/ids.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { type Check, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import type { DeliverItem, InLine } from "../../../lib/store/rows/jobs.ts";
import { type LineRef, type LineRow, orderKeys, type PlaceRow } from "../../../lib/store/rows/order.ts";
import type { OwnerRef } from "../../../lib/store/rows/owners.ts";
import { MIN_JUMP } from "../../../lib/store/live/sequence_floor.ts";
import { ownerName } from "../../../lib/store/orders.ts";
import type { LineRead } from "../model/delivery.ts";
import { firstUnseen, seenUpTo, withoutHole, withSeen } from "./seen.ts";

/** What an edit comes to. */
export interface Edited {
  check: Check;
  writes: Write[];
  row: LineRow;
  /** Its turn has come. The same commit must write its job. */
  next: PlaceRow | null;
}

type OfOwner = Pick<StoredEvent, "kind" | "tenant" | "owner" | "seq">;

export const ownerOf = ({ kind, tenant, owner }: OfOwner) => ({ kind, tenant, id: owner }) as OwnerRef;

/** Where an event stands in an order. Null: there is no order, or the event has no owner. */
export const inLine = (event: OfOwner, order: number | null): InLine | null =>
  order === null || event.seq === null
    ? null
    : { order, owner: ownerName(ownerOf(event)), seq: event.seq, turn: 0 };

export const lineOf = (endpoint: EndpointId, { order, owner }: InLine): LineRef => ({
  endpoint,
  order,
  owner,
});
export const lineName = ({ endpoint, order, owner }: LineRef): string => `${owner} ${order} ${endpoint}`;
export const seqOf = ({ item }: { item: DeliverItem }): number => item.line!.seq;
export const outOfLine = ({ line: _, ...item }: DeliverItem): DeliverItem => item;

export async function readLine(kv: Kv, ref: LineRef): Promise<LineRead> {
  const { value, versionstamp } = await kv.get(orderKeys.line(ref));
  return { ref, row: value, versionstamp };
}

/** Whether the line keeps its order. */
export const isLive = (row: LineRow | null): row is LineRow => row !== null && !row.ended;

/** Whether this item is the one that its place has sent out. */
export const isOut = (place: PlaceRow | null | undefined, { seq, turn }: InLine): boolean =>
  place?.state === "out" && seqOf(place) === seq && place.item.line!.turn === turn;

/** What one commit changes of a live line. */
export class LineEdit {
  row: LineRow;
  readonly ref: LineRef;
  readonly #check: Check;
  /** By sequence. Null: the place goes. */
  readonly #changed = new Map<number, PlaceRow | null>();

  constructor(readonly kv: Kv, { ref, row, versionstamp }: LineRead) {
    this.ref = ref;
    this.row = { ...row!, turn: row!.turn + 1 };
    this.#check = { key: orderKeys.line(ref), versionstamp };
  }

  /** @returns false: the line cannot keep one more gap. Nothing has changed. */
  see(seq: number): boolean {
    const row = withSeen(this.row, seq);
    if (row !== null) this.row = row;
    return row !== null;
  }

  /** Events before this one are not waited for any more. Should one come yet, it goes without order. */
  beginAt(seq: number): void {
    this.row = { ...seenUpTo(this.row, seq), from: seq };
  }

  async place(seq: number): Promise<PlaceRow | null> {
    const { head, last = 0 } = this.row;
    if (this.#changed.has(seq)) return this.#changed.get(seq)!;
    if (head === undefined || seq < seqOf(head) || seq > last) return null;
    return seq === seqOf(head) ? head : (await this.kv.get(orderKeys.place(this.ref, seq))).value;
  }

  /** The item with this commit's turn: once it has a place, no earlier copy of it counts. */
  anew(item: DeliverItem): DeliverItem {
    return { ...item, line: { ...item.line!, turn: this.row.turn } };
  }

  put(place: PlaceRow): void {
    this.#changed.set(seqOf(place), place);
  }

  remove(seq: number): void {
    this.#changed.set(seq, null);
  }

  async end(): Promise<Edited> {
    if (this.row.gaps !== undefined) await this.#skipHoles();
    const { head: before, last: lastBefore = 0, ...rest } = this.row;
    let head = before === undefined ? null : await this.#firstUnchanged(before, lastBefore);
    let last = head === null ? 0 : lastBefore;
    for (const [seq, place] of this.#changed) {
      if (place === null) continue;
      if (head === null || seq < seqOf(head)) head = place;
      last = Math.max(last, seq);
    }
    const next: PlaceRow | null = head?.state === "waits" && seqOf(head) < firstUnseen(rest)
      ? { ...head, state: "out" }
      : null;
    if (next !== null) this.put(head = next);
    const row = head === null ? rest : { ...rest, head, last };
    const writes: Write[] = [setRow(orderKeys.line(this.ref), row)];
    for (const [seq, value] of this.#changed) {
      const key = orderKeys.place(this.ref, seq);
      writes.push(value === null ? { op: "delete", key } : setRow(key, value));
    }
    return { check: this.#check, writes, row, next };
  }

  /** The numbers that the owner has jumped over will never come (O2). */
  async #skipHoles(): Promise<void> {
    const { owner } = this.ref;
    for (const [first, last] of this.row.gaps!.filter(([first, last]) => last - first + 1 >= MIN_JUMP)) {
      const holes = this.kv.list({
        start: orderKeys.hole(owner, first),
        end: orderKeys.hole(owner, last + 1),
      });
      for await (const { key, value } of holes) this.row = withoutHole(this.row, [value, key[2] as number]);
    }
  }

  async #firstUnchanged(head: PlaceRow, last: number): Promise<PlaceRow | null> {
    if (!this.#changed.has(seqOf(head))) return head;
    if (seqOf(head) === last) return null;
    const range = {
      start: orderKeys.place(this.ref, seqOf(head) + 1),
      end: orderKeys.place(this.ref, last + 1),
    };
    for await (const { value } of this.kv.list(range, { limit: this.#changed.size })) {
      if (!this.#changed.has(seqOf(value))) return value;
    }
    return null;
  }
}
