/** The command line that starts the service, or one of its commands, on Deno or on Node. */
import assert from "node:assert/strict";
import config from "../../../../deno.json" with { type: "json" };
import { cachedBundle, NODE_MAIN } from "../../../../tools/test/bundle_cache.ts";
import { requireNode } from "../../../../tools/test/nodes.ts";
import { ROOT, type Runtime } from "../../../support/runtime.ts";

export type Task = keyof typeof config.tasks;

export interface Launch {
  /** Default: `TEST_RUNTIME`, but Deno with `root`. */
  runtime?: Runtime;
  /** Another checkout, such as an earlier release, with a closing slash. Deno only. */
  root?: string;
  /** A fixture program in place of the task's own, relative to the project's root. It gets only the test's arguments. */
  entry?: string;
  /** The URL of a JavaScript module that runs before the program. */
  preload?: string;
  /** The process's hard limit on open files. */
  openFiles?: number;
}

/** The runtime of the processes that a test starts, unless it asks for one. */
export const TEST_RUNTIME: Runtime = parseRuntime(Deno.env.get("TEST_RUNTIME") || "deno");

/**
 * Whether Deno starts the service and its commands from bundles, as the package does, with the flags of their tasks.
 * A bundle starts faster than the source, which repays the build in a run of many files.
 */
const TEST_BUNDLES = Deno.env.get("TEST_BUNDLES") === "1";

/** What the command on Node takes in place of a task. */
const NODE_ARGUMENTS: Partial<Record<Task, string[]>> = {
  start: ["serve"],
  dev: ["dev"],
  "pylota-webhooks": [],
};

function parseRuntime(name: string): Runtime {
  if (name === "deno" || name === "node") return name;
  throw new Error(`Cannot use TEST_RUNTIME=${name}: set it to deno or node.`);
}

/** The arguments that a task starts Deno with, quotes resolved. */
export function wordsOf(task: Task, root = ROOT): string[] {
  const { tasks }: typeof config = root === ROOT
    ? config
    : JSON.parse(Deno.readTextFileSync(`${root}deno.json`));
  const words = [...tasks[task].matchAll(/'([^']*)'|(\S+)/g)].map((word) => word[1] ?? word[2]!);
  assert.equal(words[0], "deno", `the task ${task} starts deno`);
  return words.slice(1);
}

/** The program and its arguments. A task that only Deno has, such as `demo`, ignores `TEST_RUNTIME`. */
export function commandOf(task: Task, launch: Launch = {}): string[] {
  const { root = ROOT, entry, preload, openFiles } = launch;
  if (openFiles !== undefined) {
    return [
      "sh",
      "-c",
      `ulimit -n ${openFiles} && exec "$@"`,
      "sh",
      ...commandOf(task, { ...launch, openFiles: undefined }),
    ];
  }
  const onNode = root === ROOT ? NODE_ARGUMENTS[task] : undefined;
  if ((launch.runtime ?? (onNode === undefined ? "deno" : TEST_RUNTIME)) === "node") {
    assert.ok(onNode !== undefined, `the task ${task} of ${root} runs on Node`);
    const node = [requireNode().path, ...(preload === undefined ? [] : ["--import", preload])];
    return entry === undefined
      ? [...node, cachedBundle(NODE_MAIN), ...onNode]
      : [...node, cachedBundle(entry)];
  }
  const [run, ...words] = wordsOf(task, root);
  const isBundled = TEST_BUNDLES && onNode !== undefined && entry === undefined;
  // The other tasks only call the command, so they share its bundle.
  const bundled = (): string[] =>
    task === "start" ? [cachedBundle(words.at(-1)!)] : [cachedBundle("tools/command.ts"), ...onNode!];
  const main = isBundled ? [`--config=${ROOT}deno.json`, ...bundled()] : entry && [entry];
  const program = main ? [...words.filter((word) => word.startsWith("-")), ...main] : words;
  return [Deno.execPath(), run!, ...(preload === undefined ? [] : ["--preload", preload]), ...program];
}
