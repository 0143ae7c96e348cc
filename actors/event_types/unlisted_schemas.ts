/** Finds the schemas that a list of payload versions leaves without effect. */
import type { FieldError } from "../../lib/errors.ts";
import { unlistedSchemas } from "../../lib/events/payload_versions.ts";
import { readingMs } from "../../lib/json/large.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import { readType } from "../../lib/store/events/type_row.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { versionsOf } from "./documented.ts";
import { type ListDeps, typeRows } from "./seen_types.ts";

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
  for await (const entry of typeRows(d, { prefix: eventKeys.eventTypes("platform") })) {
    const type = entry.value.chunks?.schemas ? await readType(d.kv, "platform", entry) : null;
    if (type === null) continue;
    const schemas = await untimed(budget).run(readingMs(type.schemasText.length), () => versionsOf(type));
    for (const { path, message } of unlistedSchemas(schemas.map(([name]) => name), listed)) {
      found.push({ type: type.name, path: `types.${type.name}.${path}`, message });
    }
    if (found.length >= MAX_WARNINGS) break;
  }
  return found;
}
