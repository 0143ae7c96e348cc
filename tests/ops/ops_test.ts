/**
 * The files of ops/ fit the service: names of metrics and labels, the systemd unit.
 */
import assert from "node:assert/strict";
import { parse } from "yaml";
import { type MetricName, METRICS } from "../../lib/runtime/metrics.ts";
import type { MetricShape } from "../../lib/runtime/instruments.ts";
import { guideGroups, readGuides } from "../../routes/docs/guides.ts";
import { WIDESPREAD } from "../../actors/incidents/faults.ts";
import { fileAssets } from "../../runtimes/shared/assets/files.ts";

const ROOT = new URL("../../", import.meta.url);
/** Files that only a running process names: each is the start of a thread. */
const WORKERS = [
  "runtimes/deno/threads/side_worker.ts",
  "runtimes/deno/threads/sandbox_worker.ts",
  "runtimes/deno/threads/watchdog_worker.ts",
];
const read = (path: string) => Deno.readTextFile(new URL(path, ROOT));

/** Metrics that have panels of their own. Any other can be chosen on the dashboard. */
const WITH_PANEL: readonly MetricName[] = [
  "webhook_attempts_total",
  "webhook_dead_total",
  "webhook_disabled_total",
  "webhook_delivery_latency_ms",
  "outbox_undispatched_age_ms",
  "webhook_ssrf_blocked_total",
  "http_requests_total",
  "http_ms",
  "rate_limited_total",
  "store_unavailable",
  "dlq_items",
  "jobs_oldest_due_age_ms",
  "webhook_waiting_events",
  "webhook_waiting_oldest_age_ms",
  "webhook_missed_events",
  "outbox_undispatched_oldest_age_ms",
];

/** Labels Prometheus and the scrape add. */
const FOREIGN_LABELS = new Set(["instance", "job", "le"]);
/** Words of PromQL that are followed by a parenthesis or stand alone. */
const WORDS =
  /^(sum|max|min|avg|rate|increase|histogram_quantile|by|and|or|unless|without|label_values|on|ignoring)$/;

/** Faults of an expression: metrics that do not exist, labels they do not have. */
function faultsOf(expression: string): string[] {
  const faults: string[] = [];
  const bare = expression.replace(/"[^"]*"/g, '""').replace(/\$__\w+|\$\w+/g, "");
  const named = new Set<string>();
  for (const [, name, labels = ""] of bare.matchAll(/\b([a-z][a-z0-9_]*)\b(?:\s*\{([^}]*)\})?/g)) {
    if (WORDS.test(name!) || name === "up") continue;
    const base = name!.replace(/_(bucket|sum|count)$/, "");
    const metric: MetricShape | undefined = Object.hasOwn(METRICS, name!)
      ? METRICS[name as keyof typeof METRICS]
      : Object.hasOwn(METRICS, base) && METRICS[base as keyof typeof METRICS].kind === "histogram"
      ? METRICS[base as keyof typeof METRICS]
      : undefined;
    if (metric === undefined) {
      if (/_(total|ms|items|events|bucket)$/.test(name!)) faults.push(`no metric ${name}`);
      continue;
    }
    named.add(base);
    for (const [, label] of labels.matchAll(/([a-z_]+)\s*(?:=~|!~|!=|=)/g)) {
      if (!metric.labels.includes(label!) && !FOREIGN_LABELS.has(label!)) {
        faults.push(`${name} has no label ${label}`);
      }
    }
    if (metric.kind === "counter" && !/\b(rate|increase|label_values)\(/.test(bare)) {
      faults.push(`${name} is a counter and needs rate or increase`);
    }
  }
  for (const [, list] of bare.matchAll(/\bby\s*\(([^)]*)\)/g)) {
    for (const label of list!.split(",").map((text) => text.trim())) {
      const known = [...named].some((name) =>
        (METRICS as Record<string, MetricShape>)[name]?.labels.includes(label)
      );
      if (!known && !FOREIGN_LABELS.has(label)) faults.push(`grouped by ${label}, which no metric here has`);
    }
  }
  if (named.size === 0 && !/\bup\b|__name__|\babsent\(/.test(bare)) {
    faults.push("names no metric of the service");
  }
  return faults.map((fault) => `${fault}: ${expression}`);
}

