/** The types of the items of a provider's batch. The batch is one event, which has the type of its first item. */
import type { Run } from "../json/large.ts";
import { findInItems } from "../json/reader/find_fields.ts";
import type { Content } from "./content.ts";
import { LIST_ITEM, valueAt } from "./identify.ts";
import { isField, type Provider } from "./provider.ts";
import type { HeaderOf } from "./signature_scheme.ts";

/** Each is in the event's row and in the index, and no provider has as many types in a batch. */
const MAX_ITEM_TYPES = 50;

/** @returns each type once, in the provider's spelling. Null: there are too many, so the batch may hold any type */
export async function itemTypesOf(
  provider: Provider,
  header: HeaderOf,
  { json, fields }: Content,
  run: Run,
): Promise<string[] | null> {
  const types = new Set<string>();
  if (json === undefined) return [];
  for (const places of provider.type) {
    const path = places.find((place) => isField(place) && LIST_ITEM.test(place));
    for (const value of path === undefined ? [] : await findInItems(json, path, MAX_ITEM_TYPES + 1, run)) {
      const type = valueAt([places], header, new Map(fields).set(path!, value));
      if (type !== undefined) types.add(type);
    }
  }
  return types.size > MAX_ITEM_TYPES ? null : [...types];
}
