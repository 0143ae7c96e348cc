/**
 * References to variables in a configuration: `Bearer ${PYLOTA_CRM_TOKEN}`. `$${` is a literal `${`. Only the branding
 * and the endpoints have references, and there code and free text stay as they are written.
 */
import { WITHHELD } from "../../actors/accounts/endpoints/declared/export.ts";
import type { FieldError } from "../../lib/errors.ts";
import { isMapping } from "../../lib/json/exact_numbers.ts";
import type { Entry } from "../../routes/api/config/protocol.ts";
import { pathOf } from "./entries.ts";

/** A file cannot send other secrets of a CI job to an endpoint. On Deno the command could not read them either. */
const PREFIX = "PYLOTA_";
const ALLOWED_NAME = /^PYLOTA_(?!KEY(_FILE)?$)\w+$/i;
const VERBATIM = ["transformation", "filter", "description", "metadata"];
const REFERENCE = /\$\$\{|\$\{(?:(\w+)\})?/g;
/** The syntax of a shell, which would be sent as the secret itself. */
const SHELL_REFERENCE = /(\$(env:)?|%)PYLOTA_/;
/** A shorter value would be found in ordinary words. */
const MIN_REDACTED_CHARS = 6;

const isWithheld = (value: unknown): boolean => isMapping(value) && value.withheld === WITHHELD.withheld;

/** The entry with each text or placeholder replaced, where references count. */
function mapTexts(entry: Entry, replace: (value: unknown, path: string[]) => unknown): Entry {
  function walk(value: unknown, path: string[]): unknown {
    if (VERBATIM.includes(path[0]!)) return value;
    if (typeof value === "string" || isWithheld(value)) return replace(value, path);
    if (Array.isArray(value)) return value.map((item, i) => walk(item, [...path, String(i)]));
    if (!isMapping(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, walk(item, [...path, key])]));
  }
  return ["endpoints", "branding"].includes(entry.section)
    ? { ...entry, settings: walk(entry.settings, []) }
    : entry;
}

/** For an export: each withheld value becomes a reference. @param names gets the names of the new variables */
export const withReferences = (entry: Entry, names: Set<string>): Entry =>
  mapTexts(entry, (value, path) => {
    if (typeof value === "string") return value.replaceAll("${", () => "$${");
    const words = [entry.name, ...path].map((part) => part.match(/[a-z\d]+/gi)?.join("_") ?? "X");
    const stem = PREFIX + words.join("_").toUpperCase();
    let name = stem;
    for (let count = 2; names.has(name); count++) name = `${stem}_${count}`;
    names.add(name);
    return `\${${name}}`;
  });

/** Replaces references, and remembers their values to keep them out of the output. */
export class Variables {
  readonly faults: FieldError[] = [];
  /** Whether the variable of an endpoint's signing secret is not set. */
  lacksSigningSecret = false;
  readonly #values = new Map<string, string>();
  /** In lower case, as the service reports the names of headers. */
  readonly #paths: string[] = [];

  constructor(readonly env: Readonly<Record<string, string>>) {}

  expand(entry: Entry): Entry {
    return mapTexts(entry, (text, keys) => {
      if (typeof text !== "string") return text;
      const path = pathOf(entry, keys.join("."));
      if (SHELL_REFERENCE.test(text)) {
        this.#refuse(path, "names a variable as a shell does: write ${PYLOTA_NAME}");
      }
      return text.replace(
        REFERENCE,
        (match, name?: string) => match === "$${" ? "${" : this.#valueOf(name, path),
      );
    });
  }

  #valueOf(name: string | undefined, path: string): string {
    if (name === undefined) {
      return this.#refuse(
        path,
        "has a ${ that is no reference: write ${PYLOTA_NAME}, or $${ for the text itself",
      );
    }
    if (!name.startsWith(PREFIX) || !ALLOWED_NAME.test(name)) {
      return this.#refuse(
        path,
        `cannot use ${name}: a variable's name must begin with ${PREFIX}, and not be PYLOTA_KEY`,
      );
    }
    // `echo` and files of Windows leave line ends behind. Spaces may belong to a password.
    const value = (this.env[name] ?? "").replace(/[\r\n]+$/, "");
    if (value.trim() === "") {
      this.lacksSigningSecret ||= path.endsWith(".secret");
      return this.#refuse(path, `needs the variable ${name}, which is not set or empty`);
    }
    this.#values.set(value, name);
    this.#paths.push(path.toLowerCase());
    return value;
  }

  #refuse(path: string, message: string): string {
    this.faults.push({ path, message });
    return "";
  }

  /** Whether a variable supplies the value at this path, or a part of it. */
  supplies(path: string): boolean {
    return this.#paths.some((one) => `${one}.`.startsWith(`${path.toLowerCase()}.`));
  }

  /** The text with references in place of their values. */
  redact(text: string): string {
    return [...this.#values].filter(([value]) => value.length >= MIN_REDACTED_CHARS)
      .sort(([a], [b]) => b.length - a.length)
      .reduce((rest, [value, name]) => rest.replaceAll(value, () => `\${${name}}`), text);
  }
}
