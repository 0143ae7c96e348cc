/** The log of an endpoint's attempts, and what makes new ones: test, replay, redeliver. */
import { type AuditedSelection, selectionChanges } from "../../actors/accounts/model/audit_fields.ts";
import type { TypeDeps } from "../../actors/accounts/subscriptions/check_subscriptions.ts";
import { auditWrites } from "../../actors/audit/write.ts";
import { throttledUntil } from "../../actors/delivery/endpoints/throttle.ts";
import * as z from "zod";
import { MAX_NAMED_EVENTS } from "../../actors/delivery/resend/limits.ts";
import { auditedParts, choiceOf } from "../../actors/delivery/cancel/audited_selection.ts";
import type { Cancelled } from "../../actors/delivery/cancel/count.ts";
import type { Write } from "../../lib/store/kv.ts";
import type { FieldChange } from "../../lib/store/rows/audit.ts";
import { invalidRequest } from "../../lib/errors.ts";
import { givenId } from "../../lib/json/id_schemas.ts";
import { attemptStatus } from "../../lib/store/rows/attempts.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../lib/store/rows/endpoints.ts";
import { type Scope, scopeName } from "../../lib/store/rows/tenants.ts";
import { attemptOf } from "../../actors/delivery/attempts/attempt_store.ts";
import { type Example, HELLO } from "../../actors/delivery/trials/test_delivery.ts";
import { typeSeen } from "../../actors/event_types/seen_types.ts";
import { documented } from "../../actors/event_types/documented.ts";
import { isShownTo, type Viewer } from "../../actors/event_types/labels.ts";
import { requestFormatOf } from "../../actors/accounts/endpoints/settings/request_format.ts";
import { live, partnerOfEndpoint } from "../../actors/accounts/endpoints/endpoints.ts";
import { membersOf, readJson } from "../../lib/json/json.ts";
import { EVENT_DATA } from "../../lib/json/reader/payloads.ts";
import { nearest } from "../../lib/text/nearest.ts";
import { MAX_TYPE_NAME_CHARS } from "../../lib/events/type_names.ts";
import { demand } from "../server/auth.ts";
import type { PageDeps } from "../server/cursor.ts";
import { instantShown, iso, listQuery, windowEnd, windowStart } from "../server/schemas.ts";
import {
  checkOperationTypes,
  eventIdWarnings,
  listedTypeWarning,
  selectorWarnings,
  windowedListOf,
  windowWarning,
  withWarnings,
} from "../server/selectors.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";
import { showTransformed } from "./transformations.ts";
import {
  deliveryShown,
  exchangeShown,
  showMissingForm,
  showOne,
  showWithExchange,
} from "./endpoints/delivery_shown.ts";
import { deliveryFilters, listDeliveries } from "./endpoints/list_deliveries.ts";
import { rankAt, VERSION_HEADER, versionName, versionNamed } from "../../lib/events/payload_versions.ts";
import { readVersions } from "../../lib/store/events/version_list.ts";
import { readSentEvent } from "./endpoints/sent_event.ts";
import { addSvixHeaders } from "../../actors/delivery/model/request_format.ts";

const params = { webhook_id: idOf("endpoint") };
const queued = z.object({ queued: z.int() });
const tested = deliveryShown.extend({
  answer: z.string().nullable().meta({
    description: "The first 4 KB of the receiver's response, as text. Null: it did not respond. " +
      "When there was no OAuth2 token: the token URL, its status and its response.",
  }),
  throttled_until: instantShown.optional().meta({
    description:
      "The test was sent, but events wait until then, because the receiver asked with `Retry-After`.",
  }),
});

const testBody = z.strictObject({
  type: z.string().min(1).max(MAX_TYPE_NAME_CHARS).optional().meta({
    description: "Sends this type's registered example, or `{}` if it has none. Absent: a `webhook.test`.",
  }),
  data: z.unknown().optional().meta({
    description:
      "Replaces the example. It is sent exactly as written, even null, and is not checked against the type's schema. Needs `webhooks:manage`.",
  }),
  payload_version: versionName.optional().meta({
    description:
      "Sends the example of this version, and leaves the endpoint's unchanged. Default: the endpoint's.",
  }),
});

/**
 * A type's example, as the scope sees the type.
 * @param viewer who asks. A type that they are not shown is unknown.
 * @param rank of the payload version. Default: the last.
 * @throws ApiError 400
 */
export async function exampleOf(
  { kv, catalogue, eventTypes }: Uses<"kv" | "catalogue" | "eventTypes">,
  scope: Scope,
  type: string,
  viewer?: Viewer,
  rank: number = Infinity,
): Promise<Example> {
  const own = (await typeSeen(kv, scope, type))?.row, builtIn = catalogue.get(type);
  if (own !== undefined && (viewer === undefined || isShownTo(viewer, own))) {
    const { exampleText } = documented(own, { listed: await readVersions(kv), rank });
    return { type, data: exampleText === "null" ? {} : readJson(exampleText) };
  }
  if (builtIn !== undefined) return { type, data: builtIn.example };
  const near = nearest(type, await eventTypes.publicNames(scopeName(scope)));
  const hint = near === null ? "" : `; the nearest is "${near}"`;
  throw invalidRequest([{ path: "type", message: `is not a type that this endpoint can receive${hint}` }]);
}

