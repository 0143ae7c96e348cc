/** The health checks of Svix's API, which deployment templates probe. */
import * as z from "zod";
import type { Route, Uses } from "../server/table.ts";
import { svixError } from "./dialect/errors.ts";
import { svixRoute } from "./dialect/route.ts";
import { sdkOf } from "./dialect/sdks.ts";

const part = z.object({ status: z.literal("ok") });
const OK: z.output<typeof part> = { status: "ok" };

export const healthRoutes: Route<Uses<"ready">>[] = [
  svixRoute({
    method: "GET",
    path: "/api/v1/health",
    permission: "public",
    scope: "any",
    summary: "Check that the service is ready.",
    status: 204,
    otherSuccesses: {
      200: {
        description: "For any client but an SDK: the report of Svix's server.",
        response: z.object({ database: part, queue: part, cache: part }),
      },
    },
    handler: async ({ services, headers }) => {
      if (!(await services.ready()).every((check) => check.ok)) {
        throw svixError(503, "server_error", "Cannot serve requests now. GET /ready says why.");
      }
      // Svix's OpenAPI document declares 204, and its SDKs for Java, Kotlin and C# throw on a body.
      return sdkOf(headers) ? {} : { status: 200, body: { database: OK, queue: OK, cache: OK } };
    },
  }),
  svixRoute({
    method: "GET",
    path: "/api/v1/health/ping",
    permission: "public",
    scope: "any",
    summary: "Check that the process responds.",
    status: 204,
    handler: () => ({}),
  }),
];
