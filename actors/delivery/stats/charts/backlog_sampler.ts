/**
 * Samples the backlog once a minute, for the charts. One instance claims each sample, so none is counted twice. It is
 * stored in hourly rows of its own, for the endpoints that have a backlog, their partners and all.
 *
 * An idle service reads and writes nothing for it. A large backlog is sampled less often.
 */
import type { EndpointId } from "../../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import type { BackgroundRunner } from "../../../../lib/runtime/background/runner.ts";
import type { Pacer } from "../../../../lib/runtime/fair/pacer.ts";
import { pacedScan } from "../../../../lib/store/paced_scan.ts";
import { getAll, type Kv, setRow } from "../../../../lib/store/kv.ts";
import { consoleKeys, HOUR_KEPT_MS, type HourRow, QUARTER_MS } from "../../../../lib/store/rows/console.ts";
import type { Prefix } from "../../../../lib/store/key.ts";
import { delayKeys } from "../../../../lib/store/rows/delays.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { orderKeys } from "../../../../lib/store/rows/order.ts";
import { tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import type { Backlog } from "../backlog.ts";
import { ALL_ENDPOINTS, hourOf } from "../stats.ts";
import { firstOpenDay, readDays, type SummaryDeps } from "./day_summaries.ts";
import { SAMPLED } from "./series.ts";

export interface SamplerDeps extends SummaryDeps {
  now(): number;
  backlog: { read(): Promise<Pick<Backlog, "endpoints" | "delayed">> };
  /** Whether this instance has lately seen attempts, jobs or parked deliveries. It must not read the store. */
  isActive(): boolean;
  /** Absent: a sample is stored at full speed. */
  pacer?: Pacer;
  background?: BackgroundRunner;
}

/** In the place of an instance in the key of an hourly row. */
const SAMPLES = "backlog";
/** Each so many endpoints or deliveries put the next sample off by a minute. */
const ENDPOINTS_PER_MINUTE = 500, DELIVERIES_PER_MINUTE = 100_000;
/** Events wait behind a commit of many rows (F1). */
const ROWS_PER_COMMIT = 20;
const LINES_CHECK_MINUTES = 10;

export class BacklogSampler {
  /** The last sample that this instance knows of was not 0. */
  #hadBacklog = false;
  /** Its own last count has found a delay, which only a later count ends. */
  #hadDelays = false;
  #wasIdle = false;
  #summarizedUntil = 0;

  constructor(readonly d: SamplerDeps) {}

  /** The last sample was left out because the instance knew of no work, and it has found some since. */
  get isOwed(): boolean {
    return this.#wasIdle && this.d.isActive();
  }

  /** Call it every minute. */
  async sample(): Promise<void> {
    const { kv, committer } = this.d, minute = Math.floor(this.d.now() / MINUTE_MS) * MINUTE_MS;
    this.#wasIdle = !this.#hadBacklog && !this.#hadDelays && !this.d.isActive() &&
      !await hasHiddenWork(kv, minute);
    if (this.#wasIdle) return;
    const key = consoleKeys.backlogSample(), { value: last, versionstamp } = await kv.get(key);
    this.#hadBacklog = (last?.waiting ?? 0) > 0;
    if (last !== null && last.at <= minute && minute < last.at + pauseMs(last)) return;
    const claim = setRow(key, { endpoints: 0, waiting: 0, ...last, at: minute });
    if (!(await committer.commit({ checks: [{ key, versionstamp }], writes: [claim] })).ok) return;

    const waiting = new Map<EndpointId, number>();
    const { endpoints, delayed } = await this.d.backlog.read();
    this.#hadDelays = (delayed?.size ?? 0) > 0;
    for (const [id, one] of endpoints) {
      if (one.waiting > 0) waiting.set(id, one.waiting);
    }
    const paced = pacedScan(this.d);
    const totals = await totalsOf(paced, waiting), all = totals.get(ALL_ENDPOINTS) ?? 0;
    this.#hadBacklog = all > 0;
    // The mark comes last: with it, a subject without a value had no backlog.
    await this.#store(paced, [...waiting, ...totals, [SAMPLED, 0]], minute);
    if (all !== (last?.waiting ?? 0)) {
      const row = { at: minute, endpoints: waiting.size, waiting: all };
      await committer.commit({ checks: [], writes: [setRow(key, row)] });
    }
    await this.#summarize(minute);
  }

  async #store(kv: Kv, values: [subject: string, waiting: number][], minute: number): Promise<void> {
    const hour = hourOf(minute), index = (minute - hour) / MINUTE_MS;
    while (values.length > 0) {
      const part = values.splice(0, ROWS_PER_COMMIT);
      const keys = part.map(([subject]) => consoleKeys.hour(subject, hour, SAMPLES));
      const writes = (await getAll(kv, keys)).map(({ value }, i) => {
        const backlog = Array.from(
          { length: Math.max(index + 1, value?.backlog?.length ?? 0) },
          (_, at) => at === index ? part[i]![1] : value?.backlog?.[at] ?? null,
        );
        const row: HourRow = { succeeded: 0, failed: 0, dead: 0, took: [], latency: [], backlog };
        return setRow(keys[i]!, row, { expireIn: HOUR_KEPT_MS });
      });
      await this.d.committer.commit({ checks: [], writes });
    }
  }

  /** Sums the last days of the whole service ahead of its chart: that subject has a row of every instance. */
  async #summarize(now: number): Promise<void> {
    const until = firstOpenDay(now);
    if (until === this.#summarizedUntil) return;
    for (const name of [ALL_ENDPOINTS, SAMPLED]) {
      await readDays(this.d, { name, subjects: [name] }, until - 2 * DAY_MS, now);
    }
    this.#summarizedUntil = until;
  }
}

const pauseMs = ({ endpoints, waiting }: { endpoints: number; waiting: number }): number =>
  Math.min(
    QUARTER_MS,
    MINUTE_MS * Math.ceil(Math.max(1, endpoints / ENDPOINTS_PER_MINUTE, waiting / DELIVERIES_PER_MINUTE)),
  );

/** Events behind a stopped owner have no job that would show them, and neither has a delay whose events are gone. */
async function hasHiddenWork(kv: Kv, minute: number): Promise<boolean> {
  if (minute / MINUTE_MS % LINES_CHECK_MINUTES !== 0) return false;
  for (const prefix of [orderKeys.places(), delayKeys.entries()] as Prefix<unknown>[]) {
    for await (const _ of kv.list({ prefix }, { limit: 1 })) return true;
  }
  return false;
}

/** The backlog of each partner that has one, and of all. */
async function totalsOf(kv: Kv, waiting: ReadonlyMap<EndpointId, number>): Promise<Map<string, number>> {
  const rows = (await getAll(kv, [...waiting.keys()].map(endpointKeys.endpoint))).flatMap(({ value }) =>
    value ?? []
  );
  const ids = [...new Set(rows.flatMap(({ tenant_id }) => tenant_id ?? []))];
  const tenants = await getAll(kv, ids.map(tenantKeys.tenant));
  const partners = new Map(tenants.map(({ value }, i) => [ids[i], value?.partner_id]));
  const totals = new Map<string, number>();
  for (const { id, tenant_id, partner_id } of rows) {
    const partner = tenant_id === null ? partner_id : partners.get(tenant_id);
    for (const subject of partner ? [partner, ALL_ENDPOINTS] : [ALL_ENDPOINTS]) {
      totals.set(subject, (totals.get(subject) ?? 0) + waiting.get(id)!);
    }
  }
  return totals;
}
