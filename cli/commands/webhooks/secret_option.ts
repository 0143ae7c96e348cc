/**
 * A secret on the command line: `--NAME VALUE`, `--NAME-file FILE` or `--NAME-env VARIABLE`. The last two keep it out
 * of the shell's history and the process list. No message repeats the value.
 */
import { stat } from "node:fs/promises";
import process from "node:process";
import { cleanValue } from "../../../lib/settings/clean_text.ts";
import { CommandLineError, type Line, type Option, Refused } from "../../command.ts";
import { fileName, readText, STDIN } from "../../files/read_file.ts";
import { SECRET_VARIABLE } from "../../names.ts";

/** The three options of the secret `name`. */
export const secretOptions = (
  name: string,
  about: string,
  more?: Partial<Option>,
): Record<string, Option> => ({
  [name]: { value: "SECRET", about, ...more },
  [`${name}-file`]: { value: "FILE", about: "the same from a file; - is standard input", ...more },
  [`${name}-env`]: {
    value: "NAME",
    about: "the same from a variable whose name begins with PYLOTA_",
    ...more,
  },
});

/**
 * The secret, or undefined when none of its options is given. White space around a file's text is not part of it.
 * @throws CommandLineError, Refused
 */
export async function readSecret(line: Line, name: string): Promise<string | undefined> {
  return (await readSecrets(line, name))?.[0];
}

/** The same for options that may be repeated, in the order of the command line. */
export async function readSecrets(line: Line, name: string): Promise<string[] | undefined> {
  const [option, other] = [name, `${name}-file`, `${name}-env`].filter((one) =>
    line.values[one] !== undefined
  );
  if (other) throw new CommandLineError(`give only one of --${name}, --${name}-file and --${name}-env`);
  if (option === undefined) return undefined;
  const given = [line.text(option) ?? line.all(option)].flat();
  if (option === `${name}-file`) return await Array.fromAsync(given, (file) => fromFile(name, file));
  return option === name ? given : given.map((variable) => fromVariable(line, name, variable));
}

/** A secret may have been given in place of its file's name, so the name is not repeated. @throws Refused */
export async function checkSecretFile(option: string, file: string): Promise<void> {
  if (file === STDIN || await stat(file).then(() => true, () => false)) return;
  throw new Refused(
    "unreadable",
    `Cannot read --${option}: there is no such file, or no access to it.`,
    `Give the path of a file, not the secret itself. A relative path starts at ${process.cwd()}.`,
  );
}

async function fromFile(name: string, file: string): Promise<string> {
  await checkSecretFile(`${name}-file`, file);
  const text = (await readText(file)).trim();
  if (text !== "") return text;
  throw new Refused(
    "empty_secret",
    `Cannot read --${name}-file: ${fileName(file)} is empty.`,
    "Check the path.",
  );
}

function fromVariable(line: Line, name: string, variable: string): string {
  if (!SECRET_VARIABLE.test(variable)) {
    throw new CommandLineError(
      `--${name}-env takes the name of a variable that begins with PYLOTA_, without $`,
    );
  }
  const given = line.env[variable] ?? "", text = cleanValue(given);
  if (text !== given.replace(/[\r\n]+$/, "")) {
    throw new Refused(
      "unclean_secret",
      `Cannot read --${name}-env: the value of ${variable} has quotes or white space around it.`,
      `Remove them. Docker's --env-file keeps quotes. If they belong to the secret, give it with --${name}.`,
    );
  }
  if (text !== "") return text;
  throw new Refused(
    "empty_secret",
    `Cannot read --${name}-env: ${variable} is not set.`,
    "Export it, or put it in the file of --env-file.",
  );
}
