/**
 * Spans of OpenTelemetry. They are written afterwards, from times that the pipeline knows anyway.
 *
 * All spans of an event are one trace, whatever process they come from and however many days lie between. The
 * trace id is the event's key in hexadecimal: a ULID has 128 bits, as a trace id has. So nothing is stored or
 * handed on for it. Attributes are ids and codes, never content (P1).
 */
import {
  type Attributes,
  ProxyTracerProvider,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
  TraceFlags,
} from "@opentelemetry/api";
import type { EventKey } from "../ids.ts";

export type SpanName = "append" | "fan_out" | "deliver" | "record";

export interface SpanTimes {
  /** Unix ms. */
  from: number;
  /** Unix ms. */
  to: number;
}

export interface Spans {
  /** Writes one span into the event's trace. @param error a code: the span is marked as failed. */
  record(name: SpanName, event: EventKey, times: SpanTimes, attributes: Attributes, error?: string): void;
}

const KINDS: Record<SpanName, SpanKind> = {
  append: SpanKind.PRODUCER,
  fan_out: SpanKind.INTERNAL,
  deliver: SpanKind.CLIENT,
  record: SpanKind.INTERNAL,
};
const CROCKFORD = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/** The trace id of an event: its key, a ULID, as 32 hexadecimal digits. */
export function traceIdOf(key: EventKey): string {
  let bits = 0n;
  for (const digit of key) bits = bits * 32n + BigInt(CROCKFORD.indexOf(digit));
  return bits.toString(16).padStart(32, "0");
}

/** Null when nothing exports spans. */
export function makeSpans(): Spans | null {
  if (!exporting()) return null;
  const tracer = trace.getTracer("pylota-webhooks");
  return {
    record(name, event, times, attributes, error) {
      const traceId = traceIdOf(event);
      // All spans of the event have this parent. It is never sent, it only joins them.
      const parent = { traceId, spanId: traceId.slice(16), traceFlags: TraceFlags.SAMPLED, isRemote: true };
      const context = trace.setSpanContext(ROOT_CONTEXT, parent);
      const options = { kind: KINDS[name], startTime: times.from, attributes };
      const span = tracer.startSpan(`webhook.${name}`, options, context);
      if (error !== undefined) span.setStatus({ code: SpanStatusCode.ERROR, message: error });
      span.end(Math.max(times.from, times.to));
    },
  };
}

/** Whether a provider is registered: Deno's, or an SDK's. The API's stand-in does nothing, but takes a microsecond a span. */
export function exporting(): boolean {
  const provider = trace.getTracerProvider();
  return !(provider instanceof ProxyTracerProvider) ||
    provider.getDelegateTracer("pylota-webhooks") !== undefined;
}
