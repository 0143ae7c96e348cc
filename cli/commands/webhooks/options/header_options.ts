/** An endpoint's own headers on the command line. */
import { CommandLineError, type Line } from "../../../command.ts";

/** The values of an option, each `Name: value` or `Name=value`. @throws CommandLineError */
export const headersOf = (line: Line, option: string): [string, string][] =>
  line.all(option).map((text) => {
    const [, name, value] = /^([^:=\s]+)\s*[:=]\s*(.*)$/s.exec(text) ?? [];
    if (!name) throw new CommandLineError(`--${option} must be "Name: value"`);
    return [name, value!];
  });
