/** Which files `deno task test:node` runs, in which way, and on which Node. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { ON_NODE } from "../../../tools/test/node_list.ts";
import { type NodeProject, planNode } from "../../../tools/test/node_plan.ts";
import { searchNode } from "../../../tools/test/nodes.ts";
import { testFiles } from "../../../tools/test/project_files.ts";
import { inFolder } from "../../support/folder.ts";

const PROJECT: NodeProject = {
  root: "/home/ada/hooks/",
  files: [
    "a/guard_test.ts",
    "a/store_node_test.ts",
    "b/api_test.ts",
    "b/soak_long_test.ts",
    "c/disk_system_test.ts",
    "d/deno_test.ts",
    "d/portable_test.ts",
  ],
  listed: ["a/guard_test.ts", "b/", "c/disk_system_test.ts"],
  usesDenoTest: (file) => !["a/guard_test.ts", "d/portable_test.ts"].includes(file),
};

function planned(paths: string[], project = PROJECT): string[] {
  const plan = planNode(paths, project);
  return plan.kind === "run" ? plan.jobs.map(({ file, kind }) => `${file} ${kind}`) : [plan.reason];
}

Deno.test("Node runner: listed files and those named for Node run once, system tests first", () => {
  assert.deepEqual(planned([]), [
    "c/disk_system_test.ts process",
    "b/api_test.ts process",
    "a/guard_test.ts in-process",
    "a/store_node_test.ts in-process",
  ]);
  assert.deepEqual(planned(["b", "./b/api_test.ts"]), ["b/api_test.ts process"]);
});

Deno.test("Node runner: an unlisted file runs only when it is named", () => {
  assert.deepEqual(planned(["d/deno_test.ts", "d/portable_test.ts"]), [
    "d/deno_test.ts process",
    "d/portable_test.ts in-process",
  ]);
  assert.match(planned(["d"])[0]!, /^Cannot run d on Node: none of its tests is in/);
  assert.match(planned(["e"])[0]!, /^Cannot run e on Node: there is no test file/);
});

Deno.test("Node runner: a list entry whose file was renamed is refused, and the real list has none", () => {
  const listed = ["a/renamed_test.ts"];
  assert.match(planned([], { ...PROJECT, listed })[0]!, /^Cannot run a\/renamed_test.ts: it has no test/);
  const plan = planNode([], { ...PROJECT, files: testFiles(), listed: ON_NODE });
  assert.ok(plan.kind === "run", JSON.stringify(plan));
});

const ignore = Deno.build.os === "windows"; // the binaries are shell scripts

Deno.test(
  "Node binary: TEST_NODE, else the installed one, else the first on the PATH that is new enough",
  { ignore },
  () =>
    inFolder(async (cache) => {
      const create = (folder: string, version: string) => {
        mkdirSync(`${cache}/${folder}/bin`, { recursive: true });
        writeFileSync(`${cache}/${folder}/bin/node`, `#!/bin/sh\necho v${version}\n`, { mode: 0o755 });
        return `${cache}/${folder}/bin`;
      };
      const old = create("old", "25.9.0"), least = create("least", "26.0.0"), next = create("next", "27.0.0");
      const version = (search: { PATH?: string; TEST_NODE?: string }) =>
        searchNode({ cache, ...search })?.version;
      const PATH = `${cache}/missing:${old}:${least}:${next}`;

      assert.equal(version({ PATH: old }), undefined);
      assert.equal(version({ PATH }), "26.0.0");
      create("node-26", "26.1.0");
      assert.equal(version({ PATH, TEST_NODE: "" }), "26.1.0");
      assert.equal(version({ PATH, TEST_NODE: `${next}/node` }), "27.0.0");
      for (const wrong of [`${old}/node`, `${cache}/missing`, least]) {
        assert.throws(() => version({ PATH, TEST_NODE: wrong }), /Cannot use TEST_NODE/, wrong);
      }
    }),
);
