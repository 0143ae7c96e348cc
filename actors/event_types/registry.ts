/** Writes the registered types: register, replace, change, delete. */
import { type ApiError, type FieldError, invalidRequest, notFound } from "../../lib/errors.ts";
import { plainOf } from "../../lib/json/json.ts";
import { type CompiledSchema, compileSchemaInPieces } from "../../lib/json_schema/compile.ts";
import { PIECE_MS } from "../../lib/limits.ts";
import { type Budget, UNBOUNDED, untimed } from "../../lib/runtime/budget.ts";
import { changeWith, CONFLICT } from "../../lib/store/commit/change.ts";
import type { CommitDeps, Settled, Unit } from "../../lib/store/commit/committer.ts";
import {
  inlineRow,
  readType,
  type StoredType,
  storedType,
  typeDeletes,
  type TypeSummary,
  typeWrites,
} from "../../lib/store/events/type_row.ts";
import type { KvEntryMaybe, Write } from "../../lib/store/kv.ts";
import { eventKeys, type EventTypeRow } from "../../lib/store/rows/events.ts";
import { type ScopeName, scopeNamed } from "../../lib/store/rows/tenants.ts";
import { CACHE_BYTES, fitted, isMemoryTight, type MemoryDeps } from "../../lib/memory.ts";
import type { Catalogue } from "./catalogue.ts";
import {
  acceptedSchema,
  checkExample,
  exactTextsOf,
  MAX_CUSTOM_TYPES,
  textsOf,
  type TypeDefinition,
  type TypeTexts,
} from "./custom_types.ts";
import { builtInUse } from "./built_in_names.ts";
import { isPublic, labelsOf } from "./labels.ts";
import { compiledBytes, tooSlow, type TypeCache, unusableVersion } from "./type_cache.ts";
import { parseId } from "../../lib/ids.ts";
import { rowBytes, typeBytes, type TypeQuota } from "./type_usage.ts";
import { auditIdOf } from "../audit/write.ts";
import { type PlannedVersions, readVersions } from "../../lib/store/events/version_list.ts";
import { unlistedSchemas } from "../../lib/events/payload_versions.ts";
import { withStoredTexts } from "./type_change.ts";
import { versionsOf } from "./documented.ts";

export interface RegistryDeps extends CommitDeps, MemoryDeps {
  catalogue: Catalogue;
  cache: TypeCache;
  /** Absent in an application's own process, which registers types only on first use. */
  storage?: TypeQuota | undefined;
}

export interface Registered {
  row: StoredType;
  created: boolean;
  /** What the schema has that is ignored. */
  warnings: FieldError[];
}

/** The audit rows of a change, which are committed with it. Null: the type is new, or deleted. */
export type TypeAudit = (old: StoredType | null, next: StoredType | null) => Write[];

export interface PutOptions {
  audit?: TypeAudit | undefined;
  budget?: Budget | undefined;
}

/** A definition that has passed every check that needs no store. */
interface CheckedType extends TypeTexts {
  compiled: CompiledSchema;
}

export async function checkedType(
  d: Pick<RegistryDeps, "catalogue" | "kv"> & MemoryDeps & PlannedVersions,
  definition: TypeDefinition,
  budget: Budget,
): Promise<CheckedType> {
  const { run } = untimed(budget), { name, schema = {} } = definition;
  const exactTexts = await run(PIECE_MS, () => exactTextsOf(definition));
  const texts = await run(PIECE_MS, () => textsOf(definition, d.catalogue, exactTexts));
  const compiled = acceptedSchema(await compileSchemaInPieces(plainOf(schema), run));
  checkMemory(d, compiledBytes({ schema: compiled, chars: texts.schemaText.length }));
  await budget.run(
    PIECE_MS,
    (meter) => checkExample(definition, compiled, meter),
    () => tooSlow("example", name),
  );
  // The schema of a payload version is enforced, so it must compile.
  const schemas = new Map(Object.entries(plainOf(definition.schemas) ?? {}));
  const stored = schemas.size === 0 ? [] : await readVersions(d.kv), listed = d.plannedVersions ?? stored;
  // A configuration's types are applied before its list, so they are under both lists.
  for (const version of new Set([...stored, ...listed].map(({ name }) => name))) {
    const ofVersion = await compileSchemaInPieces(schemas.get(version) ?? {}, run);
    if ("errors" in ofVersion) throw unusableVersion(name, version, ofVersion.errors);
  }
  const unlisted = unlistedSchemas([...schemas.keys()], listed.map((version) => version.name));
  return { ...texts, compiled: { ...compiled, warnings: [...compiled.warnings, ...unlisted] } };
}

