/**
 * `/api/v1`: the part of Svix's API that its users call, translated to our actors. An application is a tenant, a
 * message an event. `PM_SVIX_API=on` adds these rows to the route table.
 */
import type { Route } from "../server/table.ts";
import { applicationDeletionRoutes } from "./applications/delete.ts";
import { applicationRoutes } from "./applications/routes.ts";
import { endpointRoutes } from "./endpoints/routes.ts";
import { authRoutes } from "./auth/routes.ts";
import { eventTypeRoutes } from "./event_types/routes.ts";
import { healthRoutes } from "./health.ts";
import { messageRoutes } from "./messages/create.ts";
import { historyRoutes } from "./history/routes.ts";

export const svixRoutes: readonly Route[] = [
  ...applicationDeletionRoutes,
  ...applicationRoutes,
  ...endpointRoutes,
  ...authRoutes,
  ...messageRoutes,
  ...historyRoutes,
  ...eventTypeRoutes,
  ...healthRoutes,
];
