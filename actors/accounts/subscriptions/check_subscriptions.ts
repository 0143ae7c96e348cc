/**
 * Validates the event types that an endpoint subscribes to: `*`, names and wildcards.
 *
 * A tenant's endpoint names types that exist for that tenant, unless unknown types are registered on first use.
 * An endpoint of a partner or the platform often exists before its tenants do, so it may name any type, except
 * one that looks like a mistyped known name and that nobody has registered.
 */
import type { FieldError } from "../../../lib/errors.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { PIECE_MS, QUICK_MS } from "../../../lib/limits.ts";
import { isOf, OPT_IN_EVENTS, takes } from "../../../lib/events/match.ts";
import { misspells } from "../../../lib/text/nearest.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import { rangeOf } from "./sorted_types.ts";
import { requireStorablePatterns } from "../../../lib/store/events/type_patterns.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type Scope, scopeName, tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { nearestPattern } from "./nearest_pattern.ts";
import { familiesOf, isFamily, typePatternProblem } from "../../../lib/events/type_names.ts";
import { type Catalogue, unknownType } from "../../event_types/catalogue.ts";
import type { EventTypes } from "../../event_types/event_types.ts";
import { sourceNames } from "../sources/read.ts";

export interface TypeDeps {
  kv: Kv;
  catalogue: Catalogue;
  eventTypes: Pick<EventTypes, "names" | "publicNames" | "registered" | "archived" | "registersUnknown">;
  /** Where there is no mail, its types are suggested only for a name that is almost one of them. */
  mail: { inUse(): Promise<boolean>; isType(name: string): boolean };
}

/** How many tenants, newest first, are searched for a type whose name looks mistyped. */
export const MAX_TENANTS_SEARCHED = 100;
/** The families that only the service sends. */
const SERVICE_TYPE = /^(webhook|endpoint)\./;

/**
 * @param subscribed the entries that the endpoint has already. They stay acceptable after their type is archived or deleted.
 * @throws ApiError 400 for a list too long to store
 */
export async function checkSubscriptions(
  d: TypeDeps,
  scope: Scope,
  events: readonly string[],
  subscribed: readonly string[],
  budget: Budget,
): Promise<FieldError[]> {
  if (events.length === 1 && events[0] === "*") return [];
  requireStorablePatterns(events, "events");
  const valid = events.filter((name) => typePatternProblem(name) === null);
  const added = valid.filter((name) => !subscribed.includes(name));
  const [unknown, archived] = await Promise.all([
    unknownOf(d, scope, added, budget),
    d.eventTypes.archived(scope, added.filter((name) => !isFamily(name))),
  ]);
  const beyondAll = new Set(events.includes("*") ? await notTakenByAll(d, scope, valid) : []);
  const errors: FieldError[] = [];
  let searched = false;
  for (const [i, name] of events.entries()) {
    const path = `events.${i}`, problem = typePatternProblem(name);
    if (name === "*") {
      // `import svix` of the previous release tries URLs with `*` twice. Such an endpoint would get every tenant's events.
      if (events.indexOf(name) < i) errors.push({ path, message: "is listed twice" });
    } else if (problem !== null && name.includes("*")) errors.push({ path, message: problem });
    else if (archived.has(name)) {
      errors.push({ path, message: `"${name}" is archived, and takes no new subscription` });
    } else if (problem !== null || unknown.has(name)) {
      // One search for the nearest name a request (L1).
      const message = searched ? unknownType(name) : await withNearest(d, scope, name, budget);
      errors.push({ path, message: problem === null ? message : `${message}. A name ${problem}` });
      searched = true;
    } else if (beyondAll.has(name)) {
      errors.push({
        path,
        message: 'names events that "*" may not take. Give them an endpoint of their own',
      });
    }
  }
  return errors;
}

/** The list without the entries that another one covers. */
export function withoutRedundant(events: readonly string[]): string[] {
  if (events.includes("*")) return ["*"];
  const families = events.filter(isFamily);
  return [...new Set(events)].filter((name) => !families.some((family) => isOf(family, name)));
}

