/** How one feature of an endpoint appears in `pylota-webhooks endpoints create`, `update` and `show`. */
import { onOneLine } from "../../../clients/cli/text.js";
import { withoutBom } from "../../../lib/text/utf8.ts";
import { jsonProblem, withDigits } from "../../../lib/json/json.ts";
import type { Json } from "../../api.ts";
import { CommandLineError, type Line, type Option } from "../../command.ts";

/** A line of `endpoints show`. It is left out when its value is null or undefined. */
export type ShownLine = readonly [label: string, value: string | number | null | undefined];

export interface OptionGroup {
  options: Readonly<Record<string, Option>>;
  /** For `update --unset NAME`: the field of the request body that each name sets to null. */
  unset?: Readonly<Record<string, string>>;
  /** The fields of the request body. What the command line does not give is undefined. */
  fields(line: Line): Record<string, unknown> | Promise<Record<string, unknown>>;
  /** @param webhook as the API returns it. */
  show(webhook: Json): ShownLine[];
}

export function labelledLines(all: readonly ShownLine[]): string {
  const lines = all.filter(([, value]) => value !== null && value !== undefined);
  const width = Math.max(...lines.map(([label]) => label.length));
  return lines.map(([label, value]) => `${label.padEnd(width)}  ${onOneLine(String(value))}`).join("\n");
}

export function jsonOption(line: Line, name: string, example: string): unknown {
  if (line.text(name) === undefined) return undefined;
  const text = withoutBom(line.need(name)), problem = jsonProblem(text);
  if (problem === null) return withDigits(text);
  throw new CommandLineError(`--${name} must be JSON, in single quotes: '${example}'. It ${problem}`);
}

/** True for `--on`, false for `--off`, undefined for neither. */
export function switchOf(line: Line, on: string, off: string): boolean | undefined {
  if (line.has(on) && line.has(off)) throw new CommandLineError(`give --${on} or --${off}, not both`);
  return line.has(on) || line.has(off) ? line.has(on) : undefined;
}
