/**
 * Tests the tests of the code that must not be wrong.
 *
 *   deno task mutate [--file F,G] [--lines 12,40] [--jobs N] [--list]
 *
 * It changes that code one small step at a time and runs its tests, which must fail. It prints every change
 * that no test noticed, unless `mutate/justified.ts` says why, and then exits with 1. A change that makes the
 * tests hang counts as noticed, and is printed too. `mutate/targets.ts` lists the files and their tests.
 */
import { parseArgs } from "node:util";
import { Copy, type Ended } from "./copy.ts";
import { JUSTIFIED, type Justified } from "./mutate/justified.ts";
import { applied, type Mutant, mutantsOf } from "./mutate/mutants.ts";
import { type Target, TARGETS } from "./mutate/targets.ts";
import { prepareTrial, type Trial } from "./mutate/trial.ts";
import { ROOT } from "./test/project_files.ts";

const TEXT = { type: "string" } as const;
const OPTIONS = { file: TEXT, lines: TEXT, jobs: TEXT, list: { type: "boolean" } } as const;

interface Work {
  target: Target;
  text: string;
  mutants: Mutant[];
  /** The mutants that `--lines` leaves out. */
  skipped: Mutant[];
}

interface Result {
  mutant: Mutant;
  result: Ended["result"] | "justified";
}

function selectWork(flags: { file?: string; lines?: string }): Work[] {
  const files = flags.file?.split(","), lines = flags.lines?.split(",").map(Number);
  return TARGETS.filter(({ file }) => files?.some((part) => file.includes(part)) ?? true).map((target) => {
    const text = Deno.readTextFileSync(ROOT + target.file);
    const { mutants = [], skipped = [] } = Object.groupBy(
      mutantsOf(text),
      ({ line }) => lines === undefined || lines.includes(line) ? "mutants" : "skipped",
    );
    return { target, text, mutants, skipped };
  }).filter(({ mutants }) => mutants.length > 0);
}

async function main(args: string[]): Promise<number> {
  const flags = parseArgs({ args, options: OPTIONS }).values;
  const selected = selectWork(flags), jobs = Number(flags.jobs ?? 2);
  if (selected.length === 0) return complain("no mutant matches --file and --lines");
  if (!(jobs >= 1)) return complain("--jobs must be at least 1");
  if (flags.list) {
    for (const { target, mutants } of selected) {
      for (const { line, is } of mutants) console.log(`${target.file}:${line} ${is}`);
    }
    return 0;
  }

  const copies = await Promise.all(Array.from({ length: jobs }, () => Copy.of(ROOT)));
  try {
    const all: Result[] = [];
    let stale = 0;
    for (const work of selected) {
      const { file } = work.target, started = performance.now(), trials: Trial[] = [];
      for (const trial of await Promise.all(copies.map((copy) => prepareTrial(copy, work.target)))) {
        if (typeof trial === "function") trials.push(trial);
        else return complain(`the tests of ${file} ${trial.result} without a mutant\n${trial.output}`);
      }
      const results = await tryMutants(work, trials);
      for (const { is } of staleJustifications(work, results)) {
        console.log(`${file}: justified and yet no survivor: ${is}`);
        stale++;
      }
      console.log(`${file}: ${summaryOf(results)} (${Math.round((performance.now() - started) / 1_000)} s)`);
      all.push(...results);
    }
    console.log(summaryOf(all));
    return stale > 0 || all.some(({ result }) => result === "passed") ? 1 : 0;
  } finally {
    await Promise.all(copies.map((copy) => copy.remove()));
  }
}

const names = (one: Justified, file: string, mutant: Mutant): boolean =>
  one.file === file && one.was === mutant.was && one.is === mutant.is;

async function tryMutants({ target: { file }, text, mutants }: Work, trials: Trial[]): Promise<Result[]> {
  const results: Result[] = [], waiting = mutants.values();
  await Promise.all(trials.map(async (trial) => {
    for (const mutant of waiting) {
      const { line, was, is } = mutant, ended = await trial(applied(text, mutant));
      const isJustified = ended === "passed" && JUSTIFIED.some((one) => names(one, file, mutant));
      const result = isJustified ? "justified" : ended;
      if (result === "passed") console.log(`${file}:${line} survived\n  - ${was}\n  + ${is}`);
      if (result === "timed out") console.log(`${file}:${line} timed out: ${is}`);
      results.push({ mutant, result });
    }
  }));
  return results;
}

function staleJustifications({ target: { file }, skipped }: Work, results: Result[]): Justified[] {
  const alive = results.filter(({ result }) => result === "justified").map(({ mutant }) => mutant).concat(
    skipped,
  );
  return JUSTIFIED.filter((one) => one.file === file && !alive.some((mutant) => names(one, file, mutant)));
}

function summaryOf(results: Result[]): string {
  const count = (result: Result["result"]) => results.filter((one) => one.result === result).length;
  return `${results.length} mutants, ${count("failed")} killed, ${count("timed out")} timed out, ` +
    `${count("justified")} justified, ${count("passed")} survived`;
}

function complain(what: string): number {
  console.error(`Cannot mutate: ${what}.`);
  return 2;
}

if (import.meta.main) Deno.exit(await main(Deno.args));
