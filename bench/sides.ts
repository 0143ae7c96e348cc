/** The runtimes and stores, and how a benchmark starts the service on each runtime. */
import { ROOT } from "../tools/build/bundle.ts";
import { inspectNode, type NodeBinary, requireNode, SUPPORTED_NODE } from "../tools/test/nodes.ts";
import { deno, type Spawn } from "./children.ts";

export const RUNTIMES = ["deno", "node"] as const;
export type Runtime = typeof RUNTIMES[number];
export const RUNTIME_NAMES: Record<Runtime, string> = { deno: "Deno", node: "Node" };

export const STORES = ["file", "postgres"] as const;
export type Store = typeof STORES[number];

export interface Runtimes {
  runtimes: Runtime[];
  /** Null: the machine has none, and none was asked for. */
  node: NodeBinary | null;
}

export interface Side {
  name: Runtime;
  version: string;
  /** The service, as a user starts it. */
  serve: Pick<Spawn, "command" | "args" | "cwd" | "env">;
}

/** @param path of a binary; by default the one that the tests would use. @throws when there is none */
export function findNode(path: string | undefined): NodeBinary {
  if (!path) return requireNode();
  const node = inspectNode(path);
  if (node !== null) return node;
  throw new Error(`Cannot use --node: ${path} is not ${SUPPORTED_NODE}. Give the binary's path.`);
}

/** The chosen runtimes, Deno first. */
export async function sidesOf(
  { runtimes, node }: Runtimes,
  root: string = ROOT,
): Promise<Side[]> {
  return await Promise.all(
    runtimes.map((name) => name === "deno" ? denoSide(root) : buildNodeSide(node!, root)),
  );
}

/** @param root the project's folder, when it is another copy than this one */
export function denoSide(root: string = ROOT): Side {
  const { tasks } = JSON.parse(Deno.readTextFileSync(`${root}deno.json`));
  // A shell would take the quotes off.
  const args = tasks.start.replaceAll("'", "").split(" ").slice(1);
  return {
    name: "deno",
    version: Deno.version.deno,
    serve: { command: Deno.execPath(), args, cwd: root },
  };
}

/** Builds the package of the copy in `root` into its `dist/`. */
export async function buildIn(root: string): Promise<void> {
  const { success } = await deno("tools/build.ts", root).output();
  if (!success) throw new Error(`Cannot measure: deno task build failed in ${root}.`);
}

export async function buildNodeSide(node: NodeBinary, root: string = ROOT): Promise<Side> {
  await buildIn(root);
  return {
    name: "node",
    version: node.version,
    serve: { command: node.path, args: ["bin/pylota-webhooks.cjs", "serve"], cwd: root },
  };
}
