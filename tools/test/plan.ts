/** Turns a tier and its command-line arguments into `deno` commands. Pure: `tools/test.ts` runs them. */
import { join, relative, resolve, sep } from "node:path";
import { groupsOf, moduleNameOf } from "./groups.ts";
import { repeatedFiles } from "./repeated.ts";

export type Tier = "fast" | "system" | "long" | "node";
export type Mode = Exclude<Tier, "node"> | "coverage";

export interface Project {
  /** Absolute. */
  root: string;
  /** Every test file, relative to the root, with forward slashes. */
  files: readonly string[];
  /** Gives the text of a file, by its path from the root. */
  read(file: string): string;
  cores: number;
  /** An empty folder for the modules of the groups. Absolute. */
  scratch: string;
}

export type Plan =
  | {
    kind: "run";
    commands: string[][];
    workers: number;
    /** Whether tests use the inline store and their small sizes (`tests/support/sizes.ts`). */
    isQuick: boolean;
    /** Whether system tests run a sample of their similar cases (`tests/support/sizes.ts`). */
    isSampled: boolean;
    /** The modules to write before the commands run: their paths, and the test files that each imports. */
    modules: Map<string, string[]>;
  }
  | { kind: "refused"; reason: string };

const TASKS: Record<Mode | Tier, string> = {
  fast: "test",
  system: "test:system",
  long: "test:long",
  node: "test:node",
  coverage: "coverage",
};

/** System tests mostly wait for other processes, so more of them run at once than there are cores. */
const SYSTEM_WORKERS_PER_CORE = 2;
const MAX_SYSTEM_WORKERS = 8;

/**
 * System tests that spend most of their time waiting for a real deadline. `--part=waiting` runs these and
 * `--part=busy` does not, so CI can run both at once without leaving a core idle or overloading it.
 */
const WAITING =
  /alerts\/crash|browser\/degraded|backlog\/catch_up|hanging\/|paused_system|store_away|store\/outages\/|deadlines_system|idle_timeout|clocks_system|disk_full|network_system|platform\/deploy|workers\/(outbox\/away|waiting\/)/;

export const mostlyWaits = (file: string): boolean => WAITING.test(file);

/**
 * They only compute, on virtual time, so no delay can fail them. CI runs `--part=simulation` at the lowest priority
 * beside all other tests, in the time that those leave unused.
 */
const isSimulation = (file: string): boolean => file.startsWith("tests/sim/checks/");

const PARTS: Record<string, (files: string[], read: Project["read"]) => string[]> = {
  "--part=waiting": (files) => files.filter(mostlyWaits),
  "--part=simulation": (files) => files.filter(isSimulation),
  "--part=busy": (files) => files.filter((file) => !mostlyWaits(file) && !isSimulation(file)),
  "--part=repeated": repeatedFiles,
};

/** Flags of `deno test` whose value may be the next argument. */
const TAKES_VALUE =
  /^(-c|--(cert|conditions|config|coverage-threshold|ext|filter|import-map|junit-path|location|preload|related|repeats|reporter|require|retry|seed|shard))$/;

/** Our own flag: each file gets an isolate, as from `deno test` itself. */
const ISOLATED = "--isolated";
/** Our own flag: store calls are delayed at random, from the seed in `TEST_SEED`. */
const STORE_DELAYS = "--store-delays";
/** Our own flag: the fast tier runs at full size and on Deno KV, and the system tier runs all of its similar cases. */
const FULL = "--full";
/** Flags of `deno test` that choose among its files or report on them, so it has to be given the files themselves. */
const NEEDS_FILES = /^--(changed|coverage|doc|ignore|related|shard|update-snapshots|watch)\b/;

/** This test limits the duplicates after a kill, which grow with the machine's load. So it runs before the others. */
const NEEDS_IDLE_MACHINE = "tests/e2e/process/failover/kill_long_test.ts";
/** Tests create much garbage, so V8 collects less often, and on one thread. */
const GC_FLAGS = ["--min-semi-space-size=32", "--initial-old-space-size=256", "--single-threaded-gc"];
/** All tests but the simulation run most code only briefly, so V8 also optimizes later. */
export const V8_FLAGS: string[] = [
  ...GC_FLAGS,
  "--invocation-count-for-maglev=1500",
  "--invocation-count-for-turbofan=30000",
];
const BEFORE_A_RELEASE = [
  ["task", "test", FULL],
  ["task", "test:system", FULL],
  ["task", "test:node"],
  ["task", "sim", "--seeds", "2000"],
  ["task", "mutate"],
  ["task", "promises"],
];
const COLLECT_COVERAGE = ["--coverage=coverage", "--clean", "--coverage-raw-data-only"];

export const isMode = (word: string): word is Mode => word !== "node" && Object.hasOwn(TASKS, word);

export const tierOf = (file: string): Tier =>
  /_(system|long|node)_test\.tsx?$/.exec(file)?.[1] as Tier | undefined ?? "fast";

