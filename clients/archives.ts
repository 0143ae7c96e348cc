/**
 * Builds the clients' packages from a checkout. The same sources and version give the same bytes, in a service that
 * runs from source, in a build and in `deno task release`.
 */
import { readdir, readFile } from "node:fs/promises";
import { setImmediate } from "node:timers/promises";
import { type Files, tgz, tgzInSteps, wheel } from "./pack.ts";
import type { ClientPackage } from "./packages.ts";
import { about, versionModule } from "./python/about.ts";

type Bytes = Uint8Array<ArrayBuffer>;

/** What the JavaScript sources say instead of their version. */
const PLACEHOLDER = "0.0.0-release";

const urlOf = (path: string): URL => new URL(path, import.meta.url);
const textOf = (path: string): Promise<string> => readFile(urlOf(path), "utf8");

export const buildPackage = (client: ClientPackage, version: string): Promise<Bytes> =>
  BUILDERS[client.folder](version);

const BUILDERS: Record<ClientPackage["folder"], (version: string) => Promise<Bytes>> = {
  cli: async (version) => tgz(await npmFiles("cli", version)),

  /** The ES modules, and in `cjs/` their types again: with `module: node16`, TypeScript requires only CommonJS. */
  async js(version) {
    const files = { ...await npmFiles("js", version) };
    for (const [path, text] of Object.entries(files)) {
      if (path.endsWith(".d.ts")) files[`cjs/${path}`] = text;
    }
    files["cjs/package.json"] = '{ "type": "commonjs" }\n';
    return await tgzInSteps(files, setImmediate);
  },

  python: async (version) =>
    wheel({ ...about, version, readme: await textOf("python/README.md") }, {
      ...await sourcesIn("python", /\.py$|^py\.typed$/, "pylota/"),
      "pylota/LICENSE": await textOf("../LICENSE"),
      "pylota/_generated/version.py": versionModule(version),
    }),
};

async function npmFiles(folder: string, version: string): Promise<Files> {
  const sources = await sourcesIn(folder, /\.(js|d\.ts)$|^(package\.json|README\.md)$/);
  const versioned = Object.entries(sources).map((
    [path, text],
  ) => [path, text.replaceAll(PLACEHOLDER, version)]);
  return { ...Object.fromEntries(versioned), LICENSE: await textOf("../LICENSE") };
}

/** The files below `prefix` whose names match, by their paths in the client's folder. */
async function sourcesIn(folder: string, names: RegExp, prefix = ""): Promise<Files> {
  const files: Record<string, string> = {};
  for (const entry of await readdir(urlOf(`${folder}/${prefix}`), { withFileTypes: true })) {
    if (entry.name.startsWith(".") || entry.name === "node_modules") continue;
    const path = prefix + entry.name;
    if (entry.isDirectory()) Object.assign(files, await sourcesIn(folder, names, `${path}/`));
    else if (names.test(entry.name)) files[path] = await textOf(`${folder}/${path}`);
  }
  return files;
}
