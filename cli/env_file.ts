/**
 * `--env-file`: takes the option from a command line, and reads its files.
 *
 *   # a comment
 *   export PM_PORT = 8080    # so is this
 *   PM_STORE="postgres://pylota:p#ss@db.example.com/pylota"
 *
 * The runtimes' own parsers differ from each other, skip a line that they cannot read, and cut a value at any `#`.
 * Here a file means the same everywhere, and what would be misread is refused with its line. Nothing is expanded.
 */
import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { OperatorError } from "../lib/errors.ts";
import { secretFault, settingFault, valueDoubt, type WrittenValue } from "./env_values.ts";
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
const ASSIGNMENT = /^\s*(?:export\s+)?([A-Za-z_][\w.-]*)\s*=(.*)$/s;
const BLANK_OR_COMMENT = /^\s*(#.*)?$/s;
const QUOTED: Readonly<Record<string, RegExp>> = { "'": /^'([^']*)'/, '"': /^"((?:[^"\\]|\\.)*)"/s };
/** These are judged at once. A file may be shared with an application, so any other value is judged on use. */
const SETTING = /^(PM_|OTEL_|DENO_KV_)/;

/** Why a line is no assignment. The first that matches names the cause. */
const FOREIGN_LINES: readonly (readonly [RegExp, string])[] = [
  [/^\s*@?setx?\s/i, 'it begins with "set", as in a batch file. Write NAME=value alone'],
  [/^\s*\$\{?env:/i, 'it begins with "$env:", as in PowerShell. Write NAME=value alone'],
  [/^\s*["'][\w.-]+\s*=/, "the whole line is in quotes, as cmd's echo writes it. Remove them"],
  [/^\s*(\S+\s+){1,2}["']?[A-Z_][A-Z0-9_]*=/, "it has text before the name. Write NAME=value alone"],
  [/^\s*[A-Z_][A-Z0-9_]*:\s/, 'it has ":" after the name, as in YAML. Write NAME=value'],
];
const CTRL_Z = "\x1A";
/** What ASCII text becomes when it is read as UTF-16. */
const PAIRED_BYTES = /[\u2020-\u7E7E]{3}/;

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
  for (const path of paths) addAssignments(decodedFile(path), path, assignments, warn);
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
    const { text, encoding } = decodedFile(path);
    const fault = encoding !== "utf-8"
      ? "UTF-16"
      : /\r[^\r\n]/.test(text)
      ? "lines that end in CR alone"
      : null;
    if (fault === null || !text.includes("PM_")) continue;
    throw new EnvFileError(
      `Cannot read ${path}: Node's own ${OPTION} does not read ${fault}. Save the file as UTF-8 with LF line ` +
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

/** @param path for messages @param assignments those of the earlier files @throws EnvFileError */
function addAssignments(
  { text, encoding }: DecodedFile,
  path: string,
  assignments: Map<string, Assignment>,
  warn: (text: string) => void,
): void {
  const inThisFile = new Set<string>(), lines = withoutEndMark(text).split(/\r\n|\r|\n/);
  for (let i = 0; i < lines.length; i++) {
    const refuse = (fault: string): never => {
      throw new EnvFileError(`Cannot read ${path}, line ${i + 1}: ${fault}.`);
    };
    if (lines[i]!.includes("\0")) {
      refuse(
        "it has zero bytes, as when PowerShell's >> appends UTF-16 to a UTF-8 file. Write it again as UTF-8",
      );
    }
    if (BLANK_OR_COMMENT.test(lines[i]!)) continue;
    const [, name, written] = ASSIGNMENT.exec(lines[i]!) ?? refuse(whyUnreadable(lines[i]!, encoding));
    const read = valueOf(written!, lines.slice(i + 1), (fault) => refuse(`${name} ${fault}`));
    if (/^pm_/i.test(name!) && !name!.startsWith("PM_")) {
      refuse(`${name} must be written ${name!.toUpperCase()}`);
    }
    const { value } = read, place = `${path}, line ${i + 1}`, isSetting = SETTING.test(name!);
    const isTarget = TARGET_VARIABLE.test(name!), earlier = assignments.get(name!);
    const isChanged = earlier !== undefined && earlier.value !== value;
    const contradiction = isTarget && isChanged && earlier.value !== ""
      ? `has another value in ${earlier.place}. Keep only the one that you mean`
      : null;
    const fault = isSetting || isTarget
      ? settingFault(read) ?? contradiction
      : secretFault(read, new Set(assignments.keys())) ?? valueDoubt(read);
    if (isSetting && fault !== null) refuse(`${name} ${fault}`);
    const isRepeated = isChanged && inThisFile.has(name!);
    const warnings = [
      isRepeated && "is set a second time. This later value counts",
      (isSetting || isTarget) && read.isCut && valueDoubt(read),
    ]
      .flatMap((text) => text ? `${place}: ${name} ${text}.` : []);
    if (isSetting) { for (const warning of warnings.splice(0)) warn(warning); }
    assignments.set(name!, {
      value,
      place,
      fault: fault && `Cannot read ${place}: ${name} ${fault}.`,
      warnings,
    });
    inThisFile.add(name!);
    i += read.moreLines;
  }
}

/** `copy con` and `copy a+b` end a file with Ctrl-Z. */
function withoutEndMark(text: string): string {
  let rest = text.trimEnd();
  while (rest.endsWith(CTRL_Z)) rest = rest.slice(0, -1).trimEnd();
  return rest;
}

function whyUnreadable(line: string, encoding: string): string {
  if (line.includes(CTRL_Z)) return "it has a Ctrl-Z, the end-of-file mark of DOS. Remove it";
  if (encoding !== "utf-8" && PAIRED_BYTES.test(line)) {
    return "it seems to be UTF-8 that was appended to a UTF-16 file. Write it again, and save the file as UTF-8";
  }
  return FOREIGN_LINES.find(([pattern]) => pattern.test(line))?.[1] ??
    "it is neither NAME=value nor a # comment";
}

interface Value extends WrittenValue {
  /** A quoted value may go on over further lines. */
  moreLines: number;
}

function valueOf(written: string, following: readonly string[], refuse: (fault: string) => never): Value {
  const start = written.trimStart(), quote = start.charAt(0), pattern = QUOTED[quote];
  if (pattern === undefined) {
    const [comment = ""] = /\s#.*/s.exec(written) ?? [];
    const value = written.slice(0, written.length - comment.length).trim();
    return { value, quote: "", isCut: /^\s#+[^\s#]/.test(comment), moreLines: 0 };
  }
  const text = [start, ...following].join("\n");
  const [whole, inside] = pattern.exec(text) ?? refuse(`lacks its closing ${quote}`);
  if (!BLANK_OR_COMMENT.test(text.slice(whole.length).split("\n", 1)[0]!)) {
    refuse(`has text behind its closing ${quote}, or lacks it`);
  }
  const value = quote === '"' ? inside!.replace(/\\"/g, '"') : inside!;
  return { value, quote, isCut: false, moreLines: whole.split("\n").length - 1 };
}

interface DecodedFile {
  text: string;
  encoding: string;
}

/** UTF-8, or UTF-16 as Windows saves it. A byte order mark is dropped. */
function decodedFile(path: string): DecodedFile {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const { code, message } = error as Error & { code?: string };
    const why = code === "ENOENT" ? "there is no such file" : code === "EISDIR" ? "it is a folder" : message;
    throw new EnvFileError(`Cannot read ${resolve(path)}: ${why}. Check ${OPTION}.`, { cause: error });
  }
  const mark = (bytes[0] ?? 0) << 8 | (bytes[1] ?? 0);
  // Without a mark, UTF-16 shows in the zero byte of its first character.
  const isLittle = mark === 0xfffe || bytes[1] === 0, isBig = mark === 0xfeff || bytes[0] === 0;
  const encoding = isLittle ? "utf-16le" : isBig ? "utf-16be" : "utf-8";
  return { text: new TextDecoder(encoding).decode(bytes), encoding };
}
