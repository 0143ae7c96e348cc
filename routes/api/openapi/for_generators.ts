/** `/openapi-webhooks.json`: the webhook API as OpenAPI 3.0, for client generators. It is derived from the full document. */
import { clientName } from "../../../clients/names.ts";
import { Components } from "./components.ts";
import type { Content, OpenApi, Operation } from "./document.ts";
import { type Json, mapValues, type Schema } from "./json_schema.ts";
import { operationNames, withNames } from "./names.ts";
import { generatedParameters } from "./published.ts";

const JSON_TYPE = "application/json";
/** An export is labelled so for a client that asks for it first. */
const PLAIN_TEXT: Content = { "text/plain": { schema: { type: "string" } } };
const INCLUDED_PATHS = /^\/(v1\/(?!relay\/|config\b|import-records$)|health$|ready$)/;

/** Whether the document has this route. */
export const isWebhookApi = (row: { method: string; path: string }): boolean =>
  INCLUDED_PATHS.test(row.path) && !clientName(row).mail;

/** @param turn yields to the event loop (L1) */
export async function documentForGenerators(full: OpenApi, turn: () => Promise<void>): Promise<Json> {
  const components = new Components(), paths: Record<string, Json> = {};
  const error = components.convert([withNames(full.components.schemas.Error!, "ErrorBody")], "output");
  for (const [path, methods] of Object.entries(full.paths)) {
    for (const [method, operation] of Object.entries(methods)) {
      const row = { method: method.toUpperCase(), path };
      if (!isWebhookApi(row)) continue;
      const { id, tag, result } = operationNames(row);
      (paths[path] ??= {})[method] = {
        ...operation,
        operationId: id,
        tags: [tag],
        ...requestOf(method, operation, components),
        responses: {
          ...successesOf(operation, result, components),
          default: { description: "An error, with its cause and how to fix it.", content: json(error) },
        },
      };
      await turn();
    }
  }
  return {
    openapi: "3.0.3",
    info: { ...full.info, license: { name: "Apache-2.0" } },
    servers: full.servers,
    security: full.security,
    paths,
    components: { securitySchemes: full.components.securitySchemes, schemas: await components.schemas(turn) },
  };
}

const json = (schema: Schema): Content => ({ [JSON_TYPE]: { schema } });

function requestOf(method: string, operation: Operation, components: Components): Json {
  const { requestBody } = operation, body = requestBody?.content[JSON_TYPE]?.schema;
  return {
    parameters: generatedParameters(method, operation).map((parameter) => {
      const { description, ...schema } = components.convert([parameter.schema], "input");
      return { ...parameter, description, schema };
    }),
    requestBody: body && { ...requestBody, content: json(components.convert([body], "input")) },
  };
}

/** Every success has the same class, because a Java method has one return type. */
function successesOf(operation: Operation, name: string, components: Components): Json {
  const { default: _, ...successes } = operation.responses;
  const bodies = Object.values(successes).map(({ content }) => content?.[JSON_TYPE]?.schema).filter((body) =>
    body !== undefined
  );
  const areAlike = new Set(bodies.map((body) => JSON.stringify(body))).size === 1;
  const schema = components.convert(
    bodies.map((body) => ({
      ...areAlike ? body : withNames(body, `${name}Result`),
      required: body.required?.filter((field) => !operation["x-shown-once"]?.includes(field)),
    })),
    "output",
  );
  return mapValues(successes, ({ description, content }) => ({
    description,
    content: content?.[JSON_TYPE] ? json(schema) : content && { ...PLAIN_TEXT, ...content },
  }));
}
