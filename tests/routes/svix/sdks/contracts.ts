/** Checks recorded responses against the route table, and against OpenAPI 3.0 and 3.1 documents. */
import * as z from "zod";
import { type CompiledSchema, compileSchema } from "../../../../lib/json_schema/compile.ts";
import type { Route } from "../../../../routes/server/table.ts";
import { svixRoutes } from "../../../../routes/svix/all.ts";
import type { Json } from "../../api/support.ts";
import { type Recorded, templateOf } from "./recorder.ts";

const fieldErrors = z.strictObject({
  detail: z.array(z.strictObject({ loc: z.array(z.string()).min(1), msg: z.string(), type: z.string() })).min(
    1,
  ),
});
const otherError = z.strictObject({ code: z.string().min(1), detail: z.string().min(1) });

export function rowOf({ method, path }: Pick<Recorded, "method" | "path">): Route | undefined {
  const rows = svixRoutes.filter((row) => row.method === method);
  const template = templateOf(rows.map((row) => row.path), path);
  return rows.find((row) => row.path === template);
}

/** What in a response differs from its row. */
export function rowViolations(response: Recorded): string[] {
  const { status, text, contentType } = response, row = rowOf(response);
  const success = row?.successes.find((success) => success.status === status);
  if (status < 400 && !success) return ["no row declares this status"];
  const schema = success ? success.response : status === 422 ? fieldErrors : otherError;
  if (schema === null) return text === "" ? [] : ["the row declares no body"];
  if (!contentType?.startsWith("application/json")) return [`the content type is ${contentType}`];
  const issues = schema.safeParse(JSON.parse(text)).error?.issues ?? [];
  return issues.map(({ path, message }) => `${["body", ...path].join(".")}: ${message}`);
}

/** The operation's responses by status. Undefined if the document lacks the operation. */
export function responsesIn({ paths }: Json, { method, path }: Recorded): Json {
  const verb = method.toLowerCase();
  const template = templateOf(Object.keys(paths).filter((name) => verb in paths[name]), path);
  return template && paths[template][verb].responses;
}

/**
 * What in a response differs from the documents. Its body must fit each of them. Where they disagree on the status
 * of a success, one of them must have it. An error that an operation does not list must have the form of its 404.
 */
export function documentViolations(documents: readonly Json[], response: Recorded): string[] {
  const { status, text } = response, violations: string[] = [];
  const declared = documents.map((document) => responsesIn(document, response));
  if (status < 400 && declared.some(Boolean) && !declared.some((responses) => responses?.[status])) {
    violations.push("no document declares this status");
  }
  for (const [i, document] of documents.entries()) {
    const responses = declared[i] ?? (status < 400 ? {} : document.paths["/api/v1/app"].post.responses);
    const similar = status < 400 ? Object.keys(responses).find((other) => other[0] === "2") : "404";
    const schema = (responses[status] ?? responses[similar!])?.content?.["application/json"]?.schema;
    if (schema === undefined) continue;
    if (text === "") {
      violations.push(`document ${i + 1}: a body is required`);
      continue;
    }
    const errors = validatorOf(schema, document).validate(JSON.parse(text), "body");
    violations.push(...errors.map(({ path, message }) => `document ${i + 1}: ${path} ${message}`));
  }
  return violations;
}

const validators = new WeakMap<object, CompiledSchema>();

function validatorOf(schema: Json, document: Json): CompiledSchema {
  const compiled = validators.get(schema) ?? compileSchema(jsonSchemaOf(schema, document));
  if ("errors" in compiled) throw new Error(`Cannot compile a schema: ${JSON.stringify(compiled.errors)}`);
  validators.set(schema, compiled);
  return compiled;
}

/** JSON Schema treats a format as a comment, but typed SDKs parse by it. */
function constraintOf(format: string): Json {
  if (format === "date-time") {
    return { pattern: "^\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?(Z|[+-]\\d\\d:\\d\\d)$" };
  }
  if (format === "uri") return { pattern: "^[a-zA-Z][a-zA-Z0-9+.-]*:[!-~]+$" };
  const [, unsigned, bits] = /^(u?)int(\d*)$/.exec(format) ?? [];
  if (bits === undefined) throw new Error(`Cannot check the format "${format}": it is unknown`);
  const limit = 2 ** (Math.min(Number(bits || 64), 53) - (unsigned ? 0 : 1));
  return { minimum: unsigned ? 0 : -limit, exclusiveMaximum: limit };
}

/** An OpenAPI schema as JSON Schema, with its references inlined. */
function jsonSchemaOf(schema: Json, document: Json): Json {
  if (typeof schema !== "object") return schema;
  const { $ref, nullable, format, example: _, ...rest } = schema;
  const convert = (inner: Json): Json => jsonSchemaOf(inner, document);
  for (const name of ["items", "additionalProperties", "not"]) {
    if (name in rest) rest[name] = convert(rest[name]);
  }
  for (const name of ["allOf", "anyOf", "oneOf"]) if (name in rest) rest[name] = rest[name].map(convert);
  if (rest.properties) {
    rest.properties = Object.fromEntries(
      Object.entries(rest.properties).map(([name, inner]) => [name, convert(inner)]),
    );
  }
  const all = [rest];
  if ($ref) {
    all.push(convert($ref.split("/").slice(1).reduce((at: Json, step: string) => at[step], document)));
  }
  if (format) all.push(constraintOf(format));
  const whole = all.length === 1 ? rest : { allOf: all };
  return nullable ? { if: { type: "null" }, else: whole } : whole;
}
