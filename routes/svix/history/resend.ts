/** Sending again: one message to one endpoint, or all that an endpoint has not received. */
import * as z from "zod";
import { reachesTenant } from "../../../actors/accounts/model/reach.ts";
import { tenantOf } from "../../../actors/accounts/tenants/tenancy.ts";
import { MAX_ATTEMPTS_OF_DELIVERY } from "../../../actors/delivery/attempts/early_budget.ts";
import { invalidRequest, invalidState, notFound } from "../../../lib/errors.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { STOP_REASONS } from "../../../lib/failures/stop_reasons.ts";
import { loss, type RecoveryState } from "../../../lib/store/rows/recoveries.ts";
import { audit, type AuditDeps } from "../../api/deliveries.ts";
import { instant, instantShown, iso } from "../../server/schemas.ts";
import type { Route, Uses } from "../../server/table.ts";
import { svixError } from "../dialect/errors.ts";
import { svixRoute } from "../dialect/route.ts";
import { appRef } from "../dialect/schemas.ts";
import { endpointOf, endpointRef } from "../endpoints/find.ts";
import { messageOf, messageRef } from "../messages/find.ts";
import { CLOCK_SLACK_MS } from "./stats.ts";
import { endpointOfTask, taskIdOf } from "./task_ids.ts";

const MAX_RECOVER_DAYS = 14;
const TASK = "endpoint.recover";

const taskOut = z.object({
  id: z.string(),
  status: z.enum(["running", "finished", "failed"]),
  task: z.literal(TASK),
  updatedAt: instantShown,
});

const TASK_STATUSES: Record<RecoveryState, z.infer<typeof taskOut>["status"]> = {
  running: "running",
  paused: "running",
  done: "finished",
  cancelled: "failed",
  stopped: "failed",
};

const NOT_RESENT = "Cannot resend this message to this endpoint. The endpoint must receive its type and " +
  `channels, and the message must be no test, within the replay window and have fewer than ` +
  `${MAX_ATTEMPTS_OF_DELIVERY} attempts there.`;

export const resendRoutes: Route<AuditDeps & Uses<"resender" | "recoveries" | "directory">>[] = [
  svixRoute({
    method: "POST",
    path: "/api/v1/app/{tenant_id}/msg/{msg_id}/endpoint/{endpoint_id}/resend",
    permission: "webhooks:operate",
    feature: "resend",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Deliver a message to an endpoint again.",
    params: { tenant_id: appRef, msg_id: messageRef, endpoint_id: endpointRef },
    response: z.object({}),
    status: 202,
    handler: async (ctx) => {
      const { services, key } = ctx, { event } = await messageOf(ctx), endpoint = await endpointOf(ctx);
      if (event.body === null) {
        throw svixError(400, "missing_payload", "Cannot resend this message: its payload was erased.");
      }
      if (!endpoint.enabled) {
        throw invalidState("Cannot resend this message: the endpoint is disabled.", "Enable it first.");
      }
      const selection = { keys: [event.key] };
      if ((await services.resender.previewReplay(endpoint.id, selection)).events.length === 0) {
        throw svixError(400, "generic_error", NOT_RESENT);
      }
      const extra = await audit(services, "webhook.redelivered", endpoint, key, { event_ids: [event.id] });
      await services.resender.replay(endpoint.id, selection, extra);
      return { body: {} };
    },
  }),
  svixRoute({
    method: "POST",
    path: "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}/recover",
    permission: "webhooks:operate",
    feature: "resend",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Resend the undelivered messages that had a failed attempt in a time range.",
    params: { tenant_id: appRef, endpoint_id: endpointRef },
    body: z.object({ since: instant, until: instant.nullish() }),
    response: taskOut,
    status: 202,
    handler: async (ctx) => {
      const { services, key, body: { since, until } } = ctx, endpoint = await endpointOf(ctx);
      if (since > (until ?? Infinity)) {
        throw invalidRequest([{ path: "until", message: "must be after since" }]);
      }
      if ((until ?? services.now()) - since > MAX_RECOVER_DAYS * DAY_MS + CLOCK_SLACK_MS) {
        const message = `must be at most ${MAX_RECOVER_DAYS} days before until, or before now`;
        throw invalidRequest([{ path: "since", message }]);
      }
      const extra = await audit(services, "webhook.recovery_started", endpoint, key, {
        since,
        until: until ?? undefined,
      });
      const selection = { what: loss.options, since, until, by_attempts: true } as const;
      const row = await services.recoveries.start(endpoint.id, selection, extra);
      return { body: { id: taskIdOf(row), status: "running", task: TASK, updatedAt: iso(row.updated_at) } };
    },
  }),
  svixRoute({
    method: "GET",
    path: "/api/v1/background-task/{task_id}",
    permission: "tenants:read",
    scope: { by: "caller" },
    summary: "Read a recovery's progress.",
    params: { task_id: z.string().min(1) },
    response: taskOut.extend({ data: z.object({ messagesSent: z.int(), error: z.string().optional() }) }),
    status: 200,
    handler: async ({ params: { task_id }, key, services }) => {
      const endpoint = endpointOfTask(task_id);
      const owner = endpoint && (await services.directory.endpoint(endpoint))?.row.tenant_id;
      const tenant = owner && await tenantOf(services.kv, owner);
      const recoveries = tenant && reachesTenant(key, tenant) ? await services.recoveries.of(endpoint) : [];
      const row = recoveries.find((recovery) => taskIdOf(recovery) === task_id);
      if (row === undefined) throw notFound("recovery");
      const data = { messagesSent: row.queued, ...row.stopped_by && { error: STOP_REASONS[row.stopped_by] } };
      const status = TASK_STATUSES[row.state];
      return { body: { id: task_id, status, task: TASK, updatedAt: iso(row.updated_at), data } };
    },
  }),
];
