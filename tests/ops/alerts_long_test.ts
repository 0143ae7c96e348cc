/** Every case of the alerting rules has the same result under other job names. */
import { type Case, needsPromtool, testCases, usualCases } from "./promtool.ts";

/** Each instance gets the series by which the rules know it, for as long as it is a target. */
function inJob(job: string, usual: Case): Case {
  const moved: Case = JSON.parse(JSON.stringify(usual).replace(/pylota-webhooks(?=\\?")/g, job));
  const marks = new Map<string, string>();
  for (const { series, values } of moved.input_series) {
    const instance = new RegExp(`job="${job}",instance="\\w+"`).exec(series)?.[0];
    if (instance) {
      marks.set(`webhook_ssrf_blocked_total{${instance}}`, values.endsWith("stale") ? values : "0x180");
    }
  }
  for (const { series } of moved.input_series) marks.delete(series);
  moved.input_series.push(...Array.from(marks, ([series, values]) => ({ series, values })));
  return moved;
}

for (const job of ["webhooks", "monitoring/hooks", "unknown_service:deno"]) {
  Deno.test(`alerts: every case has the same result in the job ${job}`, needsPromtool, async () => {
    await testCases((await usualCases()).map((usual) => inJob(job, usual)));
  });
}
