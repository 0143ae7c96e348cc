/** Custom owners: an application appends its own events under its own keys. */
import * as z from "zod";
import { createsTenantOfPath, partnerOf, principalOf } from "../../actors/accounts/model/principal.ts";
import { createNamedTenant, type TenantDeps } from "../../actors/ingest/resolve_tenants.ts";
import { senderOf } from "../../actors/ingest/sender.ts";
import { extrasIn, newEvent, ownerKey } from "../../actors/ingest/event_schema.ts";
import { invalidRequest, notFound } from "../../lib/errors.ts";
import type { TenantId } from "../../lib/ids.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { elementsOf, type JsonText, membersOf } from "../../lib/json/json.ts";
import { cuttingMs } from "../../lib/json/large.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import { BATCH_DATA, EVENT_DATA } from "../../lib/json/reader/payloads.ts";
import type { Appended } from "../../actors/outbox/owner.ts";
import {
  appendCustom,
  appendCustomBatch,
  checkEvent,
  type CustomEvent,
  customOwner,
  MAX_BATCH_EVENTS,
} from "../../actors/outbox/custom_owner.ts";
import type { BeforeScope } from "../server/dialects/row_options.ts";
import { surelyReaches } from "../server/scope.ts";
import { idOf, type Reply, type Route, route, type Uses } from "../server/table.ts";
import { bothIds } from "./events/event_named.ts";

/** The event a command caused, as every owner route answers it. */
export const eventCaused = z.object({ ...bothIds, type: z.string(), sequence: z.int() });
type Caused = Pick<Appended, "id" | "event_id" | "type"> & { sequence: number | null };
export const showEvent = ({ id, event_id, type, sequence }: Caused) => ({ id, event_id, type, sequence });
export const showEventOrNull = (event: Caused | null) => event === null ? null : showEvent(event);

const ownerShown = z.object({ tenant_id: idOf("tenant"), key: z.string(), sequence: z.int() });
export const eventWarnings = z.array(z.object({ path: z.string(), message: z.string() })).optional().meta({
  description:
    "The event is accepted, but a payload version's form is missing or was not checked. Absent: none.",
});
const appended = { event: eventCaused, duplicate: z.boolean(), warnings: eventWarnings };
const showAppended = (event: Caused & Pick<Appended, "duplicate" | "warnings">) => ({
  event: showEvent(event),
  duplicate: event.duplicate,
  ...event.warnings && { warnings: event.warnings },
});

type Needs = TenantDeps & Uses<"owners" | "eventTypes" | "now" | "ids" | "budgetOf">;

const params = { tenant_id: tenantRef, key: ownerKey };
const scope = { by: "tenant", param: "tenant_id" } as const;
const depsOf = (services: Needs, key: KeyRow, budget: Budget) => ({
  owners: services.owners,
  types: services.eventTypes.sentBy(senderOf(services, principalOf(key))),
  budget,
});

/** Only for keys that surely reach the tenant. To others the time it takes would tell whether it is there. */
function expect(
  { tenant_id, key: owner }: { tenant_id: TenantId; key: string },
  { owners }: Needs,
  key: KeyRow,
): void {
  if (surelyReaches(key, tenant_id)) owners.expect(customOwner(tenant_id, owner));
}

