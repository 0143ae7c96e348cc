/** Parses the words of a command line by the command's description, and reports what is wrong with them. */
import { parseArgs } from "node:util";
import { mayHoldSecret } from "../lib/settings/clean_text.ts";
import { nearest } from "../lib/text/nearest.ts";
import { type Command, CommandLineError, type Line, optionsOf } from "./command.ts";

/** Longer than our ids, and not a path. */
const LIKE_A_TOKEN = /^[\w.-]{36,}$/;

/** Words of a command line for a message. One that may be a token, or a URL with a password, is left out. */
export const quotable = (words: readonly string[]): string =>
  words.map((word) => mayHoldSecret(word) || LIKE_A_TOKEN.test(word) ? "…" : word).join(" ");

/** After such an option, a stray word may be the rest of an unquoted secret. */
const takesSecret = ({ options }: Command, name: string): boolean =>
  name === "header" || options[name.replace(/-(?:file|env)$/, "")]?.value === "SECRET";

/** What any command line can get wrong. No warning repeats a value. @param given each option as it was typed */
function optionWarnings(
  { options }: Command,
  given: readonly { name: string; value?: string | undefined }[],
): string[] {
  const warnings: string[] = [], readers: string[] = [];
  for (const [name, { many, formerName, value: takes, about }] of Object.entries(options)) {
    const uses = given.filter((one) => one.name === name || one.name === formerName);
    const values = new Set(uses.map(({ value }) => value));
    if (!many && values.size > 1) {
      const counts = uses.some((one) => one.name === name) ? name : formerName;
      const fix = takes?.includes(",") ? " Give it once, with commas between the values." : "";
      warnings.push(`--${name} is given ${uses.length} times, and only the last --${counts} counts.${fix}`);
    }
    // The help of an option says when '' has a meaning.
    if (values.has("") && !about.includes("''")) {
      warnings.push(
        `--${name} is empty. If a shell variable should fill it, check that the variable is set.`,
      );
    }
    if (takes === "FILE" && values.has("-") && name !== "output" || values.has("@-")) {
      readers.push(`--${name}`);
    }
  }
  if (readers.length > 1) warnings.push(`Only one of ${readers.join(" and ")} can read standard input.`);
  return warnings;
}

/** Reads what follows the command's name. */
export function readLine(
  command: Command,
  rest: string[],
): Pick<Line, "values" | "args"> & { warnings: string[] } {
  const known = Object.entries(optionsOf(command)).flatMap(([current, option]) =>
    [current, option.formerName ?? []].flat().map((name) =>
      [name, {
        type: option.value === undefined ? "boolean" : "string",
        multiple: option.many === true,
      }] as const
    )
  );
  const config = { args: rest, options: Object.fromEntries(known), allowPositionals: true };
  const names = known.map(([name]) => name);
  const given = parseArgs({ ...config, strict: false, tokens: true }).tokens.filter((one) =>
    one.kind === "option"
  );
  for (const token of given) {
    if (names.includes(token.name)) continue;
    throw new CommandLineError(
      `there is no option ${token.rawName}; the nearest is --${nearest(token.name, names)}`,
    );
  }
  let parsed;
  try {
    parsed = parseArgs({ ...config, strict: true });
  } catch (error) {
    throw new CommandLineError((error as Error).message);
  }
  const { values, positionals } = parsed, wanted = command.args ?? [];
  if (values.help === true) return { values, args: positionals, warnings: [] };
  const takesMore = wanted.at(-1)?.endsWith("...") === true;
  const needed = wanted.filter((name) => !name.startsWith("[")).length;
  if (positionals.length < needed || !takesMore && positionals.length > wanted.length) {
    const what = wanted.length === 0 ? "no argument" : wanted.join(" ");
    const secret = Object.keys(values).find((name) => takesSecret(command, name));
    if (secret !== undefined && positionals.length > wanted.length) {
      throw new CommandLineError(
        `"${command.name}" takes ${what}, and got more words: if the value of --${secret} has spaces, put it in quotes`,
      );
    }
    throw new CommandLineError(`"${command.name}" takes ${what}, not "${quotable(positionals)}"`);
  }
  for (const [name, { choices, formerName }] of Object.entries(command.options)) {
    if (formerName !== undefined && formerName in values) values[name] ??= values[formerName];
    const value = values[name];
    if (choices === undefined || typeof value !== "string" || choices.includes(value)) continue;
    throw new CommandLineError(`--${name} must be one of ${choices.join(", ")}`);
  }
  return { values, args: positionals, warnings: optionWarnings(command, given) };
}
