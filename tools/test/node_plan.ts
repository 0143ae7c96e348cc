/** Turns the arguments of `deno task test:node` into jobs, each one test file on one Node version. Pure. */
import type { NodeBinary } from "./nodes.ts";
import { filesAt, tierOf } from "./plan.ts";

export interface NodeJob {
  file: string;
  node: NodeBinary;
  /** `in-process`: Node runs the file. `process`: Deno runs it, and it starts the service on Node. */
  kind: "in-process" | "process";
}

export interface NodeProject {
  root: string;
  files: readonly string[];
  /** Newest first. */
  nodes: readonly NodeBinary[];
  lists: { inProcess: readonly string[]; onEveryNode: readonly string[]; onNewestNode: readonly string[] };
  /** A file of several versions runs on one: inside the newest, or with the service on the oldest. */
  isSampled?: boolean;
  /** Decides the kind of a file that runs on the newest version alone. */
  usesDenoTest(file: string): boolean;
}

export type NodePlan = { kind: "run"; jobs: NodeJob[] } | { kind: "refused"; reason: string };

const covers = (entry: string, file: string): boolean =>
  entry.endsWith("/") ? file.startsWith(entry) && tierOf(file) !== "long" : file === entry;

/** A folder stands for the listed files in it, and no path for all of them. A named file runs, listed or not. */
export function planNode(paths: readonly string[], project: NodeProject): NodePlan {
  const { root, files, nodes, lists, isSampled } = project;
  const stale = Object.values(lists).flat().find((entry) => !files.some((file) => covers(entry, file)));
  if (stale !== undefined) {
    return {
      kind: "refused",
      reason: `Cannot run ${stale}: it has no test. Correct tools/test/node_list.ts.`,
    };
  }
  const jobs = new Map<string, NodeJob[]>();
  for (const typed of paths.length > 0 ? paths : ["."]) {
    const { path, below } = filesAt(typed, root, files);
    let count = 0;
    for (const file of below) {
      const isIn = (list: readonly string[]) => list.some((entry) => covers(entry, file));
      const on = (kind: NodeJob["kind"], versions: readonly NodeBinary[]) => {
        jobs.set(file, versions.map((node) => ({ file, node, kind })));
        count++;
      };
      if (tierOf(file) === "node" || isIn(lists.inProcess)) {
        on("in-process", isSampled ? nodes.slice(0, 1) : nodes);
      } else if (isIn(lists.onEveryNode)) on("process", isSampled ? nodes.slice(-1) : nodes);
      else if (isIn(lists.onNewestNode) || file === path) {
        on(project.usesDenoTest(file) ? "process" : "in-process", nodes.slice(0, 1));
      }
    }
    if (count === 0) {
      const cause = below.length === 0
        ? "there is no test file."
        : "none of its tests is in tools/test/node_list.ts. Name a file to run it all the same.";
      return { kind: "refused", reason: `Cannot run ${typed} on Node: ${cause}` };
    }
  }
  // System tests take longest, so they start first.
  const rank = ({ file, kind }: NodeJob) =>
    (tierOf(file) === "system" ? 0 : 2) + (kind === "process" ? 0 : 1);
  return { kind: "run", jobs: [...jobs.values()].flat().sort((a, b) => rank(a) - rank(b)) };
}
