/**
 * Events in one call: of any tenants and owners within the key's reach, each with an answer of its own. A tenant is
 * named in the body, and one that is new is made.
 */
import * as z from "zod";
import {
  appendMany,
  Line,
  type ManyEventsDeps,
  refusal,
  type SentEvent,
  type Taken,
} from "../../actors/outbox/many_events.ts";
import { mayMake } from "../../actors/accounts/tenant_names.ts";
import { customOwner } from "../../actors/outbox/custom_owner.ts";
import { ApiError, invalidRequest } from "../../lib/errors.ts";
import { parseId, type TenantId } from "../../lib/ids.ts";
import { elementsOf, type JsonText, membersOf } from "../../lib/json.ts";
import { cuttingMs } from "../../lib/json/large.ts";
import { MAX_SENT_EVENTS } from "../../lib/limits.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { fieldErrors, shownError } from "../server/errors.ts";
import type { Share } from "../server/limits/admission.ts";
import { judge } from "../server/request.ts";
import { scopeDenied, surelyReaches, tenantInReach } from "../server/scope.ts";
import { type BaseContext, idOf, type Route, route, tenantRef } from "../server/table.ts";
import { eventCaused, newEvent, ownerKey } from "./owners.ts";

const sentEvent = newEvent.extend({
  tenant: tenantRef.optional().meta({
    description:
      "The tenant: its id (`ten_…`) or your own id of it. One that is new is made, if the key may. A tenant's " +
      "own key can leave it out.",
  }),
  owner: ownerKey.optional().meta({
    description:
      "What the event happened to, such as an order. Its events are numbered. Without it there is no order.",
  }),
});
type Sent = z.output<typeof sentEvent>;

const taken = z.object({
  tenant_id: idOf("tenant"),
  event: eventCaused.extend({ sequence: z.int().nullable() }),
  duplicate: z.boolean(),
});
const refused = z.object({
  error: z.object({
    code: z.string(),
    message: z.string(),
    retryable: z.boolean(),
    fix: z.string(),
    details: z.record(z.string(), z.unknown()),
  }),
});

type Context = Pick<
  BaseContext<unknown, unknown, unknown, KeyRow>,
  "key" | "services" | "budget" | "admission" | "parts"
>;
type Answer = z.input<typeof taken> | ApiError;

/** Tenants that a request looks up at once. Others wait behind their reads (F1). */
const LOOKED_UP_AT_ONCE = 10;

export const sendingRoutes: Route[] = [
  route({
    method: "POST",
    path: "/v1/events",
    permission: "events:write",
    scope: { by: "caller" },
    summary: "Send an event.",
    tag: "events",
    body: sentEvent,
    response: taken,
    status: 201,
    events: { atMost: 1, in: () => 1 },
    handler: async ({ json, ...context }) => {
      const [answer] = await send([json!], { ...context, parts: null });
      if (answer instanceof ApiError) throw answer;
      return { status: answer!.duplicate ? 200 : 201, body: answer };
    },
  }),
  route({
    method: "POST",
    path: "/v1/events/batch",
    permission: "events:write",
    scope: { by: "caller" },
    summary:
      `Send up to ${MAX_SENT_EVENTS} events of any tenants and owners. Each is answered by itself, in their order.`,
    tag: "events",
    body: z.strictObject({
      // Each is judged by itself, so that one which does not fit refuses no other.
      events: z.array(z.unknown().meta(z.toJSONSchema(sentEvent, { io: "input" }))).min(1).max(
        MAX_SENT_EVENTS,
      ),
      in_order: z.boolean().optional().meta({
        description:
          "Behind an event that is refused the later ones of its owner are refused, too: `held_back`. So each " +
          "owner's events are taken in their order, or not yet.",
      }),
    }),
    response: z.object({ data: z.array(z.union([taken, refused])) }),
    status: 200,
    events: { atMost: MAX_SENT_EVENTS, in: (body) => body.events.length },
    handler: async ({ json, body, budget, ...context }) => {
      const events = await budget.run(
        cuttingMs(2 * json!.text.length),
        () => elementsOf(membersOf(json!)!.get("events")!)!,
      );
      const answers = await send(events, { ...context, budget }, body.in_order);
      const data = answers.map((one) => one instanceof ApiError ? { error: shownError(one) } : one);
      return { body: { data } };
    },
  }),
];

/**
 * Takes events as they were written, and answers each in its place.
 * @param refused what was refused before, by its place
 */
