/**
 * Finds the Node binaries that tests and benchmarks run the service on. The first of these that has any wins:
 *
 * 1. `TEST_NODE`: one path, or several joined as in `PATH`.
 * 2. The `node-MAJOR` folders that `.ci/install` creates in `~/.cache/pylota-webhooks`.
 * 3. `node` on the `PATH`, if it is new enough.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { delimiter, join, resolve } from "node:path";
import process from "node:process";
import { cacheFolder } from "./cache.ts";

export interface NodeBinary {
  /** Absolute. */
  path: string;
  /** `24.16.0`. */
  version: string;
  major: number;
}

export interface NodeSearch {
  TEST_NODE?: string;
  PATH?: string;
  cache: string;
}

const MIN_MAJOR = 24, MIN_MINOR = 15;
const SUPPORTED = `Node ${MIN_MAJOR}.${MIN_MINOR} or later`;

/** The cause and the way out, for a program that found none. */
export const NO_NODE: string = `${SUPPORTED} was not found. Put it on the PATH, set TEST_NODE to its path, ` +
  "or run `.ci/install node`, which needs micromamba.";

let found: NodeBinary[] | undefined;

/** The supported binaries of this machine, newest first; empty if it has none. */
export function nodeBinaries(): NodeBinary[] {
  return found ??= findNodes({
    TEST_NODE: process.env.TEST_NODE,
    PATH: process.env.PATH,
    cache: cacheFolder(),
  });
}

/** For a test's `ignore` or `skip`. */
export const hasNode = (): boolean => nodeBinaries().length > 0;

/** The newest binary. Throws if there is none. */
export function requireNode(): NodeBinary {
  const [newest] = nodeBinaries();
  if (newest === undefined) throw new Error(`Cannot run on Node: ${NO_NODE}`);
  return newest;
}

/** Throws if `TEST_NODE` names anything but a supported Node: it must not fall back to another one unnoticed. */
export function findNodes({ TEST_NODE = "", PATH = "", cache }: NodeSearch): NodeBinary[] {
  const named = pathsIn(TEST_NODE).map((path) => {
    const binary = inspect(path);
    if (binary !== null) return binary;
    throw new Error(`Cannot use TEST_NODE: ${path} is not ${SUPPORTED}. Correct the variable or unset it.`);
  });
  if (named.length > 0) return newestFirst(named);
  const folders = existsSync(cache) ? readdirSync(cache).filter((name) => /^node-\d+$/.test(name)) : [];
  const installed = folders.flatMap((name) => inspect(join(cache, name, "bin", "node")) ?? []);
  if (installed.length > 0) return newestFirst(installed);
  return pathsIn(PATH).flatMap((folder) => inspect(join(folder, "node")) ?? []).slice(0, 1);
}

const pathsIn = (list: string): string[] =>
  list.split(delimiter).filter(Boolean).map((path) => resolve(path));

const newestFirst = (binaries: NodeBinary[]): NodeBinary[] =>
  binaries.toSorted((a, b) => b.version.localeCompare(a.version, "en", { numeric: true }));

/** Null: it is missing, is not Node, or is too old. */
function inspect(path: string): NodeBinary | null {
  if (!existsSync(path)) return null;
  const { stdout } = spawnSync(path, ["--version"], { encoding: "utf8" });
  const match = /^v((\d+)\.(\d+)\.\d+)/.exec(stdout ?? "");
  if (match === null) return null;
  const major = Number(match[2]), minor = Number(match[3]);
  const supported = major > MIN_MAJOR || (major === MIN_MAJOR && minor >= MIN_MINOR);
  return supported ? { path, version: match[1]!, major } : null;
}
