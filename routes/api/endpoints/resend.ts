/** Resend: one operation for any of an endpoint's events. */
import * as z from "zod";
import { live } from "../../../actors/accounts/endpoints/endpoints.ts";
import type { TypeDeps } from "../../../actors/accounts/subscriptions/check_subscriptions.ts";
import { MAX_COUNTED, MAX_NAMED_EVENTS } from "../../../actors/delivery/resend/limits.ts";
import { SELECTORS, type StatusSelector } from "../../../actors/delivery/resend/select/selection.ts";
import { givenId } from "../../../lib/json/id_schemas.ts";
import { requireStorablePatterns } from "../../../lib/store/events/type_patterns.ts";
import {
  checkOperationTypes,
  eventIdWarnings,
  selectorWarnings,
  withWarnings,
} from "../../server/selectors.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";
import { audit, type AuditDeps, selectionBody } from "../deliveries.ts";
import { STOP_REASONS } from "../../../lib/failures/stop_reasons.ts";
import { recoveryState } from "../../../lib/store/rows/recoveries.ts";
import { instantShown, iso } from "../../server/schemas.ts";

const resendBody = selectionBody.safeExtend({
  status: z.enum(Object.keys(SELECTORS) as StatusSelector[]).optional().meta({
    description: "Default: `undelivered` (pending, `retrying` and `failed`), or `all` with `event_ids`. " +
      "`failed` is `dead` (no retry is left) and `missed` (the endpoint was disabled).",
  }),
  event_ids: z.array(givenId).min(1).max(MAX_NAMED_EVENTS).optional(),
  track: z.boolean().optional().meta({
    description: "Return a `resend_id`, by which the result can be read for a day. A dry run has none.",
  }),
  count_limit: z.int().min(1).max(MAX_COUNTED).default(MAX_COUNTED).meta({
    description:
      "How many deliveries of each status are examined for the counts. It does not limit what is sent.",
  }),
});

const resent = z.object({
  count: z.int().meta({
    description: "Events that are sent, or would be. Pending ones keep their place in the queue.",
  }),
  by_status: z.object({
    pending: z.int(),
    retrying: z.int(),
    failed: z.int(),
    delivered: z.int(),
    other: z.int().meta({ description: "Skipped, cancelled, or from before the endpoint subscribed." }),
  }),
  exact: z.boolean().meta({
    description: "False: counting stopped at a limit, and the counts are lower bounds.",
  }),
  held: z.boolean().meta({
    description: "The events wait, because the endpoint is paused or its partner is suspended.",
  }),
  recovery_id: idOf("recovery").nullable().meta({
    description:
      "The recovery that was started for some or all of the events. It can be paused and cancelled.",
  }),
  resend_id: idOf("resend").optional().meta({ description: "Present with `track`." }),
  warnings: selectorWarnings,
});

export const resendRoute: Route<AuditDeps & TypeDeps & Uses<"resender">> = route({
  method: "POST",
  path: "/v1/webhooks/{webhook_id}/resend",
  permission: "webhooks:operate",
  feature: "resend",
  scope: { by: "endpoint", param: "webhook_id" },
  summary: "Resend an endpoint's undelivered events, or those selected by id, status, type and time.",
  params: { webhook_id: idOf("endpoint") },
  body: resendBody,
  response: resent,
  status: 202,
  otherSuccesses: { 200: { description: "A dry run: what would be sent.", response: resent } },
  handler: async ({ params: { webhook_id }, body: { dry_run, count_limit, track, ...body }, ...context }) => {
    const { endpoint, key, services } = context, { resender } = services;
    live(endpoint);
    const status = body.status ?? (body.event_ids ? "all" : "undelivered"), selection = { ...body, status };
    await checkOperationTypes(
      context,
      body.types,
      async (types) => (await resender.preview(webhook_id, { status, types }, count_limit)).count,
    );
    const warnings = body.event_ids ? await eventIdWarnings(services.kv, endpoint, body.event_ids) : [];
    if (dry_run) {
      return {
        status: 200,
        body: withWarnings(await resender.preview(webhook_id, selection, count_limit), warnings),
      };
    }
    requireStorablePatterns(body.types ?? [], "types");
    const extra = await audit(services, "webhook.resent", endpoint, key, body);
    return {
      body: withWarnings(await resender.resend(webhook_id, selection, extra, count_limit, track), warnings),
    };
  },
});

const resendShown = z.object({
  id: idOf("resend"),
  state: recoveryState.meta({ description: "`done`: each event has had an attempt, or cannot be sent." }),
  reason: z.string().nullable().meta({ description: "Why it stopped by itself, and what to do." }),
  count: z.int().meta({
    description: "The events that the resend counted. If it was not `exact`, it sends more.",
  }),
  delivered: z.int(),
  failed: z.int().meta({
    description: "Events whose latest attempt failed. They are retried like any other.",
  }),
  gone: z.int().meta({
    description: "Events that were skipped, cancelled or erased, or are no longer subscribed to.",
  }),
  waiting: z.int().meta({
    description: "Not sent yet. A cancelled resend sends only those that it has queued.",
  }),
  created_at: instantShown,
});
export type ResendShown = z.output<typeof resendShown>;

const FAILS_AGAIN = "The endpoint is failing again. Fix the receiver, then resend.";

export const trackedResendRoute: Route<Uses<"resender">> = route({
  method: "GET",
  path: "/v1/webhooks/{webhook_id}/resends/{resend_id}",
  permission: "webhooks:read",
  scope: { by: "endpoint", param: "webhook_id" },
  summary: "Read the progress of a resend that was started with `track`.",
  params: { webhook_id: idOf("endpoint"), resend_id: idOf("resend") },
  response: resendShown,
  status: 200,
  handler: async ({ params: { resend_id: id }, endpoint, services }) => {
    const progress = await services.resender.tracked(live(endpoint).id, id);
    const { state, stopped_by, delivered, failed, gone } = progress, count = progress.count!;
    const reason = stopped_by === "failing" ? FAILS_AGAIN : stopped_by && STOP_REASONS[stopped_by];
    const waiting = count - delivered - failed - gone, created_at = iso(progress.created_at);
    return { body: { id, state, reason, count, delivered, failed, gone, waiting, created_at } };
  },
});
