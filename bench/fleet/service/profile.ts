/** A CPU profile of the service's event loop, taken through V8's inspector, and its summary as text. */
import { basename } from "node:path";
import { expecting, makeApi } from "../../../tests/e2e/process/support/api.ts";
import { table } from "../../report.ts";
import { inspect } from "../../workers/inspector.ts";

/** The port is always free, because the namespace runs one service at a time. */
export const INSPECTOR_PORT = 9_229;
const TOP_FUNCTIONS = 80;

/** What is used of the DevTools protocol's `Profile`. The first node is the root. */
export interface CpuProfile {
  nodes: {
    id: number;
    callFrame: { functionName: string; url: string; lineNumber: number };
    hitCount?: number;
    children?: number[];
  }[];
}

/** @returns a function that ends the profile */
export async function startProfile(): Promise<() => Promise<CpuProfile>> {
  const [{ webSocketDebuggerUrl }] = await expecting(200, makeApi(INSPECTOR_PORT, null)("GET", "/json/list"));
  const inspector = await inspect(INSPECTOR_PORT, new URL(webSocketDebuggerUrl).pathname);
  await inspector.ask("Profiler.enable");
  await inspector.ask("Profiler.start");
  return async () => {
    using closing = inspector;
    return (await closing.ask<{ profile: CpuProfile }>("Profiler.stop")).profile;
  };
}

/** The functions with the most samples, alone and with their callees, as shares of the time that was not idle. */
export function summarize({ nodes }: CpuProfile): string {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const self = new Map<string, number>(), total = new Map<string, number>();
  const visit = (id: number, callers: readonly string[]): number => {
    const { callFrame: { functionName, url, lineNumber }, hitCount = 0, children = [] } = byId.get(id)!;
    if (functionName === "(idle)") return 0;
    const name = (functionName || "(anonymous)") + (url && ` ${basename(url)}:${lineNumber + 1}`);
    const samples = children.reduce((sum, child) => sum + visit(child, [...callers, name]), hitCount);
    self.set(name, (self.get(name) ?? 0) + hitCount);
    // The outermost call of a recursive function already includes the inner calls.
    if (!callers.includes(name)) total.set(name, (total.get(name) ?? 0) + samples);
    return samples;
  };
  const busy = visit(nodes[0]!.id, []);
  return Object.entries({ self, total }).map(([title, samples]) => {
    const top = [...samples].sort((a, b) => b[1] - a[1]).slice(0, TOP_FUNCTIONS);
    return table([
      [`${title} %`, "function"],
      ...top.map(([name, n]) => [(100 * n / busy).toFixed(1), name]),
    ]);
  }).join("\n\n");
}