/** @throws ApiError 400 for a schema that would take more than the cache of all schemas has */
function checkMemory(d: MemoryDeps, bytes: number): void {
  const most = fitted(CACHE_BYTES.schemas, d),
    megabytes = (bytes: number): string => (bytes / 1e6).toFixed(1);
  if (!isMemoryTight(d) || bytes <= most) return;
  throw invalidRequest(
    [{
      path: "schema",
      message: `needs ${megabytes(bytes)} MB of memory, and this service allows ${megabytes(most)} MB`,
    }],
    "Use fewer sub-schemas and patterns: define what repeats once, under $defs.",
  );
}

/**
 * Registers a type, or replaces the whole of it.
 * @throws ApiError 400 that names every fault; 429 when the tenant has no room for a larger type.
 */
export async function putType(
  d: RegistryDeps,
  whose: ScopeName,
  definition: TypeDefinition,
  options: PutOptions = {},
): Promise<Registered> {
  const { name } = definition, description = definition.description ?? "";
  const type = await checkedType(d, definition, options.budget ?? UNBOUNDED);
  return await changeWith(d.committer, lockOf(whose, name), async () => {
    const before = await d.kv.get(eventKeys.eventType(whose, name)), now = d.now();
    const created_at = before.value?.created_at ?? now;
    const summary = { name, description, created_at, updated_at: now, ...labelsOf(definition) };
    const old = before.value && await readType(d.kv, whose, before);
    const row = await commitType(d, whose, summary, type, { ...before, old }, options);
    if (row === null) return CONFLICT;
    return { row, created: before.value === null, warnings: type.compiled.warnings };
  });
}

export interface PatchOptions extends PutOptions {
  /** A type that the scope does not have is registered. */
  creates?: boolean | undefined;
  /** Gives the change for a type that exists, or throws to keep that type. */
  changeOf?: ((old: StoredType) => Promise<TypeDefinition>) | undefined;
}

/**
 * Changes the fields of a type that `change` has, and of its `schemas` the versions that it has. Null removes either.
 * An example must still satisfy the schema.
 * @throws ApiError 404 unless the type is the scope's own; else as `putType`.
 */
export async function patchType(
  d: RegistryDeps,
  whose: ScopeName,
  given: TypeDefinition,
  options: PatchOptions = {},
): Promise<Registered> {
  const { name } = given, { budget = UNBOUNDED } = options;
  return await changeWith(d.committer, lockOf(whose, name), async () => {
    const before = await d.kv.get(eventKeys.eventType(whose, name)), now = d.now();
    const old = before.value && await readType(d.kv, whose, before);
    if (old === null && !options.creates) throw notFound("event_type");
    const change = old && await options.changeOf?.(old) || given;
    // Archiving must work whatever the stored schema is, so that is compiled only for a change of the texts.
    const type = old !== null && [change.schema, change.example, change.schemas].every((json) =>
        json === undefined
      )
      ? {
        schemaText: old.schemaText,
        exampleText: old.exampleText,
        schemasText: old.schemasText,
        needsText: before.value!.chunks !== undefined,
        compiled: null,
      }
      : await checkedType(d, await withStoredTexts(change, old, budget), budget);
    const { description = old?.description } = change;
    const summary = {
      name,
      description: description ?? "",
      created_at: old?.created_at ?? now,
      updated_at: now,
      ...labelsOf(change, old ?? {}),
    };
    const row = await commitType(d, whose, summary, type, { ...before, old }, options);
    if (row === null) return CONFLICT;
    return { row, created: old === null, warnings: type.compiled?.warnings ?? [] };
  });
}

