/** `POST /event-type/import/openapi`: the webhooks of an OpenAPI document become event types. */
import * as z from "zod";
import type { TypeDefinition } from "../../../actors/event_types/custom_types.ts";
import type { DocumentedWebhook } from "../../../actors/event_types/openapi/read_openapi.ts";
import { typesOf } from "../../../actors/event_types/seen_types.ts";
import { checkImport } from "../../../actors/event_types/check_import.ts";
import { labelsOf } from "../../../actors/event_types/labels.ts";
import { mapInBatches } from "../../../lib/batches.ts";
import { JsonText } from "../../../lib/json/json.ts";
import type { TypeSummary } from "../../../lib/store/events/type_row.ts";
import type { TypeChanges } from "../../api/event_types/changes.ts";
import { withWarnings } from "../../server/selectors.ts";
import type { Uses } from "../../server/table.ts";
import { svixError } from "../dialect/errors.ts";
import { uid } from "../dialect/schemas.ts";
import { asVersion1, eventTypeOut } from "./schemas.ts";
import { loadCode } from "../../../lib/runtime/loading.ts";

export const importIn = z.object({
  spec: z.record(z.string(), z.unknown()).nullish(),
  specRaw: z.string().nullish(),
  dryRun: z.boolean().nullish(),
  /** Older SDKs spell it so. */
  dry_run: z.boolean().nullish(),
  replaceAll: z.boolean().nullish(),
});

export const importOut = z.object({
  data: z.object({
    modified: z.array(uid),
    to_modify: z.array(eventTypeOut.omit({ archived: true, createdAt: true, updatedAt: true })),
  }),
  /** Not in Svix. Absent if there are none. */
  warnings: z.array(z.object({ path: z.string(), message: z.string() })).optional(),
});

/** They share commits, and other requests wait behind no more than these (F1). */
const WRITTEN_AT_ONCE = 10;

export type ImportDeps = Uses<"kv" | "timers" | "catalogue" | "storage" | "sideWork">;

/** @param spec the body's `spec` as written */
export async function importOpenApi(
  services: ImportDeps,
  changes: TypeChanges,
  input: z.output<typeof importIn>,
  spec?: JsonText,
) {
  const { whose, ctx: { key, budget } } = changes, path = input.spec ? "spec" : "specRaw";
  if (Boolean(input.spec) === (typeof input.specRaw === "string")) {
    throw svixError(
      400,
      "generic_error",
      "Cannot import: the request must have exactly one of spec and specRaw.",
    );
  }
  // Loaded here, so that a service that imports nothing does not load the YAML library.
  const { readOpenApi } = await loadCode(
    "code/openapi",
    import("../../../actors/event_types/openapi/read_openapi.ts"),
  );
  const text = input.specRaw ?? spec!.text;
  const webhooks = await services.sideWork.run(readOpenApi, { text, path }, { stranger: key.id, budget });
  const existing = new Map<string, TypeSummary>();
  for await (const { id, value } of typesOf(services, [whose])) existing.set(id, value.row);
  const types = webhooks.map((webhook) => definitionOf(webhook, existing.get(webhook.name)));
  await checkImport(services, { whose, types, existing: new Set(existing.keys()), path }, budget);

  const modified = types.map(({ name }) => name);
  const warnings = webhooks.flatMap(({ name, warnings }) =>
    warnings.map((message) => ({ path: name, message }))
  );
  if (input.dryRun || input.dry_run) {
    return withWarnings({ data: { modified, to_modify: types.map(showPlanned) } }, warnings);
  }
  await mapInBatches(types, WRITTEN_AT_ONCE, async (type) => {
    // A document states version 1 at most, so the other schemas and the example stay.
    const written = await changes.upsert({
      ...type,
      archived: false,
      deprecated: type.deprecated ?? false,
      schemas: type.schemas ?? undefined,
    });
    warnings.push(
      ...written.warnings.map(({ path, message }) => ({ path: type.name, message: `${path} ${message}` })),
    );
  });
  if (input.replaceAll) {
    for (const name of modified) existing.delete(name);
    const others = [...existing.values()].filter(({ archived }) => !archived);
    await mapInBatches(others, WRITTEN_AT_ONCE, ({ name }) => changes.patch({ name, archived: true }));
  }
  // The npm SDK 1.61 cannot read a response without the list.
  return withWarnings({ data: { modified, to_modify: [] } }, warnings);
}

/** A type keeps its group and feature flags unless the document has some, so an import never reveals it by accident. */
function definitionOf(webhook: DocumentedWebhook, before: TypeSummary | undefined): TypeDefinition {
  const { name, description, schemaText } = webhook;
  // The text goes to the store unparsed. The value says only that it has one version.
  const schemas = schemaText === null ? null : new JsonText(asVersion1(schemaText), { 1: {} });
  return { name, description, schemas, ...labelsOf({ ...webhook, archived: false }, before) };
}

const showPlanned = ({ name, description, schemas, deprecated, group, feature_flags }: TypeDefinition) => ({
  name,
  description,
  schemas,
  deprecated: deprecated ?? false,
  groupName: group ?? null,
  featureFlag: feature_flags?.[0] ?? null,
  featureFlags: feature_flags ?? null,
});
