/** The test files that take longest, for the end of `.ci/run`. Pure. */
import { parseDenoReport, type TestCase } from "./junit.ts";

const SHOWN_FILES = 20;

/** A report names the file that calls `Deno.test`. If that is a shared helper, only the test's name leads to its file. */
const fileOf = ({ file, name }: TestCase): string => /_test\.tsx?\b/.test(file) ? file : `"${name}"`;

/** One line for each file and run. Tests run side by side, so the times add up to more than a run takes. */
export function slowestFiles(runs: readonly { name: string; report: string | null }[]): string[] {
  const files = runs.flatMap(({ name, report }) => {
    const tests = parseDenoReport(report ?? "").filter(({ isStep }) => !isStep);
    return Array.from(Map.groupBy(tests, fileOf), ([file, own]) => ({
      title: `${file} (${name.replace(/^.*\/|\.xml$/g, "")})`,
      seconds: own.reduce((sum, { seconds = 0 }) => sum + seconds, 0),
    }));
  });
  return files.sort((a, b) => b.seconds - a.seconds).slice(0, SHOWN_FILES)
    .map(({ title, seconds }) => `${seconds.toFixed(0).padStart(5)} s  ${title}`);
}
