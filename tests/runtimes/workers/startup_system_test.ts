/**
 * Cloudflare refuses a Worker that takes over a second to parse and evaluate. These budgets bound both by size, and
 * `deno task bench workers --only startup` measures the time.
 */
import assert from "node:assert/strict";
import { deno } from "../../../tools/build/bundle.ts";
import { cachedWorker } from "../../../tools/test/bundle_cache.ts";
import { WORKERS_MAIN } from "../../../tools/workers/bundle_worker.ts";

const MAX_PARSED_BYTES = 6_090_000, MAX_EVALUATED_BYTES = 200_000;

interface Module {
  specifier: string;
  size?: number;
  dependencies?: { code?: { specifier: string }; isDynamic?: boolean }[];
}

Deno.test("workers: the bundle that a start parses is within its budget, and has no QuickJS", async () => {
  const bundle = await Deno.readTextFile(cachedWorker(WORKERS_MAIN));
  assert.ok(bundle.length < MAX_PARSED_BYTES, `${bundle.length} bytes`);
  assert.ok(!bundle.includes("QTS_NewRuntime"));
});

Deno.test("workers: a start evaluates little source, and only small packages", async () => {
  const graph: { roots: string[]; modules: Module[] } = JSON.parse(
    await deno("info", "--json", WORKERS_MAIN),
  );
  const modules = new Map(graph.modules.map((module) => [module.specifier, module]));
  const evaluated = new Set(graph.roots);
  let bytes = 0;
  for (const specifier of evaluated) { // grows by the static imports
    const { size = 0, dependencies = [] } = modules.get(specifier) ?? {};
    bytes += size;
    for (const { code, isDynamic } of dependencies) if (code && !isDynamic) evaluated.add(code.specifier);
  }
  assert.ok(bytes > 0 && bytes < MAX_EVALUATED_BYTES, `${bytes} bytes`);
  const packages = [...evaluated].flatMap((specifier) => /^npm:(.+)@/.exec(specifier)?.[1] ?? []);
  assert.deepEqual(packages.sort(), ["lru-cache", "ulid"]);
});
