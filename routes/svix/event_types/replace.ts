/**
 * What a request of Svix's API changes in a stored type. That API knows neither an example, nor an enforced schema, nor
 * payload versions, so it erases none of them.
 */
import { isDeepStrictEqual } from "node:util";
import type { TypeDefinition } from "../../../actors/event_types/custom_types.ts";
import { JsonText, membersOf, plainOf } from "../../../lib/json/json.ts";
import { cuttingMs, readLargeJson } from "../../../lib/json/large.ts";
import { type Budget, untimed } from "../../../lib/runtime/budget.ts";
import type { StoredType } from "../../../lib/store/events/type_row.ts";
import { readVersions } from "../../../lib/store/events/version_list.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { schemasTextOf } from "./schemas.ts";

/** For POST and PUT, which reset what they can state and leave out. */
export const withDefaults = (given: TypeDefinition): TypeDefinition => ({
  ...given,
  archived: given.archived ?? false,
  deprecated: given.deprecated ?? false,
  group: given.group ?? null,
  feature_flags: given.feature_flags ?? null,
  schemas: given.schemas ?? null,
});

/** The change with a null for each stored version that its `schemas` replace. */
export async function replacingSchemas(
  kv: Kv,
  change: TypeDefinition,
  old: StoredType,
  budget: Budget,
): Promise<TypeDefinition> {
  if (change.schemas === undefined) return change;
  const { run } = untimed(budget), shown = await readLargeJson(schemasTextOf(old), run);
  const given = change.schemas instanceof JsonText ? change.schemas : new JsonText("null", null);
  const listed = new Set((await readVersions(kv)).map(({ name }) => name));
  const schemas = await run(cuttingMs(shown.text.length + given.text.length), () => {
    // The enforced schema is shown as version 1. Sent back as it is, it must not become a copy that goes stale.
    if (old.schemasText === "null") return isDeepStrictEqual(given.value, shown.value) ? undefined : given;
    const members = membersOf(given) ?? new Map<string, JsonText>();
    const removed = Object.keys(plainOf(shown) ?? {}).filter((name) =>
      !members.has(name) && !listed.has(name)
    );
    const texts = [
      ...removed.map((name) => `${JSON.stringify(name)}:null`),
      ...Array.from(members, ([name, { text }]) => `${JSON.stringify(name)}:${text}`),
    ];
    const values = { ...Object.fromEntries(removed.map((name) => [name, null])), ...given.value as object };
    return new JsonText(`{${texts.join()}}`, values);
  });
  return { ...change, schemas };
}
