/**
 * Ingestion: accepts events of any tenants and owners within a principal's scope, each with a result of its own.
 * `POST /v1/events`, its batch form and the PostgreSQL relay all enter here.
 *
 *   validate ─▶ find tenants ─▶ create new ones ─▶ charge rate limits ─▶ check types, drop duplicates, append
 */
import { ApiError, invalidRequest } from "../../lib/errors.ts";
import { emittedEventId } from "../../lib/events/emitted_id.ts";
import type { TenantId } from "../../lib/ids.ts";
import type { JsonText } from "../../lib/json/json.ts";
import { cuttingMs } from "../../lib/json/large.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { partnerOf } from "../accounts/model/principal.ts";
import { checkEvent, customOwner } from "../outbox/custom_owner.ts";
import type { EventTypes, TypeCheck } from "../event_types/event_types.ts";
import type { Owners } from "../outbox/owner.ts";
import type { Admission, Share } from "./admission.ts";
import {
  type AcceptedEvent,
  type AppendDeps,
  appendEvents,
  BlockedOwners,
  blocks,
  type IngestResult,
  refusal,
  type SentEvent,
} from "./append_events.ts";
import { type ParsedEvent, parseEvent } from "./event_schema.ts";
import {
  createNamedTenant,
  findTenant,
  mayBeOfDeletedTenant,
  outdatedNames,
  resolveTenants,
  type TenantDeps,
  type Tenants,
} from "./resolve_tenants.ts";
import { type SenderDeps, senderOf } from "./sender.ts";

export interface IngestDeps extends TenantDeps, SenderDeps {
  owners: Owners;
  eventTypes: EventTypes;
  config: { hashKey: Uint8Array };
}

/** Records with each commit which events it accepted, so that a repeated request resumes where the first one ended. */
export interface Checkpoints {
  /** The commits of an earlier try. `places` are the indexes of their events in the request. */
  earlier<T>(): Promise<{ places: number[]; result: T }[]>;
  run: AppendDeps["run"];
}

export interface IngestRequest {
  /** Holds the principal that sends, and charges the rate limits. The caller ends it. */
  admission: Admission;
  /** Called for each event (`event_budgets.ts`). */
  newBudget(): Budget;
  /** After a refused event, its owner's later events are refused with `held_back`. */
  inOrder?: boolean | undefined;
  /** Unknown types are registered whatever `PM_UNKNOWN_TYPES` says, unless a tenant's policy refuses them. */
  registersTypes?: boolean | undefined;
  /** Present for a batch under an idempotency key. */
  checkpoints?: Checkpoints | null;
  /** Present for one event under an idempotency key. Both methods throw if the request is a repeat. */
  keyedEvent?: { run: AppendDeps["run"]; requireFree(): Promise<unknown> } | null;
  /** When an outbox took each event, by index, in Unix ms. These events have an `event_id`, and get a computed id. */
  emittedAt?: readonly number[] | undefined;
  /** Events that the caller has refused already, by index. */
  refused?: ReadonlyMap<number, ApiError> | undefined;
}

/**
 * @param events as the producer wrote them, each in the shape of `sentEvent`
 * @returns a result for each, in their order
 * @throws ApiError 429 when no event names a tenant in reach and the principal is over its request limit. Also what
 * the store throws: some events may have been accepted then.
 */
export function acceptEvents(
  d: IngestDeps,
  request: IngestRequest,
  events: readonly JsonText[],
): Promise<IngestResult[]> {
  return acceptRest(d, request, events, new Map(request.refused), MAX_TRIES);
}

/** Each further try needs another deletion of a tenant during the request. */
const MAX_TRIES = 4;

