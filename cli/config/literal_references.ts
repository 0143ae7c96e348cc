/**
 * Finds texts of a configuration that name a variable, but would be applied as written: `Bearer $CRM_TOKEN`, or a
 * reference in a filter. Such a text is refused, unless it begins with `literal:`. Pure.
 */
import type { FieldError } from "../../lib/errors.ts";
import { isMapping } from "../../lib/json/exact_numbers.ts";
import type { Entry } from "../../routes/api/config/protocol.ts";
import { handlerDepth, pathOf } from "./entries.ts";
import { isVerbatim } from "./variables.ts";

const LITERAL = "literal:";
const OWN_REFERENCE = /\$\{PYLOTA_\w+\}|(\$\{?|env[.:]|%)PYLOTA_\w+/;
/** Code and free text have other uses for this syntax, but a filter hardly has. */
const ANY_REFERENCE = /\$\{\w+\}/;
/** How shells, Make and template engines name a variable: `$TOKEN`, `$(TOKEN)`, `{{ token }}`, `%TOKEN%`, `<TOKEN>`. */
const FOREIGN_REFERENCE =
  /(^|[\s=/:])(\$(env:)?[A-Z_][A-Z\d_]{2,}\b|\$[a-z]+_[a-z_]+$|%[A-Z][A-Z_]{2,}%|<[A-Z][A-Z_]{2,}>|PYLOTA_[A-Z])|\$\([A-Za-z][^()]*\)|\{\{ *[\w.][^{}]*\}\}|((?<!\$)\{|env\.|\$(env:)?|%)PYLOTA_/;

const fieldAt = (entry: Entry, keys: readonly string[]): string | undefined =>
  entry.section === "types" ? undefined : keys[handlerDepth(entry.section, keys)];

/** Why a value needs `literal:`, or null. The text may be a secret after all, so the message does not repeat it. */
function referenceProblem(entry: Entry, keys: readonly string[], text: string): string | null {
  if (fieldAt(entry, keys) === "filter") {
    return OWN_REFERENCE.test(text) || ANY_REFERENCE.test(text)
      ? "names a variable, but a filter would compare events with that text: write the value itself"
      : null;
  }
  return !isVerbatim(entry, keys) && FOREIGN_REFERENCE.test(text)
    ? "seems to name a variable, but only ${PYLOTA_NAME} is replaced: write that"
    : null;
}

/** The entry with each string replaced. @param visitKey gets the path of each member */
function mapStrings(
  entry: Entry,
  replace: (text: string, keys: string[]) => string,
  visitKey: (keys: string[]) => void = () => {},
): Entry {
  function walk(value: unknown, keys: string[]): unknown {
    visitKey(keys);
    if (typeof value === "string") return replace(value, keys);
    if (Array.isArray(value)) return value.map((item, i) => walk(item, [...keys, String(i)]));
    if (!isMapping(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, walk(item, [...keys, key])]));
  }
  return { ...entry, settings: walk(entry.settings, []) };
}

/** For an export: each text that would be refused gets `literal:`. */
export const withLiteralMarks = (entry: Entry): Entry =>
  mapStrings(entry, (text, keys) => referenceProblem(entry, keys, text) === null ? text : LITERAL + text);

/**
 * The entry without its `literal:` marks. Before a text that needs none, the word is a part of the text.
 * @param findings gets a warning only for text that is merely shown, such as a description
 */
export function withoutLiteralMarks(
  entry: Entry,
  findings: { faults: FieldError[]; warnings: FieldError[] },
): Entry {
  function checkVerbatim(text: string, keys: string[], isShownOnly: boolean): void {
    const [reference] = OWN_REFERENCE.exec(text) ?? [];
    if (reference === undefined) return;
    (isShownOnly ? findings.warnings : findings.faults).push({
      path: pathOf(entry, keys.join(".")),
      message: `has the variable ${reference}, which is not replaced here: write the value itself`,
    });
  }
  const isShownOnly = (keys: string[]): boolean =>
    isVerbatim(entry, keys) && !["filter", "transformation"].includes(fieldAt(entry, keys)!);
  return mapStrings(entry, (text, keys) => {
    const problem = referenceProblem(entry, keys, text);
    if (problem === null) {
      if (isVerbatim(entry, keys)) checkVerbatim(text, keys, isShownOnly(keys));
      return text;
    }
    if (text.startsWith(LITERAL)) return text.slice(LITERAL.length);
    findings.faults.push({
      path: pathOf(entry, keys.join(".")),
      message: `${problem}, or begin the value with ${LITERAL} to use it as written`,
    });
    return text;
  }, (keys) => checkVerbatim(keys.at(-1) ?? entry.name, keys, isShownOnly(keys)));
}
