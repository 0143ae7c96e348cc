/**
 * References to variables in a configuration: `Bearer ${PYLOTA_CRM_TOKEN}`. `$${` is a literal `${`. Types, names,
 * code and free text stay as they are written.
 */
import * as z from "zod";
import { declaration } from "../../actors/accounts/endpoints/declared/declaration.ts";
import { isWithheld, WITHHELD } from "../../actors/accounts/endpoints/declared/export.ts";
import type { FieldError } from "../../lib/errors.ts";
import { isMapping } from "../../lib/json/exact_numbers.ts";
import { validate } from "../../lib/json/validate.ts";
import type { Entry, SectionName } from "../../routes/api/config/protocol.ts";
import { policyPatch } from "../../lib/settings/tenant_policy.ts";
import { handlerDepth, pathOf } from "./entries.ts";

/** A file cannot send other secrets of a CI job to an endpoint. On Deno the command could not read them either. */
const PREFIX = "PYLOTA_";
const ALLOWED_NAME = /^PYLOTA_(?!KEY(_FILE)?$)\w+$/i;
const VERBATIM = ["transformation", "filter", "description", "metadata"];
const REFERENCE = /\$\$\{|\$\{(?:(\w+)\})?/g;
/** A shorter value would be found in ordinary words. */
const MIN_REDACTED_CHARS = 6;
/** Of the sections that have numbers or booleans. */
const SCHEMAS: Partial<Record<SectionName, z.ZodType>> = {
  endpoints: declaration,
  policies: policyPatch,
  sources: z.object({ endpoints: z.record(z.string(), declaration) }),
};

export interface UnsetVariable {
  name: string;
  /** The path of the value, and that of its entry or handler. */
  path: string;
  entry: string;
}

export const unsetFault = ({ path, name }: UnsetVariable): FieldError => ({
  path,
  message: `needs the variable ${name}, which is not set or empty`,
});

export const isVerbatim = ({ section }: Entry, keys: readonly string[]): boolean =>
  section === "types" || VERBATIM.includes(keys[handlerDepth(section, keys)]!);

/** The entry with each text or placeholder replaced, where references count. */
function mapTexts(entry: Entry, replace: (value: unknown, path: string[]) => unknown): Entry {
  function walk(value: unknown, path: string[]): unknown {
    if (isVerbatim(entry, path)) return value;
    if (typeof value === "string" || isWithheld(value)) return replace(value, path);
    if (Array.isArray(value)) return value.map((item, i) => walk(item, [...path, String(i)]));
    if (!isMapping(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, walk(item, [...path, key])]));
  }
  return { ...entry, settings: walk(entry.settings, []) };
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
  readonly unset: UnsetVariable[] = [];
  readonly #values = new Map<string, string>();
  /** In lower case, as the service reports the names of headers. */
  readonly #paths: string[] = [];

  constructor(readonly env: Readonly<Record<string, string>>) {}

  /** A value that lacks a variable becomes `WITHHELD`. A signing secret is then left out, which keeps the stored one. */
  expand(entry: Entry): Entry {
    return this.#converted(mapTexts(entry, (text, keys) => {
      if (typeof text !== "string") return text;
      const depth = handlerDepth(entry.section, keys),
        field = keys.slice(depth).join("."),
        count = this.unset.length;
      const value = this.expandText(
        text,
        pathOf(entry, keys.join(".")),
        pathOf(entry, keys.slice(0, depth).join(".")),
      );
      return this.unset.length === count ? value : field === "secret" ? undefined : WITHHELD;
    }));
  }

  expandText(text: string, path: string, entry = path): string {
    return text.replace(
      REFERENCE,
      (match, name?: string) => match === "$${" ? "${" : this.#valueOf(name, path, entry),
    );
  }

  /** A variable's text becomes a number or a boolean only where the field takes no text: a password may be `1234`. */
  #converted(entry: Entry): Entry {
    const schema = SCHEMAS[entry.section];
    if (schema === undefined || !this.supplies(pathOf(entry))) return entry;
    const expected = new Map(
      validate(schema, entry.settings).error?.issues.flatMap((issue) =>
        issue.code === "invalid_type" ? [[issue.path.join("."), issue.expected]] : []
      ),
    );
    return mapTexts(entry, (text, keys) => {
      const path = pathOf(entry, keys.join(".")), kind = expected.get(keys.join("."));
      if (typeof text !== "string" || kind !== "number" && kind !== "boolean" || !this.supplies(path)) {
        return text;
      }
      const word = text.trim().toLowerCase(), isNumber = kind === "number";
      if (word === "null" || (isNumber ? /^-?(0|[1-9]\d{0,15})(\.\d+)?$/ : /^(true|false)$/).test(word)) {
        return JSON.parse(word);
      }
      const wanted = isNumber ? "a number such as 5 or 0.5" : "true or false";
      return this.#refuse(path, `must be ${wanted}: correct ${this.#values.get(text) ?? "its variable"}`);
    });
  }

  #valueOf(name: string | undefined, path: string, entry: string): string {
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
      this.unset.push({ name, path, entry });
      return "";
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
