/**
 * Bundles a program and its threads into one flat folder of JavaScript, for Node or for Deno. Nothing has to be
 * installed beside it. What is imported with `import()` stays a file of its own, and is loaded only when needed.
 *
 * A thread is found by the way its file is named in the source: `new URL("./x_worker.ts", import.meta.url)`.
 */
import { readdir, rm } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { CHECKOUT_ASSETS, writeAssets } from "./assets.ts";
import { compact } from "./compact.ts";
import { precompute, PRECOMPUTED } from "./precompute.ts";
import { type Module, serviceChunkOptions } from "./service_chunk.ts";

export const ROOT: string = fileURLToPath(new URL("../../", import.meta.url));

const THREAD_FILE = /new URL\(\s*"(\.[\w./-]*\/)(\w*worker)\.ts",\s*import\.meta\.url,?\s*\)/g;

export interface Bundle {
  /** The file to start. */
  main: string;
  /** The folders of the npm packages that it may hold code of. */
  packages: string[];
}

/** What `deno info --json` says of a program. */
interface Graph {
  modules: Module[];
  npmPackages: Record<string, { localPath: string; dependencies: string[] }>;
}

/** @param entry a TypeScript file, absolute or relative to the project's root */
export async function bundle(entry: string, folder: string): Promise<Bundle> {
  const files = new Set([resolve(ROOT, entry)]), packages = new Set<string>();
  let readsAssets = false, program: Graph | undefined;
  for (const file of files) { // grows by the threads that are found
    const graph: Graph = JSON.parse(await deno("info", "--json", file));
    program ??= graph;
    for (const thread of await threadsIn(graph)) files.add(thread);
    for (const path of packagesIn(graph)) packages.add(path);
    readsAssets ||= graph.modules.some(({ specifier }) => specifier.endsWith(CHECKOUT_ASSETS));
  }
  const names = Array.from(files, (file) => basename(file));
  const twice = names.find((name, i) => names.indexOf(name) !== i);
  if (twice !== undefined) throw new Error(`Cannot bundle ${entry}: two of its threads are named ${twice}.`);
  const bundleFile = (file: string, ...options: string[]) =>
    deno(
      "bundle",
      "--code-splitting",
      `--external=*/${basename(CHECKOUT_ASSETS)}`,
      ...options,
      "--outdir",
      folder,
      file,
    );
  const [main, ...threads] = files;
  const scratch = resolve(folder, "entries");
  // Alone, because Deno downloads its bundler at the first use, and two downloads collide.
  await bundleFile(main!, ...await serviceChunkOptions(program!.modules, scratch));
  await rm(scratch, { recursive: true, force: true });
  await Promise.all(threads.map((thread) => bundleFile(thread)));
  const written = await readdir(folder), getsBuiltins = main!.startsWith(join(ROOT, "runtimes", "node"));
  for (const name of written.filter((name) => name.endsWith(".js"))) {
    const path = join(folder, name), text = await Deno.readTextFile(path);
    const linked = text.replace(THREAD_FILE, 'new URL("./$2.js", import.meta.url)');
    await Deno.writeTextFile(path, compact(linked, { getsBuiltins }));
  }
  await Deno.writeTextFile(join(folder, "package.json"), '{ "type": "module" }\n');
  for (const name of written) if (PRECOMPUTED.test(name)) await precompute(join(folder, name));
  if (readsAssets) await writeAssets(folder);
  return { main: join(folder, basename(entry).replace(/\.tsx?$/, ".js")), packages: [...packages] };
}

async function threadsIn({ modules }: Graph): Promise<string[]> {
  const own = modules.map(({ specifier }) => specifier).filter((url) => /^file:.*\.tsx?$/.test(url));
  const found = await Promise.all(own.map(async (url) => {
    const path = fileURLToPath(url), text = await Deno.readTextFile(path);
    return Array.from(text.matchAll(THREAD_FILE), ([, to, name]) => join(dirname(path), `${to}${name}.ts`));
  }));
  return found.flat();
}

function packagesIn({ modules, npmPackages }: Graph): string[] {
  const ids = new Set(modules.flatMap(({ npmPackage }) => npmPackage ?? []));
  for (const id of ids) for (const needed of npmPackages[id]!.dependencies) ids.add(needed);
  return Array.from(ids, (id) => npmPackages[id]!.localPath);
}

export async function deno(command: string, ...args: string[]): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: [command, "--config", join(ROOT, "deno.json"), ...args],
    cwd: ROOT,
    env: { NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1" },
  }).output();
  const decoder = new TextDecoder();
  if (!success) throw new Error(`Cannot bundle: deno ${command} failed.\n${decoder.decode(stderr)}`);
  return decoder.decode(stdout);
}
