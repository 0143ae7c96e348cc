/**
 * The event types of a declared endpoint. The API lets such an endpoint name types that tenants register later. In a
 * file an unknown name is more likely a typo, so it needs `allow_unknown_types`, which an export adds where it applies.
 */
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { type TypeDeps, unmatched } from "../../../actors/accounts/subscriptions/check_subscriptions.ts";
import { nearestPattern } from "../../../actors/accounts/subscriptions/nearest_pattern.ts";
import { unknownType } from "../../../actors/event_types/catalogue.ts";
import { invalidRequest } from "../../../lib/errors.ts";
import { PIECE_MS } from "../../../lib/limits.ts";
import { type Scope, scopeName } from "../../../lib/store/rows/tenants.ts";
import type { EntryContext } from "./section.ts";

/** These types count as registered. An archived type is accepted too, because an export may subscribe to one. */
export function withTypes(entry: EntryContext, types: readonly string[]): EntryContext {
  const { services } = entry, stored = services.eventTypes;
  const eventTypes: typeof stored = {
    ...stored,
    names: async (seer) => new Set([...await stored.names(seer), ...types]),
    archived: async () => new Set(),
  };
  return { ...entry, services: { ...services, eventTypes } };
}

const knownTypes = async (
  d: TypeDeps,
  scope: Scope,
): Promise<string[]> => [...await d.eventTypes.names(scopeName(scope)), ...d.catalogue.keys()];

export const unknownTypes = async (d: TypeDeps, scope: Scope, events: readonly string[]): Promise<string[]> =>
  unmatched(events.filter((name) => name !== "*"), await knownTypes(d, scope));

/** @param subscribed those that the endpoint has already, which stay acceptable @throws ApiError 400 */
export async function refuseUnknownTypes(
  { services, key, budget }: EntryContext,
  events: readonly string[],
  subscribed: readonly string[],
): Promise<void> {
  const scope = scopeOf(key);
  const name = (await unknownTypes(services, scope, events)).find((one) => !subscribed.includes(one));
  if (name === undefined) return;
  const known = await knownTypes(services, scope),
    near = await budget.run(PIECE_MS, () => nearestPattern(name, known));
  throw invalidRequest([{
    path: `events.${events.indexOf(name)}`,
    message: `${
      unknownType(name, near === null ? [] : [near])
    }. Add it to types, or set allow_unknown_types: true`,
  }]);
}
