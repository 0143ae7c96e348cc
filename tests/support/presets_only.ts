import { realTimers, type Sandbox } from "../../lib/runtime/ports.ts";
import { presetSandbox } from "../../runtimes/workers/presets/presets.ts";

/** The sandbox of Workers. */
export const presetsOnly: Sandbox = presetSandbox(realTimers);
