/**
 * Keeps the code of the service's start in few files, because Node's loader takes about 1 ms for each.
 *
 * The bundler makes a file for every distinct set of `import()`s that reach a module. It does not know that the service
 * is loaded before any `import()` of its routes runs. So each of those is mapped to an entry that imports the service too.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import config from "../../deno.json" with { type: "json" };

const SERVICE = import.meta.resolve("../../service/run_service.ts");
const SERVICE_FOLDERS = ["routes", "service"].map((name) => import.meta.resolve(`../../${name}/`));

/** A module as `deno info --json` describes it. */
export interface Module {
  specifier: string;
  npmPackage?: string;
  dependencies?: { isDynamic?: boolean; code?: { specifier?: string } }[];
}

/** Writes the entries and their import map into `scratch`. @returns options for `deno bundle` */
export async function serviceChunkOptions(modules: readonly Module[], scratch: string): Promise<string[]> {
  if (!modules.some(({ specifier }) => specifier === SERVICE)) return [];
  const scopes: Record<string, Record<string, string>> = {};
  let count = 0;
  await mkdir(scratch, { recursive: true });
  for (const { specifier, dependencies = [] } of modules) {
    if (!SERVICE_FOLDERS.some((folder) => specifier.startsWith(folder))) continue;
    for (const { isDynamic, code: { specifier: target } = {} } of dependencies) {
      if (!isDynamic || !target?.startsWith("file:")) continue;
      const folder = join(scratch, String(count++)), entry = join(folder, basename(target));
      await mkdir(folder, { recursive: true });
      await writeFile(entry, `import "${SERVICE}";\nexport * from "${target}";\n`);
      (scopes[specifier] ??= {})[target] = pathToFileURL(entry).href;
    }
  }
  // Unlike deno.json, an import map needs an entry for the paths inside a package.
  const subpaths = Object.entries(config.imports).map((
    [name, to],
  ) => [`${name}/`, `${to.replace("npm:", "npm:/")}/`]);
  const path = join(scratch, "imports.json");
  await writeFile(
    path,
    JSON.stringify({ imports: { ...config.imports, ...Object.fromEntries(subpaths) }, scopes }),
  );
  return [`--import-map=${path}`];
}