export async function send(
  events: readonly JsonText[],
  c: Context,
  inOrder = false,
  refused?: ReadonlyMap<number, ApiError>,
): Promise<Answer[]> {
  if (c.key.level === "identity") throw scopeDenied("an identity-level key is too narrow");
  const ends = new Map<number, Taken | ApiError>(refused), read = new Map<number, Sent>();
  for (const { places, result } of await c.parts?.earlier<Taken[]>() ?? []) {
    places.forEach((place, i) => ends.set(place, result[i]!));
  }
  for (const [place, json] of events.entries()) {
    if (ends.has(place)) continue;
    const event = await c.budget.run(cuttingMs(json.text.length), () => readEvent(json));
    if (event instanceof ApiError) ends.set(place, event);
    else read.set(place, event);
  }
  const known = await tenantsOf(read.values(), (name) => tenantNamed(name, c));
  await refuseForNewTenants(read, known, ends, c);
  const first = Array.from(read.values()).filter(({ tenant }) => known.get(tenant) === null);
  const tenants = new Map([...known, ...await tenantsOf(first, (name) => tenantMade(name!, c))]);
  const refusals = await c.admission!.shared(sharesOf(read, events, tenants));
  const sent = new Map<number, SentEvent>();
  for (const [place, event] of read) {
    const tenant = tenants.get(event.tenant)!;
    const refused = tenant instanceof ApiError ? tenant : refusals.get(tenant.id);
    if (refused !== undefined) ends.set(place, refused);
    else sent.set(place, { ...event, tenant: (tenant as TenantRow).id });
  }
  const line = inOrder ? new Line(events.map(ownerIn)) : undefined;
  for (const [place, end] of ends) if (end instanceof ApiError) line?.refuse(place);
  const { owners, eventTypes: types } = c.services, by = c.parts ?? owners;
  const run: ManyEventsDeps["run"] = (...command) => by.run(...command);
  const taken = await appendMany({ owners, types, budget: c.budget, run, line }, sent);
  return events.map((_, place) => shown((taken.get(place) ?? ends.get(place))!));
}

/** Whose an event is, as it says. */
function ownerIn({ value }: JsonText): string | undefined {
  const { tenant, owner } = value as Partial<Record<string, unknown>> ?? {};
  return typeof owner === "string" ? JSON.stringify([tenant, owner]) : undefined;
}

function shown(end: Taken | ApiError): Answer {
  if (end instanceof ApiError) return end;
  const { tenant, duplicate, ...event } = end;
  return { tenant_id: tenant, event, duplicate };
}

/** An event with its data as the producer wrote it. */
function readEvent(json: JsonText): Sent | ApiError {
  const result = judge(sentEvent, json.value);
  if (!result.success) {
    return invalidRequest(
      fieldErrors(result.error).map(({ path, message }) => ({ path: path || "body", message })),
    );
  }
  const data = membersOf(json)!.get("data");
  if (data === undefined) return invalidRequest([{ path: "data", message: "is required" }]);
  return { ...result.data as Sent, data };
}

/**
 * Takes out the events that their types refuse, of tenants that are not there yet. So an event that is refused makes
 * no tenant.
 */
async function refuseForNewTenants(
  read: Map<number, Sent>,
  known: Tenants,
  ends: Map<number, Taken | ApiError>,
  { key, services, budget }: Context,
): Promise<void> {
  for (const [place, { tenant, owner, type, data }] of read) {
    if (known.get(tenant) !== null) continue;
    try {
      if (owner !== undefined) customOwner(tenant!, owner, "owner");
      await services.eventTypes.check(key.partner_id ?? "platform", type, data, "", budget);
    } catch (error) {
      ends.set(place, refusal(error));
      read.delete(place);
    }
  }
}

/** Tenants, each as events name it. One that is missing or out of reach is a refusal. Null: it is still to be made. */
type Tenants = Map<TenantId | undefined, TenantRow | ApiError | null>;

/** The tenants that events name, some at once. @param find what it throws is the tenant's refusal */
async function tenantsOf(
  events: Iterable<Sent>,
  find: (name: TenantId | undefined) => Promise<TenantRow | ApiError | null>,
): Promise<Tenants> {
  const names = [...new Set(Array.from(events, ({ tenant }) => tenant))];
  const found: Tenants = new Map();
  for (let i = 0; i < names.length; i += LOOKED_UP_AT_ONCE) {
    await Promise.all(
      names.slice(i, i + LOOKED_UP_AT_ONCE).map(async (name) => {
        found.set(name, await find(name).catch(refusal));
      }),
    );
  }
  return found;
}

async function tenantNamed(
  name: TenantId | undefined,
  { key, services }: Context,
): Promise<TenantRow | null> {
  const id = name === undefined ? key.tenant_id : await services.tenantNames.idOf(key, name);
  if (id === null) {
    throw invalidRequest([{ path: "tenant", message: "is required: the key reaches several tenants" }]);
  }
  if (parseId("tenant", id) === null && mayMake(key)) return null;
  return await (surelyReaches(key, id) ? services.owners.tenantOf(id) : tenantInReach(services.kv, id, key));
}

async function tenantMade(name: TenantId, { key, services, admission }: Context): Promise<TenantRow> {
  if (key.level === "partner") admission!.makesTenant();
  return await services.owners.tenantOf(await services.tenantNames.idOrMade(key, name));
}

/** What the events come to for each tenant. */
function sharesOf(
  events: ReadonlyMap<number, Sent>,
  texts: readonly JsonText[],
  tenants: Tenants,
): Share[] {
  const shares = new Map<TenantId, Share>();
  for (const [place, event] of events) {
    const tenant = tenants.get(event.tenant)!;
    if (tenant instanceof ApiError) continue;
    const share = shares.get(tenant.id) ?? { tenant, events: 0, bytes: 0 };
    shares.set(tenant.id, {
      tenant,
      events: share.events + 1,
      bytes: share.bytes + texts[place]!.text.length,
    });
  }
  return [...shares.values()];
}
