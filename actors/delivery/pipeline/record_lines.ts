/**
 * The lines of one record commit. A result takes its delivery out of its line. What goes on, waits or stops its owner gets a place again.
 * Whose turn has come by that gets a job in the same commit (Q1, J1).
 */
import type { Check, Kv, Write } from "../../../lib/store/kv.ts";
import type { DeliverItem } from "../../../lib/store/rows/jobs.ts";
import type { LineRow, PlaceRow } from "../../../lib/store/rows/order.ts";
import type { Delivery, OpenLine } from "../model/delivery.ts";
import type { RecordJobs } from "./record_jobs.ts";
import { isOrdered, learn } from "../order/gate.ts";
import { isOut, LineEdit, outOfLine, seqOf } from "../order/line.ts";
import { LINES_CHANGED, type LinesRevision } from "../order/revision.ts";
import { isSeen } from "../order/seen.ts";

export class RecordLines {
  readonly checks: Check[] = [];
  readonly writes: Write[] = [];
  /** Deliveries in lines whose results the commit holds. */
  readonly done: Delivery[] = [];
  readonly #edits = new Map<OpenLine, LineEdit>();
  readonly #rows = new Map<OpenLine, LineRow>();

  constructor(readonly kv: Kv, readonly jobs: RecordJobs, readonly revision: LinesRevision) {}

  get isEmpty(): boolean {
    return this.#edits.size === 0;
  }

  /** Takes a delivery with a result out of its line. @returns false: another row answers for it, and its result does not count. */
  take(delivery: Delivery): boolean | Promise<boolean> {
    this.done.push(delivery);
    const edit = this.#editOf(delivery), seq = seqOf(delivery);
    if (edit === null) return true;
    if (delivery.claim.job.kind === "fanout") return this.#see(edit, delivery);
    return edit.place(seq).then((place) => {
      const counts = isOut(place, delivery.item.line!);
      if (counts) edit.remove(seq);
      return counts;
    });
  }

  /** An attempt under way goes from its Fanout job to a Deliver job, as the item that it is. */
  handOver(delivery: Delivery): void {
    const edit = this.#editOf(delivery);
    if (edit !== null && this.#see(edit, delivery)) edit.put({ state: "out", item: delivery.item });
  }

  /** A job row is to go on with the delivery. @returns the item for that row. */
  goOn(delivery: Delivery, item = delivery.item): DeliverItem {
    if (delivery.line === undefined) return item;
    return this.#put(delivery, "out", item) ?? outOfLine(item);
  }

  wait(delivery: Delivery): void {
    const { target, item } = delivery;
    if (this.#put(delivery, "waits", item) === null) {
      this.jobs.postpone(target.row.id, outOfLine(item), this.jobs.d.now());
    }
  }

  /** It is dead or missed. Where its endpoint says so, its owner stops, as long as the event can be sent again and has never arrived. */
  failed(delivery: Delivery): void {
    if (
      delivery.target.row.on_dead === "stop" && delivery.event !== null && !delivery.state?.row?.succeeded
    ) {
      this.#put(delivery, "stopped", delivery.item);
    }
  }

  async end(): Promise<void> {
    if (this.revision.check !== null) this.checks.push(this.revision.check);
    this.writes.push(LINES_CHANGED);
    const edits = [...this.#edits], ended = await Promise.all(edits.map(([, edit]) => edit.end()));
    for (const [i, { check, writes, row, next }] of ended.entries()) {
      const [line] = edits[i]!;
      if (!this.revision.covers(line)) this.checks.push(check);
      this.writes.push(...writes);
      this.#rows.set(line, row);
      if (next !== null) this.jobs.begin(line.ref.endpoint, next.item, next.not_before);
    }
  }

  committed(versionstamp: string): void {
    for (const [line, row] of this.#rows) learn(line, row, versionstamp);
    if (!this.isEmpty) this.revision.written(this.#rows.keys(), versionstamp);
  }

  #see(edit: LineEdit, delivery: Delivery): boolean {
    if (isSeen(edit.row, seqOf(delivery))) return false;
    if (edit.see(seqOf(delivery))) return true;
    delivery.claim.refused.add(delivery.item.event);
    return false;
  }

  #put(delivery: Delivery, state: PlaceRow["state"], item: DeliverItem): DeliverItem | null {
    const edit = this.#editOf(delivery);
    if (edit === null) return null;
    const place = { state, item: edit.anew(item) };
    edit.put(place);
    return place.item;
  }

  /** Null: no order counts for it. */
  #editOf(delivery: Delivery): LineEdit | null {
    const { line } = delivery;
    if (line === undefined) return null;
    let edit = this.#edits.get(line);
    if (!isOrdered(edit?.row ?? line.row, delivery)) return null;
    if (edit === undefined) this.#edits.set(line, edit = new LineEdit(this.kv, line));
    return edit;
  }
}