Deno.test("ops: the check of expressions finds what is wrong", () => {
  assert.deepEqual(
    faultsOf('sum by (result) (rate(webhook_attempts_total{result!="succeeded"}[5m])) > 1'),
    [],
  );
  for (
    const wrong of [
      "webhook_atempts_total",
      'rate(webhook_attempts_total{tenant="x"}[5m])',
      "webhook_attempts_total > 1",
      "sum by (tenant) (rate(webhook_attempts_total[5m]))",
      "max(dlq_items_bucket)",
      "1 > 0",
    ]
  ) assert.notDeepEqual(faultsOf(wrong), [], wrong);
});

Deno.test("ops: alert rules name metrics and labels that exist, and each says how to go on", async () => {
  const rules = (await read("ops/alerts.yml")).split("- alert: ").slice(1);
  assert.ok(rules.length >= 10);
  const used = new Set<string>();
  for (const rule of rules) {
    const expression = /expr: (?:>-\n)?([^]*?)\n\s+(?:for|labels):/.exec(rule)![1]!.replace(/\s+/g, " ")
      .trim();
    assert.deepEqual(faultsOf(expression), []);
    assert.match(rule, /summary: ".+"\n\s+fix: ".+"/);
    assert.match(rule, /{ fault: (service|sender|receiver), severity: (page|ticket|info) }/);
    for (const name of Object.keys(METRICS)) if (expression.includes(name)) used.add(name);
  }
  for (
    const name of [
      "dlq_items",
      "jobs_oldest_due_age_ms",
      "webhook_waiting_oldest_age_ms",
      "webhook_missed_events",
      "storage_disk_free_ratio",
      "webhook_delivery_latency_ms",
      "webhook_attempts_total",
    ]
  ) {
    assert.ok(used.has(name), `no alert looks at ${name}`);
  }
});

/** The selectors of an expression that lack the matcher `job`. */
function selectorsWithout(job: string, expression: string): string[] {
  const bare = expression.replace(
    /\b(by|on|without|ignoring|group_left|group_right)\s*\([^)]*\)|\[[^\]]*\]/g,
    "",
  )
    .replace(/\b(sum|min|max|avg|count|and|or|unless|bool|offset)\b(?![^{]*\})|\w+\s*\(/g, "");
  return (bare.match(/[\w:]*\{[^}]*\}|\b[a-z_][\w:]*/gi) ?? []).filter((one) =>
    !one.split(/[{,}]\s*/).includes(job)
  );
}

Deno.test("ops: every selector of every panel names the job", async () => {
  assert.deepEqual(
    selectorsWithout(
      'job="a"',
      'sum by (le) (rate(x{job="a"}[5m])) / max(y) > 1e3 or z{cron_job="a"} and on (job) up',
    ),
    ["y", 'z{cron_job="a"}', "up"],
  );
  const { panels, templating } = JSON.parse(await read("ops/grafana.json"));
  // A wildcard for All would also select the other applications of a shared job.
  for (const { name, allValue } of templating.list) assert.equal(allValue, undefined, name);
  for (const { targets } of panels) {
    for (const { expr } of targets) assert.deepEqual(selectorsWithout('job="$job"', expr), [], expr);
  }
});

Deno.test("ops: only the rules that find the instances name a job", async () => {
  const [{ rules }] = parse(await read("ops/alerts.yml")).groups;
  const naming: Record<string, string>[] = rules.filter(({ expr }: { expr: string }) =>
    /\bjob[=!]/.test(expr)
  );
  assert.deepEqual(naming.map(({ alert, record }) => alert ?? record), [
    "instance:pylota_webhooks:present",
    "WebhooksAbsent",
  ]);
});

