/** Reads the queues of one endpoint as one stream in due order (a k-way merge), and no further than it is consumed. */
import type { EndpointId } from "../../../../lib/ids.ts";
import { dueOf } from "../../../../lib/store/jobs/jobs.ts";
import { after, type Bound } from "../../../../lib/store/key.ts";
import type { Kv, KvEntry } from "../../../../lib/store/kv.ts";
import { pastQueue, queuesOf } from "../../../../lib/store/jobs/pending_jobs.ts";
import { type DeliverJob, type Job, jobKeys, type QueueName } from "../../../../lib/store/rows/jobs.ts";
import { atPosition } from "../adaptive_rate/questions.ts";

/** Pages grow, so that a look at an endpoint without capacity reads little. The first one covers all queues of a small backlog. */
const FIRST_PAGE = 8, GROWTH = 4, MAX_PAGE = 64;
const MAX_SAMPLED = 256;

type Row = KvEntry<DeliverJob>;

interface Cursor {
  rows: Row[];
  /** Where the next page begins. Null: the queue ends with `rows`. */
  from: Bound<Job> | null;
  page: number;
}

export class QueueHeads {
  /** By the name of the queue. */
  readonly #cursors = new Map<unknown, Cursor>();

  private constructor(readonly kv: Kv) {}

  /** @param expectedRows how many rows have just been written. One read then takes them all. */
  static async open(kv: Kv, endpoint: EndpointId, expectedRows: number = 0): Promise<QueueHeads> {
    const heads = new QueueHeads(kv), range = queuesOf(endpoint), size = FIRST_PAGE + expectedRows;
    for (let { start } = range;;) {
      const page = await heads.#read(start, range.end, size);
      for (const [queue, rows] of Map.groupBy(page, ({ key }) => key[1])) {
        heads.#cursors.set(queue, { rows, from: null, page: FIRST_PAGE });
      }
      if (page.length < size) return heads;
      const last = page.at(-1)!.key;
      heads.#cursors.get(last[1])!.from = after(last);
      start = pastQueue(last);
    }
  }

  /** The earliest row of the open queues, or null. */
  async next(): Promise<Row | null> {
    let first: Row[] | null = null;
    for (const cursor of this.#cursors.values()) {
      if (cursor.rows.length === 0 && cursor.from !== null) {
        cursor.page = Math.min(MAX_PAGE, cursor.page * GROWTH);
        cursor.rows = await this.#read(cursor.from, pastQueue(cursor.from), cursor.page);
        cursor.from = cursor.rows.length === cursor.page ? after(cursor.rows.at(-1)!.key) : null;
      }
      const [row] = cursor.rows;
      if (row !== undefined && (first === null || isBefore(row, first[0]!))) first = cursor.rows;
    }
    return first?.shift() ?? null;
  }

  /** Leaves out the rest of this row's queue. */
  close({ key }: Row): void {
    this.#cursors.delete(key[1]);
  }

  /** The names of the queues that are not closed. */
  get queues(): QueueName[] {
    return [...this.#cursors.keys()] as QueueName[];
  }

  /** The row at a position of a queue, from 0 to 1. Only the last position looks beyond `MAX_SAMPLED` rows. */
  async rowAt(queue: QueueName, position: number): Promise<Row | undefined> {
    const options = position === 1 ? { limit: 1, reverse: true } : { limit: MAX_SAMPLED };
    const rows = await Array.fromAsync(this.kv.list({ prefix: jobKeys.queue(queue) }, options)) as Row[];
    return atPosition(rows, position);
  }

  #read(start: Bound<Job>, end: Bound<Job>, limit: number): Promise<Row[]> {
    return Array.fromAsync(this.kv.list({ start, end }, { limit })) as Promise<Row[]>;
  }
}

const isBefore = ({ key: a }: Row, { key: b }: Row): boolean =>
  dueOf(a) === dueOf(b) ? (a[3] as string) < (b[3] as string) : dueOf(a) < dueOf(b);
