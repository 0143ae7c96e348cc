/**
 * `GET /v1/events/{event_id}/trace`: what became of an event at every endpoint that the key
 * reaches, and what comes next.
 */
import * as z from "zod";
import { PRIORITIES, priorityOf } from "../../../lib/events/priority.ts";
import { tenantOf } from "../../../actors/accounts/tenants/tenancy.ts";
import { type CalledUrl, readCalledUrls } from "../../../actors/delivery/attempts/called_urls.ts";
import type { EventKey } from "../../../lib/ids.ts";
import { givenId } from "../../../lib/json/id_schemas.ts";
import { attemptError } from "../../../lib/store/rows/attempts.ts";
import { scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { holds, reachesEndpoint } from "../../../actors/accounts/model/reach.ts";
import type { GivenIds } from "../../../lib/store/events/event_ids.ts";
import { DELIVERY_REASONS } from "../../../actors/delivery/history/status.ts";
import { DELIVERY_STATUSES } from "../../../lib/events/statuses.ts";
import { type EndpointTrace, TRACE_RULES, TRACE_STATES } from "../../../actors/delivery/history/trace.ts";
import {
  deliveryShown,
  missingFormShown,
  showDelivery,
  showMissingForm,
} from "../endpoints/delivery_shown.ts";
import { bothIds, eventNamed } from "./event_named.ts";
import { instantShown, iso, isoOrNull } from "../../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";
import { rankAt, versionSent } from "../../../lib/events/payload_versions.ts";
import { readVersions } from "../../../lib/store/events/version_list.ts";
import { hasVersion } from "../../../actors/delivery/model/event_request.ts";
import { missingFormAt } from "../../../lib/events/missing_forms.ts";

const endpointTraced = z.object({
  webhook_id: idOf("endpoint"),
  scope: z.enum(["tenant", "partner", "platform"]),
  matched: z.boolean(),
  rule: z.enum(TRACE_RULES).nullable().meta({ description: "The rule that excludes the event." }),
  clause: z.string().optional().meta({
    description: "Of the rule `filter`: the JSON of the clause that failed.",
  }),
  status: z.enum([...DELIVERY_STATUSES, "none"]).meta({
    description: "The delivery's status, as in the list of events. `none`: it has no delivery here.",
  }),
  status_reason: z.enum([...DELIVERY_REASONS, "not_matched", "forgotten"]).meta({
    description: "Why it has this `status`.",
  }),
  state: z.enum(TRACE_STATES).meta({ description: "Its stage in the pipeline. Prefer `status`." }),
  attempts: z.array(deliveryShown),
  next: z.object({
    attempt: z.int(),
    at: instantShown.nullable().meta({
      description: "Null: with the partner's reactivation, or at any moment.",
    }),
    error: attemptError.nullable().meta({
      description: "If nothing changes, the delivery ends dead with this error.",
    }),
  }).nullable(),
  waits_for: z.object({
    id: idOf("event").nullable().meta({ description: "Null: its first attempt is not on record yet." }),
    sequence: z.int(),
    stopped: z.boolean().meta({ description: "It is dead or missed, and has stopped its owner." }),
  }).nullable().meta({
    description: "At an ordered endpoint: the first event of its owner that has not ended.",
  }),
  holds_up: z.boolean().meta({
    description: "Later events of its owner wait until it has ended, or is skipped.",
  }),
  replayable_until: instantShown.nullable(),
  throttled_until: instantShown.optional().meta({
    description: "It waits until then at least, because the receiver asked with `Retry-After`.",
  }),
  rate_limit: z.number().optional().meta({
    description:
      "The endpoint's `max_per_second`, while the delivery waits for that. `next.at` is then an estimate.",
  }),
  payload_version: z.string().optional().meta({ description: "The endpoint's when the event occurred." }),
  missing_form: missingFormShown,
  code_error: z.string().optional().meta({
    description: "Of `waiting_for_code`: how the transformation failed.",
  }),
});

export type Traced = z.output<typeof traced>;

const traced = z.object({
  event: z.object({
    ...bothIds,
    type: z.string(),
    tenant_id: idOf("tenant").nullable(),
    identity_id: idOf("identity").nullable(),
    owner_id: z.string().nullable(),
    sequence: z.int().nullable(),
    channels: z.array(z.string()).nullable(),
    priority: z.enum(PRIORITIES),
    occurred_at: instantShown,
    erased: z.boolean(),
    headers: z.record(z.string(), z.string()).optional().meta({ description: "Absent: none, or erased." }),
    versions: z.array(z.string()).optional().meta({
      description: "The payload versions of its older forms. Absent: none, or erased.",
    }),
  }),
  endpoints: z.array(endpointTraced),
});

const showTrace = (
  { endpoint, clause, state, next, codeError, throttledUntil, rateLimit, ...one }: EndpointTrace,
  given: GivenIds,
  owners: ReadonlyMap<EventKey, string>,
  urlOf: CalledUrl,
) => ({
  webhook_id: endpoint.id,
  scope: scopeOfEndpoint(endpoint).level,
  matched: state !== "not_matched",
  rule: one.rule,
  ...clause !== undefined && { clause },
  status: one.status,
  status_reason: one.reason,
  state,
  attempts: one.attempts.map((row) => showDelivery(endpoint, row, given, owners, urlOf)),
  next: next === null ? null : { attempt: next.attempt, at: isoOrNull(next.at), error: next.error },
  waits_for: one.waitsFor,
  holds_up: one.holdsUp,
  replayable_until: isoOrNull(one.replayableUntil),
  ...throttledUntil !== undefined && { throttled_until: iso(throttledUntil) },
  ...rateLimit !== undefined && { rate_limit: rateLimit },
  ...codeError !== undefined && { code_error: codeError },
});

export const traceRoutes: Route<Uses<"kv" | "deliveries">>[] = [
  route({
    method: "GET",
    path: "/v1/events/{event_id}/trace",
    permission: "events:read",
    scope: { by: "event", param: "event_id" },
    summary:
      "Explain an event: which endpoints receive it and why others do not, its attempts, what comes next.",
    params: { event_id: givenId },
    response: traced,
    status: 200,
    handler: async ({ params, key, services }) => {
      const { event, event_id } = await eventNamed(services.kv, params.event_id, key);
      const tenant = event.tenant && await tenantOf(services.kv, event.tenant);
      const endpoints = await services.deliveries.trace(event, (row) => reachesEndpoint(key, row, tenant));
      // Reading events does not include reading endpoints.
      const urls = !holds(key, "webhooks:read") ? [] : await Promise.all(
        endpoints.map((one) => readCalledUrls(services.kv, one.endpoint, one.attempts)),
      );
      const owners = new Map(event.kind === "platform" ? [] : [[event.key, event.owner]]);
      const given: GivenIds = new Map(event_id === null ? [] : [[event.key, event_id]]);
      const { headers, forms = [] } = event.extras ?? {};
      const listed = event.type === "webhook.test" ? [] : await readVersions(services.kv);
      return {
        body: {
          event: {
            id: event.id,
            event_id,
            type: event.type,
            tenant_id: event.tenant,
            identity_id: event.identity,
            owner_id: event.owner || null,
            sequence: event.seq,
            channels: event.channels ?? null,
            priority: priorityOf(event),
            occurred_at: iso(event.at),
            erased: event.body === null,
            ...headers && { headers },
            ...forms.length > 0 && { versions: forms.map(({ name }) => name) },
          },
          endpoints: endpoints.map((one, i) => {
            const rank = rankAt(one.endpoint, event.at);
            const isConcerned = one.state !== "not_matched" || one.rule === "filter";
            return {
              ...showTrace(one, given, owners, urls[i] ?? (() => null)),
              payload_version: hasVersion(one.endpoint, event) ? versionSent(listed, event, rank) : undefined,
              missing_form: isConcerned ? showMissingForm(missingFormAt(event, rank)) : undefined,
            };
          }),
        },
      };
    },
  }),
];
