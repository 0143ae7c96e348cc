/** How many file descriptors the process may have. Node and Deno raise the soft limit to the hard one as they start. */
import { closeSync, openSync, readFileSync } from "node:fs";

/** By `enough`. A probe briefly takes every free descriptor, so it is not repeated while the service runs. */
const limits = new Map<number, number>();

/** For `Host.descriptorLimit`. */
export const descriptorLimit = (enough: number): number =>
  limits.getOrInsertComputed(enough, () => statedLimit() ?? probeLimit(enough) ?? enough);

/** Whether the process can open so many more files now. */
export const canOpen = (files: number): boolean => probeLimit(files) === null;

/** Null outside Linux, and on Deno, which reads `/proc` only with all permissions. */
function statedLimit(): number | null {
  try {
    return Number(/^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "latin1"))?.[1]) || null;
  } catch {
    return null;
  }
}

/** Opens so many files and closes them. @returns the limit if it was reached, otherwise null */
function probeLimit(files: number): number | null {
  const opened: number[] = [];
  try {
    while (opened.length < files) opened.push(openSync("/dev/null", "r"));
    return null;
  } catch (error) {
    // Descriptors are numbered from 0, lowest first. Windows has neither this file nor such a limit.
    return (error as { code?: string }).code === "EMFILE" ? (opened.at(-1) ?? 0) + 1 : null;
  } finally {
    for (const file of opened) closeSync(file);
  }
}
