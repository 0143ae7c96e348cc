/** The routes, and their operations in the OpenAPI document, in the same order. */
import { realTimers } from "../../../lib/runtime/ports.ts";
import { allRoutes } from "../../../routes/all.ts";
import { makeDocument } from "../../../routes/api/openapi/document.ts";
import type { RouteConfig } from "../../../routes/server/services.ts";
import type { Operation } from "../../../routes/docs/reference/examples.ts";

export const rows = allRoutes({ version: "", metricsOpen: false } as RouteConfig);

export async function operations(): Promise<Operation[]> {
  // deno-lint-ignore no-explicit-any
  const { paths }: any = await makeDocument(rows, "", "/", realTimers);
  return rows.map(({ method, path }) => ({ method, path, spec: paths[path][method.toLowerCase()] }));
}
