/** The types of platform events. These have no owner, and their `sequence` is null. */
import * as z from "zod";
import { EVENT_ID_PATTERN } from "../../../lib/ids.ts";
import { attemptError } from "../../../lib/store/rows/attempts.ts";
import { disabledReason } from "../../../lib/store/rows/endpoints.ts";
import type { EventType } from "../../event_types/catalogue.ts";
import { incidentShown } from "./incident_shown.ts";

const ulid = "[0-7][0-9A-HJKMNP-TV-Z]{25}";
const id = (prefix: string) =>
  z.string().regex(new RegExp(`^${prefix}_${ulid}$`), `must be ${prefix}_ and a ULID`);
const eventId = z.string().regex(new RegExp(EVENT_ID_PATTERN), "must be evt_ and a ULID");
const time = z.iso.datetime({ precision: 3 });
const name = z.string().min(1).max(128);

const WEBHOOK = "whk_01JD8T4Y0Z3M5Q7R9S1V2W4X6Y";
/** An endpoint and its tenant as Svix's API names them, with the field names of Svix's operational webhooks. */
const svixIds = z.object({
  appId: z.string(),
  appUid: z.string().nullable(),
  endpointId: z.string(),
  endpointUid: z.string().nullable(),
});
export type SvixIds = z.infer<typeof svixIds>;
const svixMessageIds = z.object({ msgId: z.string(), msgEventId: z.string().nullable() });
export type SvixMessageIds = z.infer<typeof svixMessageIds>;
const SVIX_IDS: SvixIds = {
  appId: "app_001JD8T4Y0Z3M5Q7R9S1V2W4X74",
  appUid: "customer_42",
  endpointId: "ep_001JD8T4Y0Z3M5Q7R9S1V2W4X6Y",
  endpointUid: "orders",
};
const OPT_IN = "Only for endpoints of a partner or the platform, and not included in `*`.";
/** What every `endpoint.*` event says: the endpoint, and the host of its URL. Users of the Svix API also get their ids. */
const endpoint = { webhook_id: id("whk"), host: z.string(), ...svixIds.partial().shape };
const ENDPOINT = { webhook_id: WEBHOOK, host: "hooks.example.com" };
/** One of the events that the endpoint has not received. A stored event may lack it. */
const affected = { event_id: eventId.optional(), event_type: z.string().optional() };
const AFFECTED = { event_id: "evt_01JD8T4Y0Z3M5Q7R9S1V2W4X73", event_type: "invoice.paid" };
const SINCE = "2026-10-02T08:15:02.417Z";
const USER = "usr_01JD8T4Y0Z3M5Q7R9S1V2W4X70";

const type = (
  name: string,
  data: Record<string, z.ZodType>,
  example: unknown,
  description: string,
): EventType => ({ name, owner: "platform", data: z.strictObject(data), example, description });

