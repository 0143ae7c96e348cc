/** Runs one test file against Node, in a process of its own. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { bundle } from "../build/bundle.ts";
import { envWithoutSettings } from "./environment.ts";
import { parseDenoReport, parseNodeReport, type TestCase } from "./junit.ts";
import type { NodeJob } from "./node_plan.ts";
import { requireNode } from "./nodes.ts";
import { V8_FLAGS } from "./plan.ts";
import { ROOT } from "./project_files.ts";

export interface JobOptions {
  /** The result of `bundleTests`. Only in-process jobs read it. */
  launcher: string;
  /** Where the job's own report is written. */
  report: string;
  /** Only tests whose name contains it. */
  filter?: string;
}

export interface JobResult {
  /** A process that fails outside any test has one failed case for that. */
  cases: TestCase[];
  output: string;
}

/** Ends a file that hangs outside the deadlines of its own waits. */
const MAX_FILE_MS = 10 * 60 * 1_000;

/**
 * Bundles test files into one program, `node LAUNCHER FILE`, which loads only that file. As on Deno, no test starts
 * before the file has loaded, so Node cannot take a top-level `await` for the end of the tests.
 */
export async function bundleTests(files: readonly string[], folder: string): Promise<string> {
  const loaders = files.map((file) =>
    `${JSON.stringify(file)}: () => import(${JSON.stringify(pathToFileURL(resolve(ROOT, file)))}),`
  );
  const entry = join(folder, "launcher.ts");
  await writeFile(
    entry,
    `import { before } from "node:test";
    const loaded = { ${loaders.join("\n")} }[process.argv[2]]();
    before(() => loaded);
    await loaded;`,
  );
  return (await bundle(entry, join(folder, "bundle"))).main;
}

export async function runJob(job: NodeJob, options: JobOptions): Promise<JobResult> {
  const [program, ...args] = commandOf(job, options);
  const child = spawn(program, args, {
    cwd: ROOT,
    env: {
      ...envWithoutSettings(),
      TEST_RUNTIME: "node",
      TEST_NODE: requireNode().path,
      TEST_DENO: Deno.execPath(),
      DENO_NO_UPDATE_CHECK: "1",
    },
    stdio: ["ignore", "pipe", "pipe"],
    timeout: MAX_FILE_MS,
    killSignal: "SIGKILL",
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text) => output += text);
  }
  const [code, signal] = await once(child, "close");
  const report = await readFile(options.report, "utf8").catch(() => "");
  const cases = job.kind === "process" ? parseDenoReport(report) : parseNodeReport(report);
  const isEmpty = cases.length === 0 && options.filter === undefined;
  if ((code !== 0 || isEmpty) && !cases.some(({ result, isStep }) => result === "failed" && !isStep)) {
    const name = `the file crashed (exit code ${code ?? signal}, ${cases.length} tests reported)`;
    cases.push({ file: "", name, isStep: false, result: "failed" });
  }
  return { cases: cases.map((test) => ({ ...test, file: titleOf(job) })), output };
}

export const titleOf = ({ file }: NodeJob): string => `${file} on Node`;

function commandOf(
  { file, kind }: NodeJob,
  { launcher, report, filter }: JobOptions,
): [string, ...string[]] {
  if (kind === "process") {
    const only = filter === undefined ? [] : [`--filter=${filter}`];
    const flags = ["--allow-all", "--no-check", `--v8-flags=${V8_FLAGS.join()}`, `--junit-path=${report}`];
    return [Deno.execPath(), "test", ...flags, ...only, file];
  }
  return [
    requireNode().path,
    "--test-force-exit", // as on Deno, a file ends with its last test
    ...["--test-reporter=spec", "--test-reporter-destination=stdout"],
    ...["--test-reporter=junit", `--test-reporter-destination=${report}`],
    ...(filter === undefined ? [] : [`--test-name-pattern=${RegExp.escape(filter)}`]),
    launcher,
    file,
  ];
}
