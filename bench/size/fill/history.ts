/** The rows that background work derives from events: hourly figures, daily counts, the search index and storage usage. */
import { dayOf } from "../../../actors/delivery/stats/charts/slots.ts";
import { ALL_ENDPOINTS, hourOf, LATENCY_SLOT_MINUTES } from "../../../actors/delivery/stats/stats.ts";
import { RollupBatch } from "../../../actors/delivery/stats/usage/rollup_batch.ts";
import { BATCH_EVENTS } from "../../../actors/search/index/batches.ts";
import { encodeBatch, poster } from "../../../actors/search/index/postings.ts";
import { countDuration } from "../../../lib/histogram.ts";
import { ulidFloor } from "../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { behind, bytesOf } from "../../../lib/store/events/event_index.ts";
import { type Kv, setRow, type SetWrite, type Write } from "../../../lib/store/kv.ts";
import { consoleKeys, HOUR_KEPT_MS, type HourRow } from "../../../lib/store/rows/console.ts";
import { searchKeys } from "../../../lib/store/rows/search.ts";
import { EVENTS_DAYS_DEFAULT, tenantKeys, type UsageRow } from "../../../lib/store/rows/tenants.ts";
import { HEALTHY } from "../../fleet/receivers/hosts.ts";
import { ORDER_TYPE } from "../../standard/order.ts";
import { type PastEvent, rowsOf, type Shop } from "./events.ts";

const SEARCH_SEED = 1, USAGE_PART_MS = EVENTS_DAYS_DEFAULT * DAY_MS / 100;

export class History {
  readonly #usage = new Map<Shop, UsageRow["parts"]>();
  readonly #post = poster(SEARCH_SEED);
  readonly #unindexed: PastEvent[] = [];
  #indexedUpTo = "";

  /** @param empty a store without rows, in which the rollup finds no earlier counts */
  constructor(readonly empty: Kv, readonly now: number) {}

  /** The events' rows and their summaries, in the order in which a service writes them. */
  async *rows(events: Iterable<PastEvent>): AsyncGenerator<Write[]> {
    let day: PastEvent[] = [];
    for (const event of events) {
      if (day.length > 0 && dayOf(event.at) !== dayOf(day[0]!.at)) {
        yield* this.#day(day);
        day = [];
      }
      day.push(event);
    }
    yield* this.#day(day);
  }

  /** The rows that say how far the summaries reach. They belong in the queue's table. */
  progress(): Write[] {
    const upto = ulidFloor(this.now), types = { bytes: 0, exact: true };
    return [
      setRow(searchKeys.state(), { seed: SEARCH_SEED, upto: this.#indexedUpTo }),
      ...Array.from(
        this.#usage,
        ([{ sample }, parts]) => setRow(tenantKeys.usage(sample.tenant!), { upto, parts, types }),
      ),
    ];
  }

  async *#day(events: readonly PastEvent[]): AsyncGenerator<Write[]> {
    const rollup = new RollupBatch({ kv: this.empty, now: () => this.now });
    for (const [hour, ofHour] of Map.groupBy(events, ({ at }) => hourOf(at))) {
      for (const event of ofHour) {
        yield rowsOf(event, this.now);
        if (this.#unindexed.push(event) === BATCH_EVENTS) yield this.#searchBatch();
      }
      yield [this.#hour(ALL_ENDPOINTS, hour, ofHour)];
      for (const [shop, own] of Map.groupBy(ofHour, ({ shop }) => shop)) {
        yield [this.#hour(shop.endpoint, hour, own)];
        rollup.add([[shop.sample.tenant, null, ORDER_TYPE, hour, own.length, own.length, own.length]]);
        this.#addUsage(shop, own);
      }
    }
    // Several steps write the same list of top tenants.
    const writes = (await Array.fromAsync(rollup.steps(""))).flatMap(({ writes }) => writes as SetWrite[]);
    yield [...new Map(writes.map((write) => [write.key.join(), write])).values()];
  }

  #searchBatch(): Write[] {
    const events = this.#unindexed.splice(0), last = events.at(-1)!, from = this.#indexedUpTo;
    const posted = events.map(({ key, shop: { sample } }) =>
      this.#post({ key, tenant: sample.tenant, partner: null, names: sample })
    );
    const rows = encodeBatch(posted, this.#indexedUpTo = behind(last.key))!;
    return [
      setRow(searchKeys.batch(from), { events: events.length, built_at: last.at }),
      ...rows.flatMap((row, partition) =>
        row === "" ? [] : [setRow(searchKeys.postings(partition, from), row)]
      ),
    ];
  }

  #hour(subject: string, hour: number, events: readonly PastEvent[]): Write {
    const took: number[] = [], minutes: number[] = [], latencies: number[][] = [];
    for (const { at } of events) {
      const minute = Math.floor((at - hour) / MINUTE_MS), slot = Math.floor(minute / LATENCY_SLOT_MINUTES);
      while (minutes.length <= 2 * minute) minutes.push(0);
      while (latencies.length <= slot) latencies.push([]);
      minutes[2 * minute]!++;
      countDuration(took, HEALTHY.responseMs);
      countDuration(latencies[slot]!, HEALTHY.responseMs);
    }
    const last = { at: events.at(-1)!.at, http_status: 204, error: null };
    const types = [{ type: ORDER_TYPE, delivered: events.length, failed: 0, last }];
    const row: HourRow = {
      succeeded: events.length,
      failed: 0,
      dead: 0,
      took,
      latency: took,
      types,
      minutes,
      latencies,
    };
    return setRow(consoleKeys.hour(subject, hour, "fill"), row, {
      expireIn: last.at + HOUR_KEPT_MS - this.now,
    });
  }

  #addUsage(shop: Shop, events: readonly PastEvent[]): void {
    const parts = this.#usage.get(shop) ?? [], { at } = events[0]!;
    this.#usage.set(shop, parts);
    if (at >= (parts.at(-1)?.[0] ?? 0) + USAGE_PART_MS) parts.push([at, 0]);
    parts.at(-1)![1] += events.length * bytesOf(shop.sample);
  }
}
