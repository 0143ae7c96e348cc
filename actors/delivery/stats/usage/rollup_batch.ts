/** Sums journal entries by scope and day, and turns the sums into the writes of a rollup's commits. */
import type { PartnerId, TenantId } from "../../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import type { Key } from "../../../../lib/store/key.ts";
import { getValues, type Kv, setRow, type Write } from "../../../../lib/store/kv.ts";
import { HOUR_KEPT_MS } from "../../../../lib/store/rows/console.ts";
import {
  countKeys,
  type Counts,
  type CountSlots,
  type DayCounts,
  type JournalEntry,
  type TopList,
  USAGE_KEPT_MS,
} from "../../../../lib/store/rows/counts.ts";
import { deletionKeys, type ScopeName } from "../../../../lib/store/rows/tenants.ts";
import { dayOf } from "../charts/slots.ts";
import { addCounts, addToDay, addToSlot, emptySlots, parseDay, parseTop, rank, sumSlots } from "./counts.ts";

/** What a batch adds to one day of one scope. */
interface Delta {
  name: string;
  scope: ScopeName;
  day: number;
  /** Null: the scope is wider. */
  tenant: TenantId | null;
  partner: PartnerId | null;
  byType: Map<string, CountSlots>;
}

interface Top {
  key: Key<string>;
  day: number;
  list: TopList;
}

interface Step {
  writes: Write[];
  /** The name of its last delta. */
  done: string;
  isLast: boolean;
}

/** Events wait behind a commit of many rows (F1). A step ends with the delta that exceeds its bytes. */
const DELTAS_PER_STEP = 40, BYTES_PER_STEP = 80_000;
/** A list counts as at least 500 bytes, which also bounds the number of rows in a step. */
const withList = (bytes: number, { list }: Top): number => bytes + Math.max(500, 45 * list.length);

export class RollupBatch {
  readonly #deltas = new Map<string, Delta>();
  /** Only a rollup writes these lists, so each is read once. */
  readonly #tops = new Map<string, Top>();

  constructor(readonly d: { kv: Kv; now(): number }) {}

  get size(): number {
    return this.#deltas.size;
  }

  add(entries: readonly JournalEntry[]): void {
    for (const [tenant, partner, type, minute, ...counts] of entries) {
      const day = dayOf(minute);
      for (const scope of [tenant, partner, "platform"] as const) {
        if (scope === null) continue;
        const name = `${scope} ${day / DAY_MS}`;
        const { byType } = this.#deltas.getOrInsertComputed(
          name,
          () => ({ name, scope, day, tenant: scope === tenant ? tenant : null, partner, byType: new Map() }),
        );
        addToSlot(byType.getOrInsertComputed(type, emptySlots), (minute - day) / MINUTE_MS, counts);
      }
    }
  }

  /** The caller commits a step before it asks for the next. @param done as the last committed step had it */
  async *steps(done: string): AsyncGenerator<Step> {
    const left = [...this.#deltas.keys()].filter((name) => name > done).sort();
    while (left.length > 0) {
      const step = await this.#step(left.slice(0, DELTAS_PER_STEP).map((name) => this.#deltas.get(name)!));
      left.splice(0, left.indexOf(step.done) + 1);
      yield { ...step, isLast: left.length === 0 };
    }
  }

  async #step(deltas: readonly Delta[]): Promise<Omit<Step, "isLast">> {
    const { kv } = this.d, now = this.d.now(), ofTenants = deltas.filter(({ tenant }) => tenant !== null);
    const usageKeys = ofTenants.map(({ day, partner, tenant }) => countKeys.usage(day, partner, tenant!));
    const [days, usages, deletions] = await Promise.all([
      getValues(kv, deltas.map(({ scope, day }) => countKeys.day(scope, day))),
      getValues(kv, usageKeys),
      getValues(kv, ofTenants.map(({ tenant }) => deletionKeys.deletion(tenant!))),
    ]);
    const writes: Write[] = [], ranked = new Set<Top>();
    const write = <T>(key: Key<T>, value: T, day: number, keptMs: number): void => {
      const expireIn = day + DAY_MS + keptMs - now;
      if (expireIn > 0) writes.push(setRow(key, value, { expireIn }));
    };
    let bytes = 0, done = "";
    for (const [i, delta] of deltas.entries()) {
      if ([...ranked].reduce(withList, bytes) > BYTES_PER_STEP) break;
      done = delta.name;
      const { scope, day, byType } = delta, ofTenant = ofTenants.indexOf(delta);
      if (deletions[ofTenant]) continue;
      const counted = parseDay(days[i]!);
      addToDay(counted, byType, now - day);
      const text = JSON.stringify(counted);
      bytes += text.length;
      write(countKeys.day(scope, day), text, day, HOUR_KEPT_MS);
      if (ofTenant < 0) continue;
      const usage: Counts = usages[ofTenant] ?? [0, 0, 0];
      for (const slots of byType.values()) addCounts(usage, sumSlots(slots));
      write(usageKeys[ofTenant]!, usage, day, USAGE_KEPT_MS);
      await this.#rank(delta, counted, ranked);
    }
    for (const { key, list, day } of ranked) write(key, JSON.stringify(list), day, HOUR_KEPT_MS);
    return { writes, done };
  }

  /** Enters a tenant in the lists of the day and the hours in which it has new events. */
  async #rank({ tenant, partner, day, byType }: Delta, counted: DayCounts, changed: Set<Top>): Promise<void> {
    const hours = new Set<number>();
    for (const slots of byType.values()) {
      for (const at in slots) if (slots[at]![0] > 0) hours.add(+at - +at % 60);
    }
    if (hours.size === 0) return;
    for (
      const [spanMs, from] of [
        [DAY_MS, 0] as const,
        ...Array.from(hours, (at) => [HOUR_MS, at] as const),
      ]
    ) {
      const [events] = sumSlots(counted.minutes, from, from + spanMs / MINUTE_MS);
      for (const scope of [partner, "platform"] as const) {
        if (scope === null) continue;
        const key = countKeys.top(scope, spanMs, day + from * MINUTE_MS), name = key.join();
        const top = this.#tops.get(name) ?? { key, day, list: parseTop((await this.d.kv.get(key)).value) };
        this.#tops.set(name, top);
        if (rank(top.list, tenant!, events)) changed.add(top);
      }
    }
  }
}
