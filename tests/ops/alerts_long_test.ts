/** Every case of the alerting rules has the same result under other job names. */
import { inJob, needsPromtool, testCases, usualCases } from "./promtool.ts";

for (const job of ["webhooks", "monitoring/hooks", "unknown_service:deno"]) {
  Deno.test(`alerts: every case has the same result in the job ${job}`, needsPromtool, async () => {
    await testCases((await usualCases()).map((usual) => inJob(job, usual)));
  });
}
