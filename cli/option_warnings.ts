/** Warnings for options that are accepted, because scripts may have them, but that lack their effect. */
import { DAY_MS, REPLAY_WINDOW_MS } from "../lib/limits.ts";
import { realNow } from "../lib/runtime/ports.ts";
import { CommandLineError, type Line } from "./command.ts";

/** @param why continues "--name has no effect" */
export function warnIneffective(line: Line, names: readonly string[], why: string): void {
  for (const name of names) if (name in line.values) line.remark(`warning: --${name} has no effect ${why}.`);
}

/** The entries of a repeated option as an object. Undefined without any. @throws CommandLineError */
export function entriesOf(
  option: string,
  entries: readonly [string, string][],
): Record<string, string> | undefined {
  const last = new Map(entries);
  for (const [name, value] of entries) {
    if (last.get(name) === value) continue;
    throw new CommandLineError(`--${option} gives ${name} two values`);
  }
  return entries.length > 0 ? Object.fromEntries(last) : undefined;
}

/** `--since` of a command that sends events again, in Unix ms (R1). */
export function resendSince(line: Line): number | undefined {
  const oldest = realNow() - REPLAY_WINDOW_MS, since = line.time("since");
  if (since !== undefined && since < oldest) {
    line.remark(
      `warning: --since is over ${
        REPLAY_WINDOW_MS / DAY_MS
      } days ago. Events of that age are not sent again.`,
    );
  }
  return since;
}
