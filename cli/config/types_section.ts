/** Reads a configuration file in the place of a file of event types. */
import { isMapping } from "../../lib/json/exact_numbers.ts";
import { nearestField } from "../../lib/json/meant_field.ts";
import { fieldErrors, validateRequest } from "../../lib/json/validate.ts";
import { SECTION_NAMES } from "../../routes/api/config/protocol.ts";
import { typeDefinition } from "../../routes/api/event_types/schemas.ts";
import { withDoubles } from "../files/exact_numbers.ts";
import { type Definition, type Definitions, schemaFindings } from "../types/definition.ts";
import { TYPE_DEFAULTS } from "../types/registry.ts";
import { isSectionKey, pathOf } from "./entries.ts";
import type { ConfigFile } from "./read_config.ts";

const TYPE_FILE_FIELDS = ["description", "schema", "example"];

/** A file of types may have a type named `branding`, so a section's name alone does not decide. */
export function isConfiguration(document: unknown): boolean {
  if (!isMapping(document) || "openapi" in document) return false;
  if (Array.isArray(document.payload_versions)) return true;
  const sections = SECTION_NAMES.map((name) => document[name]).filter(isMapping);
  const members = sections.flatMap((section) => Object.keys(section));
  if (typeof document.environment === "string" || members.some((key) => !TYPE_FILE_FIELDS.includes(key))) {
    return true;
  }
  return "types" in document && members.length === 0 &&
    Object.keys(document).filter(isSectionKey).length === sections.length;
}

/** As in `config apply`, a field that is left out has its default. @throws Refused */
export function typesOfConfig(file: ConfigFile): Definitions {
  const types = new Map<string, Definition>();
  file.refuse(
    file.entries.filter(({ section }) => section === "types").flatMap((entry) => {
      const { error } = validateRequest(typeDefinition, withDoubles(entry.settings));
      const stated = Object.entries(entry.settings as object).filter(([, value]) => value !== null);
      const type = { ...TYPE_DEFAULTS, ...Object.fromEntries(stated) } as Definition;
      types.set(entry.name, type);
      const faults = error
        ? fieldErrors(error, "", typeDefinition, nearestField)
        : schemaFindings(entry.name, type).faults;
      return faults.map(({ path, message }) => ({ path: pathOf(entry, path), message }));
    }),
  );
  return types;
}
