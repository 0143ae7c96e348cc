/** A Worker's bundle, built once for all tests, in the cache of `tools/test/bundle_cache.ts`. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fingerprint } from "../../../tools/test/bundle_cache.ts";
import { cacheFolder } from "../../../tools/test/cache.ts";
import { ROOT } from "../../../tools/test/project_files.ts";

let checkout: string | undefined;

export function cachedWorker(entry: string): string {
  const name = createHash("sha256").update(`${entry} ${checkout ??= fingerprint(ROOT)}`).digest("hex");
  const folder = join(cacheFolder(), "bundles", name.slice(0, 24)), file = join(folder, "worker.js");
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}.lock`, "");
  using lock = Deno.openSync(`${folder}.lock`, { write: true });
  lock.lockSync(true);
  if (existsSync(file)) return file;
  const partial = `${file}.${Deno.pid}.js`;
  const code =
    `import { bundleWorker } from "./tools/workers/bundle_worker.ts"; await bundleWorker(...Deno.args)`;
  const { success, stderr } = new Deno.Command(Deno.execPath(), {
    args: ["eval", code, entry, partial],
    cwd: ROOT,
  }).outputSync();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
  renameSync(partial, file);
  return file;
}
