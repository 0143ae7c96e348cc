/** An endpoint's counts: its attempts by status, and the messages that still wait for it. */
import * as z from "zod";
import { DAY_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { instant } from "../../server/schemas.ts";
import type { Route, Uses } from "../../server/table.ts";
import { svixError } from "../dialect/errors.ts";
import { svixRoute } from "../dialect/route.ts";
import { appRef } from "../dialect/schemas.ts";
import { endpointOf, endpointRef } from "../endpoints/find.ts";

const MAX_DAYS = 28;
/** A caller computes "so many days ago" by its own clock, and a moment earlier. */
export const CLOCK_SLACK_MS = 5 * MINUTE_MS;

export const statsRoutes: Route<Uses<"kv" | "now" | "history">>[] = [
  svixRoute({
    method: "GET",
    path: "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}/stats",
    permission: "webhooks:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: `Count an endpoint's attempts and waiting messages, over ${MAX_DAYS} days at most.`,
    params: { tenant_id: appRef, endpoint_id: endpointRef },
    query: { since: instant.optional(), until: instant.optional() },
    response: z.object({
      success: z.int(),
      pending: z.int(),
      sending: z.int(),
      fail: z.int(),
      canceled: z.int(),
    }),
    status: 200,
    handler: async (ctx) => {
      const { id } = await endpointOf(ctx), { history, now } = ctx.services;
      const { until = now() + 1, since = until - MAX_DAYS * DAY_MS } = ctx.query;
      if (until - since > MAX_DAYS * DAY_MS + CLOCK_SLACK_MS) {
        const detail = `Cannot count more than ${MAX_DAYS} days at once. Move since closer to until.`;
        throw svixError(400, "invalid_range", detail);
      }
      const counts = await history.counts(id, { since, until });
      return {
        body: {
          success: counts.succeeded,
          pending: counts.waiting,
          sending: counts.retrying,
          fail: counts.failed,
          canceled: counts.cancelled + counts.skipped,
        },
      };
    },
  }),
];
