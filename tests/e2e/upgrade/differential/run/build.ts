/** The product as a user has it: a commit's package, or the working tree's bundle for Node. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { findCommit, makeCacheIn, unpackCommit } from "../../../../../bench/snapshots.ts";
import { cachedBundle, NODE_MAIN } from "../../../../../tools/test/bundle_cache.ts";
import { keptFolder } from "../../../../support/checkouts.ts";
import { inFolder } from "../../../../support/folder.ts";
import { ROOT } from "../../../../support/runtime.ts";
import { BUILD_PATIENCE_MS, runProgram } from "../../../../support/within.ts";

export interface Build {
  version: string;
  /** Holds `ops/`. It has a closing slash. */
  root: string;
  /** The file that Node starts. */
  main: string;
}

/** @param commit undefined for the working tree */
export async function buildOf(commit: string | undefined): Promise<Build> {
  const root = commit === undefined ? ROOT : await packageOf(await findCommit(commit));
  const { version, bin } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
  return {
    version,
    root,
    main: commit === undefined ? cachedBundle(NODE_MAIN) : root + bin["pylota-webhooks"],
  };
}

/** The unpacked tarball of `npm pack`. Its build runs first, on this Deno, which `prepare` would fetch again. */
const packageOf = (id: string): Promise<string> =>
  keptFolder(`packages/${id}`, (folder) =>
    inFolder(async (scratch) => {
      await unpackCommit(id, `${scratch}/code`);
      const commands = `"$DENO" task --quiet build
        npm pkg delete scripts.prepare
        npm pack --silent
        mkdir "$PACKAGE" && tar -xzf *.tgz --strip-components=1 -C "$PACKAGE"`;
      const { code, stderr } = await runProgram("sh", ["-euc", commands], {
        cwd: `${scratch}/code`,
        env: { DENO: Deno.execPath(), PACKAGE: folder, DENO_DIR: await makeCacheIn(scratch) },
        patienceMs: BUILD_PATIENCE_MS,
      });
      assert.equal(code, 0, stderr);
    }));
