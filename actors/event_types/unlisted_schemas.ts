/** Finds the schemas that a list of payload versions leaves without effect. */
import type { FieldError } from "../../lib/errors.ts";
import { unlistedSchemas } from "../../lib/events/payload_versions.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import type { ListDeps } from "./seen_types.ts";
import { storedSchemas } from "./stored_schemas.ts";

type TypeWarning = FieldError & { type: string };

/** An imported catalog may have the same name in each of its types. */
const MAX_WARNINGS = 20;

/** Stops at the type that brings it to `MAX_WARNINGS`. Paths are as in a configuration file. */
export async function unlistedSchemasOfPlatform(
  d: ListDeps,
  listed: readonly string[],
  budget: Budget,
): Promise<TypeWarning[]> {
  const found: TypeWarning[] = [];
  if (listed.length === 0) return found;
  for await (
    const { type, schemas } of storedSchemas(d, { prefix: eventKeys.eventTypes("platform") }, budget)
  ) {
    for (const { path, message } of unlistedSchemas(schemas.map(([name]) => name), listed)) {
      found.push({ type, path: `types.${type}.${path}`, message });
    }
    if (found.length >= MAX_WARNINGS) break;
  }
  return found;
}
