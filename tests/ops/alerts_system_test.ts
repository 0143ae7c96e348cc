/** The alerting rules, evaluated by Prometheus' own `promtool`. */
import assert from "node:assert/strict";
import { parse } from "yaml";
import { response } from "../support/network.ts";
import { endpointRow } from "../support/rows.ts";
import { ROOT } from "../support/runtime.ts";
import { world } from "../support/world.ts";
import { needsPromtool, type Series, testCases, testRules, USUAL_JOB, usualCases } from "./promtool.ts";

Deno.test("alerts: promtool passes their unit tests, in which every rule fires", needsPromtool, async () => {
  await testRules("ops/alerts_test.yml");
  const cases = await Deno.readTextFile(`${ROOT}/ops/alerts_test.yml`);
  for (const { rules } of parse(await Deno.readTextFile(`${ROOT}/ops/alerts.yml`)).groups) {
    for (const { alert } of rules) {
      assert.ok(alert === undefined || cases.includes(`alertname="${alert}"`), `${alert} is not tested`);
    }
  }
});

Deno.test(
  "alerts: no case fires for another application, even in the service's job",
  needsPromtool,
  async () => {
    const healthy: Series = {
      series: 'webhook_ssrf_blocked_total{job="pods",instance="ours"}',
      values: "0x70",
    };
    const others: Series[] = (await usualCases()).flatMap(({ input_series }, i) =>
      input_series.filter(({ series }) =>
        series.includes(USUAL_JOB) && !series.startsWith("webhook_ssrf_blocked_total")
      )
        .map(({ series, values }) => ({
          series: series.replace(`${USUAL_JOB},instance="`, `job="pods",instance="${i}`),
          values,
        }))
    );
    await testCases([{
      interval: "1m",
      input_series: [healthy, ...others],
      promql_expr_test: [{ expr: "count_over_time(ALERTS[2h])", eval_time: "70m", exp_samples: [] }],
    }]);
  },
);

Deno.test(
  "alerts: an instance of any job stays down for days, and a job that has gone fires for one",
  needsPromtool,
  async () => {
    const firing = (eval_time: string, ...labels: string[]): object => ({
      expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})',
      eval_time,
      exp_samples: labels.map((labels) => ({ labels, value: 1 })),
    });
    const down = '{alertname="WebhooksDown",job="hooks"}';
    await testCases([{
      interval: "4h",
      input_series: [
        { series: 'up{job="hooks",instance="a"}', values: "1 0x18" },
        { series: 'webhook_ssrf_blocked_total{job="hooks",instance="a"}', values: "0" },
        { series: 'webhook_ssrf_blocked_total{job="staging",instance="b"}', values: "0" },
      ],
      promql_expr_test: [
        firing("20h", down, '{alertname="WebhooksAbsent",job="staging"}'),
        firing("72h", down),
      ],
    }], "4h");
  },
);

/** Scrapes that are a minute apart, as promtool's `input_series`. */
function inputSeries(scrapes: string[]) {
  const samples = scrapes.map((text) =>
    new Map(Array.from(text.matchAll(/^(webhook_\S+) (\S+)$/gm), ([, series, value]) => [series, value]))
  );
  return Array.from(samples.at(-1)!.keys(), (series) => ({
    series: series!.replace(/(?:\{(.*)\})?$/, '{job="any",$1}'),
    values: samples.map((scrape) => scrape.get(series) ?? "_").join(" "),
  }));
}

Deno.test(
  "alerts: the first dead delivery, disabled endpoint and undecryptable secret of a real process fire",
  needsPromtool,
  () =>
    world(async (w) => {
      w.expected.add("secret");
      const tenant = await w.tenant(), before = w.first.metrics.render();
      const gone = await w.endpoint(tenant, "https://gone.example.com/in");
      w.net.at(gone.url, response(410));
      const failing = await w.endpoint(tenant, "https://failing.example.com/in", { retry_schedule: [] });
      w.net.at(failing.url, response(500));
      const row = await endpointRow(w, (await w.endpoint(tenant, "https://sealed.example.com/in")).id);
      await w.store.set(["endpoint", row.id], { ...row, secret_enc: row.secret_enc.slice(0, -8) });
      await w.append(tenant);
      await w.settle();
      const after = w.first.metrics.render();

      const firing = (eval_time: string, ...names: string[]) => ({
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
        eval_time,
        exp_samples: names.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
      });
      await testCases([{
        interval: "1m",
        input_series: inputSeries([before, before, after, after]),
        promql_expr_test: [
          firing("1m"),
          firing("3m", "WebhooksDying", "WebhooksDisabled", "WebhooksSecretsDoNotOpen"),
        ],
      }]);
    }),
);
