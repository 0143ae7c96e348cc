/** The file of the sandbox's thread. It answers each order. A fault ends the thread, and the next order gets a new one. */
import type { CodeOrder } from "../../../lib/runtime/ports.ts";
import { openEngine } from "../../../lib/runtime/sandbox/engine.ts";
import { CODE_IN_THREAD } from "../../../lib/runtime/sandbox/limits.ts";
import type { Ran } from "../../../lib/runtime/sandbox/sandbox.ts";
import { cpuGuard } from "../../shared/cpu_guard.ts";

const port = globalThis as unknown as {
  onmessage: (event: MessageEvent<CodeOrder>) => void;
  postMessage(answer: Ran): void;
};
const engine = openEngine(CODE_IN_THREAD, cpuGuard);
port.onmessage = async ({ data }) => port.postMessage(await (await engine)(data));
