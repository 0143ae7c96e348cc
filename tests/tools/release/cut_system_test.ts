/** `deno task release VERSION` in a real repository, whose tasks are short shell commands. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { cutRelease } from "../../../tools/release/cut_release.ts";
import { inFolder } from "../../support/folder.ts";
import { ROOT } from "../../support/runtime.ts";
import { PATIENCE_MS } from "../../support/within.ts";

const tasks = {
  clients: "cp package.json generated.txt",
  release: "mkdir -p dist/release && cp generated.txt dist/release/package.tgz",
  test: "echo",
  "test:long": "echo",
};
const PROJECT = {
  ".gitignore": "/dist/",
  ".ci/install": "",
  ".ci/run": "",
  "deno.json": JSON.stringify({ version: "1.10.0", tasks }, null, 2),
  "package.json": '{ "version": "1.10.0" }',
  "CHANGELOG.md": "# Changelog\n\n## Unreleased\n\n- New.\n\n## 1.9.0 - 2026-01-01\n\n- Old.\n",
  "docs/start/node.md": "Get pylota-1.10.0.tgz and pylota-cli-1.10.0.tgz, not pylota-1.9.0.tgz.\n",
  "migrations/versions.ts": 'export default [{ release: "1.9.0" }, { release: "1.10.0" }];\n',
  "tests/support/releases.ts": readFileSync(`${ROOT}tests/support/releases.ts`, "utf8"),
  "tests/support/snapshots/make.ts": 'Deno.writeTextFileSync("snapshot.txt", "rows");\n',
};

const inProject = (files, body) =>
  inFolder(async (root) => {
    const git = (...args) =>
      execFileSync("git", args, { cwd: root, encoding: "utf8", timeout: PATIENCE_MS }).trim();
    for (const [file, text] of Object.entries({ ...PROJECT, ...files })) {
      mkdirSync(dirname(`${root}/${file}`), { recursive: true });
      writeFileSync(`${root}/${file}`, text.replace("$ROOT", root));
    }
    git("init", "--quiet", "--initial-branch=main");
    for (
      const pair of [
        "user.name Test",
        "user.email test@example.com",
        "commit.gpgsign false",
        "tag.gpgsign false",
      ]
    ) {
      git("config", ...pair.split(" "));
    }
    git("add", "--all");
    git("commit", "-m", "Begin");
    const cut = (version, quick = false) =>
      cutRelease(root, { version, quick, date: "2027-02-03", output: "ignore" });
    const attempts = () => git("worktree", "list", "--porcelain").match(/(?<=^worktree ).+/gm).slice(1);
    try {
      await body({ root, git, cut, attempts });
    } finally {
      for (const folder of attempts()) rmSync(folder, { recursive: true });
    }
  });

Deno.test("release: one command tags the release, records its commit and opens the next version", () =>
  inProject({}, async ({ root, git, cut, attempts }) => {
    assert.equal(cut("1.9.1"), "1.10.0");
    assert.equal(git("log", "--format=%s"), "Open 1.10.0\nRelease 1.9.1\nBegin");
    for (const [commit, version] of [["v1.9.1", "1.9.1"], ["HEAD", "1.10.0"]]) {
      const show = (file) => git("show", `${commit}:${file}`);
      for (const file of ["deno.json", "generated.txt"]) {
        assert.equal(JSON.parse(show(file)).version, version);
      }
      assert.deepEqual(show("docs/start/node.md").match(/\d+\.\d+\.\d+/g), [version, version, "1.9.0"]);
      assert.deepEqual(show("migrations/versions.ts").match(/\d+\.\d+\.\d+/g), ["1.9.0", "1.9.1"]);
      assert.match(show("CHANGELOG.md"), /## 1\.9\.1 - 2027-02-03\n\n- New/);
      assert.equal(show("CHANGELOG.md").includes("## Unreleased"), commit === "HEAD");
      assert.equal(show("snapshot.txt"), "rows");
    }
    const { RELEASES } = await import(`file://${root}/tests/support/releases.ts`);
    assert.equal(RELEASES["1.9.1"], git("rev-parse", "v1.9.1^{commit}"));
    assert.match(readFileSync(`${root}/dist/release/package.tgz`, "utf8"), /1\.9\.1/);
    assert.deepEqual([git("status", "--porcelain"), attempts()], ["", []]);
    assert.throws(() => cut("1.10.0"), /lists nothing under "## Unreleased"/);
  }));

Deno.test("release: a failed check changes no branch, file or tag, and --quick leaves that check out", () =>
  inProject({ ".ci/run": "exit 1" }, ({ git, cut }) => {
    assert.throws(() => cut("1.10.0"), /`bash \.ci\/run` failed/);
    assert.deepEqual([git("log", "--format=%s"), git("status", "--porcelain"), git("tag")], [
      "Begin",
      "",
      "",
    ]);
    assert.equal(cut("1.10.0", true), "1.11.0");
  }));

Deno.test("release: a commit that is made during the checks is kept, and nothing is tagged", () =>
  inProject({ ".ci/run": "git -C '$ROOT' commit --allow-empty -m Meanwhile" }, ({ git, cut }) => {
    assert.throws(() => cut("1.10.0"), /`git merge --ff-only \w+` failed/);
    assert.deepEqual([git("log", "--format=%s"), git("tag")], ["Meanwhile\nBegin", ""]);
  }));

Deno.test("release: a wrong version or an unclean checkout is refused before any work", () =>
  inProject({}, ({ root, git, cut, attempts }) => {
    git("tag", "v2.0.0");
    writeFileSync(`${root}/forgotten.ts`, "");
    const cases = {
      "v1.10.0": /such as 1\.2\.3/,
      "1.010.0": /such as 1\.2\.3/,
      "1.9.0": /the last release is 1\.9\.0/,
      "2.0.0": /the tag v2\.0\.0 exists/,
      "1.10.0": /uncommitted changes/,
    };
    for (const [version, why] of Object.entries(cases)) assert.throws(() => cut(version), why);
    assert.deepEqual(attempts(), []);
  }));
