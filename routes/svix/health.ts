/** The health checks of Svix's API, which deployment templates probe. */
import type { Route, Uses } from "../server/table.ts";
import { svixError } from "./dialect/errors.ts";
import { svixRoute } from "./dialect/route.ts";

export const healthRoutes: Route<Uses<"ready">>[] = [
  svixRoute({
    method: "GET",
    path: "/api/v1/health",
    permission: "public",
    scope: "any",
    summary: "Check that the service is ready.",
    status: 204,
    handler: async ({ services }) => {
      if ((await services.ready()).every((check) => check.ok)) return {};
      throw svixError(503, "server_error", "Cannot serve requests now. GET /ready says why.");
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
