/**
 * Makes glibc's `malloc` return free memory to the system. By default each thread's arena keeps the most that it ever
 * held, such as the scratch memory of V8's compilers and the buffers of closed TLS connections.
 *
 * It needs glibc and `node:ffi`, and does nothing without them. `docs/decisions/memory.md` has the measurements.
 */
import process from "node:process";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";

export const CHECK_EVERY_MS = 2 * SECOND_MS;
/**
 * Pages that are used again after a trim must be faulted in. So trims are paced by the process's CPU time, which keeps
 * their share of it the same under any load. A quiet process trims after `MAX_PAUSE_MS`.
 */
const CPU_BETWEEN_TRIMS_MS = 3 * SECOND_MS;
export const MAX_PAUSE_MS = 60 * SECOND_MS;
/** The parameters of mallopt(3). */
const M_TRIM_THRESHOLD = -1, M_MMAP_THRESHOLD = -3;
/**
 * glibc raises both thresholds whenever a large block is freed, and `malloc_trim` leaves the free top of a thread's
 * arena alone. This fixed value keeps that top small, and still serves the largest event without a system call.
 */
const THRESHOLD_BYTES = 2 ** 20;
/** An operator who sets one of glibc's thresholds has taken over. */
const OWN_TUNING = /^(MALLOC_|GLIBC_TUNABLES=.*malloc\.)(trim_threshold|mmap_threshold|top_pad)/i;

interface Glibc {
  mallopt(parameter: number, value: number): number;
  malloc_trim(keptBytes: bigint): number;
}

/** Deno's types lack `node:ffi`. */
interface Ffi {
  dlopen(path: string, signatures: Record<keyof Glibc, object>): { functions: Glibc };
}

export function startTrimming(timers: Timers): void {
  if (Object.entries(process.env).some((variable) => OWN_TUNING.test(variable.join("=")))) return;
  const glibc = configureGlibc();
  if (glibc === null) return;
  let cpuAtTrim = process.cpuUsage(), pausedMs = 0;
  const check = (): void => {
    const { user, system } = process.cpuUsage(cpuAtTrim);
    pausedMs += CHECK_EVERY_MS;
    if ((user + system) / 1_000 >= CPU_BETWEEN_TRIMS_MS || pausedMs >= MAX_PAUSE_MS) {
      glibc.malloc_trim(0n);
      cpuAtTrim = process.cpuUsage();
      pausedMs = 0;
    }
    timers.after(CHECK_EVERY_MS, check).unref();
  };
  timers.after(CHECK_EVERY_MS, check).unref();
}

/** Calls each function once, so that no change of the experimental module can throw in a timer. */
function configureGlibc(): Glibc | null {
  if (process.platform !== "linux" || !process.arch.includes("64")) return null;
  const { emitWarning } = process;
  process.emitWarning = () => {}; // The module's ExperimentalWarning would stand among the JSON lines of the log.
  try {
    const { functions } = (process.getBuiltinModule("node:ffi") as Ffi).dlopen("libc.so.6", {
      mallopt: { arguments: ["int32", "int32"], return: "int32" },
      malloc_trim: { arguments: ["uint64"], return: "int32" },
    });
    functions.mallopt(M_TRIM_THRESHOLD, THRESHOLD_BYTES);
    functions.mallopt(M_MMAP_THRESHOLD, THRESHOLD_BYTES);
    functions.malloc_trim(0n);
    return functions;
  } catch {
    return null; // Another C library, `--no-experimental-ffi`, or `--permission` without `--allow-ffi`.
  } finally {
    process.emitWarning = emitWarning;
  }
}
