/**
 * Finds the Node binary that tests and benchmarks run the service on. The first of these wins:
 *
 * 1. The path in `TEST_NODE`.
 * 2. The one that `.ci/install` puts into `~/.cache/pylota-webhooks`.
 * 3. The first `node` on the `PATH` that is new enough.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import process from "node:process";
import { cacheFolder } from "./cache.ts";

export interface NodeBinary {
  /** Absolute. */
  path: string;
  /** `26.15.1`. */
  version: string;
}

export interface NodeSearch {
  TEST_NODE?: string;
  PATH?: string;
  cache: string;
}

const MIN_MAJOR = 26;
export const SUPPORTED_NODE: string = `Node ${MIN_MAJOR} or later`;

let found: NodeBinary | null | undefined;

function machineNode(): NodeBinary | null {
  const { TEST_NODE, PATH } = process.env;
  return found ??= searchNode({ TEST_NODE, PATH, cache: cacheFolder() });
}

/** For a test's `ignore` or `skip`. */
export const hasNode = (): boolean => machineNode() !== null;

/** Throws if there is none. */
export function requireNode(): NodeBinary {
  const node = machineNode();
  if (node !== null) return node;
  throw new Error(
    `Cannot run on Node: ${SUPPORTED_NODE} was not found. Put it on the PATH, set TEST_NODE to its path, ` +
      "or run `.ci/install node`, which needs micromamba.",
  );
}

/** Throws if `TEST_NODE` names anything but a supported Node: it must not fall back to another one unnoticed. */
export function searchNode({ TEST_NODE, PATH = "", cache }: NodeSearch): NodeBinary | null {
  if (TEST_NODE) {
    const named = inspectNode(TEST_NODE);
    if (named !== null) return named;
    throw new Error(
      `Cannot use TEST_NODE: ${TEST_NODE} is not ${SUPPORTED_NODE}. Correct the variable or unset it.`,
    );
  }
  for (const folder of [join(cache, `node-${MIN_MAJOR}`, "bin"), ...PATH.split(delimiter).filter(Boolean)]) {
    const node = inspectNode(join(folder, "node"));
    if (node !== null) return node;
  }
  return null;
}

/** Null: it is missing, is not Node, or is too old. */
export function inspectNode(given: string): NodeBinary | null {
  const path = resolve(given);
  if (!existsSync(path)) return null;
  const { stdout } = spawnSync(path, ["--version"], { encoding: "utf8" });
  const [, version, major] = /^v((\d+)\.\d+\.\d+)/.exec(stdout ?? "") ?? [];
  return Number(major) >= MIN_MAJOR ? { path, version: version! } : null;
}
