/** What the runner makes of real test files inside Node, and which program a process test starts. */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { fingerprint } from "../../../tools/test/bundle_cache.ts";
import { formatReport } from "../../../tools/test/junit.ts";
import { bundleTests, runJob } from "../../../tools/test/node_job.ts";
import { hasNode, requireNode } from "../../../tools/test/nodes.ts";
import { judge } from "../../../tools/test/verdict.ts";
import { inFolder } from "../../support/folder.ts";

const ignore = !hasNode();

const FILES = {
  passes: `
    test("leaves a timer", () => void setInterval(() => {}, 1_000));
    await new Promise((resolve) => setTimeout(resolve, 200));
    test("<after> an await", (t) => t.test("its step", () => {}));`,
  fails: `test("a", (t) => t.test("b", () => { throw new Error(); }));`,
  skips: `test("a", (t) => t.test("b", { skip: true }, () => {}));`,
  throws: `test("a", () => {}); throw new Error();`,
  exits: `test("a", () => process.exit(0));`,
};

Deno.test(
  "Node runner: failures, skips and crashes inside Node reach CI's verdict",
  { ignore },
  () =>
    inFolder(async (folder) => {
      const pathOf = (name: string) => `${folder}/${name}.js`;
      for (const [name, code] of Object.entries(FILES)) {
        writeFileSync(pathOf(name), `import { test } from "node:test";\n${code}`);
      }
      const launcher = await bundleTests(Object.keys(FILES).map(pathOf), folder);
      const verdictOf = async (name: string) => {
        const job = { file: pathOf(name), kind: "in-process" } as const;
        const { cases } = await runJob(job, { launcher, report: `${folder}/${name}.xml` });
        const { passed, failures } = judge([{ name, report: formatReport(cases), exitCode: 0 }], []);
        return [passed, ...failures.map((line) => line.replace(`${job.file} on Node: `, ""))];
      };
      assert.deepEqual(await verdictOf("passes"), [2]);
      assert.deepEqual(await verdictOf("fails"), [0, "a"]);
      assert.deepEqual(await verdictOf("skips"), [1, "ignored, and not expected to be: a > b"]);
      for (const name of ["throws", "exits"]) {
        const [passed, ...failures] = await verdictOf(name);
        assert.deepEqual([passed, failures.length], [0, 1], `${name}: ${failures}`);
      }
    }),
);

Deno.test(
  "Node runner: a process test's command runs on Node",
  { ignore },
  () =>
    inFolder(async (folder) => {
      const node = requireNode(), file = `${folder}/version_test.ts`;
      writeFileSync(
        file,
        `import { run } from "${import.meta.resolve("../../e2e/process/support/process.ts")}";
      Deno.test("version", async () => {
        for (const launch of [{}, { runtime: "deno" }]) {
          Deno.writeTextFileSync("${folder}/said", (await run("pylota-webhooks", {}, ["--version", "--json"], launch)).stdout, { append: true });
        }
      });`,
      );
      const { output } = await runJob({ file, kind: "process" }, {
        launcher: "",
        report: `${folder}/r.xml`,
      });
      const runtimes = readFileSync(`${folder}/said`, "utf8").match(/(Node|Deno) [\d.]+/g);
      assert.deepEqual(runtimes, [`Node ${node.version}`, `Deno ${Deno.version.deno}`], output);
    }),
);

Deno.test("bundle cache: the fingerprint changes with any source file, and not with generated ones", () =>
  inFolder(async (root) => {
    const changes = (change: () => void) => {
      const before = fingerprint(root);
      change();
      return fingerprint(root) !== before;
    };
    for (const name of ["docs", "dist"]) mkdirSync(`${root}/${name}`);
    assert.ok(changes(() => writeFileSync(`${root}/docs/a.md`, "one")));
    assert.ok(changes(() => writeFileSync(`${root}/docs/a.md`, "three")));
    assert.ok(!changes(() => writeFileSync(`${root}/dist/a.js`, "")));
    assert.ok(changes(() => rmSync(`${root}/docs/a.md`)));
  }));
