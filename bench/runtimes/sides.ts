/** The two runtimes as the benchmark starts them. */
import config from "../../deno.json" with { type: "json" };
import { bundle } from "../../tools/build/bundle.ts";
import { findNodes, type NodeBinary, requireNode } from "../../tools/test/nodes.ts";
import { deno, type Spawn, spawn, type StartEngine } from "../children.ts";

export interface Side {
  name: "deno" | "node";
  version: string;
  engine: StartEngine;
  /** The service, as a user starts it. */
  serve: Pick<Spawn, "command" | "args">;
}

/** @param path of a binary; by default the newest one that the tests would use. @throws when there is none */
export function findNode(path: string | undefined): NodeBinary {
  if (!path) return requireNode();
  try {
    return findNodes({ TEST_NODE: path, cache: "" })[0]!;
  } catch (cause) {
    throw new Error(`Cannot use --node: ${path} is not Node 24.15 or later. Give the binary's path.`, {
      cause,
    });
  }
}

/** Builds the package's bundle in `dist/`, and Node's engine in `dir`. Deno's side comes first. */
export async function buildSides(node: NodeBinary, dir: string): Promise<[Side, Side]> {
  const build = await deno("tools/build.ts").output();
  if (!build.success) throw new Error("Cannot measure: deno task build failed.");
  const { main } = await bundle("bench/runtimes/node_engine.ts", `${dir}/engine`);
  return [{
    name: "deno",
    version: Deno.version.deno,
    engine: (args, env) => deno("bench/engine.ts", args, env),
    serve: { command: Deno.execPath(), args: config.tasks.start.split(" ").slice(1) },
  }, {
    name: "node",
    version: node.version,
    engine: (args, env = {}) => spawn({ command: node.path, args: [main, ...args], env }),
    serve: { command: node.path, args: ["bin/pylota-webhooks.cjs", "serve"] },
  }];
}