export const ownerRoutes: Route<Needs>[] = [
  route({
    method: "POST",
    path: "/v1/tenants/{tenant_id}/owners/{key}/events",
    permission: "events:send",
    scope,
    summary: "Append an event of a registered type to an owner of your own.",
    tag: "owners",
    params,
    payloads: EVENT_DATA,
    body: newEvent,
    eventReply,
    response: z.object({ owner: ownerShown, ...appended }),
    status: 201,
    otherSuccesses: {
      200: { description: "An event with this `event_id` exists already. Nothing is written." },
    },
    expect,
    missingTenant: (ctx) => createOnFirstUse(ctx, () => [asWritten(ctx.body, ctx.json!, "")], () => ""),
    handler: async ({ params, body, json, key, services, tenant, budget, keyedEvent }) => {
      const owner = customOwner(tenant.id, params.key);
      const written = await budget.run(cuttingMs(json!.parsedChars), () => asWritten(body, json!, ""));
      const deps = depsOf(services, key, budget);
      const event = await appendCustom({ ...deps, owners: keyedEvent ?? deps.owners }, owner, written);
      await deps.types.committed([event]);
      return eventReply(event, params);
    },
  }),
  route({
    method: "POST",
    path: "/v1/tenants/{tenant_id}/owners/{key}/events/batch",
    permission: "events:send",
    scope,
    summary: `Append up to ${MAX_BATCH_EVENTS} events in one commit, in order: all or none.`,
    tag: "owners",
    params,
    payloads: BATCH_DATA,
    body: z.strictObject({ events: z.array(newEvent).min(1).max(MAX_BATCH_EVENTS) }),
    response: z.object({ owner: ownerShown, data: z.array(z.object(appended)) }),
    status: 201,
    events: { atMost: MAX_BATCH_EVENTS, in: (body) => body.events.length },
    expect,
    missingTenant: (ctx) =>
      createOnFirstUse(ctx, () => allAsWritten(ctx.body.events, ctx.json!), (i) => `events.${i}.`),
    handler: async ({ params, body, json, key, services, tenant, budget }) => {
      const owner = customOwner(tenant.id, params.key);
      const events = await budget.run(
        cuttingMs(3 * json!.parsedChars),
        () => allAsWritten(body.events, json!),
      );
      const deps = depsOf(services, key, budget), all = await appendCustomBatch(deps, owner, events);
      await deps.types.committed(all);
      return {
        body: {
          owner: shown(params, all),
          data: all.map(showAppended),
        },
      };
    },
  }),
];

/**
 * The event with its data as the producer wrote it.
 * @param path prefix of the error paths
 */
function asWritten(event: z.output<typeof newEvent>, json: JsonText, path: string): CustomEvent {
  const members = membersOf(json)!, data = members.get("data");
  if (data === undefined) throw invalidRequest([{ path: `${path}data`, message: "is required" }]);
  const { type, event_id, channels, priority } = event;
  return { type, data, event_id, channels, priority, ...extrasIn(members) };
}

function allAsWritten(events: z.output<typeof newEvent>[], json: JsonText): CustomEvent[] {
  const written = elementsOf(membersOf(json)!.get("events")!)!;
  return events.map((event, i) => asWritten(event, written[i]!, `events.${i}.`));
}

/**
 * Creates the tenant of a customer's first events. They are checked first, so that a refused request creates none.
 * @throws ApiError 400, 404 if the key may not create tenants
 */
async function createOnFirstUse(
  { params, json, key, admission, services }: BeforeScope<
    { tenant_id: TenantId; key: string },
    unknown,
    Needs
  >,
  readEvents: () => CustomEvent[],
  pathOf: (index: number) => string,
): Promise<TenantId> {
  const principal = principalOf(key), budget = services.budgetOf(key.id, admission!.atMost.events > 1);
  if (!createsTenantOfPath(key)) throw notFound("tenant");
  customOwner(params.tenant_id, params.key);
  const { types } = depsOf(services, key, budget),
    events = await budget.run(cuttingMs(3 * json!.parsedChars), readEvents);
  for (const [i, event] of events.entries()) {
    await checkEvent(types, partnerOf(principal) ?? "platform", event, pathOf(i), budget);
  }
  return (await createNamedTenant(services, admission!, params.tenant_id)).id;
}

function eventReply(
  event: Caused & Pick<Appended, "duplicate" | "warnings">,
  params: { tenant_id: string; key: string },
): Reply<200 | 201> {
  return {
    status: event.duplicate ? 200 : 201,
    body: { owner: shown(params, [event]), ...showAppended(event) },
  };
}

function shown(params: { tenant_id: string; key: string }, events: Caused[]) {
  const sequence = Math.max(...events.map((event) => event.sequence ?? 0));
  return { tenant_id: params.tenant_id, key: params.key, sequence };
}
