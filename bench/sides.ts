/** The two runtimes as the benchmark starts them. */
import { pathToFileURL } from "node:url";
import { type Bundle, type bundle, ROOT } from "../tools/build/bundle.ts";
import { inspectNode, type NodeBinary, requireNode, SUPPORTED_NODE } from "../tools/test/nodes.ts";
import { deno, type Spawn, spawn, type StartEngine } from "./children.ts";

export const RUNTIMES = ["deno", "node"] as const;
export type Runtime = typeof RUNTIMES[number];
export const RUNTIME_NAMES: Record<Runtime, string> = { deno: "Deno", node: "Node" };

export interface Runtimes {
  runtimes: Runtime[];
  /** Null: the machine has none, and none was asked for. */
  node: NodeBinary | null;
}

export interface Side {
  name: Runtime;
  version: string;
  engine: StartEngine;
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
  dir: string,
  root: string = ROOT,
): Promise<Side[]> {
  return await Promise.all(
    runtimes.map((name) => name === "deno" ? denoSide(root) : buildNodeSide(node!, dir, root)),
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
    engine: (args, env) => deno("bench/engine.ts", args, env, root),
    serve: { command: Deno.execPath(), args, cwd: root },
  };
}

/** Bundles a program of the copy in `root` with the tools of that copy. */
export async function bundleIn(root: string, entry: string, folder: string): Promise<Bundle> {
  const tools: { bundle: typeof bundle } = await import(pathToFileURL(`${root}tools/build/bundle.ts`).href);
  return await tools.bundle(entry, folder);
}

/** Builds with the tools of the copy in `root`: its package in its `dist/`, and its engine in `dir`. */
export async function buildNodeSide(node: NodeBinary, dir: string, root: string = ROOT): Promise<Side> {
  const [build, { main }] = await Promise.all([
    deno("tools/build.ts", [], {}, root).output(),
    bundleIn(root, "bench/node_engine.ts", `${dir}/engine`),
  ]);
  if (!build.success) throw new Error("Cannot measure: deno task build failed.");
  return {
    name: "node",
    version: node.version,
    engine: (args, env = {}) => spawn({ command: node.path, args: [main, ...args], env }),
    serve: { command: node.path, args: ["bin/pylota-webhooks.cjs", "serve"], cwd: root },
  };
}
