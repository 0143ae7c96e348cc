/** What the exporter of OpenTelemetry sends of our metrics is what a scrape says: names, labels and values. */
import assert from "node:assert/strict";
import type { MetricShape } from "../../../lib/runtime/instruments.ts";
import { METRICS } from "../../../lib/runtime/metrics.ts";
import { expecting, type Json, makeApi, makeEndpoint, makeTenant } from "../../e2e/process/support/api.ts";
import { makePlace, platformKey, spawn, statusOf } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { exportTo, startCollector } from "../../support/collector.ts";
import { seriesOf } from "../../support/scrape.ts";
import { eventually } from "../../support/within.ts";

const SERVICE = "tests/lib/runtime/exporting_service.ts";
const SHAPES = Object.entries(METRICS as Record<string, MetricShape>);

/** Values by metric and labels; of a histogram the counts. */
type Values = Record<string, Record<string, number>>;

/** The last export of our metrics. */
function exported(texts: readonly string[]): Values {
  const last = texts.findLast((text) =>
    text.includes('"pylota-webhooks"') && text.includes("resourceMetrics")
  );
  const scopes: Json[] = last === undefined ? [] : JSON.parse(last).resourceMetrics[0].scopeMetrics;
  const ours = scopes.find(({ scope }) => scope.name === "pylota-webhooks")?.metrics ?? [];
  return Object.fromEntries(ours.map(({ name, sum, gauge, histogram }: Json) => {
    const points: Json[] = (sum ?? gauge ?? histogram).dataPoints;
    const labelsOf = ({ attributes }: Json) => {
      const values = new Map(attributes.map(({ key, value }: Json) => [key, value.stringValue]));
      values.delete("service.instance.id");
      assert.deepEqual([...values.keys()].sort(), [...METRICS[name as "http_ms"].labels].sort(), name);
      return METRICS[name as "http_ms"].labels.map((label) => `${label}="${values.get(label)}"`).join(",");
    };
    const valueOf = ({ asDouble, asInt, count }: Json) => Number(asDouble ?? asInt ?? count);
    return [name, Object.fromEntries(points.map((point) => [labelsOf(point), valueOf(point)]))];
  }));
}

/** The same of a scrape. A histogram without observations has no export. */
function scraped(text: string): Values {
  const all = SHAPES.map(([name, { kind }]): [string, Record<string, number>] => {
    const series = Object.entries(seriesOf(text, kind === "histogram" ? `${name}_count` : name));
    return [name, Object.fromEntries(series.filter(([, value]) => kind !== "histogram" || value > 0))];
  });
  return Object.fromEntries(all.filter(([, series]) => Object.keys(series).length > 0));
}

/** Without the scrapes themselves, and in one order. */
const shown = (values: Values): string[] =>
  Object.entries(values).flatMap(([name, series]) =>
    Object.entries(series).filter(([labels]) => !labels.includes("/metrics")).map(([labels, value]) =>
      `${name}{${labels}} ${value}`
    )
  ).sort();

Deno.test("metrics: the exporter sends the names, labels and values of a scrape, and gauges that nobody scrapes", async () => {
  await using collector = startCollector();
  await using receiver = startReceiver(() => 204);
  await using place = await makePlace({
    PM_ALLOWED_TARGETS: receiver.target,
    PM_REQUESTS_PER_MINUTE: "50",
    ...exportTo(collector.url),
  });
  const key = await platformKey(place.env);
  await using service = spawn("start", place.env, [], { entry: SERVICE });
  const origin = `http://127.0.0.1:${place.env.PM_PORT}`;
  await eventually("the service is ready", async () => await statusOf(`${origin}/ready`) === 200);
  assert.equal(await statusOf(`${origin}/sweep`), 200);
  const gauges = SHAPES.filter(([, { kind }]) => kind === "gauge").map(([name]) => name);
  await eventually("every gauge is exported", () => {
    const names = Object.keys(exported(collector.texts));
    return gauges.every((name) => names.includes(name));
  });

  const call = makeApi(place.env.PM_PORT!, key), tenant = await makeTenant(call, "acme");
  const { id, secret } = await makeEndpoint(call, tenant, receiver.url("/in"));
  receiver.secrets.set("/in", secret);
  const path = `/v1/tenants/${tenant}/owners/o/events`;
  await expecting(201, call("POST", path, { type: "order.paid", data: { n: "1" } }));
  await expecting(200, call("POST", `/v1/webhooks/${id}/test`));
  const { secret: poor } = await expecting(
    201,
    call("POST", "/v1/keys", { name: "poor", level: "platform", permissions: ["events:read"] }),
  );
  const poorly = makeApi(place.env.PM_PORT!, poor);
  await eventually("a request is refused", async () => (await poorly("GET", "/v1/keys")).status === 429);
  const said = await eventually("the delivery is counted", async () => {
    const { text } = await call("GET", "/metrics");
    return seriesOf(
          text,
          "webhook_delivery_latency_ms_count",
        )['event_class="other",first_attempt="succeeded"'] === 1 &&
      scraped(text);
  });
  const names = ["webhook_attempts_total", "outbox_undispatched_age_ms", "http_ms", "rate_limited_total"];
  for (const name of [...names, ...gauges]) assert.ok(Object.hasOwn(said, name), name);
  await eventually(
    "the export says the same",
    () => shown(exported(collector.texts)).join("\n") === shown(said).join("\n"),
  );
  assert.equal((await service.end("SIGTERM")).code, 0, service.output);
});

Deno.test("metrics: two instances export their series under two ids", async () => {
  await using collector = startCollector();
  await using first = await makePlace(exportTo(collector.url));
  await using second = await makePlace(exportTo(collector.url));
  await using _one = spawn("start", first.env, [], { entry: SERVICE });
  await using _other = spawn("start", second.env, [], { entry: SERVICE });
  const ID = /(?<="service\.instance\.id",\s*"value":\s*\{\s*"stringValue":\s*")[\w-]+/g;
  const ids = () => collector.texts.filter((text) => text.includes("resourceMetrics")).join().match(ID);
  await eventually("both ids arrive", () => new Set(ids()).size === 2);
});
