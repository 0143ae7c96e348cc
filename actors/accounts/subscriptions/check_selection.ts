/**
 * Validates the event types by which an operation or a list selects, so that a typo is not just an empty
 * result. A type that really occurs is never reported: it may be a tenant's own, or deleted since its events were sent.
 */
import type { FieldError } from "../../../lib/errors.ts";
import { PIECE_MS, QUICK_MS } from "../../../lib/limits.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import { type Scope, type ScopeName, scopeName } from "../../../lib/store/rows/tenants.ts";
import { isFamily, typePatternProblem } from "../../../lib/events/type_names.ts";
import { unknownType } from "../../event_types/catalogue.ts";
import { typeSeen } from "../../event_types/seen_types.ts";
import { MAX_TENANTS_SEARCHED, newestTenants, type TypeDeps, unmatched } from "./check_subscriptions.ts";
import { isTypoOf, nearestPattern } from "./nearest_pattern.ts";

export interface TypeSelection {
  scope: Scope;
  /** Names and wildcards. */
  types: readonly string[];
  /** The path in the request of the type at an index. */
  pathOf(index: number): string;
  /** Whether the operation would find anything of this type. */
  occurs(type: string): Promise<boolean>;
  /** The type may yet be registered, as while a list is polled. Only what is almost a known name is reported. */
  mayBeNew?: boolean;
}

/** Each look may read an endpoint's whole backlog. */
const MAX_LOOKS = 10;
/** Enough to suggest from, and few enough to compare in a millisecond (L1). */
const MAX_SUGGESTED = 5_000;

/** @returns the first type that selects nothing and is unknown, with the nearest name */
export async function checkSelection(
  d: TypeDeps,
  selection: TypeSelection,
  budget: Budget,
): Promise<FieldError | null> {
  const { scope, types, pathOf, occurs, mayBeNew = false } = selection;
  if (types[0] === "*") return null;
  const { unknown, known, complete } = await searchTypes(d, scope, types, budget);
  const onlyTypos = mayBeNew || !complete || unknown.length > 0 && await d.eventTypes.registersUnknown(scope);
  let looks = 0;
  for (const name of unknown) {
    const problem = name === "*" ? 'may be "*" only alone' : typePatternProblem(name);
    const near = await budget.run(
      isFamily(name) ? PIECE_MS : QUICK_MS,
      () => nearestPattern(name, [...known]),
    );
    if (problem === null) {
      if (onlyTypos && !isTypoOf(name, near)) continue;
      if (looks++ === MAX_LOOKS) return null;
      // The names above may be some seconds old.
      if (await typeSeen(d.kv, scope, name) !== null || await occurs(name)) continue;
    }
    const message = unknownType(name, near === null ? undefined : [near]);
    return {
      path: pathOf(types.indexOf(name)),
      message: problem === null ? message : `${message}. A name ${problem}`,
    };
  }
  return null;
}

/** Looks among the built-in types, those that the scope sees, and those of its newest tenants. */
export async function searchTypes(
  d: TypeDeps,
  scope: Scope,
  types: readonly string[],
  budget: Budget,
): Promise<{ unknown: string[]; known: Set<string>; complete: boolean }> {
  const builtIn = [...d.catalogue.keys()], known = new Set<string>();
  let unknown = unmatched(types, builtIn);
  const strike = async (seer: ScopeName): Promise<void> => {
    const [names, suggested] = await Promise.all([d.eventTypes.names(seer), d.eventTypes.publicNames(seer)]);
    for (const name of suggested) if (known.size < MAX_SUGGESTED) known.add(name);
    unknown = await budget.run(QUICK_MS, () => unmatched(unknown, [...names]));
  };
  if (unknown.length > 0) await strike(scopeName(scope));
  const tenants = unknown.length === 0 || scope.level === "tenant" ? [] : await newestTenants(d.kv, scope);
  for (const tenant of tenants) if (unknown.length > 0) await strike(tenant);
  const hasMail = unknown.length > 0 && await d.mail.inUse();
  for (const name of builtIn) if (hasMail || !d.mail.isType(name)) known.add(name);
  return { unknown, known, complete: tenants.length < MAX_TENANTS_SEARCHED };
}
