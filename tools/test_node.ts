/**
 * Runs tests against Node: `tools/test_node.ts [PATH…] [--filter TEXT] [--junit-path FILE]`.
 *
 * `test/node_list.ts` says which files, and `test/nodes.ts` on which binary. A file's output is printed if it fails,
 * or if paths were given.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { cachedBundle, NODE_MAIN } from "./test/bundle_cache.ts";
import { formatReport, type TestCase } from "./test/junit.ts";
import { bundleTests, runJob, titleOf } from "./test/node_job.ts";
import { ON_NODE } from "./test/node_list.ts";
import { type NodeJob, planNode } from "./test/node_plan.ts";
import { requireNode } from "./test/nodes.ts";
import { mostlyWaits } from "./test/plan.ts";
import { ROOT, testFiles } from "./test/project_files.ts";

const MAX_CORES = 6;
const OPTIONS = {
  "filter": { type: "string" },
  "junit-path": { type: "string" },
} as const;

function summaryOf(cases: readonly TestCase[]): string {
  const count = (wanted: string) => cases.filter(({ isStep, result }) => !isStep && result === wanted).length;
  return `${count("passed")} passed, ${count("failed")} failed, ${count("ignored")} ignored`;
}

const failuresIn = (cases: readonly TestCase[]): TestCase[] =>
  cases.filter(({ result }) => result === "failed");

async function runAll(
  jobs: NodeJob[],
  folder: string,
  verbose: boolean,
  filter?: string,
): Promise<TestCase[]> {
  const inProcess = new Set(jobs.filter(({ kind }) => kind === "in-process").map(({ file }) => file));
  const launcher = inProcess.size > 0 ? await bundleTests([...inProcess], folder) : "";
  if (jobs.some(({ kind }) => kind === "process")) cachedBundle(NODE_MAIN);
  const all: TestCase[] = [], cores = Math.min(availableParallelism(), MAX_CORES);
  const work = async (queue: Iterable<NodeJob>) => {
    for (const job of queue) {
      const began = performance.now(), report = join(folder, `${jobs.indexOf(job)}.xml`);
      const { cases, output } = await runJob(job, { launcher, report, filter });
      const seconds = Math.round((performance.now() - began) / 1_000);
      if (verbose || failuresIn(cases).length > 0) console.log(`\n${output.trim()}`);
      console.log(`${titleOf(job)}: ${summaryOf(cases)} (${seconds} s)`);
      all.push(...cases);
    }
  };
  const pool = (size: number, own: NodeJob[]) => {
    const queue = own.values();
    return Array.from({ length: Number(process.env.DENO_JOBS) || size }, () => work(queue));
  };
  // Files that wait for real deadlines have workers of their own, so that no core is idle meanwhile.
  await Promise.all([
    ...pool(cores, jobs.filter(({ file }) => mostlyWaits(file))),
    ...pool(cores + 1, jobs.filter(({ file }) => !mostlyWaits(file))),
  ]);
  return all;
}

async function main(args: string[]): Promise<number> {
  const { positionals: paths, values } = parseArgs({ args, options: OPTIONS, allowPositionals: true });
  const node = requireNode();
  const planned = planNode(paths, {
    root: ROOT,
    files: testFiles(),
    listed: ON_NODE,
    usesDenoTest: (file) => !readFileSync(ROOT + file, "utf8").includes('from "node:test"'),
  });
  if (planned.kind === "refused") throw new Error(planned.reason);
  console.log(`Node ${node.version}`);
  const folder = mkdtempSync(join(tmpdir(), "pm-node-tests-"));
  try {
    const cases = await runAll(planned.jobs, folder, paths.length > 0, values.filter);
    if (values["junit-path"] !== undefined) writeFileSync(values["junit-path"], formatReport(cases));
    for (const { file, name } of failuresIn(cases)) console.log(`FAILED: ${file}: ${name}`);
    console.log(summaryOf(cases));
    return failuresIn(cases).length === 0 ? 0 : 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

if (import.meta.main) {
  process.exitCode = await main(Deno.args).catch((error: Error) => (console.error(error.message), 2));
}