/** @param results of the events that need no further work */
async function acceptRest(
  d: IngestDeps,
  request: IngestRequest,
  events: readonly JsonText[],
  results: Map<number, IngestResult>,
  tries: number,
): Promise<IngestResult[]> {
  const { admission, newBudget, checkpoints, keyedEvent } = request;
  const parsed = new Map<number, ParsedEvent>();
  for (const { places, result } of checkpoints ? await checkpoints.earlier<AcceptedEvent[]>() : []) {
    places.forEach((index, i) => results.set(index, result[i]!));
  }
  for (const [index, json] of events.entries()) {
    if (results.has(index)) continue;
    const event = await newBudget().run(cuttingMs(json.parsedChars), () => parseEvent(json)).catch(refusal);
    if (event instanceof ApiError) results.set(index, event);
    else if (request.emittedAt && event.event_id === undefined) {
      results.set(index, invalidRequest([{ path: "event_id", message: "is required with emitted_at_ms" }]));
    } else parsed.set(index, event);
  }

  const types = d.eventTypes.sentBy(senderOf(d, admission.principal, request.registersTypes));
  const tenants = await resolveTenants(parsed.values(), (name) => findTenant(d, admission.principal, name));
  const ofNewTenants: ParsedEvent[] = [];
  for (const [index, event] of parsed) {
    if (tenants.get(event.tenant) !== null) continue;
    try {
      await checkForNewTenant(types, request, event);
      ofNewTenants.push(event);
    } catch (error) {
      results.set(index, refusal(error));
      parsed.delete(index);
    }
  }
  if (ofNewTenants.length > 0) {
    await keyedEvent?.requireFree(); // a late repeat must not bring a deleted tenant back
    const created = await resolveTenants(ofNewTenants, (name) => createNamedTenant(d, admission, name!));
    for (const [name, tenant] of created) tenants.set(name, tenant);
  }

  const cuts = await admission.shared(sharesOf(parsed, events, tenants));
  const admitted = new Map<number, SentEvent>();
  for (const [index, event] of parsed) {
    const tenant = tenants.get(event.tenant)!;
    const cut = tenant instanceof ApiError ? undefined : cuts.get(tenant.id);
    if (tenant instanceof ApiError) results.set(index, tenant);
    else if (cut !== undefined && cut.events-- <= 0) results.set(index, cut.error);
    else admitted.set(index, ofTenant(d, event, tenant, request.emittedAt?.[index]));
  }

  const blocked = request.inOrder ? new BlockedOwners(events.map(ownerNamedIn)) : undefined;
  for (const [index, result] of results) if (blocks(result)) blocked?.refuse(index);
  const { owners } = d, runner = checkpoints ?? keyedEvent ?? owners;
  const run: AppendDeps["run"] = (...command) => runner.run(...command);
  const appended = await appendEvents({ owners, types, newBudget, run, blocked }, admitted);
  if (types.firstUse !== null) {
    await types.committed(appended.values().flatMap((result) => result instanceof ApiError ? [] : [result]));
  }
  const all = events.map((_, index) => (appended.get(index) ?? results.get(index))!);
  if (tries === 1 || !all.some(mayBeOfDeletedTenant)) return all;

  // A cached name may belong to a new tenant by now. Then the events that the old one refused are that one's.
  const refused = [...parsed].filter(([index]) => mayBeOfDeletedTenant(all[index]));
  const outdated = await outdatedNames(d, admission.principal, tenants, refused.map(([, event]) => event));
  if (outdated.size === 0) return all;
  const final = new Map(all.entries());
  for (const [index, { tenant }] of refused) if (outdated.has(tenant)) final.delete(index);
  return await acceptRest(d, request, events, final, tries - 1);
}

function ofTenant(
  d: IngestDeps,
  event: ParsedEvent,
  tenant: TenantRow,
  emittedAt: number | undefined,
): SentEvent {
  const { type, data, event_id, channels, headers, versions, priority, owner } = event;
  const emittedId = emittedAt !== undefined
    ? emittedEventId(d.config.hashKey, emittedAt, tenant, {
      owner,
      event_id: event_id!,
      type,
      data: data as JsonText,
    })
    : undefined;
  return { type, data, event_id, channels, headers, versions, priority, owner, tenant: tenant.id, emittedId };
}

/** Checks owner and type before the tenant exists, so that a refused event creates no tenant. @throws ApiError */
function checkForNewTenant(
  types: TypeCheck,
  { admission, newBudget }: IngestRequest,
  event: ParsedEvent,
): Promise<unknown> {
  const { tenant, owner } = event;
  if (owner !== undefined) customOwner(tenant!, owner, "owner");
  return checkEvent(types, partnerOf(admission.principal) ?? "platform", event, "", newBudget());
}

/** The owner that an event names, valid or not. */
function ownerNamedIn({ value }: JsonText): string | undefined {
  const { tenant, owner } = value as Partial<Record<string, unknown>> ?? {};
  return typeof owner === "string" ? JSON.stringify([tenant, owner]) : undefined;
}

/** The sizes of the events, by tenant. */
function sharesOf(
  events: ReadonlyMap<number, ParsedEvent>,
  texts: readonly JsonText[],
  tenants: Tenants,
): Share[] {
  const shares = new Map<TenantId, Share>();
  for (const [index, event] of events) {
    const tenant = tenants.get(event.tenant)!;
    if (tenant instanceof ApiError) continue;
    if (!shares.has(tenant.id)) shares.set(tenant.id, { tenant, sizes: [] });
    shares.get(tenant.id)!.sizes.push(texts[index]!.text.length);
  }
  return [...shares.values()];
}
