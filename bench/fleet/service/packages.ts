/** Builds the packages that are measured: the working tree's, and the baseline release's, which is cached. */
import { existsSync } from "node:fs";
import { cp } from "node:fs/promises";
import { pathToFileURL } from "node:url";
import { type bundle, ROOT } from "../../../tools/build/bundle.ts";
import { cacheFolder } from "../../../tools/test/cache.ts";
import { buildIn } from "../../sides.ts";
import { findCommit, listTags, unpackCommit } from "../../snapshots.ts";
import { lastRelease, RELEASES } from "../../../tests/support/releases.ts";

export const WORKING_TREE = "now";
/** `WORKING_TREE`, a release's version, or a commit's id. */
export type Build = string;

export const commitOf = (build: Build): string => RELEASES[build] ?? build;

/**
 * The value of `--baseline`, by default the last release. A branch becomes its commit: the cache is kept by name.
 * @param tags by default the clone's
 */
export async function baselineOf(name?: string, tags?: readonly string[]): Promise<Build> {
  name ??= lastRelease(tags ?? await listTags());
  const releaseOf = (name: string) => Object.entries(RELEASES).find((release) => release.includes(name))?.[0];
  const known = releaseOf(name) ?? await findCommit(name);
  return releaseOf(known) ?? known.slice(0, 12);
}

export function baselineOfFlags(flags: { baseline?: string; "no-baseline"?: boolean }): Promise<Build> {
  if (flags["no-baseline"] && flags.baseline !== undefined) {
    throw new Error("Cannot use --baseline with --no-baseline: give one of them.");
  }
  return baselineOf(flags.baseline);
}

/** @param dir the run's folder */
export const packageFolder = (build: Build, dir: string): string =>
  build === WORKING_TREE ? `${dir}/package` : `${cacheFolder()}/bench/${commitOf(build)}`;

export const commandOf = (build: Build, dir: string): string =>
  `${packageFolder(build, dir)}/bin/pylota-webhooks.cjs`;

export async function buildPackage(build: Build, dir: string): Promise<void> {
  const folder = packageFolder(build, dir);
  if (build === WORKING_TREE) return await buildInto(folder, ROOT);
  if (existsSync(folder)) return;
  const root = `${dir}/baseline/`, partial = `${folder}.${Deno.pid}`;
  await unpackCommit(commitOf(build), root);
  await buildInto(partial, root);
  await Deno.rename(partial, folder).catch(async (error) => {
    await Deno.remove(partial, { recursive: true });
    if (!existsSync(folder)) throw error; // Otherwise another run has filled the cache meanwhile.
  });
}

/** The package holds only Node's bundle, so the one of `deno task install` is added to it. */
async function buildInto(folder: string, root: string): Promise<void> {
  await buildIn(root);
  for (const path of ["bin", "dist/bundle", "package.json"]) {
    await cp(root + path, `${folder}/${path}`, { recursive: true });
  }
  const tools: { bundle: typeof bundle } = await import(pathToFileURL(`${root}tools/build/bundle.ts`).href);
  await tools.bundle("runtimes/deno/main.ts", `${folder}/dist/bundle/deno`);
}
