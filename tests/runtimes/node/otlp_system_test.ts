/** What only the export on Node does. `../../lib/runtime/spans_system_test.ts` checks spans and metrics on both runtimes. */
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { cachedBundle } from "../../../tools/test/bundle_cache.ts";
import { expecting, makeApi, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { type Env, FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { startCollector } from "../../support/collector.ts";
import { freePort } from "../../support/free_port.ts";
import { ON_NODE } from "./support.ts";

const CANARY = "canary-4711";

/** Starts the service, appends one event and stops. @param preloaded a file in this folder */
async function runWith(env: Env, preloaded = "patient_flush.ts") {
  const preload = pathToFileURL(cachedBundle(`tests/runtimes/node/${preloaded}`)).href;
  await using place = await makePlace({ PM_LOG: "info", ...env });
  await using service = await startService(place.env, { runtime: "node", preload });
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "acme");
  await expecting(
    201,
    call("POST", `/v1/tenants/${tenant}/owners/o/events`, { type: TYPE, data: { n: CANARY } }),
  );
  const ran = await service.end("SIGTERM");
  assert.equal(ran.code, 0, service.output);
  assert.match(ran.stdout, /"event":"stopped"/);
  return ran;
}

Deno.test(
  "otlp: an endpoint alone turns on spans, metrics and logs as protobuf, flushed at the stop",
  ON_NODE,
  async () => {
    const received = new Map<string, string>();
    await using collector = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
      const { url, headers } = request, body = await request.text();
      const key = `${new URL(url).pathname} ${headers.get("content-type")} ${headers.get("x-token")}`;
      received.set(key, (received.get(key) ?? "") + body);
      return new Response();
    });
    const { stderr } = await runWith({
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${collector.addr.port}`,
      OTEL_EXPORTER_OTLP_HEADERS: "x-token=abc",
      OTEL_SERVICE_NAME: "hooks-eu",
    });
    assert.equal(stderr, "");
    for (
      const [signal, word] of [["traces", "webhook.append"], ["metrics", "http_ms"], [
        "logs",
        '"event":"stopped"',
      ]]
    ) {
      const body = received.get(`/v1/${signal} application/x-protobuf abc`) ?? "";
      assert.ok(body.includes(word!) && body.includes("hooks-eu"), signal);
      assert.ok(!body.includes(CANARY) && !body.includes(FIRST_KEY), "P1");
    }
  },
);

Deno.test(
  "otlp: an absent collector and an unsupported protocol are reported, and stop nothing",
  ON_NODE,
  async () => {
    const { stderr } = await runWith({
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${freePort()}`,
      OTEL_EXPORTER_OTLP_LOGS_PROTOCOL: "grpc",
      OTEL_EXPORTER_OTLP_TIMEOUT: "100",
    });
    assert.match(
      stderr,
      /^Cannot export telemetry: OTEL_EXPORTER_OTLP_LOGS_PROTOCOL=grpc .*\n.*"telemetry_export_failed"\}\n$/,
    );
  },
);

Deno.test(
  "otlp: a preloaded SDK gets the spans and is flushed, and ours is not started",
  ON_NODE,
  async () => {
    await using collector = startCollector();
    const env = { OTEL_EXPORTER_OTLP_ENDPOINT: collector.url, OTEL_EXPORTER_OTLP_PROTOCOL: "http/json" };
    assert.equal((await runWith(env, "preloaded_sdk.ts")).stderr, "");
    assert.equal(collector.spans.filter(({ name }) => name === "webhook.append").length, 1);
    assert.ok(collector.texts.every((text) => text.includes("resourceSpans")));
  },
);
