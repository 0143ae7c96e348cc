/**
 * Which endpoints receive an event. Fan-out, replay and trace all ask here, so no endpoint receives an event
 * outside its scope (S1). Where these rules say yes, the endpoint's filter is left to judge the event's data
 * (`actors/delivery/matching/matcher.ts`).
 */
import type { EndpointId, EventSource, IdentityId, PartnerId, SourceId, TenantId } from "../ids.ts";
import { isFamily } from "./type_names.ts";

/** Events about an endpoint. It never receives them itself, and their deliveries never cause another one. */
export const ENDPOINT_EVENTS: ReadonlySet<string> = new Set([
  "webhook.disabled",
  "endpoint.failing",
  "endpoint.degraded",
  "endpoint.recovered",
  "endpoint.disabled",
  "endpoint.deliveries_dead",
]);

/**
 * Svix's operational webhooks about a tenant's endpoints, under a prefix because the plain names belong to applications.
 * Only endpoints of the partner and the platform receive them, and not by `*`.
 */
export const OPT_IN_EVENTS: ReadonlySet<string> = new Set([
  "svix.endpoint.created",
  "svix.endpoint.updated",
  "svix.endpoint.deleted",
  "svix.message.attempt.exhausted",
]);

export const isOptIn = ({ kind = "platform", type }: Pick<MatchEvent, "kind" | "type">): boolean =>
  kind === "platform" && OPT_IN_EVENTS.has(type);

/** A handler that removes the prefix would take any such name for one of Svix's operational webhooks. */
const OPERATIONAL_NAME = /^svix\.(endpoint|message\.attempt)\./;

/** Whether an application's own event would reach a subscription of a partner or the platform to the opt-in events. */
const imitatesOptIn = ({ kind = "platform", type }: MatchEvent, endpoint: Subscription): boolean =>
  endpoint.tenant_id === null && kind !== "platform" && OPERATIONAL_NAME.test(type) &&
  (OPT_IN_EVENTS.has(type) || !endpoint.events.includes(type));

/** The types of the events that the service creates by itself. An application may have a type of such a name, too. */
export const SERVICE_TYPES: ReadonlySet<string> = new Set([
  ...ENDPOINT_EVENTS,
  ...OPT_IN_EVENTS,
  "tenant.policy_updated",
]);

export const isServiceEvent = ({ kind, type }: Pick<MatchEvent, "kind" | "type">): boolean =>
  kind === "platform" && SERVICE_TYPES.has(type);

/** An application can choose an event's type and owner, but not its kind (S2). */
export const isFromSource = (
  { kind, owner }: Pick<MatchEvent, "kind" | "owner">,
  source: SourceId,
): boolean => kind === "source" && owner === source;

/** Whether an application or a provider sent the event, so that its type and its payload are theirs. */
export const isExternal = ({ kind }: Pick<MatchEvent, "kind">): boolean =>
  kind === "custom" || kind === "source";

/** What matching needs of an event. `about` is the endpoint that one of `ENDPOINT_EVENTS` is about. */
export interface MatchEvent {
  type: string;
  tenant: TenantId | null;
  partner: PartnerId | null;
  identity: IdentityId | null;
  about: EndpointId | null;
  kind?: EventSource;
  owner?: string;
  /** Absent: it has none. */
  channels?: readonly string[] | undefined;
  /** See `EventRow`. */
  item_types?: readonly string[] | undefined;
}

/** What matching needs of an endpoint. Both scope ids null: a platform endpoint. */
export interface MatchEndpoint {
  id: EndpointId;
  tenant_id: TenantId | null;
  partner_id: PartnerId | null;
  events: readonly string[];
  identity_ids: readonly IdentityId[] | null;
  channels?: readonly string[] | undefined;
  source?: { id: SourceId } | undefined;
  /** False: its tenant's policy has `endpoint_events: false`. */
  service_events?: false;
  enabled: boolean;
  deleted_at: number | null;
}

type Subscription = Pick<MatchEndpoint, "tenant_id" | "events">;

