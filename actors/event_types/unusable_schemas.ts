/**
 * Finds the stored `schemas` that cannot be enforced. Such a schema only documents its type until a payload version has
 * its name, so it is not compiled when the type is saved.
 */
import { type FieldError, invalidRequest } from "../../lib/errors.ts";
import { readingMs } from "../../lib/json/large.ts";
import { compileSchemaInPieces } from "../../lib/json_schema/compile.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import { readVersions } from "../../lib/store/events/version_list.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import type { ScopeName } from "../../lib/store/rows/tenants.ts";
import type { ListDeps } from "./seen_types.ts";
import { storedSchemas } from "./stored_schemas.ts";
import { inSchemas } from "./type_cache.ts";

export interface UnusableSchema {
  whose: ScopeName;
  type: string;
  version: string;
  /** The first one. Its path begins with `schemas.` and the version. */
  error: FieldError;
}

/** Searches the types of every scope. */
export async function* unusableSchemas(
  d: ListDeps,
  versions: readonly string[],
  budget: Budget,
): AsyncGenerator<UnusableSchema> {
  if (versions.length === 0) return;
  const { run } = untimed(budget);
  for await (
    const { whose, type, schemas } of storedSchemas(d, { prefix: eventKeys.allEventTypes() }, budget)
  ) {
    for (const [version, text] of schemas) {
      if (!versions.includes(version)) continue;
      const compiled = await compileSchemaInPieces(
        await run(readingMs(text.length), () => JSON.parse(text)),
        run,
      );
      if (!("errors" in compiled)) continue;
      yield { whose, type, version, error: inSchemas(version, compiled.errors[0]!) };
    }
  }
}

/**
 * @param versions the list that is to be saved
 * @param replaced the platform's types that are saved together with it
 * @throws ApiError 400 if a new version's endpoints could get no event of some type
 */
export async function requireUsableSchemas(
  d: ListDeps,
  versions: readonly string[],
  budget: Budget,
  replaced: readonly string[] = [],
): Promise<void> {
  const listed = new Set((await readVersions(d.kv)).map(({ name }) => name));
  const added = versions.filter((name) => !listed.has(name));
  for await (const { whose, type, version, error } of unusableSchemas(d, added, budget)) {
    if (whose === "platform" && replaced.includes(type)) continue;
    throw invalidRequest(
      [{
        path: `versions.${versions.indexOf(version)}`,
        message:
          `would enforce an invalid schema of the type ${type} of ${whose}: ${error.path} ${error.message}`,
      }],
      "Correct or remove that schema first.",
    );
  }
}
