/** Parses the words of a command line by the command's description, and reports what is wrong with them. */
import { parseArgs } from "node:util";
import { mayHoldSecret } from "../lib/settings/clean_text.ts";
import { nearest } from "../lib/text/nearest.ts";
import { type Command, CommandLineError, type Line, type Option, optionsOf } from "./command.ts";

/** Longer than our ids, and not a path. */
const LIKE_A_TOKEN = /^[\w.-]{36,}$/;

/** Words of a command line for a message. One that may be a token, or a URL with a password, is left out. */
export const quotable = (words: readonly string[]): string =>
  words.map((word) => mayHoldSecret(word) || LIKE_A_TOKEN.test(word) ? "…" : word).join(" ");

/** After such an option, a stray word may be the rest of an unquoted secret. */
const takesSecret = ({ options }: Command, name: string): boolean =>
  name === "header" || options[name.replace(/-(?:file|env)$/, "")]?.value === "SECRET";

/** A list such as `--events A,B` may also be given in parts. */
const isList = ({ value, many }: Option): boolean => !many && value?.includes(",") === true;

/** The help of an option says when '' has a meaning. */
const mayBeEmpty = ({ about }: Option): boolean => about.includes("''");

/**
 * The one value of each option that is not `many`. No message repeats a value.
 * @param given each option as it was typed
 * @throws CommandLineError for a value that would be dropped, or that an unset shell variable has left empty
 */
function singleValues(
  { options }: Command,
  given: readonly { name: string; value?: string | undefined }[],
): Record<string, string> {
  const single: Record<string, string> = {}, readers: string[] = [];
  for (const [name, option] of Object.entries(options)) {
    const values = given.filter((one) => one.name === name).flatMap(({ value }) => value ?? []);
    const items = isList(option) ? values.flatMap((value) => value.split(",")) : values;
    if (items.some((item) => item.trim() === "") && !mayBeEmpty(option)) {
      throw new CommandLineError(
        `--${name} ${values.includes("") || !isList(option) ? "is empty" : "has an empty item"}. ` +
          "If a shell variable should fill it, check that the variable is set",
      );
    }
    if (option.value === "FILE" && values.includes("-") && name !== "output" || values.includes("@-")) {
      readers.push(`--${name}`);
    }
    if (option.many || values.length === 0) continue;
    if (!isList(option) && new Set(values).size > 1) {
      throw new CommandLineError(`--${name} is given ${values.length} times, but takes one value`);
    }
    single[name] = isList(option) ? values.join(",") : values[0]!;
  }
  if (readers.length > 1) {
    throw new CommandLineError(`only one of ${readers.join(" and ")} can read standard input`);
  }
  return single;
}

/** Reads what follows the command's name. */
export function readLine(
  command: Command,
  rest: string[],
): Pick<Line, "values" | "args"> {
  const known = Object.entries(optionsOf(command)).map(([name, { value, many }]) =>
    [name, { type: value === undefined ? "boolean" : "string", multiple: many === true }] as const
  );
  const config = { args: rest, options: Object.fromEntries(known), allowPositionals: true };
  const names = known.map(([name]) => name);
  const given = parseArgs({ ...config, strict: false, tokens: true }).tokens.filter((one) =>
    one.kind === "option"
  );
  for (const token of given) {
    if (names.includes(token.name)) continue;
    // The API calls an endpoint a webhook.
    const near = nearest(token.name.replace(/^webhook/, "endpoint"), names);
    throw new CommandLineError(`there is no option ${token.rawName}; the nearest is --${near}`);
  }
  let parsed;
  try {
    parsed = parseArgs({ ...config, strict: true });
  } catch (error) {
    throw new CommandLineError((error as Error).message);
  }
  const { values, positionals } = parsed, wanted = command.args ?? [];
  if (values.help === true) return { values, args: positionals };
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
  Object.assign(values, singleValues(command, given));
  for (const [name, { choices }] of Object.entries(command.options)) {
    const value = values[name];
    if (choices === undefined || typeof value !== "string" || choices.includes(value)) continue;
    throw new CommandLineError(`--${name} must be one of ${choices.join(", ")}`);
  }
  return { values, args: positionals };
}
