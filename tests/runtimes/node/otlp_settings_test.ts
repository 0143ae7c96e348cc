/** What the `OTEL_*` variables turn on in a Node process. */
import assert from "node:assert/strict";
import { otlpSettings } from "../../../runtimes/shared/otlp_settings.ts";

const ENDPOINT = { OTEL_EXPORTER_OTLP_ENDPOINT: "http://collector.example.com:4318" };
const PROTO = "http/protobuf", JSON_ = "http/json";

Deno.test("otlp settings: which signals are exported, and how", () => {
  const cases: [reason: string, env: Record<string, string>, protocols: (string | null)[] | null][] = [
    ["nothing is set", { OTEL_SERVICE_NAME: "a", OTEL_EXPORTER_OTLP_ENDPOINT: "" }, null],
    ["an endpoint", ENDPOINT, [PROTO, PROTO, PROTO]],
    ["Deno's switch", { OTEL_DENO: "true" }, [PROTO, PROTO, PROTO]],
    ["Deno's switch is off", { ...ENDPOINT, OTEL_DENO: "false" }, null],
    ["the SDK is disabled", { OTEL_DENO: "true", OTEL_SDK_DISABLED: "TRUE" }, null],
    ["one signal's endpoint", { OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: "http://a.example.com" }, [
      PROTO,
      null,
      null,
    ]],
    ["one signal's exporter", { OTEL_METRICS_EXPORTER: "otlp" }, [null, PROTO, null]],
    ["one signal is off", { ...ENDPOINT, OTEL_TRACES_EXPORTER: "none" }, [null, PROTO, PROTO]],
    ["logs are off as on Deno", { ...ENDPOINT, OTEL_DENO_CONSOLE: "ignore" }, [PROTO, PROTO, null]],
    ["one signal's protocol", { ...ENDPOINT, OTEL_EXPORTER_OTLP_LOGS_PROTOCOL: JSON_ }, [
      PROTO,
      PROTO,
      JSON_,
    ]],
  ];
  for (const [reason, env, protocols] of cases) {
    const settings = otlpSettings(env);
    assert.deepEqual(settings && Object.values(settings.protocols), protocols, reason);
    assert.deepEqual(settings?.warnings ?? [], [], reason);
  }
});

Deno.test("otlp settings: a value that cannot be used gets one warning, which names the variable", () => {
  const cases: [name: string, value: string, exportsSpans: boolean][] = [
    ["OTEL_EXPORTER_OTLP_PROTOCOL", "grpc", false],
    ["OTEL_TRACES_EXPORTER", "zipkin", false],
    ["OTEL_EXPORTER_OTLP_ENDPOINT", "user:CANARY@collector:4318", false],
    ["OTEL_TRACES_SAMPLER", "jaeger_remote", true],
    ["OTEL_BSP_SCHEDULE_DELAY", "5s", true],
    ["OTEL_METRIC_EXPORT_INTERVAL", "0", true],
  ];
  for (const [name, value, exportsSpans] of cases) {
    const { warnings, protocols } = otlpSettings({ ...ENDPOINT, [name]: value })!;
    assert.deepEqual(warnings.map((text) => text.includes(name) && !text.includes("CANARY")), [true], name);
    assert.equal(protocols.traces !== null, exportsSpans, name);
  }
});

Deno.test("otlp settings: the share of events that is traced", () => {
  const ratioOf = (OTEL_TRACES_SAMPLER: string, OTEL_TRACES_SAMPLER_ARG?: string) =>
    otlpSettings({ ...ENDPOINT, OTEL_TRACES_SAMPLER, OTEL_TRACES_SAMPLER_ARG })!.sampleRatio;
  assert.deepEqual(
    [ratioOf(""), ratioOf("always_off"), ratioOf("traceidratio", "0.25"), ratioOf("traceidratio", "25")],
    [1, 0, 0.25, 1],
  );
});
