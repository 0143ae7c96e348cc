/** What CI makes of test runs. The reports are those of a real `deno test`. */
import assert from "node:assert/strict";
import { formatReport, parseDenoReport } from "../../../tools/test/junit.ts";
import { slowestFiles } from "../../../tools/test/slowest.ts";
import { explainFailures, judge, parseExpectedIgnores, type Run } from "../../../tools/test/verdict.ts";
import { runProgram } from "../../support/within.ts";

const PASSES = `Deno.test("a > b", (t) => t.step("its step", () => {}).then(() => {}));`;

async function runOf(...files: string[]): Promise<Run> {
  const cwd = await Deno.makeTempDir();
  try {
    for (const [i, code] of files.entries()) await Deno.writeTextFile(`${cwd}/${i}_test.js`, code);
    const { code } = await runProgram(Deno.execPath(), ["test", "--junit-path=report.xml"], { cwd });
    return { name: "fast", report: await Deno.readTextFile(`${cwd}/report.xml`), exitCode: code };
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
}

Deno.test("CI verdict: tests are summed over the runs, and a step is no test", async () => {
  const fails = `Deno.test("<c>", async (t) => { await t.step("d", () => { throw new Error(); }); });`;
  assert.deepEqual(judge([await runOf(PASSES), await runOf(PASSES, fails)], []), {
    passed: 2,
    failures: ["1_test.js: <c>"],
  });
});

Deno.test("CI verdict: a failure is explained with its message and line, also from a rewritten report", async () => {
  const run = await runOf(PASSES, `Deno.test("c", () => { throw new Error("1 <is> not 2"); });`);
  for (const report of [run.report, formatReport(parseDenoReport(run.report!))]) {
    assert.match(explainFailures([{ ...run, report }]).join(), /^c:\n.*1 <is> not 2[^]*1_test\.js:1/);
  }
});

Deno.test("CI verdict: an ignored test or step fails the run unless it is expected", async () => {
  const run = await runOf(`
    Deno.test.ignore("needs a disk", () => {});
    Deno.test("examples", async (t) => { await t.step({ name: "in Go", ignore: true, fn() {} }); });
  `);
  assert.equal(run.exitCode, 0);
  assert.equal(judge([run], []).failures.length, 2);
  assert.deepEqual(judge([run], ["a disk"]).failures, [
    "ignored, and not expected to be: 0_test.js: examples > in Go",
  ]);
  assert.deepEqual(judge([run], ["a disk", "in Go"]), { passed: 1, failures: [] });
});

Deno.test("CI verdict: a run that crashed is a failure, also if no test failed", async () => {
  const crashes: Record<string, Run> = {
    "a file does not load": await runOf(PASSES, "throw new Error();"),
    "it was killed": { name: "fast", report: null, exitCode: 137 },
    "it ended early with 0": { name: "fast", report: null, exitCode: 0 },
  };
  for (const [reason, run] of Object.entries(crashes)) {
    assert.match(judge([run], []).failures.join(), /^fast: the run crashed/, reason);
  }
});

Deno.test("CI verdict: the 20 slowest files are listed by the sum of their tests, without their steps", () => {
  const test = (file, name, seconds) => ({ file, name, seconds, isStep: false, result: "passed" });
  const many = Array.from({ length: 30 }, (_, i) => test(`${i}_test.ts`, `test ${i}`, i));
  const slow = [test("a_test.ts", "a", 20), test("a_test.ts", "a > step", 19), test("a_test.ts", "b", 15)];
  const lines = slowestFiles([
    { name: "/tmp/fast.xml", report: formatReport(many) },
    { name: "/tmp/node.xml", report: formatReport(slow) },
    { name: "/tmp/crashed.xml", report: null },
  ]);
  assert.deepEqual(
    [lines.length, lines[0], lines[1], lines[19]],
    [20, "   35 s  a_test.ts (node)", "   29 s  29_test.ts (fast)", "   11 s  11_test.ts (fast)"],
  );
});

Deno.test("CI verdict: every expected ignore has a reason", async () => {
  assert.deepEqual(parseExpectedIgnores("# comment\n\na disk  # no mounts here\n"), ["a disk"]);
  assert.throws(() => parseExpectedIgnores("a disk\n"), /reason/);
  parseExpectedIgnores(await Deno.readTextFile(new URL("../../../.ci/expected_ignores", import.meta.url)));
});
