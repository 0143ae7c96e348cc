/**
 * Judges the names in an environment that are not ours but look so. A misspelt name is refused, because its setting
 * would silently have its default. Kubernetes, PM2 and applications set such names, too, and these must not stop a
 * start.
 */
import { distance } from "fastest-levenshtein";
import { misspells, nearest } from "../text/nearest.ts";
import { STORE_NAMES } from "./clean_text.ts";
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

/** Guesses at the name of `PM_STORE`. Beside that variable they are another program's. */
const STORE_GUESS = /^PM_(STORE|STORAGE|KV)(_(URL|URI|PATH|FILE))?$/;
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
 * @param tolerates whether an unknown `PM_*` name that resembles none of ours gets a warning instead of a refusal
 * @param isDefaultNew whether the default store is a file that does not exist yet
 */
export function checkNames(
  set: Env,
  tolerates: (name: string) => boolean,
  isDefaultNew = false,
): CheckedNames {
  const checked: CheckedNames = { own: {}, faults: [], warnings: [] };
  const hasStore = STORE_NAMES.some((name) => name in set) || "PM_STORE_FILE" in set;
  for (const [name, text] of Object.entries(set)) {
    const same = BY_LETTERS.get(lettersOf(name));
    const unknown = (meant: string): string =>
      `${name} is not a variable of this service; did you mean ${meant}?`;
    if (name.startsWith("PM_") && isServiceLink(name, text)) continue;
    if (FILE_VARIABLES.includes(name)) continue;
    if (name === same) checked.own[name] = text;
    else if (name.startsWith("PM_")) {
      const meant = !hasStore && STORE_GUESS.test(name) ? "PM_STORE" : misspeltName(name);
      const isLostDatabase = meant === null && !hasStore && POSTGRES_URL.test(text);
      if (isLostDatabase && (isDefaultNew || !tolerates(name))) {
        checked.faults.push(unknown(name.includes("OUTBOX") ? "PM_OUTBOX" : "PM_STORE"));
      } else if (meant === null && tolerates(name)) {
        checked.warnings.push(`${name} is ignored: it is not a variable of this service.`);
      } else checked.faults.push(unknown(meant ?? nearestName(name)));
    } else if (same !== undefined && !(same in set)) {
      // `pm_port` may be another program's. Only the wrong store does harm enough to refuse.
      const isStore = !hasStore && STORE_NAMES.some((store) => store === same);
      checked[isStore ? "faults" : "warnings"].push(unknown(same));
    }
  }
  return checked;
}

function misspeltName(name: string): string | null {
  const letters = lettersOf(name), asFile = name.replace(FILE_SUFFIX, "_FILE");
  if (FILE_VARIABLES.includes(asFile) && !STORE_GUESS.test(name)) return asFile;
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
    const next = name.startsWith("PM_") ? ASSIGNMENT.exec(text)?.[1] : undefined;
    return next === undefined
      ? []
      : `${name} has the setting ${next} in its value, because a line break was ` +
        "not recognized. Write each setting on its own line, and save the file with LF line ends.";
  });

export const withValues = (env: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(env).filter(([, text]) => text !== ""));

/** For a command that reads single variables of a clean environment. @throws ConfigError */
export function refuseMisspeltNames(env: Readonly<Record<string, string>>): void {
  const faults = [...joinedLineFaults(env), ...checkNames(withValues(env), () => true).faults];
  if (faults.length > 0) throw new ConfigError(faults);
}