/** Why an endpoint does not receive an event. A trace shows these words. */
export const MISMATCHES = [
  "deleted",
  "disabled",
  "test_events_are_never_fanned_out",
  "other_scope",
  "about_itself",
  "event_type",
  "identity_filter",
  "tenant_policy",
  "channels",
  "source",
] as const;
export type Mismatch = typeof MISMATCHES[number];

/** The rule that says no, or null when the endpoint receives the event. */
export function mismatch(event: MatchEvent, endpoint: MatchEndpoint): Mismatch | null {
  if (endpoint.deleted_at !== null) return "deleted";
  // Before all rules that could tell one tenant of another.
  if (!inScope(event, endpoint)) return "other_scope";
  if (!endpoint.enabled) return "disabled";
  return filtered(event, endpoint);
}

/**
 * The same for an endpoint that may be disabled. Replay asks this: a disabled endpoint's deliveries end with
 * a reason of their own.
 */
export function filtered(event: MatchEvent, endpoint: MatchEndpoint): Mismatch | null {
  if (event.type === "webhook.test") return "test_events_are_never_fanned_out";
  if (!inScope(event, endpoint)) return "other_scope";
  if (event.about === endpoint.id) return "about_itself";
  if (endpoint.service_events === false && isServiceEvent(event)) return "tenant_policy";
  if (endpoint.source !== undefined && !isFromSource(event, endpoint.source.id)) return "source";
  if (!isSubscribed(event, endpoint)) return "event_type";
  if (endpoint.identity_ids !== null) {
    if (event.identity === null || !endpoint.identity_ids.includes(event.identity)) return "identity_filter";
  }
  return takesChannels(endpoint.channels, event.channels) ? null : "channels";
}

/** The `*` of a partner or the platform stands for what applications send. A source's events must be named there. */
export const isSubscribed = (event: MatchEvent, endpoint: Subscription): boolean =>
  endpoint.events[0] === "*"
    ? !isOptIn(event) && (event.kind !== "source" || endpoint.tenant_id !== null)
    : takesEvent(endpoint.events, event) && !imitatesOptIn(event, endpoint);

/**
 * Whether an endpoint, or a list, that asks for `wanted` takes an event with `channels`. One that asks for none
 * takes every event. Otherwise they need a name in common, so it takes no event without channels.
 */
export const takesChannels = (
  wanted: readonly string[] | undefined,
  channels: readonly string[] | undefined,
): boolean =>
  wanted === undefined || (channels !== undefined && channels.some((name) => wanted.includes(name)));

/** Whether an endpoint with these `events` takes a type: `*`, the type itself, or a family that it is of. */
export const takes = (events: readonly string[], type: string): boolean =>
  events[0] === "*" || events.includes(type) || events.some((name) => isFamily(name) && isOf(name, type));

export type EventTypes = Pick<MatchEvent, "type" | "item_types">;

/** `takes` for an event. A provider's batch is taken if any of its items is. */
export const takesEvent = (events: readonly string[], { type, item_types }: EventTypes): boolean =>
  takes(events, type) ||
  (item_types?.some((item) =>
    takes(events, item) || isFamily(item) && events.some((name) => isOf(item, name))
  ) ?? false);

/** `takes` for a list of a type's subscribers, where `*` does not include the opt-in types. */
export const subscribesTo = (events: readonly string[], type: string): boolean =>
  events[0] === "*" ? !OPT_IN_EVENTS.has(type) : takes(events, type);

/** Whether a type, or a smaller family, is of a family. */
export const isOf = (family: string, name: string): boolean =>
  name !== family && name.startsWith(family.slice(0, -1));

/**
 * Tenant endpoints see their tenant, partner endpoints their partner's tenants, platform endpoints
 * everything.
 */
export function inScope(
  event: MatchEvent,
  endpoint: Pick<MatchEndpoint, "tenant_id" | "partner_id">,
): boolean {
  if (endpoint.tenant_id !== null) {
    return event.tenant === endpoint.tenant_id && event.type !== "webhook.disabled" && !isOptIn(event);
  }
  if (endpoint.partner_id !== null) return event.partner === endpoint.partner_id;
  return true;
}
