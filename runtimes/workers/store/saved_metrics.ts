/**
 * Carries counters and histograms across the engine's sleep, which often falls between two scrapes. The row exists
 * only during a sleep. After a crash it would set the counters back, and Prometheus would count all their events again.
 */
import { SECOND_MS } from "../../../lib/limits.ts";
import { makeMetrics, type MetricsRegistry } from "../../../lib/runtime/metrics.ts";
import type { SqlStorage } from "../platform.ts";

export class SavedMetrics {
  readonly metrics: MetricsRegistry;
  /** When the counters began at 0, Unix seconds. */
  readonly #since: number;

  /** @param now Unix ms */
  constructor(readonly sql: SqlStorage, now: number) {
    sql.exec("create table if not exists pylota_metrics (since integer not null, totals text not null)");
    const [row] = Array.from(sql.exec("select since, totals from pylota_metrics").raw()) as [
      number,
      string,
    ][];
    this.#since = row?.[0] ?? Math.floor(now / SECOND_MS);
    this.metrics = makeMetrics({}, row && JSON.parse(row[1]));
    this.metrics.gauge("process_start_time_seconds", this.#since);
  }

  /** Call it before the first scrape. */
  discard(): void {
    this.sql.exec("delete from pylota_metrics");
  }

  save(): void {
    this.sql.exec(
      "insert into pylota_metrics values (?, ?)",
      this.#since,
      JSON.stringify(this.metrics.totals()),
    );
  }
}