/** @returns null when another change of the same type came first */
async function commitType(
  d: RegistryDeps,
  whose: ScopeName,
  summary: TypeSummary,
  type: TypeTexts & { compiled: CompiledSchema | null },
  { value: before, versionstamp, old }: KvEntryMaybe<EventTypeRow> & { old: StoredType | null },
  { audit, budget = UNBOUNDED }: PutOptions,
): Promise<StoredType | null> {
  const { name } = summary, { schemaText, needsText, compiled } = type;
  const row = storedType(summary, schemaText, type.exampleText, type.schemasText);
  const extra = audit?.(old, row) ?? [];
  const hasNewSchema = old !== null && (old.schemaText !== schemaText || old.schemasText !== row.schemasText);
  const schemaChange = hasNewSchema ? { at: row.updated_at, audit: auditIdOf(extra) } : old?.schema_change;
  if (schemaChange) row.schema_change = schemaChange;
  const inline = needsText ? null : await untimed(budget).run(PIECE_MS, () => inlineRow(row));
  const writes = typeWrites(whose, row, inline, before);
  if (before === null) await checkNewName(d, whose, name, "name");
  const checks = [{ key: eventKeys.eventType(whose, name), versionstamp }];
  const commit = () =>
    commitCounted(d, whose, { checks, writes: [...writes, ...extra] }, before, inline ?? row);
  const settled = await (before === null ? withinLimit(d, whose, name, "name", commit) : commit());
  if (!settled.ok) {
    // The conflict may be on the usage row, and the next try may be refused.
    if (before === null && (await d.kv.get(checks[0]!.key)).value === null) {
      await d.cache.deleted(whose, name);
    }
    return null;
  }
  if (compiled !== null) {
    const loaded = { schema: compiled, chars: schemaText.length, versionstamp: settled.versionstamp };
    d.cache.registered(whose, name, { ...loaded, versions: versionsOf(row).map(([version]) => version) });
  }
  if (!isPublic(row) || before !== null && !isPublic(before)) await d.cache.labelled(whose, row);
  return row;
}

/** A tenant's types share its usage row, so their changes take turns. */
const lockOf = (whose: ScopeName, name: string): string =>
  scopeNamed(whose).level === "tenant" ? `types ${whose}` : `type ${whose} ${name}`;

/** Commits the change of a type. A tenant's type counts towards its quota. */
async function commitCounted(
  { kv, committer, storage }: RegistryDeps,
  whose: ScopeName,
  unit: Unit,
  before: EventTypeRow | null,
  after: EventTypeRow | StoredType | null,
): Promise<Settled> {
  const tenant = parseId("tenant", whose);
  if (tenant === null || storage === undefined) return await committer.commit(unit);
  const bytes = after && "schemaText" in after ? typeBytes(after, after) : await rowBytes(kv, tenant, after);
  const growth = bytes - await rowBytes(kv, tenant, before);
  return await (growth === 0 ? committer.commit(unit) : storage.commitTypes(tenant, growth, unit));
}

/**
 * Whether a scope may have a new type of a well-formed name.
 * @throws ApiError 400 at `path` when the built-in type of the name is in use.
 */
export async function checkNewName(
  d: Pick<RegistryDeps, "kv" | "catalogue">,
  whose: ScopeName,
  name: string,
  path: string,
): Promise<void> {
  const inUse = await builtInUse(d, scopeNamed(whose), name);
  if (inUse !== null) {
    throw invalidRequest(
      [{ path, message: inUse }],
      "Choose another name, or register it for single tenants that do not use the built-in type.",
    );
  }
}

/** Runs the commit of a new type. Its name counts meanwhile, so that concurrent requests keep the limit. */
export async function withinLimit<T extends { ok: boolean }>(
  d: Pick<RegistryDeps, "cache">,
  whose: ScopeName,
  name: string,
  path: string,
  commit: () => Promise<T>,
): Promise<T> {
  const names = await d.cache.namesOf(whose), counted = names.has(name);
  if (!counted && names.size >= MAX_CUSTOM_TYPES) throw tooManyTypes(path);
  names.add(name);
  try {
    return await commit();
  } catch (error) {
    if (!counted) names.delete(name);
    throw error;
  }
}

export const tooManyTypes = (path: string): ApiError =>
  invalidRequest(
    [{ path, message: `is one more than ${MAX_CUSTOM_TYPES} types a scope` }],
    "Delete types that you no longer send, with DELETE /v1/event-types/{name}. Keep ids out of type names.",
  );

/** Events that exist are still delivered. @throws ApiError 404 unless the type is the scope's own. */
export async function deleteType(
  d: RegistryDeps,
  whose: ScopeName,
  name: string,
  audit?: TypeAudit,
): Promise<void> {
  const key = eventKeys.eventType(whose, name);
  return await changeWith(d.committer, lockOf(whose, name), async () => {
    const { value, versionstamp } = await d.kv.get(key);
    if (value === null) throw notFound("event_type");
    const extra = audit?.(await readType(d.kv, whose, { value, versionstamp }), null) ?? [];
    const writes = [...typeDeletes(whose, value), ...extra];
    const settled = await commitCounted(d, whose, { checks: [{ key, versionstamp }], writes }, value, null);
    return settled.ok ? await d.cache.deleted(whose, name) : CONFLICT;
  });
}
