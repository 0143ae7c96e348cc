/**
 * Bundles a Worker into one minified ES module. What the platform provides stays an import. Code behind `import()` is
 * part of the module, and is evaluated at its first use.
 */
import { dirname, join, resolve } from "node:path";
import config from "../../deno.json" with { type: "json" };
import { RELEASE } from "../../lib/release.ts";
import { writeAssets } from "../build/assets.ts";
import { deno, ROOT } from "../build/bundle.ts";

export const WORKERS_MAIN = "runtimes/workers/main.ts";

/** QuickJS cannot run on Workers, whose host has a sandbox of its own and never imports this file. */
const QUICKJS = "./lib/runtime/sandbox/engine.ts";

/** @param entry absolute, or relative to the project's root @param file where the module is written, beside its source map */
export async function bundleWorker(entry: string, file: string): Promise<void> {
  const external = ["cloudflare:*", "node:*", QUICKJS].map((name) => `--external=${name}`);
  // The log names an error by its class and its place.
  const minify = ["--minify", "--keep-names", "--sourcemap=external"];
  const scratch = await Deno.makeTempDir();
  try {
    const options = [
      "--platform=browser",
      `--import-map=${await writeImportMap(scratch)}`,
      ...external,
      ...minify,
    ];
    await deno("bundle", ...options, "--output", file, resolve(ROOT, entry));
    await writeAssets(dirname(file));
  } finally {
    await Deno.remove(scratch, { recursive: true });
  }
}

/** The module of the clients' packages, with the built packages in place of their sources. */
async function prebuiltClients(): Promise<string> {
  const { ARCHIVES } = await import("../../clients/archives.ts");
  const { RELEASED } = await import("../../clients/released/files.ts");
  // A released version is served from its archived files, which the bundle already holds.
  const built = RELEASE in RELEASED
    ? []
    : Object.entries(ARCHIVES).map(([name, build]) =>
      `${name}: () => Buffer.from("${build(RELEASE).toBase64()}", "base64")`
    );
  return `import { Buffer } from "node:buffer"; export const ARCHIVES = { ${built.join()} };`;
}

/** Replaces the largest modules with forms that leave every start much less to parse. @returns the map's path */
async function writeImportMap(folder: string): Promise<string> {
  await Deno.writeTextFile(join(folder, "archives.js"), await prebuiltClients());
  // Unlike deno.json, an import map needs an entry for the paths inside a package.
  const subpaths = Object.entries(config.imports).map((
    [name, target],
  ) => [`${name}/`, `${target.replace("npm:", "npm:/")}/`]);
  const imports = {
    ...config.imports,
    ...Object.fromEntries(subpaths),
    [import.meta.resolve("../../clients/archives.ts")]: "./archives.js",
  };
  const path = join(folder, "imports.json");
  await Deno.writeTextFile(path, JSON.stringify({ imports }));
  return path;
}
