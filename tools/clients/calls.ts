/** The calls that the client libraries have. In comes the OpenAPI document, out goes a row for each route under `/v1`. */
import { type ClientName, clientName, hasClientMethod } from "../../clients/names.ts";
import { pascalCase } from "../../lib/json_schema/types/names.ts";
import { realTimers } from "../../lib/runtime/ports.ts";
import { allRoutes } from "../../routes/all.ts";
import { makeDocument } from "../../routes/api/openapi/document.ts";
import { operationNames } from "../../routes/api/openapi/names.ts";
import type { RouteConfig } from "../../routes/server/services.ts";

export interface ClientCall extends ClientName {
  /** `CreateEndpoint` */
  operation: string;
  /** `GET` */
  verb: string;
  /** `["v1", "tenants", { param: "tenant_id" }]` */
  path: (string | { param: string })[];
  /** What a list is filtered by. */
  query: Parameter[];
  body: { schema: unknown; required: boolean } | null;
  /** Null: there is none. */
  answer: unknown;
  /** The schema of one item, where the answer is a list in pages. */
  item: unknown;
  summary: string;
}

export interface Parameter {
  name: string;
  in: "path" | "query" | "header";
  schema: unknown;
}

export const isFlag = ({ schema }: Parameter): boolean => (schema as Json).enum?.join() === "true,false";

// deno-lint-ignore no-explicit-any
type Json = any;

/** @throws Error if two routes have the same name */
export async function clientCalls(): Promise<ClientCall[]> {
  const routes = allRoutes({ version: "", metricsOpen: false } as RouteConfig);
  const { paths } = await makeDocument(routes, "", "/", realTimers);
  const calls = Object.entries(paths as Json)
    .flatMap(([path, methods]) =>
      Object.entries(methods as Json).filter(([, spec]) => hasClientMethod({ path, spec: spec as Json })).map(
        ([method, spec]) => callOf(method.toUpperCase(), path, spec),
      )
    );
  const taken = new Map<string, string>();
  for (const { group, method, verb, path } of calls) {
    const name = `${group}.${method}`, other = taken.get(name);
    if (other !== undefined) {
      throw new Error(
        `Two routes are called ${name}: ${other} and ${verb} ${
          JSON.stringify(path)
        }. Name one in clients/names.ts.`,
      );
    }
    taken.set(name, `${verb} ${JSON.stringify(path)}`);
  }
  return calls;
}

function callOf(verb: string, path: string, spec: Json): ClientCall {
  const query = spec.parameters.filter((parameter: Parameter) => parameter.in === "query");
  const body = spec.requestBody?.content["application/json"]?.schema;
  const answer = successBody(spec.responses);
  const paged = query.some(({ name }: Parameter) => name === "cursor") && "data" in answer.properties;
  return {
    ...clientName({ method: verb, path }),
    operation: pascalCase(operationNames({ method: verb, path }).id),
    verb,
    path: path.slice(1).split("/").map((part) => part.startsWith("{") ? { param: part.slice(1, -1) } : part),
    query,
    body: body === undefined ? null : { schema: body, required: spec.requestBody.required },
    answer,
    item: paged ? answer.properties.data.items : null,
    summary: spec.summary,
  };
}

/** The schema that covers the body of every success, or null if none has a body. */
function successBody(responses: Json): Json {
  const schemas = Object.entries<Json>(responses).filter(([status]) => status.startsWith("2"))
    .flatMap(([, { content }]) => content?.["application/json"].schema ?? []);
  const distinct = [...new Map(schemas.map((schema) => [JSON.stringify(schema), schema])).values()];
  return distinct.length > 1 ? { anyOf: distinct } : distinct[0] ?? null;
}

/** The calls by group, in the order of the table, first those that are not about mail. */
export function grouped(calls: readonly ClientCall[], mail: boolean): [group: string, calls: ClientCall[]][] {
  return [...Map.groupBy(calls.filter((call) => call.mail === mail), ({ group }) => group)];
}
