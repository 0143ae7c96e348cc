/** Answers a line that names no command. Like `help.ts`, it is loaded only when it is needed. */
import { nearest } from "../lib/text/nearest.ts";
import { CommandLineError } from "./command.ts";
import { firstScreen, groupHelp, isGroup, overview } from "./help.ts";
import { quotable } from "./read_line.ts";

/** The command that does the job for which people try another word. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ["start", "serve"],
  ["retry", "resend"],
  ["replay", "resend"],
  ["redrive", "resend"],
]);

/** The first screen, a group's help or the overview. @throws CommandLineError when the line asks for none of them. */
export async function withoutCommand(args: readonly string[], warn: (text: string) => void): Promise<string> {
  const [first] = args;
  // A static import would join the list to other code, and the build could not precompute it.
  const { DESCRIPTIONS } = await import("./commands/descriptions.ts");
  if (first === undefined) return firstScreen(DESCRIPTIONS);
  if (args.includes("--help") || first === "-h" || (isGroup(first) && args[1] === "-h")) {
    if (isGroup(first)) return groupHelp(first, DESCRIPTIONS);
    const meant = DESCRIPTIONS.filter(({ name }) => first.startsWith("-") || name.startsWith(first));
    if (meant.length === 0) warn(`warning: there is no command "${quotable([first])}".`);
    return overview(meant.length > 0 ? meant : DESCRIPTIONS);
  }
  if (first === "--env-file") throw new CommandLineError("--env-file needs the name of a file");
  if (first.startsWith("-")) {
    throw new CommandLineError(`the command comes first, then ${first.split("=")[0]}`);
  }
  const actions = DESCRIPTIONS.flatMap(({ name }) =>
    name.startsWith(`${first} `) ? name.slice(first.length + 1) : []
  );
  if (actions.length > 0 && args[1]?.startsWith("-") !== false) {
    throw new CommandLineError(
      `"${first}" needs one of: ${actions.join(", ")}`,
      groupHelp(first, DESCRIPTIONS),
    );
  }
  const words = quotable(args.filter((word) => !word.startsWith("-")).slice(0, 2));
  const meant = words.replace(/^webhooks?\b/, "endpoints");
  const near = SYNONYMS.get(first) ?? nearest(meant, DESCRIPTIONS.map(({ name }) => name));
  throw new CommandLineError(
    `there is no command "${words}"${near === null ? "" : `; the nearest is "${near}"`}`,
  );
}
