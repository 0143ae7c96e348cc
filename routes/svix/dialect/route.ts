/** Rows of the route table that follow the conventions of Svix's API. */
import * as z from "zod";
import { callerOf } from "../../server/auth.ts";
import type { Dialect } from "../../server/dialect.ts";
import { type Route, route } from "../../server/table.ts";
import { svixErrorAnswer } from "./errors.ts";
import { unsupportedRoute } from "./unsupported.ts";

/** Unknown names are dropped. A repeated one is joined by commas, which is the other way that SDKs send a list. */
function queryOf({ searchParams }: URL, row: Route): Record<string, string> {
  const values: Record<string, string> = {};
  for (const name of Object.keys(row.query)) {
    const value = searchParams.getAll(name).join(",");
    if (value !== "") values[name] = value;
  }
  return values;
}

export const SVIX: Dialect = {
  prefix: "/api/v1",
  callerOf: (headers, client, services, limiter) =>
    callerOf(headers, client, { ...services, keyPepper: services.config.keyPepper, limiter }),
  queryOf,
  errorAnswer: svixErrorAnswer,
  unknownRoute: unsupportedRoute,
  corsHeaders: () => null,
};

/** Like `route`. A row without a schema for its body ignores the body. */
export const svixRoute: typeof route = (input) => {
  const row = route(input);
  return { ...row, tag: "svix", body: row.body ?? z.unknown(), dialect: SVIX };
};