/** The patterns of opt-in events and, above a tenant, those that may mean a source because they match no type. */
async function notTakenByAll(d: TypeDeps, scope: Scope, patterns: readonly string[]): Promise<string[]> {
  const optIn = patterns.filter((pattern) => OPT_IN_EVENTS.values().some((type) => takes([pattern], type)));
  if (scope.level === "tenant") return optIn;
  return [
    ...optIn,
    ...unmatched(patterns, [...d.catalogue.keys(), ...await d.eventTypes.names(scopeName(scope))]),
  ];
}

/** The names and wildcards that the scope cannot subscribe to. */
async function unknownOf(
  d: TypeDeps,
  scope: Scope,
  patterns: readonly string[],
  budget: Budget,
): Promise<Set<string>> {
  const builtIn = [...d.catalogue.keys()];
  let open = unmatched(patterns, builtIn);
  if (open.length > 0 && await d.eventTypes.registersUnknown(scope)) {
    const reserved = builtIn.filter((name) => SERVICE_TYPE.test(name));
    open = await budget.run(QUICK_MS, () => mistyped(open, reserved, []));
  }
  if (open.length === 0) return new Set();
  if (scope.level === "tenant") {
    const found = await d.eventTypes.registered(scope.tenant, open.filter((name) => !isFamily(name)));
    open = open.filter((name) => !found.has(name));
    // A source's types are registered by their first events.
    const sources = open.length > 0 ? await sourceNames(d.kv, scope.tenant) : null;
    open = open.filter((name) => !sources!.has(/^(.*?)\../.exec(name)?.[1] ?? ""));
    if (!open.some(isFamily)) return new Set(open);
  }
  const own = [...await d.eventTypes.names(scopeName(scope))];
  open = await budget.run(QUICK_MS, () => unmatched(open, own));
  if (scope.level === "tenant") return new Set(open);
  open = await budget.run(QUICK_MS, () => mistyped(open, builtIn, own));
  for (const tenant of open.length === 0 ? [] : await newestTenants(d.kv, scope)) {
    const names = [...await d.eventTypes.names(tenant)];
    open = await budget.run(QUICK_MS, () => unmatched(open, names));
    if (open.length === 0) break;
  }
  return new Set(open);
}

/** The patterns that match none of the types. */
export function unmatched(patterns: readonly string[], types: readonly string[]): string[] {
  const sorted = types.toSorted();
  return patterns.filter((pattern) => {
    const [from, to] = rangeOf(sorted, pattern);
    return from === to;
  });
}

/** The patterns that are one edit from a built-in name, differ from any known one only by case, or are `.*`. */
function mistyped(patterns: readonly string[], builtIn: readonly string[], own: readonly string[]): string[] {
  const lowerCase = (names: readonly string[]): string[] => names.map((name) => name.toLowerCase());
  const unknownInAnyCase = new Set(unmatched(lowerCase(patterns), lowerCase([...builtIn, ...own])));
  const families = familiesOf(builtIn, ".");
  return patterns.filter((pattern) =>
    pattern === ".*" || misspells(pattern, isFamily(pattern) ? families : builtIn) ||
    !unknownInAnyCase.has(pattern.toLowerCase())
  );
}

export async function newestTenants(kv: Kv, scope: Scope): Promise<TenantId[]> {
  const options = { reverse: true, limit: MAX_TENANTS_SEARCHED };
  const rows = scope.level === "partner"
    ? kv.list({ prefix: tenantKeys.tenantsOfPartner(scope.partner) }, options)
    : kv.list({ prefix: tenantKeys.tenants() }, options);
  const tenants: TenantId[] = [];
  for await (const { key } of rows) tenants.push(key.at(-1) as TenantId);
  return tenants;
}

async function withNearest(d: TypeDeps, scope: Scope, name: string, budget: Budget): Promise<string> {
  const hasMail = await d.mail.inUse(), lowerCase = name.toLowerCase();
  const builtIn = [...d.catalogue.keys()].filter((type) =>
    hasMail || !d.mail.isType(type) || misspells(lowerCase, [type])
  );
  const types = [...builtIn, ...await d.eventTypes.publicNames(scopeName(scope))];
  const near = await budget.run(isFamily(name) ? PIECE_MS : QUICK_MS, () => nearestPattern(name, types));
  return unknownType(name, near === null ? [] : [near]);
}
