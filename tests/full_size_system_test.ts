/** Runs at full size the test files that the fast tier runs small. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { tierOf } from "../tools/test/plan.ts";
import { ROOT, testFiles } from "../tools/test/project_files.ts";
import { IS_QUICK } from "./support/sizes.ts";

const files = testFiles().filter((file) =>
  tierOf(file) === "fast" && readFileSync(ROOT + file, "utf8").includes('/support/sizes.ts";')
);
assert.ok(files.length > 0, "No test file imports tests/support/sizes.ts.");
assert.ok(!IS_QUICK, "Cannot run at full size: TEST_QUICK is set. Use `deno task test:system`.");
for (const file of files) await import(`../${file}`);
