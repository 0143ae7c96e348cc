/** `deno task bench --against` as a process: what it refuses, and that it leaves nothing behind. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { ended, eventually, runProgram } from "../support/within.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const MAIN = `${ROOT}bench/main.ts`;
/** A copy of the files alone has no commits to measure. */
const ignore = !existsSync(`${ROOT}.git`);

/** The command with a temporary folder of its own; it must be empty afterwards. */
async function refused(args: string[]): Promise<string> {
  const folder = await Deno.makeTempDir();
  try {
    const env = { TMPDIR: folder, NO_COLOR: "1" };
    const { code, stderr } = await runProgram(Deno.execPath(), ["run", "--allow-all", MAIN, ...args], {
      env,
    });
    assert.equal(code, 2);
    assert.deepEqual([...Deno.readDirSync(folder)], []);
    return stderr.trim();
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

Deno.test("against: a name that is no commit, and a phase that is none, are refused before anything is measured", async () => {
  assert.equal(
    await refused(["--against", "no-such-commit"]),
    'Cannot measure against "no-such-commit": no commit of this repository has that name.',
  );
  assert.match(
    await refused(["--against", "HEAD", "--only", "apend"]),
    /^Cannot use --only "apend": choose from standard, /,
  );
});

Deno.test("against: an interrupted run leaves neither a folder nor a process", { ignore }, async () => {
  const folder = await Deno.makeTempDir();
  const child = new Deno.Command(Deno.execPath(), {
    args: ["run", "--allow-all", MAIN, "--against", "HEAD", "--only", "http", "--runtimes", "deno"],
    env: { TMPDIR: folder },
    stdout: "null",
    stderr: "null",
  }).spawn();
  // A service has begun when it has a store.
  const hasStore = (name: string): boolean => existsSync(`${folder}/${name}/baseline-deno-file.db`);
  const begun = () => [...Deno.readDirSync(folder)].some(({ name }) => hasStore(name));
  await ended("the service runs", child, eventually("it has a store", begun));
  const children = (await runProgram("pgrep", ["-P", `${child.pid}`])).stdout.trim().split("\n");
  assert.equal(children.length, 2, "the receiver and the service");
  child.kill("SIGTERM");
  assert.equal((await ended("the bench ends after SIGTERM", child, child.status)).code, 2);
  assert.deepEqual([...Deno.readDirSync(folder)], []);
  assert.deepEqual(children.filter((pid) => existsSync(`/proc/${pid}`)), []);
  await Deno.remove(folder);
});
