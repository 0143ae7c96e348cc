/** Finds the source text and the test of a break by searching the project, so that files may move. */
import type { Change } from "../copy.ts";
import { filesIn } from "../test/project_files.ts";
import type { Break } from "./breaks.ts";

/** The text of each file, by its path in the project. */
export type Files = ReadonlyMap<string, string>;

/** Not the product: these may quote it. */
const NOT_SOURCE = /^(tests|tools|bench|examples)\//;

const isTestFile = (path: string): boolean => /_test\.tsx?$/.test(path);

/** Every TypeScript file under `root`. */
export function readProject(root: string): Files {
  const paths = filesIn(root).filter((path) => /\.tsx?$/.test(path));
  return new Map(paths.map((path) => [path, Deno.readTextFileSync(`${root}/${path}`)]));
}

export type Located =
  | { kind: "found"; change: Change; testName: string; testFiles: string[] }
  | { kind: "outdated"; why: string };

/** The changed source file and the files with the break's test, or why the break no longer fits the project. */
export function locate({ invariant, was, is, test }: Break, files: Files): Located {
  const pattern = new RegExp(was.split(/\s+/).map(RegExp.escape).join("\\s+"), "g");
  const places = [...files]
    .filter(([path]) => !NOT_SOURCE.test(path) && !isTestFile(path))
    .flatMap(([path, text]) => [...text.matchAll(pattern)].map(() => path));
  if (places.length === 0) return { kind: "outdated", why: `no source file has the text \`${was}\`` };
  if (places.length > 1) {
    return { kind: "outdated", why: `the text \`${was}\` occurs more than once: ${places.join(", ")}` };
  }
  const testName = `${invariant}: ${test}`;
  const testFiles = [...files.keys()].filter((path) =>
    isTestFile(path) && files.get(path)!.includes(testName)
  );
  if (testFiles.length === 0) return { kind: "outdated", why: `no test is named "${testName}"` };
  const file = places[0]!;
  return {
    kind: "found",
    change: { file, text: files.get(file)!.replace(pattern, () => is) },
    testName,
    testFiles,
  };
}
