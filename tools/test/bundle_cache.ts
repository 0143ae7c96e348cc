/**
 * Bundles for tests and benchmarks, built once and shared by all processes. A bundle's folder is named after a
 * fingerprint of every file in the checkout, so a bundle is never stale. One that is unused for two hours is removed.
 *
 * `bundle_cache.ts KIND ENTRY FOLDER` is the build itself. It is a process, so that `cachedBundle` can be synchronous.
 */
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, utimesSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { bundle } from "../build/bundle.ts";
import { bundleWorker } from "../workers/bundle_worker.ts";
import { cacheFolder } from "./cache.ts";
import { filesIn, ROOT } from "./project_files.ts";

/** The command on Node: `serve`, `dev` and the commands of `pylota-webhooks`. */
export const NODE_MAIN = "runtimes/node/main.ts";

const MAX_UNUSED_MS = 2 * 60 * 60 * 1_000;
/** A build takes seconds, unless it has packages to download. */
const BUILD_DEADLINE_MS = 5 * 60 * 1_000;
const LOCK_POLL_MS = 50;

const WORKER_FILE = "worker.js";

type Kind = "program" | "worker";

let checkout: string | undefined;

/**
 * The JavaScript file that Node starts in place of `entry`. Blocks while the bundle is built, for a few seconds.
 * @param entry a TypeScript file, absolute or relative to the project's root
 * @param deadlineMs for the build, and for the wait for another process that builds the same bundle
 */
export function cachedBundle(entry: string, deadlineMs: number = BUILD_DEADLINE_MS): string {
  return join(cachedFolder("program", entry, deadlineMs), basename(entry).replace(/\.tsx?$/, ".js"));
}

/** The same for a Worker, as one module for workerd. */
export const cachedWorker = (entry: string): string =>
  join(cachedFolder("worker", entry, BUILD_DEADLINE_MS), WORKER_FILE);

function cachedFolder(kind: Kind, entry: string, deadlineMs: number): string {
  const source = resolve(ROOT, entry), bundles = join(cacheFolder(), "bundles");
  checkout ??= fingerprint(ROOT);
  const folder = join(bundles, hashOf([Deno.version.deno, kind, source, checkout]));
  mkdirSync(bundles, { recursive: true });
  using lock = Deno.openSync(`${folder}.lock`, { create: true, write: true });
  if (!lockWithin(lock, deadlineMs)) {
    throw new Error(
      `Cannot bundle ${source}: another process has held ${folder}.lock for ${deadlineMs} ms. End it.`,
    );
  }
  const now = new Date();
  utimesSync(`${folder}.lock`, now, now);
  if (!existsSync(folder)) {
    removeUnused(bundles);
    build(kind, source, folder, deadlineMs);
  }
  return folder;
}

/** Changes when a file below `root` is added, removed or written. No program can set a file's ctime back. */
export function fingerprint(root: string): string {
  return hashOf(
    filesIn(root).map((file) => {
      const stat = statSync(join(root, file), { throwIfNoEntry: false });
      return `${file} ${stat?.size} ${stat?.mtimeMs} ${stat?.ctimeMs}`;
    }),
  );
}

const hashOf = (lines: string[]): string =>
  createHash("sha256").update(lines.join("\n")).digest("hex").slice(0, 24);

function lockWithin(file: Deno.FsFile, ms: number): boolean {
  const until = performance.now() + ms, sleeper = new Int32Array(new SharedArrayBuffer(4));
  while (!file.tryLockSync(true)) {
    if (performance.now() >= until) return false;
    Atomics.wait(sleeper, 0, 0, LOCK_POLL_MS);
  }
  return true;
}

/** The folder appears whole or not at all. */
function build(kind: Kind, source: string, folder: string, deadlineMs: number): void {
  const partial = `${folder}.partial`;
  rmSync(partial, { recursive: true, force: true });
  const { status, stderr, error } = spawnSync(
    Deno.execPath(),
    ["run", "--allow-all", fileURLToPath(import.meta.url), kind, source, partial],
    { cwd: ROOT, encoding: "utf8", timeout: deadlineMs, killSignal: "SIGKILL" },
  );
  if (status !== 0) {
    throw new Error(`Cannot bundle ${source}: ${error?.message ?? "the build failed"}\n${stderr ?? ""}`);
  }
  renameSync(partial, folder);
}

/** The time of a lock file is that of its bundle's last use. */
function removeUnused(bundles: string): void {
  for (const lock of readdirSync(bundles).filter((name) => name.endsWith(".lock"))) {
    const usedAt = statSync(join(bundles, lock), { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (Date.now() - usedAt < MAX_UNUSED_MS) continue;
    for (const ending of ["", ".partial", ".lock"]) {
      rmSync(join(bundles, lock.replace(/\.lock$/, ending)), { recursive: true, force: true });
    }
  }
}

if (import.meta.main) {
  const [kind, source, folder] = Deno.args as [Kind, string, string];
  await (kind === "worker" ? bundleWorker(source, join(folder, WORKER_FILE)) : bundle(source, folder));
}
