/** Copies the schema files that a type refers to into its schema, because the service stores one document for each. */
import { bundleSchema } from "../../actors/event_types/openapi/bundle_schema.ts";
import { Place } from "../../actors/event_types/openapi/place.ts";
import { Resolver, WebhookFault } from "../../actors/event_types/openapi/resolver.ts";
import { isMapping } from "../../lib/json/exact_numbers.ts";
import { References } from "../../lib/json_schema/references.ts";
import type { Findings } from "./definition.ts";
import { fileLoader } from "./openapi/load_file.ts";

function refersToFiles(schema: unknown): boolean {
  const references = new References(schema);
  return Array.from(subSchemasOf(references))
    .some((part) => typeof part.$ref === "string" && references.isRemote(part, part.$ref));
}

function* subSchemasOf(references: References): Generator<Record<string, unknown>> {
  for (let part = references.indexNext(); part !== null; part = references.indexNext()) yield part;
}

/** For the types of one file of types or configuration. */
export class ReferencedFiles {
  readonly #resolver: Resolver;

  /** @param findings gets the faults of references, and the warnings of the files */
  constructor(readonly document: Place, readonly findings: Pick<Findings, "faults" | "warnings">) {
    this.#resolver = new Resolver(document, fileLoader(document, findings.warnings));
  }

  /**
   * The type with `schema` and each of its `schemas` self-contained. A schema that already is stays as it was written.
   * @param pathOf gives the path of a fault in a field of the type
   */
  async bundleType(type: unknown, pathOf: (field: string) => string): Promise<unknown> {
    if (!isMapping(type)) return type;
    const bundled = { ...type };
    if ("schema" in type) bundled.schema = await this.#bundle(type.schema, pathOf("schema"));
    if (isMapping(type.schemas)) {
      const versions: [string, unknown][] = [];
      for (const [version, schema] of Object.entries(type.schemas)) {
        versions.push([version, await this.#bundle(schema, pathOf(`schemas.${version}`))]);
      }
      bundled.schemas = Object.fromEntries(versions);
    }
    return bundled;
  }

  /** A schema with a fault becomes empty, so that the fault is reported once. */
  async #bundle(schema: unknown, path: string): Promise<unknown> {
    if (!refersToFiles(schema)) return schema;
    try {
      // It is a document of its own, so `#` means the schema and not the file.
      return await bundleSchema([new Place(schema, this.document.file)], this.#resolver, false);
    } catch (error) {
      if (!(error instanceof WebhookFault)) throw error;
      this.findings.faults.push({ path, message: error.message });
      return {};
    }
  }
}
