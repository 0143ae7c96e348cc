/** The sides of `--against`: the working tree and a commit, each in a folder of its own, on each runtime. */
import { SIDES } from "../changes.ts";
import { makeOurs, type Ours } from "../ours.ts";
import { buildNodeSide, denoSide, type Runtimes, type Side } from "../sides.ts";
import { copyWorkingTree, makeCacheIn, unpackCommit } from "../snapshots.ts";

export interface Copy {
  /** Such as `now/node` or `before/deno`. */
  name: string;
  side: Side;
  ours: Ours;
}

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
      const root = `${dir}/${tree}/`, name = `${tree}/${runtime}`;
      const side = runtime === "node" ? await buildNodeSide(node!, `${root}dist`, root) : denoSide(root);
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
