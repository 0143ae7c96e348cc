/** OpenTelemetry from end to end: the exporter is on, and a collector on 127.0.0.1 keeps what comes. */
import assert from "node:assert/strict";
import { traceIdOf } from "../../../lib/runtime/spans.ts";
import {
  expecting,
  type Json,
  makeApi,
  makeEndpoint,
  makeTenant,
  TYPE,
} from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, platformKey, run, startService } from "../../e2e/process/support/process.ts";
import { exportTo, startCollector } from "../../support/collector.ts";
import { eventually } from "../../support/within.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";

const CANARY = "canary-4711";

Deno.test("stop: metrics that are exported while the last spans are on their way do not hold up the end", async () => {
  await using collector = startCollector(300);
  // Spans wait for the end, so that exports of metrics fall due meanwhile.
  await using place = await makePlace({ ...exportTo(collector.url), OTEL_BSP_SCHEDULE_DELAY: "600000" });
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    await using service = await startService(place.env);
    const call = makeApi(place.env.PM_PORT!, FIRST_KEY),
      tenant = await makeTenant(call, signal.toLowerCase());
    await expecting(
      201,
      call("POST", `/v1/tenants/${tenant}/owners/o/events`, { type: TYPE, data: { n: "1" } }),
    );
    const before = collector.spans.length;
    assert.equal((await service.end(signal)).code, 0, service.output);
    assert.ok(collector.spans.length > before, "the last spans came");
  }
  // So does a start that is refused.
  const { code, stderr } = await run("start", { ...place.env, PM_PORT: "eighty" });
  assert.equal(code, 1, stderr);
});

Deno.test("spans: append, fan-out, each attempt and its record are one trace, joined by the event's id", async () => {
  await using collector = startCollector();
  let tries = 0;
  await using receiver = startReceiver(() => ++tries === 1 ? 503 : 204);
  await using place = await makePlace({
    PM_ALLOWED_TARGETS: receiver.target,
    PM_RETRY_SCALE: "0.002",
    ...exportTo(collector.url),
    OTEL_BSP_SCHEDULE_DELAY: "100",
  });
  const key = await platformKey(place.env);
  await using service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, key);
  const tenant = await makeTenant(call, "acme");
  receiver.secrets.set("/in", (await makeEndpoint(call, tenant, receiver.url("/in"))).secret);
  const path = `/v1/tenants/${tenant}/owners/o/events`;
  const { event } = await expecting(201, call("POST", path, { type: TYPE, data: { n: CANARY } }));
  const mine = () =>
    collector.spans.filter((span) =>
      span.traceId === traceIdOf(event.id.slice(4)) && span.name.startsWith("webhook.")
    );
  await eventually(
    "both attempts are told of",
    () => mine().filter((s) => s.name === "webhook.record").length === 2,
  );
  await eventually(
    "metrics come, too",
    () => collector.texts.some((text) => text.includes("webhook_attempts_total")),
  );
  assert.equal((await service.end("SIGTERM")).code, 0, service.output);

  const names = mine().map((span) => span.name).sort();
  assert.deepEqual(names, [
    "webhook.append",
    "webhook.deliver",
    "webhook.deliver",
    "webhook.fan_out",
    "webhook.record",
    "webhook.record",
  ]);
  const attribute = (span: Json, name: string) =>
    Object.values(span.attributes.find((a: Json) => a.key === name)?.value ?? {})[0];
  const delivers = mine().filter((span) => span.name === "webhook.deliver");
  delivers.sort((a, b) => Number(BigInt(a.startTimeUnixNano) - BigInt(b.startTimeUnixNano)));
  assert.deepEqual(delivers.map((span) => attribute(span, "http.response.status_code")), [503, 204]);
  assert.deepEqual(delivers.map((span) => attribute(span, "webhook.attempt")), [1, 2]);
  assert.deepEqual(delivers.map((span) => span.status.message ?? ""), ["status_5xx", ""]);
  for (const span of mine()) {
    assert.equal(attribute(span, "event.id"), event.id);
    assert.ok(BigInt(span.endTimeUnixNano) >= BigInt(span.startTimeUnixNano));
    assert.equal(span.parentSpanId, traceIdOf(event.id.slice(4)).slice(16));
  }
  // P1: nothing of the payload, no secret and no key in whatever was exported.
  const secret = receiver.secrets.get("/in")!;
  for (const text of collector.texts) {
    for (const word of [CANARY, secret, key]) assert.ok(!text.includes(word));
  }
});
