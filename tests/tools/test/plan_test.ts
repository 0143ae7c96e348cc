/** Which files and commands a tier runs. */
import assert from "node:assert/strict";
import { isMode, type Mode, type Plan, plan, tierOf } from "../../../tools/test/plan.ts";
import { testFiles } from "../../../tools/test/project_files.ts";

const FAST = ["tests/a/one_test.ts", "tests/ab/system_test.ts", "examples/shop_test.ts"];
const SYSTEM = ["tests/ops/one_system_test.ts", "tests/a/two_system_test.ts"];
const LONG = ["tests/a/three_long_test.ts"];
const PROJECT = {
  root: "/home/ada/hooks/",
  files: [...SYSTEM, ...LONG, ...FAST].reverse(),
  cores: 2,
  scratch: "/tmp/pm",
};

/** The test files that the commands load, one list for each isolate. */
function isolatesOf(result: Plan): string[][] {
  assert.ok(result.kind === "run", JSON.stringify(result));
  return result.commands.flat().filter((arg) => /\.[jt]s$/.test(arg))
    .map((path) => result.modules.get(path) ?? [path]);
}

function planned(mode: Mode, ...args: string[]) {
  const result = plan(mode, args, PROJECT);
  assert.ok(result.kind === "run", JSON.stringify(result));
  const [test, ...after] = result.commands;
  return {
    test: test!,
    after,
    files: isolatesOf(result).flat(),
    workers: result.workers,
    isQuick: result.isQuick,
    isSampled: result.isSampled,
  };
}

Deno.test("test runner: each file is in one tier, by its name, and slow files start first", () => {
  assert.deepEqual(planned("fast").files, FAST);
  assert.deepEqual(planned("system").files, SYSTEM);
  assert.deepEqual(planned("long").files, LONG);
  assert.deepEqual(["fast", "coverage", "quick", "toString"].map(isMode), [true, true, false, false]);
});

Deno.test("test runner: a folder is the tier's files in it, and a named file runs whatever its tier", () => {
  for (const folder of ["tests/a", "tests/a/", "./tests/a", "/home/ada/hooks/tests/a"]) {
    assert.deepEqual(planned("fast", folder).files, ["tests/a/one_test.ts"], folder);
  }
  assert.deepEqual(planned("system", "tests/a").files, ["tests/a/two_system_test.ts"]);
  assert.deepEqual(planned("fast", "tests/a/two_system_test.ts", "tests/a", "tests/a/one_test.ts").files, [
    "tests/a/one_test.ts",
    "tests/a/two_system_test.ts",
  ]);
});

Deno.test("test runner: a folder's fast files share an isolate, unless they are named or a flag needs them apart", () => {
  const files = ["tests/a/b/one_test.ts", "tests/a/two_test.ts"];
  const isolates = (mode: Mode, ...args: string[]) => isolatesOf(plan(mode, args, { ...PROJECT, files }));
  const apart = files.map((file) => [file]);
  assert.deepEqual([isolates("fast"), isolates("fast", "tests/a", "--filter=x")], [[files], [files]]);
  for (const args of [files, ["--isolated"], ["--changed=main"], ["--watch"]]) {
    assert.deepEqual(isolates("fast", ...args), apart, args.join(" "));
  }
  assert.deepEqual(isolates("coverage"), apart);
  assert.ok(!planned("fast", "--isolated").test.includes("--isolated"));
});

Deno.test("test runner: fast files share an isolate across folders, system files within one, and long files never", () => {
  const sizes = (mode: Mode, ending: string) => {
    const files = ["lib/json/one", "lib/http/one", "lib/http/a/two", "e2e/contract/one", "e2e/contract/two"]
      .map((name) => `tests/${name}${ending}_test.ts`);
    return isolatesOf(plan(mode, [], { ...PROJECT, files })).map((group) => group.length);
  };
  assert.deepEqual(sizes("fast", ""), [3, 2]);
  assert.deepEqual(sizes("system", "_system"), [2, 2, 1]);
  assert.deepEqual(sizes("long", "_long"), [1, 1, 1, 1, 1]);
});

Deno.test("test runner: the groups of a tier hold each of the project's files once", () => {
  const files = testFiles();
  for (const tier of ["fast", "system", "long"] as const) {
    const loaded = isolatesOf(plan(tier, [], { ...PROJECT, files })).flat();
    assert.deepEqual(loaded.sort(), files.filter((file) => tierOf(file) === tier), tier);
  }
});

Deno.test("test runner: a path without a test of the tier is refused, with the task that runs it", () => {
  const reason = (path: string) => {
    const result = plan("fast", [path], PROJECT);
    return result.kind === "refused" ? result.reason : "not refused";
  };
  assert.match(reason("tests/ops"), /another tier\. Run `deno task test:system tests\/ops`/);
  assert.match(reason("tests/typo"), /there is no test file/);
});

