/** OpenTelemetry on Node: the SDK that the user has preloaded, or else ours (`otlp_sdk.ts`) if `OTEL_*` asks for it. */
import process from "node:process";
import { metrics, type ProxyTracerProvider, trace } from "@opentelemetry/api";
import { SECOND_MS } from "../../lib/limits.ts";
import type { LogOutputDeps } from "../../lib/runtime/log_output.ts";
import { realTimers } from "../../lib/runtime/ports.ts";
import { exporting } from "../../lib/runtime/spans.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import type { Sdk } from "./otlp_sdk.ts";
import { otlpSettings } from "../shared/otlp_settings.ts";
import { setTelemetryFlush } from "./end_process.ts";

type Output = LogOutputDeps["to"];

/** How long the end of a Node process waits for an OpenTelemetry collector. */
export const TELEMETRY_FLUSH_MS = 2 * SECOND_MS;
/** Where every copy of `@opentelemetry/api` 1.x keeps the providers. */
const API_REGISTRY = Symbol.for("opentelemetry.js.api.1");
type ApiRegistry = { version: string; trace?: unknown; metrics?: unknown };

let sdk: Sdk | null = null;

/** Call it once, before `nodeHost`. A setting that cannot be used is reported on standard error, and the program continues. */
export async function startTelemetry(): Promise<void> {
  setTelemetryFlush(flushTelemetry);
  const registry = (globalThis as Record<symbol, ApiRegistry | undefined>)[API_REGISTRY];
  if (registry?.trace !== undefined || registry?.metrics !== undefined) return usePreloadedSdk(registry);
  const settings = otlpSettings(process.env);
  if (settings === null) return;
  for (const warning of settings.warnings) console.error(warning);
  if (Object.values(settings.protocols).every((protocol) => protocol === null)) return;
  sdk = (await import("./otlp_sdk.ts")).startSdk(settings);
}

function usePreloadedSdk(registry: ApiRegistry): void {
  const meters = metrics.getMeterProvider();
  if (!exporting() && meters !== registry.metrics) {
    return console.error(
      `Cannot export telemetry: the preloaded SDK uses @opentelemetry/api ${registry.version}, which is too old. ` +
        "Upgrade it, or remove the preload and set OTEL_EXPORTER_OTLP_ENDPOINT.",
    );
  }
  const tracers = (trace.getTracerProvider() as ProxyTracerProvider).getDelegate();
  const providers = [tracers, meters] as { forceFlush?(): Promise<void> }[];
  sdk = {
    exportLine: null,
    flush: () => Promise.allSettled(providers.map(async (one) => one.forceFlush?.())),
  };
}

/** Resolves when what is left has been sent, or after `TELEMETRY_FLUSH_MS`. Null: nothing is exported. */
const flushTelemetry = (): Promise<unknown> | null =>
  sdk && inTime(sdk.flush(), TELEMETRY_FLUSH_MS, null, realTimers);

/** `output`, and if logs are exported, a copy of each line to the collector. */
export function withLogExport(output: Output): Output {
  const exportLine = sdk?.exportLine;
  if (!exportLine) return output;
  return {
    async write(bytes) {
      for (const line of new TextDecoder().decode(bytes).trimEnd().split("\n")) exportLine(line);
      // All of it, so that the next call begins with a whole line.
      for (let sent = 0; sent < bytes.length;) sent += await output.write(bytes.subarray(sent));
      return bytes.length;
    },
  };
}
