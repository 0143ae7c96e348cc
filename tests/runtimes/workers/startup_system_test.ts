/**
 * Cloudflare refuses a Worker that takes over a second to parse and evaluate. These budgets bound both by size, and
 * `deno task bench workers --only startup` measures the time.
 */
import assert from "node:assert/strict";
import { cachedWorker } from "../../../tools/test/bundle_cache.ts";
import { WORKERS_MAIN } from "../../../tools/workers/bundle_worker.ts";
import { staticImports } from "../../support/static_imports.ts";

const MAX_PARSED_BYTES = 3_750_000, MAX_EVALUATED_BYTES = 200_000;

Deno.test("workers: the bundle that a start parses is within its budget, and has no QuickJS and no pg", async () => {
  const bundle = await Deno.readTextFile(cachedWorker(WORKERS_MAIN));
  assert.ok(bundle.length < MAX_PARSED_BYTES, `${bundle.length} bytes`);
  assert.ok(!bundle.includes("QTS_NewRuntime"));
  assert.ok(!bundle.includes("SCRAM-SERVER-FIRST-MESSAGE"));
});

Deno.test("workers: a start evaluates little source, and only small packages", async () => {
  const evaluated = await staticImports(WORKERS_MAIN);
  const bytes = evaluated.values().reduce((sum, size) => sum + size, 0);
  assert.ok(bytes > 0 && bytes < MAX_EVALUATED_BYTES, `${bytes} bytes`);
  const packages = [...evaluated.keys()].flatMap((specifier) => /^npm:(.+)@/.exec(specifier)?.[1] ?? []);
  assert.deepEqual(packages.sort(), ["lru-cache", "ulid"]);
});
