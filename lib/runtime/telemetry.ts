/**
 * Logs, metrics and spans in one object. Spans go to the runtime's OpenTelemetry exporter.
 * Without one there are none.
 */
import { SECOND_MS } from "../limits.ts";
import { type Log, type LogLevel, makeLog } from "./log.ts";
import { makeMetrics, type Metrics } from "./metrics.ts";
import { makeSpans, type Spans } from "./spans.ts";

export interface Telemetry {
  log: Log;
  metrics: Metrics;
  /** Null when nothing exports them. */
  spans: Spans | null;
}

export interface TelemetryOptions {
  /** `PM_LOG`. */
  level: LogLevel | "off";
  now(): number;
  /** Takes one line without its end. */
  write(line: string): void;
  /** Of every metric that is exported over OTLP. */
  attributes?: Record<string, string> | undefined;
  /** A registry that has its start time already. Default: a new one. */
  metrics?: Metrics;
}

export function makeTelemetry(options: TelemetryOptions): Telemetry {
  const metrics = options.metrics ?? makeMetrics(options.attributes);
  if (options.metrics === undefined) {
    metrics.gauge("process_start_time_seconds", Math.floor(options.now() / SECOND_MS));
  }
  return {
    log: makeLog(options.level, options.now, options.write),
    metrics,
    spans: makeSpans(),
  };
}
