/** The file of the sandbox's thread. It answers each order. A fault ends the thread, and the next order gets a new one. */
import { CODE_IN_THREAD } from "../../limits.ts";
import type { CodeOrder } from "../ports.ts";
import { openEngine } from "./engine.ts";
import type { Ran } from "./sandbox.ts";

const port = globalThis as unknown as {
  onmessage: (event: MessageEvent<CodeOrder>) => void;
  postMessage(answer: Ran): void;
};
const engine = openEngine(CODE_IN_THREAD);
port.onmessage = async ({ data }) => port.postMessage(await (await engine)(data));
