/** A host without a running clock, threads or much memory, as Cloudflare Workers is, for a service on Deno. */
import { STILL_CLOCK } from "../../../lib/runtime/cpu_guard.ts";
import { realClock } from "../../../lib/runtime/ports.ts";
import { MAX_MEMORY_BYTES } from "../../../runtimes/workers/platform.ts";
import { presetsOnly } from "../../support/presets_only.ts";
import type { Host } from "../../../service/host.ts";

/** In the environment of a victim: it runs on this host. */
export const ON_STILL_HOST = { HOSTILE_STILL_CLOCK: "1" };

export const STILL_SETTINGS = { memoryBytes: MAX_MEMORY_BYTES };

/** Its clock advances only between rounds of the event loop. */
export function stillHost(): Partial<Host> {
  let at = realClock();
  Deno.unrefTimer(setInterval(() => at = realClock(), 1));
  return { cpu: STILL_CLOCK, threads: null, sandbox: presetsOnly, clock: () => at };
}
