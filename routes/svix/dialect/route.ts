/** Rows of the route table that follow the conventions of Svix's API. */
import { invalidRequest } from "../../../lib/errors.ts";
import type { Dialect } from "../../server/dialects/dialect.ts";
import { type Route, route } from "../../server/table.ts";
import { svixCallerOf } from "../auth/caller.ts";
import { corsHeaders } from "../auth/cors.ts";
import { demandOfCaller } from "../auth/refusals.ts";
import { IN_QUERY, svixErrorAnswer } from "./errors.ts";
import { refusingUnknownFields, unknownName } from "./inputs.ts";
import { SVIX_PREFIX } from "./prefix.ts";
import { bodyFor, sdkOf } from "./sdks.ts";
import { unsupportedRoute } from "./unsupported.ts";

/**
 * Empty values are dropped. SDKs send a list as `a=1,2`, `a=1&a=2`, `a[]=1&a[]=2` or `a[0]=1&a[1]=2`, and each becomes
 * the first. npm's SDK 1.45 sends `order` letter by letter, as `0=a&1=s&2=c…`.
 * @throws ApiError 400 for an unknown name, unless it is a flag that is off (`inputs.ts`)
 */
function queryOf({ searchParams }: URL, row: Route): Record<string, string> {
  const values: Record<string, string> = {};
  for (const [given, value] of searchParams) {
    const name = given.replace(/\[\d*\]$/, "");
    if (value === "") continue;
    if (/^\d$/.test(name) && Object.hasOwn(row.query, "order")) {
      values.order = (values.order ?? "") + value;
    } else if (Object.hasOwn(row.query, name)) {
      values[name] = Object.hasOwn(values, name) ? `${values[name]},${value}` : value;
    } else if (value.toLowerCase() !== "false") {
      throw invalidRequest([{ path: IN_QUERY + name, message: unknownName(name, Object.keys(row.query)) }]);
    }
  }
  return values;
}

const SVIX: Dialect = {
  prefix: SVIX_PREFIX,
  // Svix's server ignores the header, and its npm SDK 1.61 sends text/plain.
  alwaysJson: true,
  callerOf: svixCallerOf,
  demand: demandOfCaller,
  queryOf,
  errorAnswer: svixErrorAnswer,
  unknownRoute: unsupportedRoute,
  corsHeaders,
};

/** Like `route`, with the rule of `inputs.ts` for the fields of a body. */
export const svixRoute: typeof route = (input) => inDialect(route(input));

function inDialect<Needs>(row: Route<Needs>): Route<Needs> {
  // Every SDK reads the same message, so the ingest path skips this step.
  const handler = row.sendsEvents ? row.handler : adaptedToSdk(row);
  // The SDKs send a key only with a POST.
  const idempotent = row.idempotent && row.method === "POST";
  return { ...row, idempotent, tag: "svix", body: refusingUnknownFields(row.body), dialect: SVIX, handler };
}

function adaptedToSdk({ handler, path }: Pick<Route, "handler" | "path">): Route["handler"] {
  return async (ctx) => {
    const reply = await handler(ctx), sdk = sdkOf(ctx.headers);
    return sdk === null ? reply : { ...reply, body: bodyFor(sdk, path, reply.body) };
  };
}
