/**
 * The OpenTelemetry SDK with its OTLP exporters. Only `import()` leads here, so it costs nothing unless it is configured.
 *
 * Nothing is instrumented automatically, and the resource has no command line: the export holds only our own spans,
 * metrics and log lines, which carry no content (P1).
 */
import { diag, DiagLogLevel, metrics, trace } from "@opentelemetry/api";
import { OTLPLogExporter as JsonLogs } from "@opentelemetry/exporter-logs-otlp-http";
import { OTLPLogExporter as ProtobufLogs } from "@opentelemetry/exporter-logs-otlp-proto";
import { OTLPMetricExporter as JsonMetrics } from "@opentelemetry/exporter-metrics-otlp-http";
import { OTLPMetricExporter as ProtobufMetrics } from "@opentelemetry/exporter-metrics-otlp-proto";
import { OTLPTraceExporter as JsonSpans } from "@opentelemetry/exporter-trace-otlp-http";
import { OTLPTraceExporter as ProtobufSpans } from "@opentelemetry/exporter-trace-otlp-proto";
import {
  defaultResource,
  detectResources,
  type Resource,
  resourceAttributesEnvDetector,
  resourceFromAttributes,
  serviceNameEnvDetector,
} from "@opentelemetry/resources";
import { BatchLogRecordProcessor, LoggerProvider } from "@opentelemetry/sdk-logs";
import { MeterProvider, PeriodicExportingMetricReader } from "@opentelemetry/sdk-metrics";
import { BatchSpanProcessor, TraceIdRatioBasedSampler, TracerProvider } from "@opentelemetry/sdk-trace";
import { MINUTE_MS } from "../../lib/limits.ts";
import { RELEASE } from "../../lib/release.ts";
import type { LogLevel } from "../../lib/runtime/log.ts";
import { realClock } from "../../lib/runtime/ports.ts";
import { askedOnce } from "../../lib/runtime/waits.ts";
import { instanceAttributes } from "../shared/otlp_instance.ts";
import { errorLog } from "../shared/error_log.ts";
import type { OtlpSettings } from "../shared/otlp_settings.ts";

const NAME = "pylota-webhooks";
/** `SeverityNumber` of the log data model. */
const SEVERITIES: Record<LogLevel, number> = { debug: 5, info: 9, warn: 13, error: 17 };

export interface Sdk {
  /** Exports one JSON line of the log. Null: logs are not exported. */
  exportLine: ((line: string) => void) | null;
  /** Sends what is left. It never rejects, and has no deadline. */
  flush(): Promise<unknown>;
}

export function startSdk(settings: OtlpSettings): Sdk {
  reportFailedExports();
  const resource = defaultResource()
    .merge(
      resourceFromAttributes({ "service.name": NAME, "service.version": RELEASE, ...instanceAttributes() }),
    )
    .merge(detectResources({ detectors: [resourceAttributesEnvDetector, serviceNameEnvDetector] }));
  const tracers = tracerProvider(settings, resource), meters = meterProvider(settings, resource);
  const loggers = loggerProvider(settings, resource), logger = loggers?.getLogger(NAME);
  // Also without spans: the service takes a tracer provider as the sign to refresh its gauges.
  trace.setGlobalTracerProvider(tracers);
  if (meters !== null) metrics.setGlobalMeterProvider(meters);
  return {
    exportLine: logger === undefined ? null : (body) => {
      const { time, level }: { time: string; level: LogLevel } = JSON.parse(body);
      const severity = { severityNumber: SEVERITIES[level], severityText: level.toUpperCase() };
      logger.emit({ body, timestamp: new Date(time), ...severity });
    },
    flush: () => Promise.allSettled([tracers.shutdown(), meters?.shutdown(), loggers?.shutdown()]),
  };
}

function tracerProvider(
  { protocols, sampleRatio, spanBatches }: OtlpSettings,
  resource: Resource,
): TracerProvider {
  if (protocols.traces === null) return new TracerProvider({ sampler: new TraceIdRatioBasedSampler(0) });
  const exporter = protocols.traces === "http/json" ? new JsonSpans() : new ProtobufSpans();
  return new TracerProvider({
    resource,
    sampler: new TraceIdRatioBasedSampler(sampleRatio),
    spanProcessors: [new BatchSpanProcessor({ exporter, ...spanBatches })],
  });
}

function meterProvider(
  { protocols, metricIntervalMs }: OtlpSettings,
  resource: Resource,
): MeterProvider | null {
  if (protocols.metrics === null) return null;
  const exporter = protocols.metrics === "http/json" ? new JsonMetrics() : new ProtobufMetrics();
  const reader = new PeriodicExportingMetricReader({ exporter, exportIntervalMillis: metricIntervalMs });
  return new MeterProvider({ resource, readers: [reader] });
}

function loggerProvider({ protocols, logBatches }: OtlpSettings, resource: Resource): LoggerProvider | null {
  if (protocols.logs === null) return null;
  const exporter = protocols.logs === "http/json" ? new JsonLogs() : new ProtobufLogs();
  return new LoggerProvider({
    resource,
    processors: [new BatchLogRecordProcessor({ exporter, ...logBatches })],
  });
}

/** One line a minute at most. The SDK's own message is left out: it may quote a URL or a header. */
function reportFailedExports(): void {
  const error = askedOnce(async () => errorLog.warn("telemetry_export_failed"), MINUTE_MS, realClock);
  const ignore = (): void => {};
  diag.setLogger({ error, warn: ignore, info: ignore, debug: ignore, verbose: ignore }, DiagLogLevel.ERROR);
}
