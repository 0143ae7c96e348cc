/**
 * Checks a request's path, query and body against its row's schemas. A refusal is a 400 with the
 * path of each wrong field.
 */
import { type FieldError, invalidRequest } from "../../lib/errors.ts";
import { readingMs } from "../../lib/json/large.ts";
import { suggestion } from "../../lib/json/meant_field.ts";
import { fieldErrors, MAX_FIELD_ERRORS, validate, validateRequest } from "../../lib/json/validate.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { Body } from "./body.ts";
import { validationMessage } from "../../lib/json/validation_messages.ts";
import type { Route } from "./table.ts";
import { sameDayEnds } from "../../lib/time_input.ts";

export const NO_BODY: Body = { bytes: new Uint8Array(0), json: null, raw: false };

/** The JSON body as its schema returns it. A row without a schema takes no body, null or an empty object. */
export function parseBody(row: Route, body: Body, budget: Budget): Promise<unknown> | undefined {
  if (body.raw) return undefined;
  if (row.body === null) {
    const sent = body.json?.value;
    if (sent === undefined || sent === null) return undefined;
    const fields = typeof sent === "object" && !Array.isArray(sent) ? Object.keys(sent) : null;
    if (fields === null) throw invalidRequest([{ path: "body", message: "must be an object or absent" }]);
    if (fields.length === 0) return undefined;
    const unknown = fields.slice(0, MAX_FIELD_ERRORS);
    throw invalidRequest(unknown.map((name) => ({ path: name || "body", message: "is not a known field" })));
  }
  const schema = row.body, given = body.json === null ? {} : body.json.value;
  // A generated client sends an optional body that was not given as null.
  const sent = given === null && !row.dialect && schema.safeParse({}).success ? {} : given;
  return budget.run(readingMs(body.json?.parsedChars ?? 0), () => {
    const result = row.dialect ? validate(schema, sent) : validateRequest(schema, sent);
    if (result.success) return result.data;
    const errors = fieldErrors(result.error, "", schema);
    const fix = body.json === null ? "The request's body is empty. Send a JSON object." : undefined;
    throw invalidRequest(errors.map((error) => ({ ...error, path: error.path || "body" })), fix);
  }, tooSlow);
}

const tooSlow = () =>
  invalidRequest(
    [{ path: "body", message: "takes too long to check: it holds very many values" }],
    "Send a smaller request.",
  );

/**
 * Parses each value with the schema of its name. Unknown query parameters are refused, like
 * unknown fields of a body.
 */
export function parseFields(
  fields: Route["params"],
  values: Record<string, string | undefined>,
  where: "path" | "query",
): Record<string, unknown> {
  const errors: FieldError[] = [];
  const parsed: Record<string, unknown> = {};
  for (const name of Object.keys(values)) {
    if (where === "query" && !Object.hasOwn(fields, name)) {
      const hint = errors.length < MAX_FIELD_ERRORS ? suggestion(name, Object.keys(fields)) : "";
      errors.push({ path: name || "query", message: `is not a known parameter${hint}` });
    }
  }
  for (const [name, schema] of Object.entries(fields)) {
    const result = schema.safeParse(values[name], { error: validationMessage });
    if (result.success) parsed[name] = result.data;
    else errors.push(...fieldErrors(result.error, name));
  }
  if (errors.length > 0) throw invalidRequest(errors);
  return parsed;
}

export function queryOf(url: URL): Record<string, string> {
  const values: Record<string, string> = {};
  if (url.search === "") return values;
  for (const [name, value] of url.searchParams) {
    if (Object.hasOwn(values, name)) {
      throw invalidRequest([{ path: name || "query", message: "is given twice" }]);
    }
    Object.defineProperty(values, name, { value, enumerable: true, writable: true });
  }
  for (const [name, end] of sameDayEnds((name) => values[name])) values[name] = end;
  return values;
}

/**
 * What a cursor is bound to: the row, the ids in its path and the sorted filters.
 * `["GET","/v1/webhooks/{webhook_id}/deliveries",{"webhook_id":"whk_…"},[["status","dead"]]]`
 */
export function operationOf(row: Route, params: Record<string, unknown>, url: URL): string {
  const filters = [...url.searchParams].filter(([name]) => name !== "cursor" && name !== "limit").sort();
  return JSON.stringify([row.method, row.path, params, filters]);
}
