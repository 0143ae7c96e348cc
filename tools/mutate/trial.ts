/** Runs the tests of one target against its mutants, in one copy of the project. */
import type { Copy, Ended } from "../copy.ts";
import { CpuWatchdog } from "./cpu_watchdog.ts";
import type { Target } from "./targets.ts";

const WALL_LIMIT_MS = 300_000;
/** With a mutant the tests may use twice the CPU time of their first run, which also compiled them, and this. */
const SPARE_CPU_MS = 1_000;

/** Tells how the tests end when the target's file has this text. */
export type Trial = (text: string) => Promise<Ended["result"]>;

/** Runs the tests without a mutant, to measure them. If they do not pass, it returns that run. */
export async function prepareTrial(copy: Copy, { file, tests, slowTests }: Target): Promise<Trial | Ended> {
  const stages: { args: string[]; cpuLimitMs: number }[] = [];
  for (const files of slowTests ? [tests, slowTests] : [tests]) {
    // One module imports the files, so that they share an isolate and run in the listed order.
    const module = `${copy.root}/stage_${stages.length}.js`;
    await Deno.writeTextFile(module, files.map((path) => `import "./${path}";\n`).join(""));
    const args = ["--fail-fast", module], watchdog = new CpuWatchdog();
    const unchanged = await copy.test(args, null, WALL_LIMIT_MS, watchdog);
    if (unchanged.result !== "passed") return unchanged;
    stages.push({ args, cpuLimitMs: SPARE_CPU_MS + 2 * watchdog.usedMs });
  }
  return async (text) => {
    for (const { args, cpuLimitMs } of stages) {
      const { result } = await copy.test(args, { file, text }, WALL_LIMIT_MS, new CpuWatchdog(cpuLimitMs));
      if (result !== "passed") return result;
    }
    return "passed";
  };
}