Deno.test("ops: beside the service's faults, only widespread outages page, at the thresholds of `status`", async () => {
  const [{ rules }] = parse(await read("ops/alerts.yml")).groups;
  const [rule, ...others] = rules.filter(({ labels }) =>
    labels?.severity === "page" && labels.fault !== "service"
  );
  assert.deepEqual([rule.alert, others], ["WebhooksManyReceiversDown", []]);
  assert.deepEqual(rule.expr.match(/(?<=>= )[\d.]+/g).map(Number), [WIDESPREAD.tenants, WIDESPREAD.share]);
});

Deno.test("ops: a signing secret that does not open calls somebody at once", async () => {
  const rules = (await read("ops/alerts.yml")).split("- alert: ").slice(1);
  const found = rules.filter((rule) => rule.includes('result="secret_unavailable"}'));
  assert.equal(found.length, 1);
  assert.match(found[0]!, /severity: page/);
  assert.doesNotMatch(found[0]!, /\bfor: /);
});

Deno.test("ops: the dashboard's panels name metrics and labels that exist, and every metric has a panel", async () => {
  const dashboard = JSON.parse(await read("ops/grafana.json"));
  const ids = new Set<number>();
  let text = "";
  for (const panel of dashboard.panels) {
    assert.ok(!ids.has(panel.id), `panel ${panel.id} twice`);
    ids.add(panel.id);
    assert.ok(panel.gridPos.x + panel.gridPos.w <= 24, panel.title);
    for (const { expr } of panel.targets) {
      assert.deepEqual(faultsOf(expr), [], panel.title);
      text += `${expr}\n`;
    }
  }
  for (const name of WITH_PANEL) assert.ok(text.includes(name), `no panel shows ${name}`);
  assert.ok(text.includes('__name__="$metric"'), "no panel shows whichever metric is chosen");
  for (const variable of dashboard.templating.list.filter((v: { type: string }) => v.type === "query")) {
    assert.deepEqual(faultsOf(variable.query.query), []);
  }
});

Deno.test("ops: the served monitoring guide explains every metric", async () => {
  const page = guideGroups(await readGuides(fileAssets)).flatMap(({ pages }) => pages).find(({ path }) =>
    path === "/docs/operate/monitoring"
  )!;
  for (const name of Object.keys(METRICS)) assert.match(page.markdown, new RegExp(`\`${name}\\b`));
});

Deno.test("ops: the binary holds the files of the threads", async () => {
  const { tasks } = JSON.parse(await read("deno.json"));
  for (const file of WORKERS) assert.ok(tasks.compile.includes(` --include ${file} `), file);
});

Deno.test("ops: the systemd unit confines the service, and waits for its stop", async () => {
  const text = await read("ops/pylota-webhooks.service");
  for (const line of ["DynamicUser=yes", "ProtectSystem=strict", "KillSignal=SIGTERM", "TimeoutStopSec=40"]) {
    assert.ok(text.includes(`\n${line}\n`), line);
  }
  assert.match(text, /^EnvironmentFile=/m);
  assert.match(text, /^StartLimitIntervalSec=0$/m, "it never gives up");
  assert.doesNotMatch(text, /^MemoryDenyWriteExecute/m, "V8 needs executable memory");
});

Deno.test("ops: the deploy section names an entry point that is there, in the form Deno Deploy takes", async () => {
  const { deploy, unstable } = JSON.parse(await read("deno.json"));
  assert.deepEqual(Object.keys(deploy).sort(), ["install", "runtime"]);
  assert.equal(deploy.runtime.type, "dynamic");
  // The platform says which Deno it runs, and takes no flags. Before 2.8 importing a text was unstable.
  assert.deepEqual(unstable, ["kv", "cron", "raw-imports", "worker-options"]);
  assert.ok((await Deno.stat(new URL(deploy.runtime.entrypoint, ROOT))).isFile);
});
