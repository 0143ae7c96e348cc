/** Recoveries: whatever an endpoint has not received is delivered again, in order and however much it is. */
import * as z from "zod";
import { live } from "../../actors/accounts/endpoints/endpoints.ts";
import type { TypeDeps } from "../../actors/accounts/subscriptions/check_subscriptions.ts";
import type { RecoveryChange } from "../../actors/delivery/resend/recovery/recoveries.ts";
import { STOP_REASONS } from "../../lib/failures/stop_reasons.ts";
import { requireStorablePatterns } from "../../lib/store/events/type_patterns.ts";
import { loss, type RecoveryRow, recoveryState } from "../../lib/store/rows/recoveries.ts";
import { MAX_TYPE_NAME_CHARS } from "../../lib/events/type_names.ts";
import { each, page, type PageDeps } from "../server/cursor.ts";
import {
  instantShown,
  iso,
  isoOrNull,
  listOf,
  listQuery,
  windowEnd,
  windowStart,
} from "../server/schemas.ts";
import { checkOperationTypes } from "../server/selectors.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";
import { audit, type AuditDeps } from "./deliveries.ts";
import { resendRoute, trackedResendRoute } from "./endpoints/resend.ts";
import { retryNowRoute } from "./endpoints/retry_now.ts";

const figure = (description: string) => z.int().meta({ description });

const recoveryShown = z.object({
  id: idOf("recovery"),
  webhook_id: idOf("endpoint"),
  what: z.array(loss),
  types: z.array(z.string()).nullable(),
  since: instantShown.nullable(),
  until: instantShown,
  state: recoveryState,
  reason: z.string().nullable().meta({ description: "Why it stopped by itself, and what to do." }),
  count: figure("Events that it will deliver."),
  queued: figure(
    "Events it has queued so far. They are sent as fast as the endpoint accepts them, after new events. At an ordered endpoint they go before those of their owner.",
  ),
  delivered: figure("Queued events that were delivered at the first attempt."),
  failed: figure("Queued events whose first attempt failed. They are retried like any other."),
  gone: figure("Events that are not sent: erased, too old, or no longer subscribed to."),
  created_at: instantShown,
  updated_at: instantShown,
});

const show = (row: RecoveryRow) => ({
  id: row.id,
  webhook_id: row.endpoint,
  what: row.what,
  types: row.types,
  since: isoOrNull(row.since),
  until: iso(row.until),
  state: row.state,
  reason: row.stopped_by === null ? null : STOP_REASONS[row.stopped_by],
  count: row.count,
  queued: row.queued,
  delivered: row.delivered,
  failed: row.failed,
  gone: row.gone,
  created_at: iso(row.created_at),
  updated_at: iso(row.updated_at),
});

const startBody = z.strictObject({
  what: z.array(loss).min(1).max(loss.options.length).default([...loss.options]).meta({
    description:
      "`missed`: the endpoint was disabled. `dead`: the last attempt failed. `failing`: it waits for its next attempt, and is " +
      "tried now. Default: all three.",
  }),
  types: z.array(z.string().min(1).max(MAX_TYPE_NAME_CHARS)).min(1).max(200).optional().meta({
    description: "Names and wildcards. An unknown one is refused. Absent: all.",
  }),
  since: windowStart.optional(),
  until: windowEnd.optional().meta({ description: `${windowEnd.description} Absent: up to now.` }),
  dry_run: z.boolean().default(false).meta({
    description: "Responds with 200 and the count, and changes nothing.",
  }),
}).refine(({ since, until }) => since === undefined || until === undefined || since < until, {
  path: ["until"],
  message: "must be after since",
});

/** By the state that is asked for. */
const CHANGES = { paused: "pause", running: "resume", cancelled: "cancel" } as const satisfies Record<
  string,
  RecoveryChange
>;
/** As an audit row names them. */
const ACTIONS = { pause: "paused", resume: "resumed", cancel: "cancelled" } as const;

const params = { webhook_id: idOf("endpoint"), recovery_id: idOf("recovery") };

export const recoveryRoutes: Route<AuditDeps & PageDeps & TypeDeps & Uses<"recoveries">>[] = [
  resendRoute,
  trackedResendRoute,
  retryNowRoute,
  route({
    method: "POST",
    path: "/v1/webhooks/{webhook_id}/recoveries",
    permission: "webhooks:operate",
    feature: "resend",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Start a recovery: resend every event that an endpoint has not received, oldest first.",
    params: { webhook_id: params.webhook_id },
    body: startBody,
    response: recoveryShown,
    status: 202,
    otherSuccesses: {
      200: {
        description: "A dry run: how many deliveries it would send.",
        response: z.object({ count: z.int() }),
      },
    },
    handler: async ({ params: { webhook_id }, body, endpoint, key, services, budget }) => {
      live(endpoint);
      const { dry_run, ...selection } = body;
      await checkOperationTypes(
        { services, budget, endpoint },
        selection.types,
        async (types) =>
          (await services.recoveries.preview(webhook_id, { what: selection.what, types })).count,
      );
      if (dry_run) return { status: 200, body: await services.recoveries.preview(webhook_id, selection) };
      requireStorablePatterns(selection.types ?? [], "types");
      const extra = await audit(services, "webhook.recovery_started", endpoint, key, selection);
      return { body: show(await services.recoveries.start(webhook_id, selection, extra)) };
    },
  }),
  route({
    method: "GET",
    path: "/v1/webhooks/{webhook_id}/recoveries",
    permission: "webhooks:read",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "List an endpoint's recoveries, newest first.",
    params: { webhook_id: params.webhook_id },
    query: listQuery,
    response: listOf(recoveryShown),
    status: 200,
    handler: async (ctx) => {
      const list = ctx.services.recoveries.list(ctx.params.webhook_id);
      return { body: await page(ctx, { list, show: each(show) }) };
    },
  }),
  route({
    method: "GET",
    path: "/v1/webhooks/{webhook_id}/recoveries/{recovery_id}",
    permission: "webhooks:read",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Read a recovery's progress.",
    params,
    response: recoveryShown,
    status: 200,
    handler: async ({ params: { webhook_id, recovery_id }, services }) => ({
      body: show(await services.recoveries.read(webhook_id, recovery_id)),
    }),
  }),
  route({
    method: "PATCH",
    path: "/v1/webhooks/{webhook_id}/recoveries/{recovery_id}",
    permission: "webhooks:operate",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Pause, resume (`running`) or cancel a recovery. What it has queued is still sent.",
    params,
    body: z.strictObject({ state: z.enum(["paused", "running", "cancelled"]) }),
    response: recoveryShown,
    status: 200,
    handler: async ({ params: { webhook_id, recovery_id }, body, endpoint, key, services }) => {
      live(endpoint);
      const change = CHANGES[body.state];
      const extra = await audit(services, `webhook.recovery_${ACTIONS[change]}`, endpoint, key);
      return { body: show(await services.recoveries.change(webhook_id, recovery_id, change, extra)) };
    },
  }),
];
