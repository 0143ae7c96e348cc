/** The CPU time and memory of another process, from Linux's `/proc`. */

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

/** The time of a process and of its children, running or ended, such as PostgreSQL's sessions. */
export function familyCpuUs(pid: number): number {
  let sum = 0;
  for (const { name } of Deno.readDirSync("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    try {
      const fields = fieldsOf(`/proc/${name}/stat`), parent = fields[1];
      if (Number(name) === pid || parent === pid) sum += fields.slice(11, 15).reduce((a, b) => a + b);
    } catch {
      // The process has ended meanwhile.
    }
  }
  return sum * TICK_US;
}

/** The kernel's high-water mark of resident memory. */
export function peakRssMb(pid: number): number {
  const status = Deno.readTextFileSync(`/proc/${pid}/status`);
  return Math.round(Number(/VmHWM:\s+(\d+)/.exec(status)![1]) * 1_024 / 1e6);
}

function timeIn(stat: string): number {
  const [user, system] = fieldsOf(stat).slice(11, 13);
  return (user! + system!) * TICK_US;
}

/** The fields behind the command's name, as proc_pid_stat(5) lists them. */
const fieldsOf = (stat: string): number[] =>
  Deno.readTextFileSync(stat).split(") ").at(-1)!.split(" ").map(Number);
