/**
 * Reads event types from a JSON or YAML file: `{ "order.paid": { description, schema, example } }`, an OpenAPI
 * document with webhooks, or a configuration file.
 */
import { existsSync } from "node:fs";
import * as z from "zod";
import type { FieldError } from "../../lib/errors.ts";
import { versionName } from "../../lib/events/payload_versions.ts";
import { fieldErrors, validate } from "../../lib/json/validate.ts";
import { CommandLineError, type Line, Refused } from "../command.ts";
import { isMapping } from "../../lib/json/exact_numbers.ts";
import type { SectionName } from "../../routes/api/config/protocol.ts";
import { type ConfigFile, readConfig } from "../config/read_config.ts";
import { isConfiguration, typesOfConfig } from "../config/types_section.ts";
import { isRefusedInTypes, lossWarning, type ParsedFile, readDocuments } from "../files/read_documents.ts";
import { fileName, STDIN } from "../files/read_file.ts";
import { type Definitions, Findings, ofType } from "./definition.ts";
import { Place } from "../../actors/event_types/openapi/place.ts";
import { type BodyKind, readWebhooks } from "./openapi/webhooks.ts";
import { ReferencedFiles } from "./referenced_files.ts";

const FIX = 'Correct the file. It holds { "order.paid": { "description": …, "schema": …, "example": … } }, ' +
  'or an OpenAPI document with "openapi" and "webhooks".';

const JSON_FORM = '{ "order.paid": { "description": "An order was paid." }, "order.sent": {} }';
const YAML_FORM = "\n    order.paid:\n      description: An order was paid.\n    order.sent: {}";

const entry = z.strictObject({
  description: z.string().nullish(),
  schema: z.custom(
    (value) => isMapping(value) || typeof value === "boolean",
    "must be an object or a boolean",
  )
    .nullish(),
  example: z.unknown().optional(),
});

/** These parts of an OpenAPI document describe no event. */
const UNREAD_SECTIONS = ["info", "paths", "servers", "tags"];

export interface TypesFile {
  types: Definitions;
  warnings: FieldError[];
  /** If the file is a configuration. */
  config?: ConfigFile;
  /** A configuration's payload versions, the oldest first. */
  versions?: string[];
}

/** The section is a list, or has one in `versions`. @throws Refused */
function versionsIn({ documents }: ParsedFile, config: ConfigFile): string[] {
  const section = (documents[0] as Record<string, unknown>).payload_versions;
  const listed = z.array(versionName).safeParse((isMapping(section) ? section.versions : section) ?? []);
  if (listed.error) {
    config.refuse([{ path: "payload_versions", message: 'must be a list of names, such as ["2026-04"]' }]);
  }
  return listed.data!;
}

/**
 * @param line has the option `--body`, and a configuration's variables
 * @param sections what is read of a configuration
 * @throws CommandLineError when there is no such file, Refused with every fault of its types.
 */
export async function readTypes(
  path: string,
  line: Line,
  sections: readonly SectionName[] = ["types"],
): Promise<TypesFile> {
  if (path !== STDIN && !existsSync(path)) {
    throw new CommandLineError(`the file ${fileName(path)} cannot be read: there is no such file`);
  }
  const parsed = await readDocuments(path), body = line.text("body") as BodyKind | undefined ?? "auto";
  const config = parsed.documents.some(isConfiguration) && await readConfig(parsed, line, sections);
  const file = config
    ? {
      types: typesOfConfig(config),
      warnings: config.warnings,
      config,
      versions: versionsIn(parsed, config),
    }
    : await typesOf(parsed, body);
  if (body !== "auto" && !parsed.documents.some(isOpenApi)) {
    file.warnings.push({
      path: "--body",
      message: "has no effect, because the file is not an OpenAPI document",
    });
  }
  return file;
}

const isOpenApi = (document: unknown): boolean => isMapping(document) && !isMapping(document.openapi ?? {});

async function typesOf({ path, text, documents, losses }: ParsedFile, body: BodyKind): Promise<TypesFile> {
  const findings = new Findings(), unread = documents.some(isOpenApi) ? UNREAD_SECTIONS : [];
  const suspects: FieldError[] = [];
  for (const loss of losses.filter(({ keys }) => keys.length > 1 && !unread.includes(keys[0]!))) {
    (isRefusedInTypes(loss) ? findings.faults : suspects).push(lossWarning(loss, text));
  }
  for (const value of documents) {
    const document = new Place(value, path);
    if (!isMapping(value)) {
      findings.faults.push({
        path: fileName(path),
        message: `must hold an object with a member for each type${
          Array.isArray(value) ? ", not a list" : ""
        }:${/\.ya?ml$/i.test(path) ? YAML_FORM : ` ${JSON_FORM}`}`,
      });
    } else if (document.text("swagger") !== undefined || document.text("asyncapi") !== undefined) {
      findings.faults.push({
        path: fileName(path),
        message: "is Swagger 2 or AsyncAPI; only OpenAPI 3 is read",
      });
    } else if (isOpenApi(value)) {
      await readWebhooks(document, body, findings);
    } else {
      const files = new ReferencedFiles(document, findings);
      for (const [name, definition] of Object.entries(value)) {
        // Editors add it, to find the schema of the file itself.
        if (name === "$schema" && typeof definition === "string") continue;
        readEntry(name, await files.bundleType(definition, (field) => `${name}: ${field}`), findings);
      }
    }
  }
  const { faults: errors } = findings;
  if (errors.length === 0) return { types: findings.types, warnings: [...suspects, ...findings.warnings] };
  // A value that YAML has cut off is often the cause of a fault, as in `$ref: #/$defs/Card`.
  const lines = [...errors, ...suspects].map(({ path, message }) => `\n  ${path} ${message}`);
  throw new Refused("invalid_types", `Cannot use these types:${lines.join("")}`, FIX, { errors });
}

function readEntry(name: string, value: unknown, findings: Findings): void {
  // In YAML, a name with nothing behind it is null.
  if (value !== null && !isMapping(value)) {
    const form = Array.isArray(value) ? `, not a list. Each type is a member of the file: ${JSON_FORM}` : "";
    findings.faults.push({ path: name, message: `must be an object${form}` });
    return;
  }
  const parsed = validate(entry, value ?? {});
  if (!parsed.success) {
    findings.faults.push(...ofType(name, fieldErrors(parsed.error)));
    return;
  }
  const { description, schema, example } = parsed.data as z.output<typeof entry>;
  findings.add(name, { description: description ?? "", schema: schema ?? {}, example: example ?? null });
}
