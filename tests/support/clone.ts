/** The project without the developer's data and settings, for tests that start where a user does. */
import assert from "node:assert/strict";
import { cp, mkdir, readdir, rm, symlink } from "node:fs/promises";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { isLocalState } from "../../tools/test/project_files.ts";
import { ROOT } from "./runtime.ts";
import { runProgram } from "./within.ts";

async function git(cwd: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram("git", args, { cwd });
  assert.equal(code, 0, stderr);
  return stdout;
}

/** Fills a folder with links to the project's top-level entries, so that a test can write beside them. */
export async function linkProjectInto(
  folder: string,
  { root = ROOT, except }: { root?: string; except?: string } = {},
): Promise<void> {
  await mkdir(folder, { recursive: true });
  for (const name of await readdir(root)) {
    if (name === except || name.startsWith(".") || isLocalState(name)) continue;
    await symlink(join(root, name), join(folder, name));
  }
}

/** What has changed here since the last commit is committed there, so that an install from git gets it too. */
export async function cloneInto(folder: string): Promise<void> {
  await git(ROOT, "clone", "--quiet", "--depth", "1", pathToFileURL(ROOT).href, folder);
  const changed = await git(ROOT, "diff", "-z", "--name-only", "--no-renames", "HEAD") +
    await git(ROOT, "ls-files", "-z", "--others", "--exclude-standard");
  for (const file of changed.split("\0").filter(Boolean)) {
    if (existsSync(join(ROOT, file))) await cp(join(ROOT, file), join(folder, file), { recursive: true });
    else await rm(join(folder, file), { force: true });
  }
  await git(folder, "add", "--all");
  const settings = ["user.name=Test", "user.email=test@example.com", "commit.gpgsign=false"].flatMap((
    pair,
  ) => ["-c", pair]);
  await git(
    folder,
    ...settings,
    "commit",
    "--quiet",
    "--allow-empty",
    "--no-verify",
    "-m",
    "Add what has changed",
  );
  await git(folder, "checkout", "--quiet", "-B", "main"); // npm finds no commit on a detached head
}
