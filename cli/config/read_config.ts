/** Reads a configuration file into entries, with its variables replaced. The service judges their settings. */
import type { FieldError } from "../../lib/errors.ts";
import { isMapping } from "../../lib/json/exact_numbers.ts";
import { nearestField } from "../../lib/json/meant_field.ts";
import { type Entry, SECTION_NAMES, type SectionName } from "../../routes/api/config/protocol.ts";
import { type Line, Refused } from "../command.ts";
import type { KeyPlace } from "../files/key_places.ts";
import { parseDocuments } from "../files/read_documents.ts";
import { fileName, readText } from "../files/read_file.ts";
import { entriesOf, FIRST_LINE, isSingle, LAST_LINE, pathOf } from "./entries.ts";
import { Variables } from "./variables.ts";

const CODE = "invalid_config";
const SECTIONS = SECTION_NAMES.join(", ");
/** A secret is shown only once, and a made-up value would rotate it. */
const UNKNOWN_SECRET_ADVICE = `If you do not know an endpoint's signing secret, remove its "secret" field: ` +
  "an existing endpoint then keeps its secret. Another value would replace the secret.";

export interface ConfigFile {
  /** Those that the file has. The others are left alone. */
  sections: SectionName[];
  entries: Entry[];
  variables: Variables;
  /** @throws Refused with the line of each fault, if there is any */
  refuse(faults: readonly FieldError[]): void;
}

/** @throws Refused */
export async function readConfig(path: string, env: Line["env"]): Promise<ConfigFile> {
  const text = await readText(path), document = await documentOf(path, text);
  const places = (await import("../files/key_places.ts")).keyPlaces(text), variables = new Variables(env);
  const sections = SECTION_NAMES.filter((name) => isMapping(document[name]));
  const entries = sections.flatMap((name) => entriesOf(name, document[name] as Record<string, unknown>))
    .map((entry) => variables.expand(entry));
  function refuse(faults: readonly FieldError[]): void {
    if (faults.length === 0) return;
    const lines = faults.map(({ path, message }) =>
      `\n  ${lineOf(path, places)}${path} ${message}${
        message === "must be a string" ? ": put it in quotes" : ""
      }`
    );
    const advice = variables.lacksSigningSecret ? ` ${UNKNOWN_SECRET_ADVICE}` : "";
    throw new Refused(
      CODE,
      `Cannot use ${fileName(path)}:${lines.join("")}`,
      `Nothing was changed.${advice}`,
    );
  }
  refuse([...sectionFaults(document), ...entryFaults(entries, places), ...variables.faults]);
  return { sections, entries, variables, refuse };
}

async function documentOf(path: string, text: string): Promise<Record<string, unknown>> {
  const refused = (problem: string, fix: string): Refused =>
    new Refused(CODE, `Cannot read ${fileName(path)}: it ${problem}.`, fix);
  const lines = text.split("\n").map((line) => line.trim());
  if (lines.includes(FIRST_LINE) && !lines.includes(LAST_LINE)) {
    throw refused(`lacks the line "${LAST_LINE}", so it may be cut off`, "If it is complete, add that line.");
  }
  const [document, ...others] = await parseDocuments(path, text, CODE);
  if (others.length > 0) throw refused("has several YAML documents", 'Remove the "---" between them.');
  if (isMapping(document) && Object.keys(document).length > 0) return document;
  throw refused("has no section", `Write an object with some of ${SECTIONS}.`);
}

function* sectionFaults(document: Record<string, unknown>): Generator<FieldError> {
  for (const [path, content] of Object.entries(document)) {
    // Editors add `$schema`. A key with `x-` can hold YAML anchors.
    if (path === "$schema" || path.startsWith("x-")) continue;
    const section = SECTION_NAMES.find((name) => name === path);
    if (section === undefined) {
      yield { path, message: `is not a section (${SECTIONS})${nearestField(path, SECTION_NAMES)}` };
    } else if (content === null) {
      yield { path, message: "has no value: write {} for none, or leave the section out" };
    } else if (!isMapping(content)) {
      yield { path, message: `must be an object${isSingle(section) ? "" : " with a name for each entry"}` };
    }
  }
}

function* entryFaults(
  entries: readonly Entry[],
  places: ReadonlyMap<string, KeyPlace>,
): Generator<FieldError> {
  for (const entry of entries) {
    if (!isMapping(entry.settings)) {
      yield { path: pathOf(entry), message: "must be an object" };
      continue;
    }
    for (const [field, value] of Object.entries(entry.settings)) {
      // `color: #0f766e` would remove the colour.
      const path = pathOf(entry, field),
        message = "has no value: write null, or put a text that begins with # in quotes";
      if (value === null && places.get(path)?.isBlank) yield { path, message };
    }
  }
}

/** A field that is missing has the line of its parent. */
function lineOf(path: string, places: ReadonlyMap<string, KeyPlace>): string {
  if (places.has(path)) return `line ${places.get(path)!.line}: `;
  return path.includes(".") ? lineOf(path.slice(0, path.lastIndexOf(".")), places) : "";
}
