/** An earlier release, from the repository's history. */
import assert from "node:assert/strict";
import { makeCacheIn, unpackCommit } from "../../../../bench/snapshots.ts";
import { RELEASES } from "../../../../bench/suite/releases.ts";
import type { AppendedEvent, OutboxEvent } from "../../../../mod.ts";
import { type Env, type Process, startService } from "../../../e2e/process/support/process.ts";
import { runProgram } from "../../../support/within.ts";

export interface Release {
  start(env: Env): Promise<Process>;
  /** Appends events with its `mod.ts`, in a process of their own. */
  append(store: string, events: OutboxEvent[]): Promise<Omit<AppendedEvent, "occurredAt">[]>;
}

export async function unpackRelease(version: string, folder: string): Promise<Release> {
  const root = `${folder}/${version}/code/`;
  await unpackCommit(RELEASES[version]!, root);
  await Deno.copyFile(new URL("application.ts", import.meta.url), `${root}application.ts`);
  const DENO_DIR = await makeCacheIn(`${folder}/${version}`);
  return {
    start: (env) => startService({ ...env, DENO_DIR }, { root }),
    async append(store, events) {
      const args = ["run", "--allow-read", "--allow-write", "--allow-env", "application.ts", root, store];
      const ran = await runProgram(Deno.execPath(), args, {
        cwd: root,
        env: { DENO_DIR },
        stdin: JSON.stringify(events),
      });
      assert.equal(ran.code, 0, ran.stderr);
      return JSON.parse(ran.stdout);
    },
  };
}