const replayBody = z.union([
  z.strictObject({ event_ids: z.array(givenId).min(1).max(MAX_NAMED_EVENTS) }),
  z.strictObject({ since: windowStart, until: windowEnd, status: attemptStatus.optional() })
    .refine(({ since, until }) => since < until, { path: ["until"], message: "must be after since" }),
]);

/** Selects events by type and time. */
export const selectionBody = z.strictObject({
  types: z.array(z.string().min(1).max(MAX_TYPE_NAME_CHARS)).min(1).max(200).optional().meta({
    description: "Names and wildcards. An unknown one is refused. Absent: all.",
  }),
  since: windowStart.optional(),
  until: windowEnd.optional(),
  dry_run: z.boolean().default(false).meta({ description: "Only counts, and changes nothing." }),
}).refine(({ since = 0, until = Infinity }) => since < until, {
  path: ["until"],
  message: "must be after since",
});
const cancelBody = selectionBody.safeExtend({
  event_ids: z.array(givenId).min(1).max(MAX_NAMED_EVENTS).optional().meta({
    description: "Only these events. Your own `event_id` selects that event of every owner. Absent: all.",
  }),
  count_limit: z.int().min(1).optional().meta({
    description: "How many deliveries a dry run examines. Absent: all.",
  }),
});
const cancelled = z.object({
  count: z.int().meta({ description: "Deliveries that were cancelled, or would be." }),
  under_way: z.int().meta({
    description:
      "Further matching deliveries, whose request may be in flight. Such a request may still arrive, but no other one starts.",
  }),
  exact: z.boolean().optional().meta({
    description:
      "False: the counts are lower bounds, because a dry run stopped at `count_limit`, or many events are not yet matched to their endpoints. Otherwise absent.",
  }),
  warnings: selectorWarnings,
});

export type AuditDeps = Uses<"kv" | "now" | "ids">;

/** The audit row of what somebody did with an endpoint's deliveries. */
export function audit(
  services: AuditDeps,
  action: string,
  row: EndpointRow,
  by: KeyRow,
  selection: AuditedSelection = {},
): Promise<Write[]> {
  return auditChanges(services, action, row, by, selectionChanges(selection));
}

async function auditChanges(
  services: AuditDeps,
  action: string,
  row: EndpointRow,
  by: KeyRow,
  changes: FieldChange[],
): Promise<Write[]> {
  const partner = await partnerOfEndpoint(services.kv, row);
  return auditWrites(services, {
    action,
    by,
    tenant: row.tenant_id,
    partner,
    subject: row.id,
    changes,
  });
}

type Needs =
  & AuditDeps
  & PageDeps
  & TypeDeps
  & Uses<"eventTypes" | "deliveries" | "resender" | "exchanges" | "versionList" | "owners">;

