/** Turns the arguments of `deno task test:node` into jobs, one for each test file. Pure. */
import { filesAt, tierOf } from "./plan.ts";

export interface NodeJob {
  file: string;
  /** `in-process`: Node runs the file. `process`: Deno runs it, and it starts the service on Node. */
  kind: "in-process" | "process";
}

export interface NodeProject {
  root: string;
  files: readonly string[];
  /** The entries of `node_list.ts`. */
  listed: readonly string[];
  usesDenoTest(file: string): boolean;
}

export type NodePlan = { kind: "run"; jobs: NodeJob[] } | { kind: "refused"; reason: string };

const covers = (entry: string, file: string): boolean =>
  entry.endsWith("/") ? file.startsWith(entry) && tierOf(file) !== "long" : file === entry;

/** A folder stands for the listed files in it, and no path for all of them. A named file runs, listed or not. */
export function planNode(paths: readonly string[], project: NodeProject): NodePlan {
  const { root, files, listed } = project;
  const stale = listed.find((entry) => !files.some((file) => covers(entry, file)));
  if (stale !== undefined) {
    return {
      kind: "refused",
      reason: `Cannot run ${stale}: it has no test. Correct tools/test/node_list.ts.`,
    };
  }
  const jobs = new Map<string, NodeJob>();
  for (const typed of paths.length > 0 ? paths : ["."]) {
    const { path, below } = filesAt(typed, root, files);
    const chosen = below.filter((file) =>
      file === path || tierOf(file) === "node" || listed.some((entry) => covers(entry, file))
    );
    for (const file of chosen) {
      const isInside = tierOf(file) === "node" || !project.usesDenoTest(file);
      jobs.set(file, { file, kind: isInside ? "in-process" : "process" });
    }
    if (chosen.length === 0) {
      const cause = below.length === 0
        ? "there is no test file."
        : "none of its tests is in tools/test/node_list.ts. Name a file to run it all the same.";
      return { kind: "refused", reason: `Cannot run ${typed} on Node: ${cause}` };
    }
  }
  // System tests take longest, so they start first.
  const rank = ({ file, kind }: NodeJob) =>
    (tierOf(file) === "system" ? 0 : 2) + (kind === "process" ? 0 : 1);
  return { kind: "run", jobs: [...jobs.values()].sort((a, b) => rank(a) - rank(b)) };
}
