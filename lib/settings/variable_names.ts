/**
 * Judges the names in an environment that are not ours but look so. A misspelt name is refused, because its setting
 * would silently have its default. Kubernetes and PM2 set such names, too, and these must not stop a start.
 */
import { distance } from "fastest-levenshtein";
import { misspells, nearest } from "../text/nearest.ts";
import { VARIABLE_NAMES } from "./known_variables.ts";
import { FILE_SETTINGS, fileVariableOf } from "./setting_files.ts";
import { ConfigError } from "./config_error.ts";

type Env = Readonly<Record<string, string>>;

export interface CheckedNames {
  /** Our own variables. */
  own: Record<string, string>;
  faults: string[];
  warnings: string[];
}

/** What Kubernetes sets for a Service whose name is `pm` or begins with `pm-`. */
const SERVICE_LINK = /_SERVICE_(HOST|PORT(_\w+)?)$|_PORT_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?$/;
const isServiceLink = (name: string, text: string): boolean =>
  SERVICE_LINK.test(name) || (name.endsWith("_PORT") && /^(tcp|udp|sctp):\/\//.test(text));

/**
 * Names that resemble none of ours, but that mean a store or a service. Commands refuse them too, because they would
 * otherwise work on the default store or call the default URL.
 */
const TARGET_GUESSES: readonly (readonly [RegExp, string])[] = [
  [/^PM_(STORE|STORAGE|KV)(_(URL|URI|PATH|FILE))?$/, "PM_STORE"],
  [/^PM_URL(_FILE)?$/, "PYLOTA_URL$1"],
  [/^PM_API_?KEY(_FILE)?$/, "PYLOTA_KEY$1"],
];
const POSTGRES_URL = /postgres(ql)?(\+\w+)?:\/\//i;
/** From this many letters on, a name with two wrong ones is still a misspelling. */
const LONG_NAME_CHARS = 10;

const FILE_VARIABLES = FILE_SETTINGS.map(fileVariableOf);
const KNOWN_NAMES: readonly string[] = [...VARIABLE_NAMES, ...FILE_VARIABLES];
/** Guesses at `NAME_FILE`. */
const FILE_SUFFIX = /_(FILE|PATH|FILE_?(NAME|PATH))$/;

const lettersOf = (name: string): string => name.toUpperCase().replace(/[^A-Z0-9]/g, "");
const BY_LETTERS = new Map<string, string>(KNOWN_NAMES.map((name) => [lettersOf(name), name]));

/**
 * @param set the variables that have a value
 * @param allowsForeign whether a `PM_*` name that resembles none of ours may be another program's
 */
export function checkNames(
  set: Env,
  { allowsForeign = false }: { allowsForeign?: boolean } = {},
): CheckedNames {
  const checked: CheckedNames = { own: {}, faults: [], warnings: [] };
  const hasStore = "PM_STORE" in set || "PM_STORE_FILE" in set;
  for (const [name, text] of Object.entries(set)) {
    const same = BY_LETTERS.get(lettersOf(name));
    const unknown = (meant: string): string =>
      `${name} is not a variable of this service; did you mean ${meant}?`;
    if (name.startsWith("PM_") && isServiceLink(name, text)) continue;
    if (FILE_VARIABLES.includes(name)) continue;
    if (name === same) checked.own[name] = text;
    else if (name.startsWith("PM_")) {
      const meant = meantName(name);
      if (meant === null && allowsForeign) continue;
      const ofDatabase = name.includes("OUTBOX") ? "PM_OUTBOX" : "PM_STORE";
      checked.faults.push(
        unknown(meant ?? (!hasStore && POSTGRES_URL.test(text) ? ofDatabase : nearestName(name))),
      );
    } else if (same !== undefined && !(same in set)) {
      // `pm_port` may be another program's. Only the wrong store does harm enough to refuse.
      const isStore = !hasStore && same === "PM_STORE";
      checked[isStore ? "faults" : "warnings"].push(unknown(same));
    }
  }
  return checked;
}

/** The variable that a `PM_*` name in capitals stands for. Null: it resembles none. */
export const meantName = (name: string): string | null => guessedName(name) ?? misspeltName(name);

function guessedName(name: string): string | null {
  const guess = TARGET_GUESSES.find(([pattern]) => pattern.test(name));
  return guess === undefined ? null : name.replace(...guess);
}

function misspeltName(name: string): string | null {
  const letters = lettersOf(name), asFile = name.replace(FILE_SUFFIX, "_FILE");
  if (FILE_VARIABLES.includes(asFile)) return asFile;
  const isNear = (known: string): boolean =>
    misspells(letters, [known]) || (known.length >= LONG_NAME_CHARS && distance(letters, known) <= 2);
  return BY_LETTERS.get(letters) ?? [...BY_LETTERS].find(([known]) => isNear(known))?.[1] ?? null;
}

const nearestName = (name: string): string =>
  nearest(name, KNOWN_NAMES.map((known) => known.toLowerCase()))!.toUpperCase();

const ASSIGNMENT = new RegExp(`.(${KNOWN_NAMES.join("|")})\\s*=`, "s");

/** Shells and the runtimes' own `--env-file` read a file whose lines end in CR alone as one line. */
export const joinedLineFaults = (env: Env): string[] =>
  Object.entries(env).flatMap(([name, text]) => {
    const isOurs = name.startsWith("PM_") || KNOWN_NAMES.includes(name);
    const next = isOurs ? ASSIGNMENT.exec(text)?.[1] : undefined;
    return next === undefined
      ? []
      : `${name} has the setting ${next} in its value, because a line break was ` +
        "not recognized. Write each setting on its own line, and save the file with LF line ends.";
  });

export const withValues = (env: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(env).filter(([, text]) => text !== ""));

/** For a command that reads single variables of a clean environment. @throws ConfigError */
export function refuseMisspeltNames(env: Readonly<Record<string, string>>): void {
  const faults = [...joinedLineFaults(env), ...checkNames(withValues(env), { allowsForeign: true }).faults];
  if (faults.length > 0) throw new ConfigError(faults);
}
