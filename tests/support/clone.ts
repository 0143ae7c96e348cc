/** A fresh clone of the project, for tests that start where a user does. */
import assert from "node:assert/strict";
import { cp, rm } from "node:fs/promises";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { ROOT } from "./runtime.ts";
import { runProgram } from "./within.ts";

async function git(cwd: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram("git", args, { cwd });
  assert.equal(code, 0, stderr);
  return stdout;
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
