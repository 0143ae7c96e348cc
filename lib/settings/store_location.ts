/**
 * Checks the text that names a store, in a variable or on a command line. Any text is a valid file name, so a
 * mistyped URL would otherwise start the service on a new, empty file.
 */
import { sep } from "node:path";
import { isPsqlCommand } from "../postgres/url/syntax.ts";
import { findDriver, type Storage, storeForms } from "../store/storage.ts";
import { artifactIn } from "./clean_text.ts";
import { foreignSyntaxIn, placeholderIn } from "./placeholders.ts";

/** `fault` stands behind the name of the variable or option. It never repeats the text, which may hold a password. */
export type StoreLocation = { store: string; fault?: undefined } | { fault: string; store?: undefined };

/** Without this advice, the corrected value would name a new, empty store. */
const MOVE_FIRST =
  "A store file exists under this very name. To keep its data, first move it with its -wal, -shm " +
  "and .secrets.json files to an ordinary path";

/** @param given the text as it was set @param separator of this system's paths */
export function locateStore(given: string, storage: Storage, separator: string = sep): StoreLocation {
  const isFile = (path: string): boolean => storage.files?.isFile(path) ?? false;
  const trimmed = given.trim(), driver = findDriver(storage, trimmed);
  if (driver === undefined) return { fault: storeForms(storage) };
  const mistake = findDriver(storage, given)?.can.file ? mistakeIn(given, storage, separator) : null;
  if (mistake !== null && isFile(given)) return { fault: `${mistake}. ${MOVE_FIRST}.` };
  if (!driver.can.file) {
    const fault = driver.fault(trimmed);
    return fault === null ? { store: trimmed } : { fault };
  }
  if (mistake === null) return { store: given };
  return mistakeIn(trimmed, storage, separator) === null && isFile(trimmed)
    ? { store: trimmed }
    : { fault: `${mistake}.` };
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
