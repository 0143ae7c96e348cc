/** An SDK as a user preloads it. It has its own copy of the API, and sends its spans only when it is flushed. */
import { trace } from "@opentelemetry/api";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-http";
import { BatchSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import "./patient_flush.ts";

const processor = new BatchSpanProcessor({
  exporter: new OTLPTraceExporter(),
  scheduledDelayMillis: 600_000,
});
trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [processor] }));
