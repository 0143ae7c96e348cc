/**
 * Removes what files and shells add around a setting's text, and names what cannot be removed. Docker's `--env-file`
 * keeps quotes and comments, `. FILE` keeps the CR of Windows, and a secret made with `echo` ends in a line feed.
 */

type Env = Readonly<Record<string, string>>;

/** The runtimes' own `--env-file` leaves a byte order mark in the first name. */
const MARKED_NAME = /^\uFEFF\s*(?:export\s+)?(?=PM_|PYLOTA_)/;
const OWN_NAME = /^(PM_|PYLOTA_(URL|KEY)(_FILE)?$)/;
const QUOTED = /^"([^"]*)"$|^'([^']*)'$/;

/** Without surrounding white space, byte order mark and one pair of quotes. */
export function cleanValue(text: string): string {
  const trimmed = text.trim(), quoted = QUOTED.exec(trimmed);
  return quoted === null ? trimmed : (quoted[1] ?? quoted[2]!).trim();
}

/**
 * The environment with clean names and values of ours. Other programs' variables stay as they are. So does the store's
 * value, because a file may exist under the unclean name (`store_location.ts`).
 */
export function cleanEnvironment(env: Env): Record<string, string> {
  const clean = new Map<string, string>();
  for (const [written, text] of Object.entries(env)) {
    const name = written.replace(MARKED_NAME, "");
    if (name !== written && env[name]) continue; // the environment wins over a file
    const isKept = !OWN_NAME.test(name) || name === "PM_STORE";
    if (!clean.get(name)) clean.set(name, isKept ? text : cleanValue(text));
  }
  return Object.fromEntries(clean);
}

/** The first that matches names the cause. */
const ARTIFACTS: readonly (readonly [RegExp, string])[] = [
  [/^\s*["'`“”„‘’«]|["'`“”‘’»]\s*$/, "has quotes in its value. Remove them"],
  [/[\r\n]\s*\S/, "has a line break in its value. Write it on one line"],
  [/\r/, "has a carriage return (CR) in its value. Save the file with LF line ends, not those of Windows"],
  [/\n/, "ends with a line feed. Remove it"],
  [/\uFEFF/, "has a byte order mark (BOM) in its value. Save the file as UTF-8 without one"],
  [/\uFFFD/, "is not UTF-8. Save the file as UTF-8"],
  [/^\s|\s$/, "begins or ends with a space. Remove it"],
  [
    /[\p{Cc}\u200B\u200E\u200F\u202A-\u202E\u2060]/u,
    "has an invisible character in its value. Type it again",
  ],
  [/\s#(\s|[^/\\.]*$)/, "has a # comment in its value. Put the comment on a line of its own"],
  [
    /^(export\s+)?((PM|PYLOTA)_\w+\s*)?=/,
    "has a second = or a variable's name in its value. Write NAME=value once",
  ],
  [
    /\$[{(]|(^|[/\\])\$[A-Za-z_]|\$[A-Z][A-Z_]|(^|[/\\])%[A-Za-z_]\w+%|\{\{/,
    "has a variable that was not expanded, such as $NAME. Write the value itself",
  ],
];

/**
 * What a file or a shell left in a value, to stand behind the setting's name. Never repeats the value.
 * @returns null when there is nothing
 */
export const artifactIn = (text: string): string | null =>
  ARTIFACTS.find(([pattern]) => pattern.test(text))?.[1] ?? null;

/** Whether a text that was meant as a path may be a URL or a connection string with a secret in it. */
export const mayHoldSecret = (text: string): boolean => /[@=?\r\n]|:\/\/[^/]*:/.test(text.trim());
