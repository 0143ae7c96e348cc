/** Reports selectors of lists and operations that can select nothing: a typo, or a window that ends first. */
import * as z from "zod";
import { checkSelection } from "../../actors/accounts/subscriptions/check_selection.ts";
import type { TypeDeps } from "../../actors/accounts/subscriptions/check_subscriptions.ts";
import { type FieldError, invalidRequest } from "../../lib/errors.ts";
import type { EventKey } from "../../lib/ids.ts";
import { filtered, inScope, type Mismatch } from "../../lib/events/match.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import { keysOfEachId } from "../../lib/store/events/event_ids.ts";
import type { StoredRow } from "../../lib/store/events/event_row.ts";
import { readRows } from "../../lib/store/events/event_store.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";
import { isFamily } from "../../lib/events/type_names.ts";
import { listOf } from "./schemas.ts";

interface Context {
  services: TypeDeps;
  budget: Budget;
}

/**
 * For the `types` of an operation on an endpoint.
 * @param count how many events of these types the operation would find at any time
 * @throws ApiError 400 for an unknown type
 */
export async function checkOperationTypes(
  { services, budget, endpoint }: Context & { endpoint: EndpointRow },
  types: readonly string[] | undefined,
  count: (types: string[]) => Promise<number>,
): Promise<void> {
  if (types === undefined) return;
  const unknown = await checkSelection(services, {
    scope: scopeOfEndpoint(endpoint),
    types,
    pathOf: (index) => `types.${index}`,
    occurs: async (type) => endpoint.events.includes(type) || await count([type]) > 0,
  }, budget);
  if (unknown !== null) {
    throw invalidRequest([unknown], "Correct the type's name. GET /v1/event-types lists the types.");
  }
}

/** For the `event_ids` of a replay. An event outside the endpoint's scope counts as unknown. */
export async function eventIdWarnings(
  kv: Kv,
  endpoint: EndpointRow,
  ids: readonly string[],
): Promise<FieldError[]> {
  const sees = (event: StoredRow): boolean => inScope({ ...event, about: null }, endpoint);
  const found = await keysOfEachId(kv, ids, scopeOfEndpoint(endpoint), sees);
  const message = "names no stored event in the endpoint's scope";
  const events = await readRows(kv, [...new Set(found.flat())]);
  const ruleOf = (key: EventKey): string | undefined => {
    const event = events.get(key), rule = event && filtered({ ...event, about: null }, endpoint);
    return rule ? LEFT_OUT_BY[rule] : undefined;
  };
  return found.flatMap((keys, index) => {
    const path = `event_ids.${index}`, rules = keys.map(ruleOf);
    if (keys.length === 0) return [{ path, message }];
    if (rules.includes(undefined)) return [];
    return [{ path, message: `names an event that the endpoint's ${rules[0]} leave out` }];
  });
}

const LEFT_OUT_BY: { [rule in Mismatch]?: string } = {
  channels: "channels",
  event_type: "event types",
  identity_filter: "identities",
  source: "source settings",
};

/**
 * For a list's filter by type, once its first page has turned out empty. Lists only warn: a program may poll for a type
 * that is not registered yet, or any more.
 */
export async function listedTypeWarning(
  { services, budget, query }: Context & { query: { cursor?: string | undefined } },
  page: { data: readonly unknown[] },
  { scope, path, type }: { scope: Scope; path: string; type: string | undefined },
): Promise<FieldError | null> {
  if (type === undefined || page.data.length > 0 || query.cursor !== undefined) return null;
  if (type === "*" || isFamily(type)) {
    return { path, message: "is a wildcard, but this filter takes one type's name" };
  }
  const occurs = () => Promise.resolve(false);
  return await checkSelection(
    services,
    { scope, types: [type], pathOf: () => path, occurs, mayBeNew: true },
    budget,
  );
}

/** Not an error: a program that polls may compute such a window, and the empty list is the right result. */
export function windowWarning<From extends string, To extends string>(
  query: NoInfer<Partial<Record<From | To, number | undefined>>>,
  from: From,
  to: To,
): FieldError | null {
  const start: number = query[from] ?? -Infinity, end: number = query[to] ?? Infinity;
  if (start < end) return null;
  return {
    path: to,
    message: `is ${start === end ? "the same as" : "earlier than"} "${from}", so the window is empty`,
  };
}

export const selectorWarnings = z.array(z.object({ path: z.string(), message: z.string() })).optional().meta({
  description: "Present when a part of the request selects nothing and is probably a mistake.",
});

/** A list that takes a window of time. */
export const windowedListOf = (row: z.ZodType) => listOf(row).extend({ warnings: selectorWarnings });

/** The body, with `warnings` if there is one. */
export function withWarnings<T>(body: T, found: (FieldError | null)[]): T & { warnings?: FieldError[] } {
  const warnings = found.filter((warning) => warning !== null);
  return { ...body, ...warnings.length > 0 && { warnings } };
}
