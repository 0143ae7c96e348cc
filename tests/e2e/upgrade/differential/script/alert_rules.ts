/**
 * The alert rules, evaluated by `promtool` on the situations of the previous release's own tests. Those have only the
 * metrics that its users have.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parse, stringify } from "yaml";
import { type Case, inJob, USUAL_JOB } from "../../../../ops/promtool.ts";
import { sampled } from "../../../../support/sizes.ts";
import { runProgram } from "../../../../support/within.ts";
import type { Session } from "../run/session.ts";

const FIRING = 'ALERTS{alertstate="firing"}';

interface Situation extends Case {
  name: string;
  promql_expr_test?: { eval_time: string }[];
}

const ONE_DEAD_LETTER: Situation = {
  name: "one dead letter",
  input_series: ["up", "dlq_items"].map((name) => ({
    series: `${name}{job="webhooks",instance="a"}`,
    values: "1x20",
  })),
  promql_expr_test: [{ eval_time: "15m" }],
};

export async function alertRules(s: Session): Promise<void> {
  const { tests } = parse(readFileSync(`${s.previous.root}ops/alerts_test.yml`, "utf8"));
  const usual: Situation[] = tests;
  // A situation that names another job beside the usual one would mean something else after a move.
  const movable = usual.filter(({ input_series }) =>
    input_series.every(({ series }) => series.includes(USUAL_JOB))
  );
  const moved = sampled(movable.filter((_, i) => i % 4 === 0), movable).map((one) => inJob("webhooks", one));
  const jobs = { "pylota-webhooks": usual, webhooks: [ONE_DEAD_LETTER, ...moved] };
  for (const [job, situations] of Object.entries(jobs)) {
    s.scene = `alert rules under the job ${job}`;
    const firing = await evaluate(s, situations);
    for (const [i, situation] of situations.entries()) {
      for (const time of timesOf(situation)) {
        const alerts = firing.get(`${i} ${time}`) ?? [], call = `${situation.name}, after ${time}`;
        s.record(call, { failed: false, result: alerts, grows: true });
        // A new ticket is a warning, but a new page wakes somebody.
        const pages = alerts.filter(({ severity }) => severity === "page").map(({ alertname }) => alertname);
        s.record(`${call}: the pages`, { failed: false, result: [...new Set(pages)].sort().join(" ") });
      }
    }
  }
}

const timesOf = ({ promql_expr_test = [] }: Situation): string[] => [
  ...new Set(promql_expr_test.map(({ eval_time }) => eval_time)),
];

/** The labels of the firing alerts, by situation and time. `promtool` prints them only when a test expects others. */
async function evaluate(
  s: Session,
  situations: Situation[],
): Promise<Map<string, Record<string, string>[]>> {
  const tests = situations.map((situation, i) => ({
    interval: "1m",
    ...situation,
    alert_rule_test: [],
    promql_expr_test: timesOf(situation).map((time) => ({
      expr: `label_replace(${FIRING}, "check", "${i} ${time}", "", "")`,
      eval_time: time,
      exp_samples: [],
    })),
  }));
  s.write("test.yml", stringify({ rule_files: [`${s.build.root}ops/alerts.yml`], tests }));
  const { stdout, stderr } = await runProgram("promtool", ["test", "rules", "test.yml"], { cwd: s.folder });
  const alerts = Array.from(
    (stdout + stderr).matchAll(/\{__name__="ALERTS", ([^}]*)\}/g),
    ([, labels]) =>
      Object.fromEntries(Array.from(labels!.matchAll(/(\w+)="([^"]*)"/g), (pair) => pair.slice(1))),
  );
  assert.ok(alerts.length > 0, stdout + stderr);
  return Map.groupBy(alerts, ({ check }) => check);
}
