/** An endpoint's own headers on the command line. */
import { CommandLineError, type Line, type Option } from "../../../command.ts";

/** For `update`. */
export const HEADER_CHANGE_OPTIONS: Readonly<Record<string, Option>> = {
  "set-header": { value: "'N: V'", about: "add or change one header; the others stay", many: true },
  "remove-header": { value: "NAME", about: "remove one header; the others stay", many: true },
};

/** The values of an option, each `Name: value` or `Name=value`. @throws CommandLineError */
export const headersOf = (line: Line, option: string): [string, string][] =>
  line.all(option).map((text) => {
    const [, name, value] = /^([^:=\s]+)\s*[:=]\s*(.*)$/s.exec(text) ?? [];
    if (!name) throw new CommandLineError(`--${option} must be "Name: value"`);
    return [name, value!];
  });

/** The request's `header_changes`. @throws CommandLineError */
export function headerChangesOf(line: Line): Record<string, string | null> | undefined {
  const removed = line.all("remove-header").flatMap((names) => names.split(",")).map((name) => name.trim());
  if (removed.some((name) => !/^[^:=\s]+$/.test(name))) {
    throw new CommandLineError("--remove-header must be a header's name, without a value");
  }
  const changes = [...headersOf(line, "set-header"), ...removed.map((name) => [name, null] as const)];
  if (new Set(changes.map(([name]) => name.toLowerCase())).size < changes.length) {
    throw new CommandLineError("--set-header and --remove-header must name each header once");
  }
  return changes.length > 0 ? Object.fromEntries(changes) : undefined;
}
