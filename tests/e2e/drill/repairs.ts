/** The background repair would hide a dropped delivery from the accounting, so it must have had nothing to do. */
import { run } from "../process/support/process.ts";
import type { Instance } from "./cluster/instance.ts";

/** Reads the logs, because a metric ends with its process. The doctor checks the events that were too new for the repair. */
export async function findRepairs(instances: readonly Instance[]): Promise<string[]> {
  const problems = instances.flatMap(({ name, log }) =>
    log.split("\n").filter((line) => /"event":"deliveries_(repaired|uncertain)"/.test(line))
      .map((line) => `The repair of instance ${name} found dropped deliveries: ${line}`)
  );
  const { env, runtime } = instances[0]!;
  try {
    const args = ["doctor", "--deep", "--dry-run", "--json", "--skip", "dns,endpoints,smtp"];
    const { stdout, stderr } = await run("pylota-webhooks", env, args, { runtime });
    const { deep } = JSON.parse(stdout || "{}");
    if (deep?.dropped !== 0) problems.push(`doctor --deep says: ${JSON.stringify(deep) ?? stdout + stderr}`);
  } catch (error) {
    problems.push(`Cannot run doctor --deep: ${error}`);
  }
  return problems;
}