Deno.test("test runner: flags go on to deno test, and their values are not taken for paths", () => {
  for (const flags of [["--filter", "examples"], ["--filter=a b", "--fail-fast"], ["--", "tests/ops"]]) {
    const { test, files } = planned("fast", ...flags);
    assert.deepEqual([files, test.slice(-flags.length)], [FAST, flags]);
  }
  assert.deepEqual(planned("fast", "--fail-fast", "examples").files, ["examples/shop_test.ts"]);
  assert.ok(planned("fast").test.includes("--no-check"));
  assert.ok(!planned("fast", "--check").test.includes("--no-check"));
});

Deno.test("test runner: only the fast tier's own files run small and on the inline store", () => {
  assert.ok(planned("fast").isQuick && planned("fast", FAST[0]!).isQuick);
  for (const mode of ["system", "long", "coverage"] as const) assert.ok(!planned(mode).isQuick, mode);
  for (const arg of ["--full", "--store-delays", SYSTEM[0]!]) assert.ok(!planned("fast", arg).isQuick, arg);
  assert.ok(!planned("fast", "--full").test.includes("--full"));
});

Deno.test("test runner: only the system tier runs samples, and not with --full", () => {
  const runs = [planned("system"), planned("system", "--full"), planned("long"), planned("fast")];
  assert.deepEqual(runs.map(({ isSampled }) => isSampled), [true, false, false, false]);
});

Deno.test("test runner: tiers that wait for stores or processes have more workers than cores", () => {
  assert.deepEqual((["fast", "system", "long"] as const).map((tier) => planned(tier).workers), [3, 4, 2]);
});

Deno.test("test runner: the parts of a tier hold each file once, and the waiting one has fewer workers", () => {
  const waiting = "tests/process/hanging/stop_system_test.ts";
  const simulation = "tests/sim/checks/sim_system_test.ts";
  const partOf = (...args: string[]) => {
    const result = plan("system", args, { ...PROJECT, files: [...PROJECT.files, waiting, simulation] });
    return result.kind === "run" ? [result.workers, ...isolatesOf(result).flat()] : result.reason;
  };
  assert.deepEqual(partOf("--part=waiting"), [1, waiting]);
  assert.deepEqual(partOf("--part=simulation"), [4, simulation]);
  assert.deepEqual(partOf("--part=busy"), [4, ...SYSTEM]);
  assert.equal(partOf("--part=waiting", "tests/a"), "Cannot run --part=waiting: it has none of these tests.");
});

Deno.test("test runner: CI repeats the files that have a size, also through a helper, and those of the store", () => {
  const texts = {
    "tests/a/sized_test.ts": 'import { sized } from "../support/sizes.ts";',
    "tests/a/helped_test.ts": 'import {\n  ROWS,\n} from "./helper.ts";',
    "tests/a/helper.ts": 'export { ROWS } from "./rows.ts";',
    "tests/a/rows.ts": 'import "./helper.ts";\nimport { sized } from "../support/sizes.ts";',
    "tests/a/store_test.ts": 'import { openMemoryStore } from "../support/memory_store.ts";',
    "tests/lib/store/commit_test.ts": "",
    "tests/a/world_test.ts": 'import { world } from "../support/world.ts";',
    "tests/support/world.ts": 'import { openMemoryStore } from "./memory_store.ts";',
    "tests/support/memory_store.ts": 'import { IS_QUICK } from "./sizes.ts";',
    "tests/support/sizes.ts": "",
  };
  const files = Object.keys(texts).filter((file) => file.endsWith("_test.ts")).sort();
  const result = plan("fast", ["--full", "--part=repeated"], {
    ...PROJECT,
    files,
    read: (file) => texts[file],
  });
  assert.deepEqual(isolatesOf(result).flat().sort(), files.filter((file) => !file.includes("world")));
  assert.equal(result.isQuick, false);
});

Deno.test("test runner: a file for Node is in no tier of Deno, even when it is named", () => {
  const file = "tests/n/store_node_test.ts";
  for (const path of [file, "tests/n"]) {
    const result = plan("fast", [path], { ...PROJECT, files: [file] });
    assert.match(result.kind === "refused" ? result.reason : "", /Run `deno task test:node tests\/n/);
  }
});

Deno.test("test runner: the whole long tier also runs the other tiers in full, 2,000 seeds, mutation and the invariants' breaks", () => {
  assert.deepEqual(planned("long").after.map((args) => args.join(" ")), [
    "task test --full",
    "task test:system --full",
    "task test:node",
    "task sim --seeds 2000",
    "task mutate",
    "task promises",
  ]);
  assert.deepEqual([planned("long", "tests/a").after, planned("fast").after], [[], []]);
});

Deno.test("test runner: coverage reports the fast tier over source alone", () => {
  const { files, test, after } = planned("coverage");
  assert.deepEqual([files, test.includes("--coverage=coverage")], [FAST.toSorted(), true]);
  const excluded = new RegExp(after.at(-1)!.at(-1)!.replace("--exclude=", ""));
  const paths = ["lib/ids.ts", "tests/support/world.ts", "tests/sim/run.ts", "examples/shop_test.ts"];
  assert.deepEqual(paths.filter((path) => !excluded.test(`file:///tests/hooks/${path}`)), ["lib/ids.ts"]);
});
