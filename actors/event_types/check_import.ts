/** Checks many definitions before the first is written, so that a refused import changes nothing. */
import { ApiError, type FieldError, invalidRequest } from "../../lib/errors.ts";
import { PIECE_MS } from "../../lib/limits.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import type { ScopeName } from "../../lib/store/rows/tenants.ts";
import { MAX_CUSTOM_TYPES, textsOf, type TypeDefinition } from "./custom_types.ts";
import { checkNewName, type RegistryDeps, tooManyTypes } from "./registry.ts";
import { parseId } from "../../lib/ids.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { rowBytes, typeBytes } from "./type_usage.ts";
import { labelsOf } from "./labels.ts";

/**
 * @param types without an enforced schema
 * @param existing the names of the scope's own types
 * @throws ApiError 400 at `path`, which names the type; 429 when the tenant has no room for them
 */
export async function checkImport(
  d: Pick<RegistryDeps, "kv" | "catalogue" | "storage">,
  { whose, types, existing, path }: {
    whose: ScopeName;
    types: readonly TypeDefinition[];
    existing: ReadonlySet<string>;
    path: string;
  },
  budget: Budget,
): Promise<void> {
  const added = types.filter(({ name }) => !existing.has(name)).length;
  if (added > 0 && existing.size + added > MAX_CUSTOM_TYPES) throw tooManyTypes(path);
  const tenant = parseId("tenant", whose);
  let growth = 0;
  for (const type of types) {
    try {
      const texts = await untimed(budget).run(PIECE_MS, () => textsOf(type, d.catalogue));
      if (!existing.has(type.name)) await checkNewName(d, whose, type.name, "name");
      if (tenant === null) continue;
      const { name, description } = type, before = await d.kv.get(eventKeys.eventType(tenant, name));
      const bytes = typeBytes({ name, description: description ?? "", ...labelsOf(type) }, texts);
      // A type that shrinks may be written last, so it makes no room for the others.
      growth += Math.max(0, bytes - await rowBytes(d.kv, tenant, before.value));
    } catch (error) {
      if (!(error instanceof ApiError) || error.code !== "invalid_request") throw error;
      const [first] = error.details!.errors as FieldError[];
      const message = `"${type.name}": its ${first!.path} ${first!.message}`;
      throw invalidRequest([{ path, message }], `${error.fix} Nothing was imported.`);
    }
  }
  if (tenant !== null) await d.storage?.requireRoom(tenant, growth);
}
