/** `/openapi.json`: the full document, with what keeps a generated client from sending the fields that its caller left unset. */
import { ANY_IN_GO } from "./components.ts";
import type { Content, OpenApi, Operation } from "./document.ts";
import { alternatives, mapChildren, mapValues, type Schema } from "./json_schema.ts";

export function publishedDocument(full: OpenApi): OpenApi {
  const paths = mapValues(full.paths, (methods) => mapValues(methods, publishedOperation));
  return { ...full, paths };
}

function publishedOperation(operation: Operation, method: string): Operation {
  const body = operation.requestBody;
  return {
    ...operation,
    parameters: generatedParameters(method, operation),
    ...body && { requestBody: { ...body, content: requestContent(body.content) } },
  };
}

/**
 * Go and Java make even an optional header an argument of every call. The `Idempotency-Key` of a DELETE is not worth
 * that, because it only serves a client that repeats requests by itself.
 */
export const generatedParameters = (method: string, { parameters }: Operation): Operation["parameters"] =>
  parameters.filter((parameter) => method !== "delete" || parameter.in !== "header");

const requestContent = (content: Content): Content =>
  mapValues(content, ({ schema }) => ({ schema: schema && requestSchema(schema) }));

/** An event's `data` is sent as written, so null does not mean absent in it. */
const requestSchema = (schema: Schema): Schema =>
  mapChildren(schema, (child, field) => {
    const converted = field === "data" ? child : requestSchema(child);
    const isOptional = field !== undefined && !schema.required?.includes(field);
    return isOptional ? optionalField(converted) : converted;
  });

/**
 * The reasons stand at `omittedWhenUnset` in `components.ts`. Maps and lists of choices stay as they are: an empty one
 * wipes nothing, and openapi-python-client would rename their classes.
 */
function optionalField(schema: Schema): Schema {
  if (schema.type === "array" && schema.items?.type === "string" && !schema.items.enum) {
    return { ...schema, type: ["array", "null"], "x-omitempty": true };
  }
  const types = alternatives(schema).map(({ type }) => type);
  if (types.includes(undefined)) {
    return { ...schema, anyOf: [{ type: "object" }, {}, { type: "null" }], ...ANY_IN_GO };
  }
  return types.includes("null") ? { ...schema, "x-omitempty": true } : schema;
}
