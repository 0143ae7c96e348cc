/** The sides of `--against`: the working tree and a commit, each in a folder of its own, on each runtime. */
import { existsSync } from "node:fs";
import { SIDES } from "../changes.ts";
import { makeOurs, type Ours } from "../ours.ts";
import type { Runtimes } from "../runtimes/flags.ts";
import { buildNodeSide, denoSide, type Side } from "../runtimes/sides.ts";
import { copyWorkingTree, makeCacheIn, unpackCommit } from "../snapshots.ts";

const NODE_ENGINE = "bench/runtimes/node_engine.ts";

export interface Copy {
  /** Such as `now/node` or `before/deno`. */
  name: string;
  side: Side;
  ours: Ours;
}

/** A commit from before Node was supported runs on Deno in any case. */
export async function prepareCopies(
  id: string,
  { runtimes, node }: Runtimes,
  { dir, origin, signal }: { dir: string; origin: string; signal: AbortSignal },
): Promise<Copy[]> {
  await Promise.all([copyWorkingTree(`${dir}/now/`), unpackCommit(id, `${dir}/before/`)]);
  Deno.env.set("DENO_DIR", await makeCacheIn(dir));
  const copies: Copy[] = [];
  for (const runtime of runtimes) {
    for (const tree of SIDES) {
      signal.throwIfAborted();
      const root = `${dir}/${tree}/`, onNode = runtime === "node" && existsSync(root + NODE_ENGINE);
      const name = `${tree}/${onNode ? "node" : "deno"}`;
      if (copies.some((copy) => copy.name === name)) continue;
      if (onNode) await completeNodeEngine(root);
      const side = onNode ? await buildNodeSide(node!, `${root}dist`, root) : denoSide(root);
      // The stores of all come to lie in one folder, and so on the same part of the disk.
      const ours = makeOurs(dir, origin, root);
      signal.throwIfAborted();
      // Fetches and compiles what it needs, and fails before anything is measured if its engine cannot run.
      await ours.phase("append", { n: 64, engine: side.engine });
      copies.push({ name, side, ours });
    }
  }
  return copies;
}

async function completeNodeEngine(root: string): Promise<void> {
  if (/\bfan\b/.test(await Deno.readTextFile(root + NODE_ENGINE))) return;
  await Deno.copyFile(new URL("./older_node_engine.ts", import.meta.url), root + NODE_ENGINE);
}
