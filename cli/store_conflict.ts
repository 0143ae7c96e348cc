/** Notices when the env file names another store or database than the shell. */
import { resolve } from "node:path";
import { STORE_NAMES } from "../lib/settings/clean_text.ts";
import type { Line } from "./command.ts";

/**
 * Null unless the env file and the shell give one of these settings different values. The values may hold passwords.
 * @param names the setting, and then its former names
 */
export function settingConflict(line: Line, names: readonly string[], noun: string): string | null {
  const { file, shell } = line.sources, inFile = names.find((name) => file.read(name) !== undefined);
  const inShell = inFile && names.find((name) => shell.read(name) !== undefined);
  // `data/pm.db` and `./data/pm.db` are one store.
  if (!inFile || !inShell || resolve(file.read(inFile)!.trim()) === resolve(shell.read(inShell)!.trim())) {
    return null;
  }
  if (names.indexOf(inFile) < names.indexOf(inShell)) {
    return `The shell's ${inShell} names another ${noun} than ${file.placeOf(inFile)}. Unset ${inShell}.`;
  }
  return `${file.placeOf(inFile)} names another ${noun}, but the shell's ${inShell} wins. ` +
    `To use the file, unset ${inShell}.`;
}

/** @param option takes the place of `PM_STORE` if it is given */
export const storeConflict = (line: Line, option?: string): string | null =>
  option !== undefined && option in line.values ? null : settingConflict(line, STORE_NAMES, "store");

/** For a command that only reads the store, and for the service, which must start unattended. */
export function warnOfStore(line: Line, option?: string): void {
  const conflict = storeConflict(line, option);
  if (conflict !== null) line.remark(`warning: ${conflict}`);
}
