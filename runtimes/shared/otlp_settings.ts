/**
 * What the `OTEL_*` variables ask for. Pure. The SDK's exporters read their own variables: endpoint, headers, timeout,
 * compression and certificates. As the OpenTelemetry specification demands, a bad value never stops the program.
 */

export type Signal = "traces" | "metrics" | "logs";
export type Protocol = "http/protobuf" | "http/json";
type Env = Readonly<Record<string, string | undefined>>;

/** Absent: the SDK's default. */
export interface BatchSettings {
  scheduledDelayMillis?: number;
  exportTimeoutMillis?: number;
  maxQueueSize?: number;
  maxExportBatchSize?: number;
}

export interface OtlpSettings {
  /** Null: that signal is not exported. */
  protocols: Record<Signal, Protocol | null>;
  /** The share of events whose spans are exported, 0 to 1. */
  sampleRatio: number;
  spanBatches: BatchSettings;
  logBatches: BatchSettings;
  metricIntervalMs: number | undefined;
  /** For the operator: each value that is not used, and what to set. */
  warnings: string[];
}

const SIGNALS: readonly Signal[] = ["traces", "metrics", "logs"];
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Null: no export is configured. */
export function otlpSettings(env: Env): OtlpSettings | null {
  const variables = new Variables(env);
  if (!variables.enableExport()) return null;
  return {
    protocols: {
      traces: variables.protocolOf("traces"),
      metrics: variables.protocolOf("metrics"),
      logs: variables.word("OTEL_DENO_CONSOLE") === "ignore" ? null : variables.protocolOf("logs"),
    },
    sampleRatio: variables.sampleRatio(),
    spanBatches: variables.batches("OTEL_BSP"),
    logBatches: variables.batches("OTEL_BLRP"),
    metricIntervalMs: variables.count("OTEL_METRIC_EXPORT_INTERVAL"),
    warnings: [...variables.warnings],
  };
}

class Variables {
  readonly warnings = new Set<string>();

  constructor(readonly env: Env) {}

  /** In lower case. An empty value counts as not set. */
  word(name: string): string | undefined {
    return this.env[name]?.trim().toLowerCase() || undefined;
  }

  /** `OTEL_DENO` decides if it is set, so that a deployment's settings mean the same on both runtimes. */
  enableExport(): boolean {
    if (this.word("OTEL_SDK_DISABLED") === "true") return false;
    const deno = this.word("OTEL_DENO");
    if (deno !== undefined) return deno === "true" || deno === "1";
    return SIGNALS.some((signal) => this.#isConfigured(signal));
  }

  protocolOf(signal: Signal): Protocol | null {
    if (this.word("OTEL_DENO") === undefined && !this.#isConfigured(signal)) return null;
    const exporter = exporterName(signal);
    const protocol = this.#nameOf(signal, "PROTOCOL"), endpoint = this.#nameOf(signal, "ENDPOINT");
    if (this.word(exporter) === "none") return null;
    if ((this.word(exporter) ?? "otlp") !== "otlp") return this.#refuse(exporter, "Set it to otlp or none.");
    const url = this.word(endpoint), chosen = this.word(protocol) ?? "http/protobuf";
    if (chosen !== "http/protobuf" && chosen !== "http/json") {
      return this.#refuse(
        protocol,
        "Set it to http/protobuf or http/json, and use the collector's HTTP port (4318).",
      );
    }
    if (url !== undefined && !/^https?:$/.test(URL.parse(url)?.protocol ?? "")) {
      // Without its value: a URL may hold a password.
      this.warnings.add(
        `Cannot export telemetry: ${endpoint} is not a URL. Write it as http://collector:4318.`,
      );
      return null;
    }
    return chosen;
  }

  /** Every span has a sampled parent (`lib/runtime/spans.ts`), so a `parentbased_` sampler keeps them all. */
  sampleRatio(): number {
    const sampler = this.word("OTEL_TRACES_SAMPLER") ?? "always_on";
    if (/^(always_on|parentbased_(always_on|always_off|traceidratio))$/.test(sampler)) return 1;
    if (sampler === "always_off") return 0;
    if (sampler !== "traceidratio") {
      return this.#ignore("OTEL_TRACES_SAMPLER", "always_on, always_off or traceidratio") ?? 1;
    }
    const ratio = Number(this.word("OTEL_TRACES_SAMPLER_ARG") ?? 1);
    return ratio >= 0 && ratio <= 1
      ? ratio
      : this.#ignore("OTEL_TRACES_SAMPLER_ARG", "a number from 0 to 1") ?? 1;
  }

  batches(prefix: string): BatchSettings {
    return {
      scheduledDelayMillis: this.count(`${prefix}_SCHEDULE_DELAY`),
      exportTimeoutMillis: this.count(`${prefix}_EXPORT_TIMEOUT`),
      maxQueueSize: this.count(`${prefix}_MAX_QUEUE_SIZE`),
      maxExportBatchSize: this.count(`${prefix}_MAX_EXPORT_BATCH_SIZE`),
    };
  }

  count(name: string): number | undefined {
    if (this.word(name) === undefined) return undefined;
    const count = Number(this.word(name));
    const valid = Number.isInteger(count) && count > 0 && count <= MAX_TIMER_MS;
    return valid ? count : this.#ignore(name, `a whole number from 1 to ${MAX_TIMER_MS}`);
  }

  #isConfigured(signal: Signal): boolean {
    const exporter = this.word(exporterName(signal));
    return exporter === undefined
      ? this.word(this.#nameOf(signal, "ENDPOINT")) !== undefined
      : exporter !== "none";
  }

  /** The variable for this signal alone if it is set, else the one for all. */
  #nameOf(signal: Signal, suffix: string): string {
    const own = `OTEL_EXPORTER_OTLP_${signal.toUpperCase()}_${suffix}`;
    return this.word(own) === undefined ? `OTEL_EXPORTER_OTLP_${suffix}` : own;
  }

  #refuse(name: string, fix: string): null {
    this.warnings.add(`Cannot export telemetry: ${name}=${this.env[name]} is not supported on Node. ${fix}`);
    return null;
  }

  #ignore(name: string, expected: string): undefined {
    this.warnings.add(`Cannot use ${name}=${this.env[name]}: the default applies. Set it to ${expected}.`);
    return undefined;
  }
}

const exporterName = (signal: Signal): string => `OTEL_${signal.toUpperCase()}_EXPORTER`;
