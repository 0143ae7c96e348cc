/** Reads a configuration file into entries, with its variables replaced. The service judges their settings. */
import { Place } from "../../actors/event_types/openapi/place.ts";
import type { FieldError } from "../../lib/errors.ts";
import { isMapping } from "../../lib/json/exact_numbers.ts";
import { nearestField } from "../../lib/json/meant_field.ts";
import { type Entry, SECTION_NAMES, type SectionName } from "../../routes/api/config/protocol.ts";
import { type Line, Refused } from "../command.ts";
import { lossWarning, type ParsedFile } from "../files/read_documents.ts";
import { fileName } from "../files/read_file.ts";
import type { Loss } from "../files/yaml_losses.ts";
import { ReferencedFiles } from "../types/referenced_files.ts";
import {
  entriesOf,
  FIRST_LINE,
  isSectionKey,
  isSingle,
  LAST_LINE,
  pathOf,
  withLongForms,
} from "./entries.ts";
import { withoutLiteralMarks } from "./literal_references.ts";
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
  /** The sections with entries that were not asked for. */
  skipped: SectionName[];
  /** As written, so it may have a reference. */
  environment: string | undefined;
  /** The caller decides what an unset one means. */
  variables: Variables;
  warnings: FieldError[];
  /** @throws Refused with the line of each fault, if there is any */
  refuse(faults: readonly FieldError[]): void;
}

/** @param wanted the sections to read @throws Refused */
export async function readConfig(
  parsed: ParsedFile,
  line: Line,
  wanted: readonly SectionName[] = SECTION_NAMES,
): Promise<ConfigFile> {
  const { path, text } = parsed, document = withLongForms(documentOf(parsed));
  const places = (await import("../files/key_places.ts")).keyPlaces(text),
    variables = new Variables(line.env);
  const present = SECTION_NAMES.filter((name) => isMapping(document[name]));
  const entriesIn = (name: SectionName): Entry[] =>
    entriesOf(name, document[name] as Record<string, unknown>);
  const sections = present.filter((name) => wanted.includes(name)), written = sections.flatMap(entriesIn);
  const findings = { faults: [] as FieldError[], warnings: [] as FieldError[] };
  const files = new ReferencedFiles(new Place(document, path), findings);
  const entries = await Array.fromAsync(written, async (one) => {
    const entry = variables.expand(withoutLiteralMarks(one, findings));
    if (entry.section !== "types") return entry;
    return { ...entry, settings: await files.bundleType(entry.settings, (field) => pathOf(entry, field)) };
  });
  // `color: #0f766e` would remove the colour, and `phone: +4930123` would filter out every event.
  const losses = parsed.losses.filter((one) => isInUse(one, sections));
  function refuse(faults: readonly FieldError[]): void {
    if (faults.length === 0) return;
    const lines = faults.map(({ path, message }) =>
      `\n  ${lineOf(path, places)}${path} ${message}${
        message === "must be a string" ? ": put it in quotes" : ""
      }`
    );
    const lacksSecret = variables.unset.some(({ path, entry }) =>
      path === `${entry}.secret` && faults.some((one) => one.path === path)
    );
    const advice = lacksSecret ? ` ${UNKNOWN_SECRET_ADVICE}` : "";
    throw new Refused(
      CODE,
      `Cannot use ${fileName(path)}:${lines.join("")}`,
      `Nothing was changed.${advice}`,
    );
  }
  refuse([
    ...sectionFaults(document),
    ...written.flatMap((entry) =>
      isMapping(entry.settings) ? [] : { path: pathOf(entry), message: "must be an object" }
    ),
    ...losses.filter((one) => !one.mayBeMeant).map(({ keys, message }) => ({
      path: keys.join("."),
      message,
    })),
    ...findings.faults,
    ...variables.faults,
  ]);
  return {
    sections,
    entries,
    skipped: present.filter((name) => !wanted.includes(name) && entriesIn(name).length > 0),
    environment: document.environment as string | undefined,
    variables,
    warnings: [
      ...losses.filter((one) => one.mayBeMeant).map((one) => lossWarning(one, parsed.text)),
      ...findings.warnings,
    ],
    refuse,
  };
}

/** Whether the value is inside an entry of these sections, or under an `x-` key, from which an alias may take it. */
function isInUse({ keys }: Loss, sections: readonly SectionName[]): boolean {
  const section = keys[0] as SectionName;
  return section.startsWith("x-") || sections.includes(section) && keys.length > (isSingle(section) ? 1 : 2);
}

function documentOf({ path, text, documents: [document, ...others] }: ParsedFile): Record<string, unknown> {
  const refused = (problem: string, fix: string): Refused =>
    new Refused(CODE, `Cannot read ${fileName(path)}: it ${problem}.`, fix);
  const lines = text.split("\n").map((line) => line.trim());
  if (lines.includes(FIRST_LINE) && !lines.includes(LAST_LINE)) {
    throw refused(`lacks the line "${LAST_LINE}", so it may be cut off`, "If it is complete, add that line.");
  }
  if (others.length > 0) throw refused("has several YAML documents", 'Remove the "---" between them.');
  if (isMapping(document) && Object.keys(document).length > 0) return document;
  throw refused("has no section", `Write an object with some of ${SECTIONS}.`);
}

function* sectionFaults(document: Record<string, unknown>): Generator<FieldError> {
  for (const [path, content] of Object.entries(document)) {
    if (path === "environment" && (typeof content !== "string" || content.trim() === "")) {
      yield { path, message: 'must be the name of one environment, such as "production"' };
    }
    if (!isSectionKey(path)) continue;
    const section = SECTION_NAMES.find((name) => name === path);
    if (section === undefined) {
      yield {
        path,
        message: `is not a section (${SECTIONS})${nearestField(path, [...SECTION_NAMES, "environment"])}`,
      };
    } else if (section === "payload_versions" && !isMapping(content)) {
      yield { path, message: 'must be a list, such as ["2026-04", "2026-10"]' };
    } else if (content === null) {
      yield { path, message: "has no value: write {} for none, or leave the section out" };
    } else if (!isMapping(content)) {
      yield { path, message: `must be an object${isSingle(section) ? "" : " with a name for each entry"}` };
    }
  }
}

/** A field that is missing has the line of its parent. */
function lineOf(path: string, places: ReadonlyMap<string, number>): string {
  if (places.has(path)) return `line ${places.get(path)}: `;
  return path.includes(".") ? lineOf(path.slice(0, path.lastIndexOf(".")), places) : "";
}
