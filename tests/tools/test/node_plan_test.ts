/** Which files `deno task test:node` runs, in which way, and on which Node. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { IN_PROCESS, ON_EVERY_NODE, ON_NEWEST_NODE } from "../../../tools/test/node_list.ts";
import { type NodeProject, planNode } from "../../../tools/test/node_plan.ts";
import { findNodes } from "../../../tools/test/nodes.ts";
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
  nodes: [26, 24].map((major) => ({ major, version: `${major}.20.0`, path: `/node${major}` })),
  lists: { inProcess: ["a/guard_test.ts"], onEveryNode: ["b/"], onNewestNode: ["c/disk_system_test.ts"] },
  usesDenoTest: (file) => file !== "d/portable_test.ts",
};

function planned(paths: string[], project = PROJECT): string[] {
  const plan = planNode(paths, project);
  return plan.kind === "run"
    ? plan.jobs.map(({ file, kind, node }) => `${file} ${kind} ${node.major}`)
    : [plan.reason];
}

Deno.test("Node runner: listed files and those named for Node run on their versions, system tests first", () => {
  assert.deepEqual(planned([]), [
    "c/disk_system_test.ts process 26",
    "b/api_test.ts process 26",
    "b/api_test.ts process 24",
    "a/guard_test.ts in-process 26",
    "a/guard_test.ts in-process 24",
    "a/store_node_test.ts in-process 26",
    "a/store_node_test.ts in-process 24",
  ]);
  assert.deepEqual(planned(["b", "./b/api_test.ts"]), [
    "b/api_test.ts process 26",
    "b/api_test.ts process 24",
  ]);
});

Deno.test("Node runner: a sample runs each file once, and uses both versions", () => {
  assert.deepEqual(planned([], { ...PROJECT, isSampled: true }), [
    "c/disk_system_test.ts process 26",
    "b/api_test.ts process 24",
    "a/guard_test.ts in-process 26",
    "a/store_node_test.ts in-process 26",
  ]);
});

Deno.test("Node runner: an unlisted file runs only when it is named", () => {
  assert.deepEqual(planned(["d/deno_test.ts", "d/portable_test.ts"]), [
    "d/deno_test.ts process 26",
    "d/portable_test.ts in-process 26",
  ]);
  assert.match(planned(["d"])[0]!, /^Cannot run d on Node: none of its tests is in/);
  assert.match(planned(["e"])[0]!, /^Cannot run e on Node: there is no test file/);
});

Deno.test("Node runner: a list entry whose file was renamed is refused, and the real lists have none", () => {
  const lists = { ...PROJECT.lists, inProcess: ["a/renamed_test.ts"] };
  assert.match(planned([], { ...PROJECT, lists })[0]!, /^Cannot run a\/renamed_test.ts: it has no test/);
  const real = { inProcess: IN_PROCESS, onEveryNode: ON_EVERY_NODE, onNewestNode: ON_NEWEST_NODE };
  const plan = planNode([], { ...PROJECT, files: testFiles(), lists: real });
  assert.ok(plan.kind === "run", JSON.stringify(plan));
});

const ignore = Deno.build.os === "windows"; // the binaries are shell scripts

Deno.test(
  "Node binaries: TEST_NODE, else the installed ones, else the first on the PATH that is new enough",
  { ignore },
  () =>
    inFolder(async (cache) => {
      const create = (folder: string, version: string) => {
        mkdirSync(`${cache}/${folder}/bin`, { recursive: true });
        writeFileSync(`${cache}/${folder}/bin/node`, `#!/bin/sh\necho v${version}\n`, { mode: 0o755 });
        return `${cache}/${folder}/bin`;
      };
      const old = create("old", "24.14.9"),
        least = create("least", "24.15.0"),
        next = create("next", "27.0.0");
      const versions = (search: { PATH?: string; TEST_NODE?: string }) =>
        findNodes({ cache, ...search }).map(({ version }) => version);
      const PATH = `${cache}/missing:${old}:${least}:${next}`;

      assert.deepEqual(versions({ PATH: old }), []);
      assert.deepEqual(versions({ PATH }), ["24.15.0"]);
      create("node-24", "24.16.0");
      create("node-26", "26.1.0");
      assert.deepEqual(versions({ PATH, TEST_NODE: "" }), ["26.1.0", "24.16.0"]);
      assert.deepEqual(versions({ PATH, TEST_NODE: `${least}/node:${next}/node` }), ["27.0.0", "24.15.0"]);
      for (const wrong of [`${old}/node`, `${cache}/missing`, least]) {
        assert.throws(() => versions({ TEST_NODE: `${next}/node:${wrong}` }), /Cannot use TEST_NODE/, wrong);
      }
    }),
);
