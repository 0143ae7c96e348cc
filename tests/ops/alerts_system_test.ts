/** The alerting rules, evaluated by Prometheus' own `promtool`. */
import assert from "node:assert/strict";
import { parse, stringify } from "yaml";
import { response } from "../support/network.ts";
import { endpointRow } from "../support/rows.ts";
import { ROOT } from "../support/runtime.ts";
import { runProgram } from "../support/within.ts";
import { world } from "../support/world.ts";
import { isInstalled } from "./variables.ts";

const needsPromtool = { ignore: !await isInstalled("promtool") };

async function testRules(file: string): Promise<void> {
  const { code, stdout, stderr } = await runProgram("promtool", ["test", "rules", file], { cwd: ROOT });
  assert.equal(code, 0, stdout + stderr);
}

Deno.test("alerts: promtool passes their unit tests, in which every rule fires", needsPromtool, async () => {
  await testRules("ops/alerts_test.yml");
  const cases = await Deno.readTextFile(`${ROOT}/ops/alerts_test.yml`);
  for (const { rules } of parse(await Deno.readTextFile(`${ROOT}/ops/alerts.yml`)).groups) {
    for (const { alert } of rules) {
      assert.ok(alert === undefined || cases.includes(`alertname="${alert}"`), `${alert} is not tested`);
    }
  }
});

/** Scrapes that are a minute apart, as promtool's `input_series`. */
function inputSeries(scrapes: string[]) {
  const samples = scrapes.map((text) =>
    new Map(Array.from(text.matchAll(/^(webhook_\S+) (\S+)$/gm), ([, series, value]) => [series, value]))
  );
  return Array.from(samples.at(-1)!.keys(), (series) => ({
    series: series!.replace(/(?:\{(.*)\})?$/, '{job="pylota-webhooks",$1}'),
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
      const file = await Deno.makeTempFile({ suffix: ".yml" });
      try {
        await Deno.writeTextFile(
          file,
          stringify({
            rule_files: [`${ROOT}/ops/alerts.yml`],
            tests: [{
              interval: "1m",
              input_series: inputSeries([before, before, after, after]),
              promql_expr_test: [
                firing("1m"),
                firing("3m", "WebhooksDying", "WebhooksDisabled", "WebhooksSecretsDoNotOpen"),
              ],
            }],
          }),
        );
        await testRules(file);
      } finally {
        await Deno.remove(file);
      }
    }),
);
