/**
 * Checks the text that names a store, in a variable or on a command line. Any text is a valid file name, so a
 * mistyped URL would otherwise start the service on a new, empty file.
 *
 * Releases up to 0.5.0 did just that. A file that exists under such a name is therefore still used, with a warning,
 * unless the name may hold a password. No message repeats such a name.
 */
import { resolve, sep } from "node:path";
import { isPsqlCommand } from "../postgres/url/syntax.ts";
import { findDriver, type Storage, storeForms } from "../store/storage.ts";
import { artifactIn, cleanValue, mayHoldSecret } from "./clean_text.ts";
import { foreignSyntaxIn, placeholderIn } from "./placeholders.ts";

/** `fault` and `warning` stand behind the name of the variable or option. */
export type StoreLocation =
  | { store: string; warning?: string; fault?: undefined }
  | { fault: string; store?: undefined; warning?: undefined };

const COMPANIONS = "with its -wal, -shm and .secrets.json files";

/** @param given the text as it was set @param separator of this system's paths */
export function locateStore(given: string, storage: Storage, separator: string = sep): StoreLocation {
  const isFile = (path: string): boolean => storage.files?.isFile(path) ?? false;
  const trimmed = given.trim(), driver = findDriver(storage, trimmed);
  if (driver === undefined) return { fault: storeForms(storage) };
  const mistake = findDriver(storage, given)?.can.file ? mistakeIn(given, storage, separator) : null;
  if (mistake !== null && isFile(given)) return existingFile(given, mistake, storage);
  if (!driver.can.file) {
    const fault = driver.fault(trimmed);
    return fault === null ? { store: trimmed } : { fault };
  }
  if (mistake === null) return { store: given };
  return mistakeIn(trimmed, storage, separator) === null && isFile(trimmed)
    ? { store: trimmed }
    : { fault: `${mistake}.` };
}

function existingFile(path: string, mistake: string, storage: Storage): StoreLocation {
  // The "@" and "=" of a placeholder or of a Windows path are not those of credentials.
  if (mayHoldSecret(path) && malformationIn(path, storage) !== null) {
    const start = /^[^:=@?\r\n]*[:=@?]?/.exec(path)![0];
    return {
      fault: `${mistake}. An earlier start took this value for a path, and created a store file under ` +
        `${
          JSON.stringify(`${resolve(start)}…`)
        }. To keep its data, move it ${COMPANIONS} to an ordinary path, ` +
        "and name that path, or copy it to a database with: pylota-webhooks store copy",
    };
  }
  const meant = cleanValue(path);
  return {
    store: path,
    warning:
      `${mistake}. The store file ${JSON.stringify(resolve(path))} exists under this very name, so it is ` +
      `used${
        meant === path ? "" : `, and not ${JSON.stringify(meant)}`
      }. Before you correct the value, stop the ` +
      `service and move the file ${COMPANIONS}.`,
  };
}

/** `12:30:05` and `+01:00`, as in the name of a backup. */
const TIME = /(?<![\d.])\d\d(:\d\d){1,2}(?!\d)/g;
const DRIVE = /^[A-Za-z]:(?![^/\\]*@)/;
/** The kind of a store in the place of its location, or what a template prints for a missing value. */
const WORD = /^(:?memory:?|platform|postgres(ql)?|sqlite3?|undefined|null|<.*>)$/i;

/** Why a text is probably not meant as the path of a file. Null: it is an ordinary path. */
function mistakeIn(text: string, storage: Storage, separator: string): string | null {
  if (isPsqlCommand(text)) return "is a psql command. Write its URL alone, without psql and the quotes";
  const isExplained = artifactIn(text) !== null || WORD.test(text) || /^[\w+:]+:\/\//.test(text);
  return (isExplained ? null : placeholderIn(text)) ?? malformationIn(text, storage) ??
    foreignSyntaxIn(text, separator);
}

/** What is left of a URL, a connection string or a line of a file. Null: nothing. */
function malformationIn(text: string, storage: Storage): string | null {
  if (text === "") return "is empty. Name the store";
  const artifact = artifactIn(text);
  if (artifact !== null) return artifact;
  if (/^~/.test(text)) return "begins with ~, which is not expanded. Write the whole path";
  const path = text.replace(DRIVE, "").replace(TIME, ""), forms = `It ${storeForms(storage)}`;
  if (/^(sqlite3?|file):/i.test(path)) return "is a file: or sqlite: URL. Write the file's path alone";
  if (/^jdbc:/i.test(path)) return "is a JDBC URL. Write postgres://user:password@host:5432/database";
  if (/^[A-Za-z_][\w ]*=/.test(path)) {
    return "is a keyword/value connection string. Write postgres://user:password@host:5432/database";
  }
  const scheme = /^([A-Za-z][\w+.-]{1,30}):\/\//.exec(path)?.[1];
  if (scheme !== undefined) return `has the unknown scheme ${scheme}://. ${forms}`;
  if (WORD.test(text)) return `is a word that names no store. ${forms}`;
  // A colon or a user before the first slash, or credentials or a scheme anywhere.
  if (/^[^/\\]*:|^[^/\\]*@[^/\\]*\/|:[^/\\]*@|:\/\/|^postgres(ql)?;?\/\//i.test(path)) {
    return `looks like a URL, but does not begin with a known scheme and ://. ${forms}. ` +
      "Begin a relative path of this form with ./";
  }
  return /[/\\]$/.test(text) ? "names a folder. Add the file's name, such as pm.db" : null;
}
