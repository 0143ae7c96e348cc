/**
 * Shows that each invariant of docs/decisions/invariants.md has a test that fails when the invariant is broken.
 *
 *   deno task promises [--only WORDS] [--jobs N]
 *
 * For each entry of `promises/breaks.ts` it runs the entry's test in a copy of the project: unchanged, where it
 * must pass, and with the fault, where it must fail. `--only` takes the entries that contain these words, such as
 * `D3`. Exit code 1: a fault went unnoticed, or an entry is outdated. 2: no entry has the words.
 */
import { parseArgs } from "node:util";
import { Copy } from "./copy.ts";
import { type Break, BREAKS } from "./promises/breaks.ts";
import { type Files, locate, readProject } from "./promises/search.ts";
import { parseDenoReport, type TestCase } from "./test/junit.ts";
import { ROOT } from "./test/project_files.ts";

const UNBROKEN_MS = 600_000;
/** With the fault a test gets four times its unbroken time, and this. One that hangs has noticed, too. */
const SPARE_MS = 60_000;

/** The tests that ran, in what `--reporter=junit` prints. */
const ranIn = (report: string): TestCase[] =>
  parseDenoReport(report).filter(({ result }) => result !== "ignored");

interface Verdict {
  noticed: boolean;
  why: string;
}

/** Whether the entry's test passes without the fault and fails with it. A file that does not load is no proof. */
async function tryBreak(copy: Copy, entry: Break, files: Files): Promise<Verdict> {
  const found = locate(entry, files);
  if (found.kind === "outdated") {
    return { noticed: false, why: `Cannot break it: ${found.why}. Update tools/promises/breaks.ts.` };
  }
  const { change, testName, testFiles } = found;
  const args = ["--reporter=junit", `--filter=${testName}`, ...testFiles];

  const began = Date.now(), unbroken = await copy.test(args, null, UNBROKEN_MS);
  if (unbroken.result !== "passed") {
    return { noticed: false, why: `it fails without the fault, too: ${testName}` };
  }
  if (ranIn(unbroken.output).length === 0) {
    return { noticed: false, why: `it does not run here: ${testName}` };
  }

  const limitMs = SPARE_MS + 4 * (Date.now() - began);
  const { result, output } = await copy.test(args, change, limitMs);
  if (result === "timed out") return { noticed: true, why: `${testName}: still running after ${limitMs} ms` };
  const first = ranIn(output).find(({ name, result }) => result === "failed" && name.includes(testName));
  return first === undefined
    ? { noticed: false, why: `with ${change.file} changed, this test did not fail: ${testName}` }
    : { noticed: true, why: `${first.name}: ${first.message?.split("\n", 1)[0]}` };
}

async function main(args: string[]): Promise<number> {
  const { values } = parseArgs({ args, options: { only: { type: "string" }, jobs: { type: "string" } } });
  const only = values.only ?? "", jobs = Number(values.jobs ?? 2);
  const chosen = BREAKS.filter(({ invariant, fault, test }) =>
    `${invariant}: ${test} ${fault}`.includes(only)
  );
  if (chosen.length === 0) {
    console.error(`Cannot break an invariant: no entry of tools/promises/breaks.ts has the words ${only}.`);
    return 2;
  }
  const files = readProject(ROOT), waiting = [...chosen];
  const copies = await Promise.all(
    Array.from({ length: Math.min(jobs, chosen.length) }, () => Copy.of(ROOT)),
  );
  let unnoticed = 0;
  try {
    await Promise.all(copies.map(async (copy) => {
      for (let entry = waiting.shift(); entry !== undefined; entry = waiting.shift()) {
        const { noticed, why } = await tryBreak(copy, entry, files);
        if (!noticed) unnoticed++;
        console.log(`${noticed ? "noticed" : "NOT NOTICED"}: ${entry.invariant}, ${entry.fault}\n    ${why}`);
      }
    }));
  } finally {
    await Promise.all(copies.map((copy) => copy.remove()));
  }
  console.log(`${chosen.length} promises broken, ${unnoticed} not noticed`);
  return unnoticed === 0 && waiting.length === 0 ? 0 : 1;
}

if (import.meta.main) Deno.exit(await main(Deno.args));
