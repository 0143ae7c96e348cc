/** The CPU time of another process, from Linux's `/proc`. */

const TICK_US = 10_000;

export interface CpuTime {
  /** Of all threads, also those that have ended. */
  allUs: number;
  /** Of the main thread, which runs the event loop. */
  loopUs: number;
}

export const cpuTimeOf = (pid: number): CpuTime => ({
  allUs: timeIn(`/proc/${pid}/stat`),
  loopUs: timeIn(`/proc/${pid}/task/${pid}/stat`),
});

/** What each of `n` events took since `before`. */
export function cpuPerEvent(pid: number, before: CpuTime, n: number): { cpuUs: number; loopUs: number } {
  const { allUs, loopUs } = cpuTimeOf(pid);
  return { cpuUs: Math.round((allUs - before.allUs) / n), loopUs: Math.round((loopUs - before.loopUs) / n) };
}

function timeIn(stat: string): number {
  const fields = Deno.readTextFileSync(stat).split(") ").at(-1)!.split(" ");
  const [user, system] = fields.slice(11, 13).map(Number);
  return (user! + system!) * TICK_US;
}
