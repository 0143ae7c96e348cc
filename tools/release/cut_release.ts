/**
 * Cuts a release: a tagged commit with its store snapshot, and a commit that opens the next version.
 * The work is done in a temporary git worktree, so a failure leaves the maintainer's branch, files and tags unchanged.
 */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isBefore } from "../../migrations/older_instances.ts";
import {
  changesOf,
  closeChangelog,
  openChangelog,
  recordRelease,
  releasedVersions,
  setVersion,
} from "./project_edits.ts";

export interface ReleasePlan {
  version: string;
  /** Such as `2027-01-31`. */
  date: string;
  /** Leaves all but `QUICK_CHECKS` to the workflow, which runs them before it publishes the tag. */
  quick: boolean;
  /** Whether the output of the steps is shown. */
  output: "inherit" | "ignore";
}

const REGENERATE: readonly string[] = ["deno task clients", "deno fmt --quiet"];
const BUILD: readonly string[] = [
  "deno task release",
  "deno run --allow-all tests/support/snapshots/make.ts",
];
/** These tests read what the release adds, so no earlier run has covered them. */
const QUICK_CHECKS: readonly string[] = [
  "bash .ci/install history node python",
  "deno task test tests/tools/release tests/migrations tests/e2e/upgrade",
];
const FULL_CHECKS: readonly string[] = ["bash .ci/install", "bash .ci/run", "deno task test:long"];

/**
 * @param root the maintainer's checkout, whose branch receives both commits
 * @returns the next version
 * @throws Error that says what is in the way, or which step failed
 */
export function cutRelease(root: string, plan: ReleasePlan): string {
  const { version } = plan, obstacle = findObstacle(root, version);
  if (obstacle !== null) throw new Error(`Cannot release ${version}: ${obstacle}`);
  const [major, minor] = version.split("."), next = `${major}.${Number(minor) + 1}.0`;
  const tree = mkdtempSync(join(tmpdir(), "pylota-release-"));
  git(root, "worktree", "add", "--detach", tree);
  try {
    const released = commitRelease(tree, plan);
    run(tree, [...QUICK_CHECKS, ...plan.quick ? [] : FULL_CHECKS], plan);
    recordRelease(tree, version, released);
    setVersion(tree, next);
    openChangelog(tree);
    run(tree, REGENERATE, plan);
    const opened = commitAll(tree, `Open ${next}`);
    git(root, "tag", "--annotate", "--message", version, `v${version}`, released);
    try {
      git(root, "merge", "--ff-only", opened);
    } catch (error) {
      git(root, "tag", "--delete", `v${version}`);
      throw error;
    }
  } catch (error) {
    throw new Error(
      `Cannot release ${version}: ${(error as Error).message}\nYour branch and tags are unchanged. ` +
        `Fix the cause and run the command again. To delete this attempt, run: git worktree remove --force ${tree}`,
    );
  }
  rmSync(join(root, "dist", "release"), { recursive: true, force: true });
  cpSync(join(tree, "dist", "release"), join(root, "dist", "release"), { recursive: true });
  git(root, "worktree", "remove", "--force", tree);
  return next;
}

function findObstacle(root: string, version: string): string | null {
  const last = releasedVersions(root)[0]!;
  if (!/^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}$/.test(version)) return "npm and pip need a version such as 1.2.3.";
  if (!isBefore(last, version)) return `the last release is ${last}. Name a higher version.`;
  if (git(root, "tag", "--list", `v${version}`) !== "") return `the tag v${version} exists already.`;
  if (git(root, "status", "--porcelain") !== "") {
    return "the checkout has uncommitted changes. Commit them first.";
  }
  if (changesOf(root, "Unreleased") === "") return 'CHANGELOG.md lists nothing under "## Unreleased".';
  return null;
}

function commitRelease(tree: string, plan: ReleasePlan): string {
  setVersion(tree, plan.version);
  closeChangelog(tree, plan.version, plan.date);
  run(tree, [...REGENERATE, ...BUILD, "deno fmt --quiet"], plan);
  return commitAll(tree, `Release ${plan.version}`);
}

/** @returns the new commit's hash */
function commitAll(tree: string, subject: string): string {
  git(tree, "add", "--all");
  git(tree, "commit", "--message", subject);
  return git(tree, "rev-parse", "HEAD");
}

function run(cwd: string, commands: readonly string[], { output }: ReleasePlan): void {
  for (const command of commands) {
    const [program, ...args] = command.split(" "), path = program === "deno" ? Deno.execPath() : program!;
    const { status, error } = spawnSync(path, args, { cwd, stdio: ["ignore", output, output] });
    if (status !== 0) throw new Error(`\`${command}\` failed. ${error?.message ?? ""}`.trim());
  }
}

function git(cwd: string, ...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync("git", args, { cwd, encoding: "utf8" });
  if (status !== 0) throw new Error(`\`git ${args.join(" ")}\` failed.\n${error?.message ?? stderr.trim()}`);
  return stdout.trim();
}
