/**
 * An event type in the store. A small one is one row, which holds its schema and example as values:
 *
 *   ["event_type", "platform", "order.paid"]                     { name, description, schema, example, … }
 *
 * A type that is too large for that, or has a number that a double would change, is JSON
 * text in chunks. One commit writes the row and its chunks.
 *
 *   ["event_type", "platform", "push"]                           { name, description, chunks: { schema: 2, … }, … }
 *   ["event_type_chunk", "platform", "push", "schema", 0]        bytes
 */
import { Buffer } from "node:buffer";
import { invariant } from "../../errors.ts";
import { getAll, type Kv, MAX_CHUNK_BYTES, MAX_VALUE_BYTES, setRow, type Write } from "../kv.ts";
import { storedBytes } from "../commit/measure.ts";
import { eventKeys, type EventTypeRow } from "../rows/events.ts";
import type { ScopeName } from "../rows/tenants.ts";

/** What a type's row tells without its chunks. */
export type TypeSummary = Omit<EventTypeRow, "schema" | "example" | "chunks">;

/** The summary alone, of a row or a stored type. */
export function summaryOf(type: TypeSummary): TypeSummary {
  const { name, description, created_at, updated_at } = type;
  const { first_use, archived, deprecated, group, feature_flags, schema_change } = type;
  return {
    name,
    description,
    created_at,
    updated_at,
    ...first_use && { first_use },
    ...archived && { archived },
    ...deprecated && { deprecated },
    ...group && { group },
    ...feature_flags && { feature_flags },
    ...schema_change && { schema_change },
  };
}

export interface StoredType extends TypeSummary {
  /** Compact JSON, with its numbers as they were written. `{}`: any data. */
  readonly schemaText: string;
  /** The same. `null`: there is no example. */
  readonly exampleText: string;
  /** The same, of an object with a schema for each version. `null`: none. */
  readonly schemasText: string;
  /** Parsed on first use. Numbers are doubles. */
  readonly schema: Record<string, unknown>;
  readonly example: unknown;
}

/** A type's row as it was read. */
export interface TypeEntry {
  value: EventTypeRow;
  versionstamp: string;
}

const FIELDS = ["schema", "example", "schemas"] as const;
type ChunkCounts = NonNullable<EventTypeRow["chunks"]>;

export function storedType(
  summary: TypeSummary,
  schemaText: string,
  exampleText: string,
  schemasText = "null",
): StoredType {
  let schema: Record<string, unknown> | undefined, example: unknown;
  return {
    ...summaryOf(summary),
    schemaText,
    exampleText,
    schemasText,
    get schema() {
      return schema ??= JSON.parse(schemaText);
    },
    get example() {
      return example ??= JSON.parse(exampleText);
    },
  };
}

/** The type as one row that every release reads, or null when no value of the store holds it. */
export function inlineRow(type: StoredType): EventTypeRow | null {
  if (type.schemasText !== "null") return null;
  // Escapes make a text at most six times as long as its value.
  if (type.schemaText.length + type.exampleText.length > 6 * MAX_VALUE_BYTES) return null;
  const row = { ...summaryOf(type), schema: type.schema, example: type.example };
  return storedBytes(row) <= MAX_VALUE_BYTES ? row : null;
}

/**
 * Stores a type in place of `before`.
 * @param inline its one row, or null to store it in chunks
 */
export function typeWrites(
  whose: ScopeName,
  type: StoredType,
  inline: EventTypeRow | null,
  before: EventTypeRow | null,
): Write[] {
  const { name } = type;
  const writes: Write[] = [], chunks: ChunkCounts = { schema: 0, example: 0 };
  for (const field of inline === null ? FIELDS : []) {
    if (field === "schemas" && type.schemasText === "null") continue;
    const bytes = new TextEncoder().encode(type[`${field}Text`]);
    const count = chunks[field] = Math.ceil(bytes.length / MAX_CHUNK_BYTES);
    for (let i = 0; i < count; i++) {
      const key = eventKeys.eventTypeChunk(whose, name, field, i);
      writes.push(setRow(key, bytes.slice(i * MAX_CHUNK_BYTES, (i + 1) * MAX_CHUNK_BYTES)));
    }
  }
  const row = inline ?? { ...summaryOf(type), chunks };
  writes.push(setRow(eventKeys.eventType(whose, name), row));
  return before === null ? writes : [...writes, ...chunkDeletes(whose, before, chunks)];
}

export const typeDeletes = (whose: ScopeName, row: EventTypeRow): Write[] => [
  { op: "delete", key: eventKeys.eventType(whose, row.name) },
  ...chunkDeletes(whose, row, { schema: 0, example: 0 }),
];

const chunkKeys = (whose: ScopeName, { name, chunks }: EventTypeRow, field: typeof FIELDS[number]) =>
  Array.from({ length: chunks?.[field] ?? 0 }, (_, i) => eventKeys.eventTypeChunk(whose, name, field, i));

const chunkDeletes = (
  whose: ScopeName,
  row: EventTypeRow,
  kept: ChunkCounts,
): Write[] =>
  FIELDS.flatMap((field) => chunkKeys(whose, row, field).slice(kept[field]))
    .map((key) => ({ op: "delete", key }));

/** The whole type of a row. If it was replaced since the row was read, that is the new one; if deleted, null. */
export async function readType(kv: Kv, whose: ScopeName, entry: TypeEntry): Promise<StoredType | null> {
  const { value: row } = entry;
  if (row.chunks === undefined) {
    return storedType(row, JSON.stringify(row.schema), JSON.stringify(row.example ?? null));
  }
  const chunks = await getAll(kv, FIELDS.flatMap((field) => chunkKeys(whose, row, field)));
  // The chunks may take several reads. They belong together if the row is still the same afterwards.
  const after = await kv.get(eventKeys.eventType(whose, row.name));
  if (after.value === null) return null;
  if (after.versionstamp !== entry.versionstamp) return await readType(kv, whose, after);
  const bytes = chunks.map(({ value }) => {
    invariant(value !== null, "O1 (a type and its chunks are one commit)");
    return value;
  });
  const [schema, example, schemas] = FIELDS.map((field) =>
    Buffer.concat(bytes.splice(0, row.chunks![field] ?? 0)).toString("utf8")
  );
  return storedType(row, schema!, example!, schemas || "null");
}

/** The bytes of a type's schemas and example as JSON. Of each text, only the last chunk is read. */
export async function textBytesOf(kv: Kv, whose: ScopeName, row: EventTypeRow): Promise<number> {
  if (row.chunks === undefined) {
    return Buffer.byteLength(JSON.stringify(row.schema) + JSON.stringify(row.example ?? null));
  }
  const keys = FIELDS.map((field) => chunkKeys(whose, row, field));
  const last = await getAll(kv, keys.flatMap((ofField) => ofField.slice(-1)));
  const fullChunks = keys.flat().length - last.length;
  return last.reduce((sum, { value }) => sum + (value?.length ?? 0), fullChunks * MAX_CHUNK_BYTES);
}
