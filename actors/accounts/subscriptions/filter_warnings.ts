/**
 * Finds an endpoint's filter that cannot match, or probably cannot. It gathers the schemas and examples of the endpoint's types
 * and its scope's recent events for `lib/filter/review/`. It only reads, and a bounded amount.
 */
import * as z from "zod";
import { invalidRequest } from "../../../lib/errors.ts";
import type { SchemaPart } from "../../../lib/filter/review/data_shape.ts";
import {
  contradictions,
  type Evidence,
  type FilterWarning,
  reviewFilter,
} from "../../../lib/filter/review/review.ts";
import type { EventKey } from "../../../lib/ids.ts";
import { readLargeJson } from "../../../lib/json/large.ts";
import { References } from "../../../lib/json_schema/references.ts";
import { PIECE_MS, QUICK_MS } from "../../../lib/limits.ts";
import { filtered, takes } from "../../../lib/events/match.ts";
import { type Budget, untimed } from "../../../lib/runtime/budget.ts";
import type { Log } from "../../../lib/runtime/log.ts";
import { MAX_GET_MANY_KEYS } from "../../../lib/store/kv.ts";
import { typesTaken } from "./sorted_types.ts";
import { keysOfScope } from "../../../lib/store/events/event_index.ts";
import { loadEvents } from "../../../lib/store/events/event_store.ts";
import { scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { scopeName } from "../../../lib/store/rows/tenants.ts";
import { ofDeletedOwners } from "../../delivery/matching/erased_events.ts";
import type { Receiver } from "../../delivery/matching/matcher.ts";
import { typeSeen } from "../../event_types/seen_types.ts";
import type { TypeDeps } from "./check_subscriptions.ts";
import { isShownTo, type Viewer } from "../../event_types/labels.ts";
import { holds } from "../model/reach.ts";
import { filterInputOf } from "../../../lib/events/raw_json.ts";
import { inVersion, rankAt } from "../../../lib/events/payload_versions.ts";
import { payloadBytes } from "../../../lib/store/events/payload/extras.ts";
import { readVersions } from "../../../lib/store/events/version_list.ts";
import { documented } from "../../event_types/documented.ts";

const MAX_TYPES = 30, MAX_TYPE_CHARS = 512 * 1024;
const MAX_EVENTS_SEARCHED = 100, MAX_EVENTS = 20;
const MAX_LOADED_BYTES = 2 * 1024 * 1024, MAX_PARSED_BYTES = 128 * 1024;

/**
 * Never fails: the endpoint may be saved already, and its response holds a secret that is shown once.
 * @param viewer the caller. A warning quotes its evidence, so events and registered schemas need `events:read`, and hidden
 *   types are left out. Examples need no permission: who manages an endpoint can have them sent to it.
 */
export async function filterWarnings(
  d: TypeDeps & { log: Log },
  endpoint: Receiver,
  viewer: Viewer,
  budget: Budget,
): Promise<FilterWarning[]> {
  const { filter } = endpoint;
  if (!filter) return [];
  try {
    const evidence = await evidenceFor(d, endpoint, viewer, untimed(budget));
    return await budget.run(PIECE_MS, () => reviewFilter(filter, evidence));
  } catch (error) {
    d.log.warn("filter_not_reviewed", { endpoint_id: endpoint.id, error: (error as Error).name });
    return [];
  }
}

/** @param viewer as for `filterWarnings` @throws ApiError 400 if the schemas of the endpoint's types contradict its filter */
export async function checkFilterFits(
  d: TypeDeps,
  endpoint: Receiver,
  viewer: Viewer,
  budget: Budget,
): Promise<void> {
  const { filter } = endpoint;
  if (!filter) return;
  const evidence = await evidenceFor(d, endpoint, viewer, untimed(budget));
  const errors = await untimed(budget).run(PIECE_MS, () => contradictions(filter, evidence));
  if (errors.length > 0) {
    throw invalidRequest(errors, "Correct the filter. If it is right, update the event type's schema first.");
  }
}

async function evidenceFor(
  d: TypeDeps,
  endpoint: Receiver,
  viewer: Viewer,
  budget: Budget,
): Promise<Evidence> {
  const { schemas, samples, complete } = await evidenceOfTypes(d, endpoint, viewer, budget);
  const recent = holds(viewer, "events:read") ? await recentData(d, endpoint, budget) : [];
  return { schemas, samples: [...recent, ...samples], complete };
}

async function evidenceOfTypes(
  d: TypeDeps,
  endpoint: Receiver,
  viewer: Viewer,
  budget: Budget,
): Promise<Evidence> {
  const scope = scopeOfEndpoint(endpoint), { events } = endpoint, readsSchemas = holds(viewer, "events:read");
  const schemas: SchemaPart[] = [], samples: unknown[] = [];
  const add = async (schemaOf: () => unknown, exampleOf: () => unknown): Promise<void> => {
    const { schema, references, example } = await budget.run(PIECE_MS, () => {
      const schema = schemaOf();
      return { schema, references: new References(schema), example: exampleOf() };
    });
    schemas.push({ schema, references });
    if (example !== null) samples.push(example);
  };
  const known = await d.eventTypes.names(scopeName(scope));
  const own = await budget.run(QUICK_MS, () => typesTaken(events, [...known]));
  const view = { listed: await readVersions(d.kv), rank: rankAt(endpoint) };
  let chars = 0, read = 0, hasHidden = false;
  for (; read < Math.min(own.length, MAX_TYPES) && chars < MAX_TYPE_CHARS; read++) {
    const type = (await typeSeen(d.kv, scope, own[read]!))?.row;
    if (type === undefined) continue;
    const { schemaText, exampleText } = view.listed.length === 0 ? type : documented(type, view);
    chars += schemaText.length + exampleText.length;
    if (!isShownTo(viewer, type)) hasHidden = true;
    else await add(() => readsSchemas ? JSON.parse(schemaText) : {}, () => JSON.parse(exampleText));
  }
  // Who filters `*` means the application's own events. Built-in fields such as `status` would only mislead.
  const builtIn = events[0] === "*" || endpoint.source !== undefined
    ? []
    : [...d.catalogue.values()].filter(({ name }) => !known.has(name) && takes(events, name));
  for (const { data, example } of builtIn) {
    await add(() => z.toJSONSchema(data, { io: "output", unrepresentable: "any" }), () => example);
  }
  const readAll = !hasHidden && read === own.length && (readsSchemas || own.length === 0);
  return { schemas, samples, complete: readAll && !(events[0] === "*" && await d.mail.inUse()) };
}

/** The `data` of the newest events that reach the endpoint's filter. */
export async function recentData(
  { kv }: Pick<TypeDeps, "kv">,
  endpoint: Receiver,
  budget: Budget,
): Promise<unknown[]> {
  const keys: EventKey[] = [], found: unknown[] = [];
  for await (const key of keysOfScope(kv, scopeOfEndpoint(endpoint), { reverse: true })) {
    if (keys.push(key) === MAX_EVENTS_SEARCHED) break;
  }
  let loadedBytes = 0, parsedBytes = 0;
  while (keys.length > 0 && found.length < MAX_EVENTS && loadedBytes < MAX_LOADED_BYTES) {
    if (parsedBytes > MAX_PARSED_BYTES) break;
    // One large event is all that is parsed, so the first is loaded alone.
    const page = [
      ...(await loadEvents(kv, keys.splice(0, loadedBytes === 0 ? 1 : MAX_GET_MANY_KEYS))).values(),
    ];
    const deleted = await ofDeletedOwners(kv, page);
    for (const event of page) {
      loadedBytes += payloadBytes(event);
      if (event.body === null || deleted.has(event.key) || filtered(event, endpoint) !== null) continue;
      if (endpoint.events[0] === "*" && event.kind === "platform") continue;
      if (parsedBytes > MAX_PARSED_BYTES) return found;
      const body = inVersion(event, rankAt(endpoint)).body!;
      parsedBytes += body.length;
      budget.willRead?.(body.length);
      const envelope = await readLargeJson(new TextDecoder().decode(body), budget.run);
      found.push(await filterInputOf((envelope.value as { data: unknown }).data, event.raw_type, budget.run));
    }
  }
  return found;
}
