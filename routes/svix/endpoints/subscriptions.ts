/**
 * Translates an endpoint's `events` to `eventTypes` and back. Pure.
 *
 * Svix has no wildcards and no `/` or `:` in a name, and an absent list means all types. So a wildcard is shown as the
 * types that it takes today, and what has no valid name is spelled out:
 *
 *   order.*  →  order.paid, order.sent      orders/create  →  orders-slash-create      later.*  →  later.-any-
 */
import { rangeOf } from "../../../actors/accounts/subscriptions/sorted_types.ts";
import { MAX_TYPE_LIST_CHARS } from "../../../lib/store/events/type_patterns.ts";
import { isFamily, MAX_TYPE_NAME_CHARS } from "../../../lib/events/type_names.ts";

/** The types that are shown for each entry of `events`. Null: the endpoint takes all types. */
export type Subscriptions = ReadonlyMap<string, readonly string[]> | null;

const SPELLED: Record<string, string> = { "/": "-slash-", ":": "-colon-", "*": "-any-" };
const spelled = (name: string): string =>
  name.replace(/[/:*]/g, (character) => SPELLED[character]!).slice(0, MAX_TYPE_NAME_CHARS);

/** @param types the names that the endpoint's tenant sees, sorted. Only wildcards need them. */
export function subscriptionsOf(events: readonly string[], types: readonly string[]): Subscriptions {
  if (events[0] === "*") return null;
  // Wildcards grow a list by at most this much, so that a page of endpoints stays small (L1).
  let room = MAX_TYPE_LIST_CHARS;
  return new Map(events.map((entry) => {
    const [from, to] = isFamily(entry) ? rangeOf(types, entry) : [0, 0];
    for (let i = from; i < to && room >= 0; i++) room -= types[i]!.length;
    return [entry, from < to && room >= 0 ? types.slice(from, to) : [entry]];
  }));
}

export const typesOf = (subscriptions: Subscriptions): string[] => [...subscriptions?.values() ?? []].flat();

export const eventTypesOf = (subscriptions: Subscriptions): string[] | null =>
  subscriptions && [...new Set(typesOf(subscriptions).map(spelled))];

/** The `events` for a list that a caller sends. An entry stays as it is stored while all its shown names are listed. */
export function eventsOf(eventTypes: readonly string[] | null, before: Subscriptions): string[] {
  if (eventTypes === null) return ["*"];
  const listed = new Set(eventTypes);
  const isListed = (type: string): boolean => listed.has(spelled(type));
  const kept = [...before ?? []].flatMap(([entry, types]) =>
    types.every(isListed) ? entry : types.filter(isListed)
  );
  const shown = new Set(eventTypesOf(before));
  return [...kept, ...[...listed].filter((name) => !shown.has(name))];
}
