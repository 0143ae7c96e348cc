/** `deno task release`: cuts a release, or builds the files of the current version. It pushes and publishes nothing. */
import { parseArgs } from "node:util";
import { RELEASE } from "../lib/release.ts";
import { buildRelease } from "./release/build_release.ts";
import { cutRelease } from "./release/cut_release.ts";
import { ROOT } from "./test/project_files.ts";

const USAGE = `Usage:
  deno task release VERSION           builds, tests, commits and tags a release, and opens the next version
  deno task release VERSION --quick   does the same, but leaves most tests to the tag's workflow
  deno task release                   builds the current version into dist/release/`;

/** @returns what to print */
async function release(args: string[]): Promise<string> {
  const { values: { quick = false, help }, positionals: [version, ...others] } = parseArgs({
    args,
    options: { quick: { type: "boolean" }, help: { type: "boolean" } },
    allowPositionals: true,
  });
  if (help) return USAGE;
  if (args.length === 0) return `${await buildRelease(ROOT, RELEASE)}\nThese files are in dist/release/.`;
  if (version === undefined || others.length > 0) {
    throw new Error(`Cannot release: name one version.\n${USAGE}`);
  }
  const date = new Date().toISOString().slice(0, 10);
  const next = cutRelease(ROOT, { version, date, quick, output: "inherit" });
  return `Release ${version} is tagged, and its files are in dist/release/. The branch is now at version ${next}.\n` +
    `To publish the release, run: git push --atomic origin HEAD v${version}`;
}

try {
  console.log(await release(Deno.args));
} catch (error) {
  console.error((error as Error).message);
  Deno.exitCode = 1;
}