export const deliveryRoutes: Route<Needs>[] = [
  route({
    method: "GET",
    path: "/v1/webhooks/{webhook_id}/deliveries",
    permission: "webhooks:read",
    scope: { by: "endpoint", param: "webhook_id", identityKeys: true },
    summary:
      "List an endpoint's attempts, newest first, also after it was deleted. A first attempt within 3 seconds of its event is sorted by the event's time.",
    params,
    query: { ...listQuery, ...deliveryFilters },
    response: windowedListOf(deliveryShown),
    status: 200,
    handler: async (ctx) => {
      const { query, endpoint } = ctx, body = await listDeliveries(ctx);
      const scope = scopeOfEndpoint(endpoint);
      const ofType = await listedTypeWarning(ctx, body, {
        scope,
        path: "event_type",
        type: query.event_type,
      });
      return { body: withWarnings(body, [ofType, windowWarning(query, "after", "before")]) };
    },
  }),
  route({
    method: "GET",
    path: "/v1/webhooks/{webhook_id}/deliveries/{delivery_id}",
    permission: "webhooks:read",
    scope: { by: "endpoint", param: "webhook_id", identityKeys: true },
    summary: "Read one attempt, with its request and response.",
    params: { ...params, delivery_id: idOf("delivery") },
    response: exchangeShown,
    status: 200,
    handler: async ({ params: { webhook_id, delivery_id }, endpoint, key, services }) => {
      const row = await attemptOf(services.kv, webhook_id, delivery_id);
      const transformed = await showTransformed(services.kv, endpoint, row, key);
      const shown = await showWithExchange(services, endpoint, row, key);
      const sent = await readSentEvent(services, endpoint, row, key, transformed?.headers);
      if (shown.request && sent) {
        const spellings = [...shown.request.header_spellings ?? [], ...sent.spellings];
        shown.request.headers = { ...sent.headers, ...shown.request.headers };
        if (sent.providerId) {
          addSvixHeaders(Object.assign(shown.request.headers, { "webhook-id": sent.providerId }));
        }
        if (spellings.length > 0) shown.request.header_spellings = spellings;
      }
      const payload_version = sent?.version ?? shown.request?.headers[VERSION_HEADER];
      return {
        body: {
          ...shown,
          sent_as: { ...requestFormatOf(row), ...payload_version && { payload_version } },
          missing_form: showMissingForm(sent?.missingForm),
          transformed,
        },
      };
    },
  }),
  route({
    method: "POST",
    path: "/v1/webhooks/{webhook_id}/deliveries/{delivery_id}/redeliver",
    permission: "webhooks:operate",
    feature: "resend",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Resend the event of an attempt, as a replay.",
    params: { ...params, delivery_id: idOf("delivery") },
    response: queued,
    status: 202,
    handler: async ({ params: { webhook_id, delivery_id }, endpoint, key, services }) => {
      live(endpoint);
      const { event, event_id } = await attemptOf(services.kv, webhook_id, delivery_id);
      const extra = await audit(services, "webhook.redelivered", endpoint, key, { event_ids: [event_id] });
      return {
        body: await services.resender.replay(webhook_id, { keys: [event] }, extra),
      };
    },
  }),
  route({
    method: "POST",
    path: "/v1/webhooks/{webhook_id}/replay",
    permission: "webhooks:operate",
    feature: "resend",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Replay events, by their ids or by a time range of occurred_at.",
    params,
    body: replayBody,
    response: queued.extend({ warnings: selectorWarnings }),
    status: 202,
    handler: async ({ params: { webhook_id }, body, endpoint, key, services }) => {
      live(endpoint);
      const extra = await audit(services, "webhook.replayed", endpoint, key, body);
      const warnings = "event_ids" in body
        ? await eventIdWarnings(services.kv, endpoint, body.event_ids)
        : [];
      return { body: withWarnings(await services.resender.replay(webhook_id, body, extra), warnings) };
    },
  }),
  route({
    method: "POST",
    path: "/v1/webhooks/{webhook_id}/cancellations",
    permission: "webhooks:manage",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Cancel an endpoint's pending deliveries, by event ids, types and a time range of occurred_at.",
    params,
    body: cancelBody,
    response: cancelled,
    status: 202,
    handler: async ({ params: { webhook_id }, body: { dry_run, count_limit, ...body }, ...context }) => {
      const { endpoint, key, services } = context;
      live(endpoint);
      await checkOperationTypes(context, body.types, async (types) => {
        const { count, under_way } = await services.deliveries.previewCancel(
          webhook_id,
          { types },
          count_limit,
        );
        return count + under_way;
      });
      const { kv, deliveries } = services, choice = await choiceOf(kv, endpoint, body);
      const warnings = body.event_ids ? await eventIdWarnings(kv, endpoint, body.event_ids) : [];
      const preview = dry_run && await deliveries.previewCancel(webhook_id, choice, count_limit);
      if (preview) return { body: withWarnings(preview, warnings) };
      const total: Cancelled = { count: 0, under_way: 0 };
      for (const part of await auditedParts(kv, choice)) {
        const extra = await auditChanges(
          services,
          "webhook.deliveries_cancelled",
          endpoint,
          key,
          part.changes,
        );
        const { count, under_way, exact } = await deliveries.cancel(webhook_id, part.choice, extra);
        total.count += count;
        total.under_way += under_way;
        if (exact === false) total.exact = exact;
      }
      return { body: withWarnings(total, warnings) };
    },
  }),
  route({
    method: "POST",
    path: "/v1/webhooks/{webhook_id}/test",
    permission: "webhooks:operate",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Send a test event now, also to a disabled endpoint, and return its attempt.",
    params,
    body: testBody,
    payloads: EVENT_DATA,
    response: tested,
    status: 200,
    handler: async (
      { params: { webhook_id }, body: { type, payload_version }, json, endpoint, key, services },
    ) => {
      live(endpoint);
      const data = json && membersOf(json)?.get("data");
      // Signing any payload is as powerful as knowing the secret.
      if (data) demand(key, "webhooks:manage");
      const rank = payload_version
        ? versionNamed(await readVersions(services.kv), payload_version).rank
        : rankAt(endpoint);
      const example = type === undefined
        ? HELLO
        : await exampleOf(services, scopeOfEndpoint(endpoint), type, key, rank);
      const extra = await audit(services, "webhook.tested", endpoint, key);
      const { row, answer } = await services.deliveries.test(webhook_id, extra, {
        ...example,
        rank,
        ...data && { data },
      });
      const until = throttledUntil(endpoint, services.now());
      return {
        body: {
          ...await showOne(services, endpoint, row, key),
          answer,
          ...until !== null && { throttled_until: iso(until) },
        },
      };
    },
  }),
];
