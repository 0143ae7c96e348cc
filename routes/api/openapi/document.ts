/**
 * The OpenAPI 3.1 document: `paths` from the route table, `webhooks` from the event catalogue. Its schemas
 * are JSON Schema 2020-12, which zod writes itself. A generator was tried first: it let flags of regular
 * expressions into `pattern`.
 */
import * as z from "zod";
import { catalogue } from "../../../actors/owner_kinds.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import type { Success } from "../../server/successes.ts";
import type { Route, Uses } from "../../server/table.ts";
import { webhook } from "./built_in_events.ts";
import { type Json, type Schema, schemaOf } from "./json_schema.ts";
import { operationNames, withNames } from "./names.ts";

/** By media type. */
export type Content = Record<string, { schema?: Schema }>;

export interface Parameter {
  name: string;
  in: "path" | "query" | "header";
  required: boolean;
  schema: Schema;
}

export interface Operation extends Json {
  /** The fields of the response that a repeat of the request does not get. */
  "x-shown-once"?: readonly string[];
  parameters: Parameter[];
  requestBody?: { required: boolean; content: Content };
  /** By status. */
  responses: Record<string, Json & { content?: Content }>;
}

export interface OpenApi extends Json {
  info: Json;
  /** By path, then by method in lower case. */
  paths: Record<string, Record<string, Operation>>;
  components: Json & { schemas: Record<string, Schema> };
}

export type DocumentNeeds = Uses<"timers">;

/** The document, made when it is first asked for. */
export type Document = (services: DocumentNeeds) => Promise<OpenApi>;

/** The whole document as a JSON value. Between two rows the event loop goes round, for all of them take long. */
export async function makeDocument(
  routes: readonly Route[],
  version: string,
  serverUrl: string,
  timers: Timers,
): Promise<OpenApi> {
  const paths: OpenApi["paths"] = {}, webhooks: Json = {};
  for (const row of routes) {
    (paths[row.path] ??= {})[row.method.toLowerCase()] = operation(row);
    await pause(0, timers);
  }
  for (const type of catalogue.values()) {
    webhooks[type.name] = webhook(type);
    await pause(0, timers);
  }
  return {
    openapi: "3.1.0",
    info: {
      title: "Pylota webhooks",
      version,
      license: { name: "Apache-2.0", identifier: "Apache-2.0" },
      description: "Events in the commit of the change that causes them, delivered as signed HTTPS requests.",
    },
    jsonSchemaDialect: "https://json-schema.org/draft/2020-12/schema",
    servers: [{
      url: serverUrl,
      description: "The service that serves this document.",
    }],
    security: [{ key: [] }],
    paths,
    webhooks,
    components: {
      securitySchemes: {
        key: {
          type: "http",
          scheme: "bearer",
          description: "An API key: `pmk_live_…` or `pmk_test_…`.",
        },
      },
      schemas: { Error: schemaOf(errorBody, "output") },
      responses: {
        Error: {
          description: "An error, with its code, its cause and how to fix it.",
          headers: { "Request-Id": { schema: { type: "string" } } },
          content: {
            "application/json": {
              schema: { $ref: "#/components/schemas/Error" },
            },
          },
        },
      },
    },
  };
}

const errorBody = z.object({
  error: z.object({
    code: z.string(),
    message: z.string(),
    retryable: z.boolean(),
    fix: z.string(),
    request_id: z.string(),
    details: z.record(z.string(), z.unknown()),
  }),
});

function operation(row: Route): Operation {
  const open = row.permission === "public";
  return {
    operationId: operationId(row),
    tags: [row.tag],
    summary: row.summary,
    ...(open ? { security: [] } : { "x-permission": row.permission }),
    ...row.oneTime.length > 0 && { "x-shown-once": row.oneTime },
    parameters: parametersOf(row),
    ...requestBody(row),
    responses: {
      ...Object.fromEntries(
        row.successes.map((
          success,
        ) => [success.status, responseOf(success, row)]),
      ),
      default: { $ref: "#/components/responses/Error" },
    },
  };
}

function responseOf(
  { status, description, response }: Success,
  row: Route,
): Json {
  if (status === 304) return { description };
  const content: Json = Object.fromEntries(
    row.produces.map((type) => [type, /^text\/|ndjson$/.test(type) ? { schema: { type: "string" } } : {}]),
  );
  if (response !== null) {
    content["application/json"] = {
      schema: withNames(schemaOf(response, "output"), operationNames(row).result),
    };
  }
  return {
    description,
    headers: { "Request-Id": { schema: { type: "string" } } },
    ...(Object.keys(content).length > 0 ? { content } : {}),
  };
}

/** `POST /v1/webhooks/{webhook_id}/test` → `post_webhooks_by_webhook_id_test` */
export function operationId(row: Pick<Route, "method" | "path">): string {
  const words = row.path.replace(/^\/v1/, "").replace(/\{([a-z_]+)\}/g, "by_$1")
    .replace(/[^a-z0-9_]+/g, "_");
  return `${row.method.toLowerCase()}${words}`;
}

function parametersOf(row: Route): Parameter[] {
  const parameters: Parameter[] = [];
  for (const [name, schema] of Object.entries(row.params)) {
    parameters.push({
      name,
      in: "path",
      required: true,
      schema: schemaOf(schema, "input"),
    });
  }
  for (const [name, schema] of Object.entries(row.query)) {
    const required = !schema.safeParse(undefined).success;
    parameters.push({
      name,
      in: "query",
      required,
      schema: schemaOf(schema, "input"),
    });
  }
  if (row.idempotent) {
    const schema = { type: "string", minLength: 1, maxLength: 255 };
    parameters.push({
      name: "Idempotency-Key",
      in: "header",
      required: false,
      schema,
    });
  }
  return parameters;
}

function requestBody(row: Route): Pick<Operation, "requestBody"> {
  if (row.body === null && row.raw.length === 0) return {};
  const content: Content = {};
  if (row.body !== null) {
    content["application/json"] = {
      schema: withNames(schemaOf(row.body, "input"), operationNames(row).request),
    };
  }
  for (const type of row.raw) {
    content[type] = { schema: { type: "string", contentMediaType: type } };
  }
  return {
    requestBody: {
      required: row.body !== null && !row.body.safeParse({}).success,
      content,
    },
  };
}
