/** `tests/` mirrors the source's first two levels, so that a file's tests can be found. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { ROOT, testFiles } from "../tools/test/project_files.ts";

/** Tests of the whole product, the simulator, and what tests share. */
const WITHOUT_SOURCE = ["e2e", "sim", "support"];

Deno.test("layout: the first two folders of each test file exist in the source", () => {
  const folders = testFiles().filter((file) => file.startsWith("tests/"))
    .map((file) => file.split("/").slice(1, -1).slice(0, 2))
    .filter(([first]) => !WITHOUT_SOURCE.includes(first)).map((names) => names.join("/"));
  assert.ok(folders.includes("lib/store"));
  assert.deepEqual([...new Set(folders)].filter((folder) => !existsSync(ROOT + folder)), []);
});
