/** A collector of OpenTelemetry on 127.0.0.1 that keeps what comes. */
import type { Json } from "../e2e/process/support/api.ts";
import type { Env } from "../e2e/process/support/process.ts";
import { within } from "./within.ts";

/** Takes OTLP as JSON. @param spansMs how long it takes over spans. */
export function startCollector(spansMs = 0) {
  const spans: Json[] = [], texts: string[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, async (request) => {
    const text = await request.text();
    texts.push(text);
    if (new URL(request.url).pathname === "/v1/traces") {
      for (const { scopeSpans } of JSON.parse(text).resourceSpans) {
        spans.push(...scopeSpans.flatMap((scope: Json) => scope.spans));
      }
      await new Promise((resolve) => setTimeout(resolve, spansMs));
    }
    return Response.json({});
  });
  return {
    url: `http://127.0.0.1:${server.addr.port}`,
    spans,
    texts,
    [Symbol.asyncDispose]: () => within("the collector ends", server.shutdown()),
  };
}

/** The environment of a service that exports there, metrics every 100 ms. */
export const exportTo = (url: string): Env => ({
  OTEL_DENO: "true",
  OTEL_DENO_CONSOLE: "ignore",
  OTEL_EXPORTER_OTLP_PROTOCOL: "http/json",
  OTEL_EXPORTER_OTLP_ENDPOINT: url,
  OTEL_METRIC_EXPORT_INTERVAL: "100",
});