export const platformTypes: readonly EventType[] = [
  type(
    "webhook.disabled",
    { webhook_id: id("whk"), reason: disabledReason.exclude(["manual"]), ...svixIds.partial().shape },
    { webhook_id: WEBHOOK, reason: "gone" },
    "The service disabled an endpoint, for the reason given. Never sent to the endpoint itself.",
  ),
  type(
    "endpoint.failing",
    {
      ...endpoint,
      failing_since: time,
      failures: z.int().positive(),
      error: attemptError,
      http_status: z.int().nullable(),
      ...affected,
    },
    { ...ENDPOINT, failing_since: SINCE, failures: 10, error: "status_5xx", http_status: 503, ...AFFECTED },
    "10 attempts in a row failed, or all did for an hour. It is sent to the other endpoints, as the next four are.",
  ),
  type(
    "endpoint.degraded",
    {
      ...endpoint,
      ...incidentShown.shape,
      degraded_since: time,
      reason: z.string().optional().meta({ description: "The endpoint's `status_reason`." }),
      waiting_events: z.int().optional().meta({ description: "How many events have stopped advancing." }),
      ...affected,
    },
    {
      ...ENDPOINT,
      degraded_since: SINCE,
      failing_types: [{
        type: "invoice.paid",
        since: SINCE,
        failed_events: 10,
        error: "status_4xx",
        http_status: 422,
      }],
      failing_share: null,
      reason: "types_failing",
      ...AFFECTED,
    },
    "An event type or a large share of requests keeps failing while others succeed, or late events have stopped advancing.",
  ),
  type(
    "endpoint.recovered",
    { ...endpoint, failing_since: time },
    { ...ENDPOINT, failing_since: SINCE },
    "An endpoint that was reported as failing or degraded is neither any more.",
  ),
  type(
    "endpoint.disabled",
    { ...endpoint, reason: disabledReason, ...affected },
    { ...ENDPOINT, reason: "failing", ...AFFECTED },
    "An endpoint was disabled: by the service, or by somebody (`manual`). It misses what occurs from now on.",
  ),
  type(
    "endpoint.deliveries_dead",
    {
      ...endpoint,
      ...svixMessageIds.partial().shape,
      event_id: eventId,
      error: attemptError,
      http_status: z.int().nullable(),
      event_type: affected.event_type,
    },
    {
      ...ENDPOINT,
      event_id: AFFECTED.event_id,
      error: "status_4xx",
      http_status: 400,
      event_type: AFFECTED.event_type,
    },
    "The last attempt of a delivery failed. Sent once an hour at most for an endpoint: more may have died with it.",
  ),
  type(
    "webhook.test",
    { message: z.literal("hello") },
    { message: "hello" },
    "One attempt on request; never retried, fanned out or replayed.",
  ),
  type(
    "member.invited",
    { invitation_id: name, email_hint: name, role: name },
    { invitation_id: "inv_01JD8T4Y0Z3M5Q7R9S1V2W4X71", email_hint: "a***@acme.dev", role: "admin" },
    "A person was invited.",
  ),
  type(
    "member.joined",
    { user_id: id("usr"), role: name },
    { user_id: USER, role: "admin" },
    "A person accepted an invitation.",
  ),
  type(
    "member.role_changed",
    { user_id: id("usr"), from: name, to: name },
    { user_id: USER, from: "member", to: "admin" },
    "A member's role changed.",
  ),
  type("member.removed", { user_id: id("usr") }, { user_id: USER }, "A member was removed."),
  type(
    "billing.plan_changed",
    { from_plan: name, to_plan: name, reason: name },
    { from_plan: "free", to_plan: "team", reason: "upgrade" },
    "The tenant's plan changed.",
  ),
  type(
    "billing.payment_failed",
    { grace_until: time },
    { grace_until: "2026-10-15T00:00:00.000Z" },
    "A payment failed; service continues until the grace period ends.",
  ),
  type(
    "billing.limit_reached",
    { feature: name, granted: z.number(), resets_at: time.nullable() },
    { feature: "messages_per_month", granted: 10000, resets_at: "2026-11-01T00:00:00.000Z" },
    "A plan's limit was reached.",
  ),
  type(
    "tenant.policy_updated",
    {
      fields: z.array(name).min(1),
      by: z.enum(["key", "user", "platform"]),
      actor_key_id: id("key").nullable(),
      actor_user_id: id("usr").nullable(),
      policy_version: z.int().positive(),
    },
    {
      fields: ["retention.events_days"],
      by: "key",
      actor_key_id: "key_01JD8T4Y0Z3M5Q7R9S1V2W4X72",
      actor_user_id: null,
      policy_version: 2,
    },
    "A tenant's policy changed.",
  ),
  ...["created", "updated", "deleted"].map((verb) =>
    type(
      `svix.endpoint.${verb}`,
      { ...endpoint, ...svixIds.shape },
      { ...ENDPOINT, ...SVIX_IDS },
      `A tenant's endpoint was ${verb}. ${OPT_IN}`,
    )
  ),
  type(
    "svix.message.attempt.exhausted",
    {
      ...endpoint,
      ...svixIds.shape,
      ...svixMessageIds.shape,
      lastAttempt: z.strictObject({ id: z.string(), responseStatusCode: z.int(), timestamp: time }),
    },
    {
      ...ENDPOINT,
      ...SVIX_IDS,
      msgId: "msg_001JD8T4Y0Z3M5Q7R9S1V2W4X73",
      msgEventId: "order-1042-paid",
      lastAttempt: { id: "atmpt_001JD8T4Y0Z3M5Q7R9S1V2W4X75", responseStatusCode: 500, timestamp: SINCE },
    },
    `The last attempt of a delivery to a tenant's endpoint failed. Sent for each delivery. ${OPT_IN}`,
  ),
];

/** The types that only the application knows to have happened. All others follow from what the service does. */
export const emittable = platformTypes.filter(({ name }) => /^(member|billing)\./.test(name));
