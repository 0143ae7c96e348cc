/**
 * Judges a value of an env file: whether its author expected a shell or dotenv to change it. Each result continues the
 * variable's name, and never repeats the value.
 */

export interface WrittenValue {
  value: string;
  /** Empty: it has none. */
  quote: string;
  /** Whether it is followed by a comment like ` #abc`, which may be the rest of the value. */
  isCut: boolean;
}

/** `${NAME}`, `$(command)`, or a value that begins with `$NAME`. */
const SUBSTITUTION = /\$[{(]|^\$[A-Za-z_]/;
/** The forms that a generated password does not have by chance. */
const CERTAIN_SUBSTITUTION =
  /\$\{\{?\s*[A-Za-z_][^}]*\}|\$\(\s*[A-Za-z_<./][^)]*\)|(^|\s)\$(env:\w+|[A-Z_][A-Z\d_]+)($|[\s/:])|^%[A-Z_][A-Z\d_]+%$/;
const POSSIBLE_SUBSTITUTION = /(^|\s)\$[A-Za-z_{(]|\$[A-Z]+_[A-Z]/;
const WRONG_QUOTE = /^[“”„‘’‚«»`]/, WRONG_CLOSING_QUOTE = /.[“”‘’«»`"']$/;
const SWALLOWED_ASSIGNMENT = /\n\s*(export\s+)?[A-Z_][A-Z\d_]*\s*=/;

const NOT_UTF8 = "is not UTF-8. Save the file as UTF-8";
const WRONG_QUOTES = `is in quotes of the wrong kind. Write " or '`;
const NOT_EXPANDED =
  "holds a $ substitution, and none is made. Write the value itself, or put it in single quotes to keep the $";

/** For a setting or a path. */
export function settingFault({ value, quote }: WrittenValue): string | null {
  if (value.includes("\n")) return `lacks its closing ${quote}`;
  if (value.includes("\uFFFD")) return NOT_UTF8;
  if (WRONG_QUOTE.test(value)) return WRONG_QUOTES;
  if (value.startsWith("~/")) return "begins with ~, which is not expanded. Write the whole path";
  return quote !== "'" && SUBSTITUTION.test(value) ? NOT_EXPANDED : null;
}

/** For a user's secret, which may have any character, and several lines. @param names the files' variables */
export function secretFault({ value, quote }: WrittenValue, names: ReadonlySet<string>): string | null {
  if (SWALLOWED_ASSIGNMENT.test(value) && !value.trimEnd().endsWith("-----")) {
    return `lacks its closing ${quote}`;
  }
  if (value.includes("\uFFFD")) return NOT_UTF8;
  if (quote === "'") return null;
  if (WRONG_QUOTE.test(value) && WRONG_CLOSING_QUOTE.test(value)) return WRONG_QUOTES;
  const namesVariable = [...value.matchAll(/\$(\w+)/g)].some(([, name]) => names.has(name!));
  return namesVariable || CERTAIN_SUBSTITUTION.test(value) ? NOT_EXPANDED : null;
}

/** What other readers of env files would change. A secret must say with single quotes that it is meant as written. */
export function valueDoubt({ value, quote, isCut }: WrittenValue): string | null {
  if (isCut) return 'ends before its #. Put the whole value in quotes, or begin the comment with "# "';
  if (quote === "'") return null;
  const kept = POSSIBLE_SUBSTITUTION.test(value)
    ? "$"
    : WRONG_QUOTE.test(value)
    ? "opening quote"
    : /\\[$#]/.test(value) || quote === '"' && /\\[n\\]/.test(value)
    ? "backslash"
    : null;
  return kept && `would keep its ${kept} as written. If that is intended, put the value in single quotes`;
}