function workersOf(tier: Tier, cores: number): number {
  if (tier === "system") return Math.min(cores * SYSTEM_WORKERS_PER_CORE, MAX_SYSTEM_WORKERS);
  return tier === "fast" ? cores + 1 : cores; // The extra worker runs while the others wait for a store or a socket.
}

/** A typed path, relative to the root, and the test files at or below it. */
export function filesAt(
  typed: string,
  root: string,
  files: readonly string[],
): { path: string; below: string[] } {
  const path = relative(root, resolve(root, typed)).replaceAll(sep, "/");
  return { path, below: files.filter((file) => path === "" || file === path || file.startsWith(`${path}/`)) };
}

/**
 * A folder among the arguments stands for the tier's files in it, and no path for all of the tier. A file that is
 * named runs whatever its tier, unless only Node can run it, and in an isolate of its own. Flags go on to `deno test`.
 */
export function plan(mode: Mode, args: readonly string[], project: Project): Plan {
  const { root, files, read, cores, scratch } = project;
  const tier = mode === "coverage" ? "fast" : mode;
  const part = args.find((arg) => Object.hasOwn(PARTS, arg));
  const { paths, flags } = split(args.filter((arg) => ![part, ISOLATED, STORE_DELAYS, FULL].includes(arg)));
  if (args.includes(STORE_DELAYS)) flags.unshift("--preload=./tests/support/store_delays.ts");
  const chosen = new Set<string>(), named = new Set<string>();
  for (const typed of paths.length > 0 ? paths : ["."]) {
    const { path, below } = filesAt(typed, root, files);
    const wanted = below.filter((file) =>
      tierOf(file) === tier || (file === path && tierOf(file) !== "node")
    );
    if (wanted.length === 0) return { kind: "refused", reason: whyNone(typed, below) };
    for (const file of wanted) chosen.add(file);
    named.add(path);
  }
  const isWholeLongTier = mode === "long" && args.length === 0;
  const first = isWholeLongTier && chosen.delete(NEEDS_IDLE_MACHINE)
    ? [["task", "test:long", NEEDS_IDLE_MACHINE]]
    : [];
  const inPart = PARTS[part ?? ""]?.([...chosen], read) ?? [...chosen];
  if (inPart.length === 0) {
    return { kind: "refused", reason: `Cannot run ${part}: it has none of these tests.` };
  }
  const isQuick = mode === "fast" && !args.includes(FULL) && !args.includes(STORE_DELAYS) &&
    inPart.every((file) => tierOf(file) === "fast");
  const own = mode === "coverage" ? [...COLLECT_COVERAGE] : [];
  if ((mode === "fast" || mode === "system") && !flags.some((flag) => flag.startsWith("--v8-flags"))) {
    own.push(`--v8-flags=${(part === "--part=simulation" ? GC_FLAGS : V8_FLAGS).join()}`);
  }
  const isDirect = inPart.length === 1 || [...own, ...flags].some((flag) => NEEDS_FILES.test(flag));
  const groups = isDirect ? [] : groupsOf(inPart, (file) => args.includes(ISOLATED) || named.has(file));
  const modules = new Map(groups.map((group) => [join(scratch, moduleNameOf(group)), group.files]));
  const entries = isDirect ? inPart.sort() : modules.keys();
  const commands = [["test", "--parallel", "--allow-all", ...noCheck(flags), ...own, ...entries, ...flags]];
  if (isWholeLongTier) commands.push(...BEFORE_A_RELEASE);
  if (mode === "coverage") {
    const report = ["coverage", "coverage", `--exclude=${notSource(root)}`];
    commands.push([...report, "--html"], report);
  }
  const workers = part === "--part=waiting" ? Math.ceil(cores / 2) : workersOf(tier, cores);
  const isSampled = mode === "system" && !args.includes(FULL);
  return { kind: "run", commands: [...first, ...commands], workers, isQuick, isSampled, modules };
}

function split(args: readonly string[]): { paths: string[]; flags: string[] } {
  const paths: string[] = [], flags: string[] = [];
  for (const [i, arg] of args.entries()) {
    const isFlag = arg.startsWith("-") || TAKES_VALUE.test(args[i - 1] ?? "") || flags.includes("--");
    (isFlag ? flags : paths).push(arg);
  }
  return { paths, flags };
}

/** `deno task check` checks the types. `deno test` refuses a second flag about them. */
const noCheck = (flags: string[]): string[] =>
  flags.some((flag) => /^--(no-)?check\b/.test(flag)) ? [] : ["--no-check"];

/** A pattern for the URLs of tests and their tools. */
const notSource = (root: string): string =>
  `/${RegExp.escape(encodeURI(resolve(root).split(sep).at(-1)!))}/(tests|bench)/|_test\\.tsx?$`;

function whyNone(path: string, others: string[]): string {
  const tasks = [...new Set(others.map((file) => `\`deno task ${TASKS[tierOf(file)]} ${path}\``))];
  return tasks.length === 0
    ? `Cannot run ${path}: there is no test file.`
    : `Cannot run ${path}: its tests are in another tier. Run ${tasks.join(" or ")}.`;
}
