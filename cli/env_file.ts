/** `--env-file`: takes the option from a command line, and reads its files. What would be misread is refused with its line. */
import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { OperatorError } from "../lib/errors.ts";
import { meantName } from "../lib/settings/variable_names.ts";
import { decodeUtf8 } from "../lib/text/utf8.ts";
import { DOUBTFUL_COMMENT, type EnvLine, envLines } from "./env_lines.ts";
import { TARGET_VARIABLE } from "./names.ts";

export type Variables = Record<string, string>;

/** The line that gives a variable its value. The fault and the warnings wait until a command uses the variable. */
interface Assignment {
  value: string;
  /** `staging.env, line 3` */
  place: string;
  fault: string | null;
  warnings: string[];
}

export type Assignments = Readonly<Record<string, Assignment>>;

/** The message names file and line, and never a value: it may be a secret. */
export class EnvFileError extends OperatorError {
  override name = "EnvFileError";
}

const OPTION = "--env-file";
/** These are judged at once. A file may be shared with an application, so any other value is judged on use. */
const SETTING = /^([Pp][Mm]_|OTEL_|DENO_KV_)/;

/** Splits off every `--env-file FILE`, before the command's name too. One without a file stays, to be refused. */
export function takeEnvFiles(args: readonly string[]): { paths: string[]; rest: string[] } {
  const paths: string[] = [], rest: string[] = [];
  for (let i = 0; i < args.length; i++) {
    const arg = args[i]!, next = args[i + 1];
    if (arg === "--") return { paths, rest: [...rest, ...args.slice(i)] };
    if (arg.startsWith(`${OPTION}=`)) paths.push(arg.slice(OPTION.length + 1));
    else if (arg === OPTION && next !== undefined && !next.startsWith("-")) paths.push(args[++i]!);
    else rest.push(arg);
  }
  return { paths, rest };
}

/**
 * A later file wins over an earlier one, but must not name another target. An empty value counts as not set, except that of the store, which the
 * settings judge. @throws EnvFileError
 */
export function readEnvFiles(
  paths: readonly string[],
  warn: (text: string) => void = console.error,
): { variables: Variables; assignments: Assignments } {
  const assignments = new Map<string, Assignment>();
  for (const path of paths) addAssignments(path, assignments, warn);
  const all = [...assignments];
  const set = all.filter(([name, { value }]) => value !== "" || name === "PM_STORE");
  return {
    variables: Object.fromEntries(set.map(([name, { value }]) => [name, value])),
    assignments: Object.fromEntries(all),
  };
}

/**
 * Adds a file's variables to an environment, whose own values win.
 * @returns the names that were added.
 */
export function addVariables(variables: Variables, env: Record<string, string | undefined>): string[] {
  const added = Object.keys(variables).filter((name) => !env[name]);
  for (const name of added) env[name] = variables[name];
  return added;
}

/**
 * Refuses a file of Node's own `--env-file` whose settings Node has dropped without a word.
 * @param nodeOptions `process.execArgv`. Deno has no such list. @throws EnvFileError
 */
export function checkNodeEnvFiles(nodeOptions: readonly string[]): void {
  const { paths } = takeEnvFiles(nodeOptions.map((option) => option.replace(`${OPTION}-if-exists`, OPTION)));
  // A pipe is not read a second time.
  for (const path of paths.filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile())) {
    if (!/\r[^\r\n]/.test(readEnvText(path))) continue;
    throw new EnvFileError(
      `Cannot read ${path}: Node's own ${OPTION} does not read lines that end in CR alone. Save the file with LF line ` +
        `ends, or write ${OPTION} after the command.`,
    );
  }
}

/** For variables that a runtime reads before any code runs. */
export function warnReadTooLate(names: readonly string[], runtime: string): void {
  if (names.length === 0) return;
  console.error(
    `Ignoring ${names.join(", ")} of ${OPTION}: ${runtime} reads such variables when it starts. ` +
      "Set them in the environment.",
  );
}

/** @param assignments those of the earlier files @throws EnvFileError */
function addAssignments(
  path: string,
  assignments: Map<string, Assignment>,
  warn: (text: string) => void,
): void {
  const inThisFile = new Set<string>();
  for (const read of envLines(readEnvText(path), new Set(assignments.keys()))) {
    const place = `${path}, line ${read.line}`;
    if ("problem" in read) throw new EnvFileError(`Cannot read ${place}: ${read.problem}.`);
    const { name, value } = read, earlier = assignments.get(name), isSetting = SETTING.test(name);
    const cause = isSetting || TARGET_VARIABLE.test(name) ? settingFault(read, earlier) : read.fault;
    const fault = cause && `Cannot read ${place}: ${name} ${cause}.`;
    if (isSetting && fault !== null) throw new EnvFileError(fault);
    const warnings = [
      inThisFile.has(name) && earlier!.value !== value && "is set a second time. This later value counts",
      cause === null && read.fault,
    ].flatMap((text) => text ? `${place}: ${name} ${text}.` : []);
    if (isSetting) { for (const warning of warnings.splice(0)) warn(warning); }
    assignments.set(name, { value, place, fault, warnings });
    inThisFile.add(name);
  }
}

/** A setting has one line, and a comment may follow it in any form. */
function settingFault({ name, value, fault }: EnvLine, earlier: Assignment | undefined): string | null {
  const capitals = name.toUpperCase();
  if (capitals.startsWith("PM_") && !name.startsWith("PM_")) {
    return `must be written ${meantName(capitals) ?? capitals}`;
  }
  if (fault !== null && fault !== DOUBTFUL_COMMENT) return fault;
  if (value.includes("\n")) return "lacks its closing quote";
  if (value.startsWith("~/")) return "begins with ~, which is not expanded. Write the whole path";
  return TARGET_VARIABLE.test(name) && earlier?.value && earlier.value !== value
    ? `has another value in ${earlier.place}. Keep only the one that you mean`
    : null;
}

function readEnvText(path: string): string {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const { code, message } = error as Error & { code?: string };
    const why = code === "ENOENT" ? "there is no such file" : code === "EISDIR" ? "it is a folder" : message;
    throw new EnvFileError(`Cannot read ${resolve(path)}: ${why}. Check ${OPTION}.`, { cause: error });
  }
  const decoded = decodeUtf8(bytes);
  if ("text" in decoded) return decoded.text;
  throw new EnvFileError(`Cannot read ${path}: it ${decoded.problem}. Save it as UTF-8.`);
}
