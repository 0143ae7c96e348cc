/**
 * Reads the text of an env file with the platform's `parseEnv`, one assignment at a time. That parser skips a line that
 * it cannot read, and cuts a value at any `#`, so each result is compared with what was written. Nothing is expanded, and
 * no message repeats a value.
 *
 *   # a comment
 *   export PM_PORT = 8080    # so is this
 *   PM_STORE="postgres://pylota:p#ss@db.example.com/pylota"
 */
import { parseEnv } from "node:util";

export interface EnvLine {
  /** From 1. */
  line: number;
  name: string;
  value: string;
  /** Why the value may not be what its author meant. It continues the name. */
  fault: string | null;
}

/** The line yields no variable, or it is not clear where it ends. */
export interface BrokenLine {
  line: number;
  problem: string;
}

const IN_QUOTES = String.raw`(?:"(?:[^"\\]|\\[^])*"|'[^']*')`;
/** A line, and the further lines of a value in quotes. */
const ENTRY = new RegExp(String.raw`(?:[^\n=#]*=[^\S\n]*${IN_QUOTES})?[^\n]*\n`, "g");
const CLOSED = new RegExp(String.raw`^\s*${IN_QUOTES}\s*(#[^\n]*)?$`);
const NAME = /^[A-Za-z_][\w.-]*$/;

/** `${NAME}`, `$(command)`, `$NAME` and `%NAME%`, in forms that a generated password seldom has. */
const SUBSTITUTION = /\$\{.*\}|\$\(.*\)|(^|\s)\$[A-Za-z_{(]|\$[A-Z]+_[A-Z]|^%[A-Z_][A-Z\d_]+%$/;
const SWALLOWED_ASSIGNMENT = /\n\s*(export\s+)?[A-Z_][A-Z\d_]*\s*=/;

/** A comment such as ` #abc` may be the rest of the value. */
export const DOUBTFUL_COMMENT =
  'ends before its #. Put the whole value in quotes, or begin the comment with "# "';

/** @param names the variables of earlier files, which a `$` may refer to. It adds this file's. */
export function* envLines(text: string, names: Set<string>): Generator<EnvLine | BrokenLine> {
  let line = 1;
  for (const [entry] of `${text.replace(/\r\n?/g, "\n")}\n`.matchAll(ENTRY)) {
    if (!/^\s*(#|$)/.test(entry)) {
      const read = readEntry(entry.trim(), line, names);
      if ("name" in read) names.add(read.name);
      yield read;
    }
    line += entry.split("\n").length - 1;
  }
}

function readEntry(typed: string, line: number, names: ReadonlySet<string>): EnvLine | BrokenLine {
  if (/[^\P{Cc}\s]/u.test(typed)) return { line, problem: "it has a control character. Remove it" };
  // Around a name, the parser takes only spaces for white space.
  const entry = typed.replace(/^[^=]*=\s*/, (head) => head.replace(/\s/g, " "));
  const [name = "", parsed = ""] = Object.entries(parseEnv(entry))[0] ?? [];
  if (!NAME.test(name)) {
    const problem = "it is neither NAME=value nor a # comment. " +
      'Write no "set", "$env:" or quote before the name, and no ":" after it';
    return { line, problem };
  }
  const written = entry.slice(entry.indexOf("=") + 1), quote = /^\s*(["'])/.exec(written)?.[1] ?? "";
  if (quote !== "" && !CLOSED.test(written)) {
    return { line, problem: `${name} lacks its closing ${quote}, or has text behind it` };
  }
  const value = quote === "" ? parsed.trim() : parsed;
  const whole = quote + value + quote, at = written.indexOf(whole), rest = written.slice(at + whole.length);
  const isAsWritten = at !== -1 && written.slice(0, at).trim() === "" &&
    (quote === "" ? /^(\s+#|$)/ : /^\s*(#|$)/).test(rest);
  if (!isAsWritten) {
    // A library may read the variable without our check, so it never gets a part of the value.
    const fault =
      "would be cut off or changed at a #, a backslash or a backtick. Put the value in single quotes";
    return { line, name, value: written.trim(), fault };
  }
  const hasDoubtfulComment = quote === "" && /^\s+#+[^\s#]/.test(rest);
  return {
    line,
    name,
    value,
    fault: doubtAbout(value, quote, names) ?? (hasDoubtfulComment ? DOUBTFUL_COMMENT : null),
  };
}

/** What a shell or another reader of env files would change. Single quotes say that a value is meant as written. */
function doubtAbout(value: string, quote: string, names: ReadonlySet<string>): string | null {
  // The last line of PEM's base64 may look like an assignment.
  if (SWALLOWED_ASSIGNMENT.test(value) && !value.trimEnd().endsWith("-----")) {
    return `lacks its closing ${quote}`;
  }
  if (quote === "'") return null;
  if (/^[“”„‘’‚«»`]/.test(value)) return `is in quotes of the wrong kind. Write " or '`;
  if (SUBSTITUTION.test(value) || value.matchAll(/\$(\w+)/g).some(([, name]) => names.has(name!))) {
    return "holds a $ substitution, and none is made. Write the value itself, or put it in single quotes to keep the $";
  }
  return (quote === "" ? /\\[$#]/ : /\\[$#"\\]/).test(value)
    ? "would keep its backslash as written. If that is intended, put the value in single quotes"
    : null;
}
