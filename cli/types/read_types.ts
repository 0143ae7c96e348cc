/**
 * Reads event types from a JSON or YAML file: `{ "order.paid": { description, schema, example } }`, or an OpenAPI
 * document with webhooks.
 */
import { existsSync } from "node:fs";
import * as z from "zod";
import type { FieldError } from "../../lib/errors.ts";
import { fieldErrors, validate } from "../../lib/json/validate.ts";
import { CommandLineError, Refused } from "../command.ts";
import { isMapping } from "../../lib/json/exact_numbers.ts";
import { readDocuments } from "../files/read_documents.ts";
import { fileName, STDIN } from "../files/read_file.ts";
import { type Definitions, Findings, ofType } from "./definition.ts";
import { Place } from "../../actors/event_types/openapi/place.ts";
import { type BodyKind, readWebhooks } from "./openapi/webhooks.ts";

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

/** @throws CommandLineError when there is no such file, Refused with every fault of its types. */
export async function readTypes(
  path: string,
  body: BodyKind = "auto",
): Promise<{ types: Definitions; warnings: FieldError[] }> {
  if (path !== STDIN && !existsSync(path)) {
    throw new CommandLineError(`the file ${fileName(path)} cannot be read: there is no such file`);
  }
  const findings = new Findings();
  for (const value of await readDocuments(path)) {
    const document = new Place(value, path), version = document.at("openapi").value;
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
    } else if (version !== undefined && version !== null && !isMapping(version)) {
      await readWebhooks(document, body, findings);
    } else {
      for (const [name, definition] of Object.entries(value)) {
        // Editors add it, to find the schema of the file itself.
        if (name !== "$schema" || typeof definition !== "string") readEntry(name, definition, findings);
      }
    }
  }
  const { faults: errors } = findings;
  if (errors.length === 0) return findings;
  const lines = errors.map(({ path, message }) => `\n  ${path} ${message}`);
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
