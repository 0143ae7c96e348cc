/** Loads the console and the portal at their first request. */
import { loadCode } from "../../lib/runtime/loading.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";

const PART = "code/console";

/** One import is compiled and evaluated in one step. These split the console into steps that keep L1. */
const STAGES: readonly (() => Promise<unknown>)[] = [
  () => import("hono/jsx/jsx-runtime"),
  () => import("./ui/icon_files.ts"),
  () => import("./ui/kit.ts"),
  () => import("./pages/endpoint/settings/rows.ts"),
  () => import("./pages/endpoint/rows.ts"),
  () => import("./pages/events/rows.ts"),
  () => import("./pages/dashboard/rows.ts"),
  () => import("./pages/tenant/rows.ts"),
  () => import("./pages/event_type/rows.ts"),
  () => import("./pages/system/rows.ts"),
];

export async function loadConsole(timers: Timers): Promise<typeof import("./console.tsx")> {
  for (const stage of STAGES) {
    await loadCode(PART, stage());
    await pause(0, timers);
  }
  return await loadCode(PART, import("./console.tsx"));
}
