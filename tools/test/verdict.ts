/**
 * The closing lines of `.ci/run`: `verdict.ts EXPECTED_IGNORES FAILED_STEPS [JUNIT_REPORT EXIT_CODE]…`.
 *
 * Prints the slowest files, sums the reports of the tiers and prints `N passed, N failed`. These count as failures, too:
 * an ignored test that is not expected, a run that crashed, and a failed step that is no test. Exits with 1 if anything failed.
 */
import { parseDenoReport } from "./junit.ts";
import { slowestFiles } from "./slowest.ts";

export interface Run {
  name: string;
  /** The JUnit report of `deno test`; null if none was written. */
  report: string | null;
  exitCode: number;
}

export interface Verdict {
  passed: number;
  /** One line for each failure. */
  failures: string[];
}

/** Reads lines of the form `part of a test's name # why it cannot run`. Throws on one without a reason. */
export function parseExpectedIgnores(text: string): string[] {
  return text.split("\n").filter((line) => !/^\s*(#|$)/.test(line)).map((line) => {
    const name = /^(.+?)\s+# \S/.exec(line)?.[1];
    if (name === undefined) throw new Error(`Cannot expect "${line}" to be ignored: it has no "# reason".`);
    return name;
  });
}

export function judge(runs: readonly Run[], expectedIgnores: readonly string[]): Verdict {
  const verdict: Verdict = { passed: 0, failures: [] };
  for (const { name, report, exitCode } of runs) {
    const cases = parseDenoReport(report ?? "").map((test) => ({
      ...test,
      title: `${test.file}: ${test.name}`,
    }));
    const tests = cases.filter(({ isStep }) => !isStep);
    const failed = tests.filter(({ result }) => result === "failed");
    const unexpected = cases.filter(({ result, title }) =>
      result === "ignored" && !expectedIgnores.some((part) => title.includes(part))
    );
    verdict.passed += tests.filter(({ result }) => result === "passed").length;
    verdict.failures.push(
      ...failed.map(({ title }) => title),
      ...unexpected.map(({ title }) => `ignored, and not expected to be: ${title}`),
    );
    // A file that does not load, or an error outside a test, is in no report.
    if (failed.length === 0 && (exitCode !== 0 || tests.length === 0)) {
      verdict.failures.push(
        `${name}: the run crashed (exit code ${exitCode}, ${tests.length} tests reported)`,
      );
    }
  }
  return verdict;
}

const MAX_MESSAGE_LINES = 12;

/** The start of each failure's message, for a reader who has only the end of the log. */
export function explainFailures(runs: readonly Run[]): string[] {
  return runs.flatMap(({ report }) => parseDenoReport(report ?? "")).flatMap(({ name, message }) =>
    message ? [`${name}:`, ...message.split(/\n+/, MAX_MESSAGE_LINES)].join("\n  ") : []
  );
}

if (import.meta.main) {
  const [ignores = "", failedSteps = "0", ...pairs] = Deno.args, runs: Run[] = [];
  for (let i = 0; i < pairs.length; i += 2) {
    const name = pairs[i]!, report = await Deno.readTextFile(name).catch(() => null);
    runs.push({ name, report, exitCode: Number(pairs[i + 1]) });
  }
  const { passed, failures } = judge(runs, parseExpectedIgnores(await Deno.readTextFile(ignores)));
  if (runs.length > 0) console.log(["== the slowest files", ...slowestFiles(runs)].join("\n"));
  for (const explanation of explainFailures(runs)) console.log(explanation);
  for (const failure of failures) console.log(`FAILED: ${failure}`);
  const failed = failures.length + Number(failedSteps);
  console.log(`${passed} passed, ${failed} failed`);
  Deno.exit(failed === 0 ? 0 : 1);
}
