/** The job rows there are, by what they answer for: Fanout jobs by event, Deliver jobs and places that wait by delivery. */
import type { KvKey } from "../../lib/store/key.ts";
import { type DeadLetter, type DeliverItem, type Job, jobKeys } from "../../lib/store/rows/jobs.ts";
import { orderKeys, type PlaceRow } from "../../lib/store/rows/order.ts";
import { type Rollback, saveCopies, saveEntries, together } from "./checkpoint.ts";

const JOB = jobKeys.jobs()[0], PARKED = jobKeys.parkedAll()[0], DEAD = jobKeys.deadLetters()[0];
const PLACE = orderKeys.places()[0];
const FAMILIES = new Set<unknown>([JOB, PARKED, DEAD, PLACE]);

export const deliveryName = (endpoint: string, event: string): string => `${endpoint} ${event}`;

interface Held {
  row: string;
  item: DeliverItem;
  cancelled: boolean;
}

export class JobIndex {
  /** How many Fanout jobs name an event. */
  readonly fanouts = new Map<string, number>();
  /** What Deliver jobs hold of a delivery. One row may hold two attempts of it. */
  readonly items = new Map<string, Map<string, Held>>();
  /** Due times of the job rows. Parked rows and dead letters are kept apart. */
  readonly due = new Map<string, { due: number; claimed: boolean }>();
  readonly parked = new Set<string>();
  readonly places = new Map<string, PlaceRow & { endpoint: string }>();
  readonly dead = new Map<string, DeadLetter>();

  /** Whether the family holds job rows. */
  static holds(key: KvKey): boolean {
    return FAMILIES.has(key[0]);
  }

  checkpoint(): Rollback {
    return together(
      saveEntries(this.fanouts, this.due, this.parked, this.places, this.dead),
      saveCopies(this.items),
    );
  }

  /** Applies one change. Returns what it removed and added. */
  change(
    key: KvKey,
    before: unknown,
    after: unknown,
  ): { gone: Named; come: Named } {
    const name = key.join(" ");
    const gone = this.#names(key, before), come = this.#names(key, after);
    for (const event of gone.events) this.fanouts.set(event, this.fanouts.get(event)! - 1);
    for (const { delivery, item } of gone.items) {
      this.items.get(delivery)?.delete(`${name} ${item.first} ${item.attempt}`);
    }
    for (const event of come.events) this.fanouts.set(event, (this.fanouts.get(event) ?? 0) + 1);
    for (const { delivery, item, cancelled = false } of come.items) {
      const rows = this.items.get(delivery) ?? new Map<string, Held>();
      this.items.set(
        delivery,
        rows.set(`${name} ${item.first} ${item.attempt}`, { row: name, item, cancelled }),
      );
    }
    if (key[0] === JOB) {
      if (after === null) this.due.delete(name);
      else this.due.set(name, { due: key[2] as number, claimed: (after as Job).by !== undefined });
    } else if (key[0] === PARKED) {
      if (after === null) this.parked.delete(name);
      else this.parked.add(name);
    } else if (key[0] === PLACE) {
      if (after === null) this.places.delete(name);
      else this.places.set(name, { ...after as PlaceRow, endpoint: key[1] as string });
    } else if (after === null) this.dead.delete(name);
    else this.dead.set(name, after as DeadLetter);
    return { gone, come };
  }

  #names(key: KvKey, value: unknown): Named {
    const named: Named = { events: [], items: [] };
    if (value === null) return named;
    if (key[0] === PLACE) {
      const { state, item } = value as PlaceRow;
      if (state === "waits") named.items.push({ delivery: deliveryName(key[1] as string, item.event), item });
      return named;
    }
    const job = key[0] === DEAD ? (value as DeadLetter).job : value as Job;
    if (job.kind === "fanout") named.events.push(...job.events);
    else {for (const item of job.items) {
        named.items.push({
          delivery: deliveryName(job.endpoint, item.event),
          item,
          cancelled: job.cancelled,
        });
      }}
    return named;
  }

  get nextDue(): number {
    let next = Infinity;
    for (const { due } of this.due.values()) if (due < next) next = due;
    return next;
  }
}

export interface Named {
  events: string[];
  items: { delivery: string; item: DeliverItem; cancelled?: boolean }[];
}
