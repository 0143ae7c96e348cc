/** Resend: one operation for any of an endpoint's events. The service picks the mechanism. */
import * as z from "zod";
import { live } from "../../../actors/accounts/endpoints/endpoints.ts";
import type { TypeDeps } from "../../../actors/accounts/subscriptions/check_subscriptions.ts";
import { MAX_REPLAY_IDS } from "../../../actors/delivery/resend/replay/replay.ts";
import { MAX_COUNTED } from "../../../actors/delivery/resend/resender.ts";
import { LOSSES, REPLAYED, type StatusSelector } from "../../../actors/delivery/resend/selection.ts";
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

const resendBody = selectionBody.safeExtend({
  status: z.enum([...Object.keys(LOSSES) as StatusSelector[], ...REPLAYED]).optional().meta({
    description: "Default: `undelivered` (pending, `retrying` and `failed`), or `all` with `event_ids`. " +
      "`failed` is `dead` (no retry is left) and `missed` (the endpoint was disabled).",
  }),
  event_ids: z.array(givenId).min(1).max(MAX_REPLAY_IDS).optional(),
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
  handler: async ({ params: { webhook_id }, body: { dry_run, count_limit, ...body }, ...context }) => {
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
    return { body: withWarnings(await resender.resend(webhook_id, selection, extra, count_limit), warnings) };
  },
});
