/** The real engine, on the test's own thread, with so much time that a busy machine changes nothing. */
import type { CodeOrder, CodeResult, Sandbox } from "../../lib/runtime/ports.ts";
import type { Ran } from "../../lib/runtime/sandbox/sandbox.ts";
import { cpuGuard } from "../../runtimes/shared/cpu_guard.ts";
import { PATIENCE_MS } from "./within.ts";

let engine: ((order: CodeOrder) => Promise<Ran>) | undefined;
let last: Promise<CodeResult> = Promise.resolve({ kind: "busy" });

async function run(order: CodeOrder) {
  const { openEngine } = await import("../../lib/runtime/sandbox/engine.ts");
  engine ??= await openEngine({ processorMs: 1_000, clockMs: PATIENCE_MS }, cpuGuard);
  return (await engine(order)).result;
}

export const patientSandbox: Sandbox = { run: (order) => last = last.then(() => run(order)) };
