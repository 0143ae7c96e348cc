/**
 * An event type in the store. A small one is one row, which holds its schema and example as values:
 *
 *   ["event_type", "platform", "order.paid"]                     { name, description, schema, example, … }
 *
 * From store format 4, a type that is too large for that, or has a number that a double would change, is JSON
 * text in chunks. One commit writes the row and its chunks.
 *
 *   ["event_type", "platform", "push"]                           { name, description, chunks: { schema: 2, … }, … }
 *   ["event_type_chunk", "platform", "push", "schema", 0]        bytes
 */
import { Buffer } from "node:buffer";
import { invariant } from "../../errors.ts";
import { MAX_CHUNK_BYTES, MAX_VALUE_BYTES } from "../../limits.ts";
import { getAll, type Kv, setRow, type Write } from "../kv.ts";
import { storedBytes } from "../measure.ts";
import { eventKeys, type EventTypeRow } from "../rows/events.ts";
import type { ScopeName } from "../rows/tenants.ts";

/** What a type's row tells without its chunks. */
export type TypeSummary = Omit<EventTypeRow, "schema" | "example" | "chunks">;

/** The summary alone, of a row or a stored type. */
export function summaryOf(type: TypeSummary): TypeSummary {
  const { name, description, created_at, updated_at, first_use } = type;
  return { name, description, created_at, updated_at, ...first_use && { first_use } };
}

export interface StoredType extends TypeSummary {
  /** Compact JSON, with its numbers as they were written. `{}`: any data. */
  readonly schemaText: string;
  /** The same. `null`: there is no example. */
  readonly exampleText: string;
  /** Parsed on first use. Numbers are doubles. */
  readonly schema: Record<string, unknown>;
  readonly example: unknown;
}

/** A type's row as it was read. */
export interface TypeEntry {
  value: EventTypeRow;
  versionstamp: string;
}

const FIELDS = ["schema", "example"] as const;

export function storedType(summary: TypeSummary, schemaText: string, exampleText: string): StoredType {
  let schema: Record<string, unknown> | undefined, example: unknown;
  return {
    ...summaryOf(summary),
    schemaText,
    exampleText,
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
  // Escapes make a text at most six times as long as its value.
  if (type.schemaText.length + type.exampleText.length > 6 * MAX_VALUE_BYTES) return null;
  const row = { ...summaryOf(type), schema: type.schema, example: type.example };
  return storedBytes(row) <= MAX_VALUE_BYTES ? row : null;
}

/**
 * Stores a type in place of `before`.
 * @param form at least one of both. With both, an older release reads the values and this one the chunks.
 */
export function typeWrites(
  whose: ScopeName,
  type: StoredType,
  form: { inline: EventTypeRow | null; chunked: boolean },
  before: EventTypeRow | null,
): Write[] {
  const { name } = type;
  const writes: Write[] = [], chunks = { schema: 0, example: 0 };
  for (const field of form.chunked ? FIELDS : []) {
    const bytes = new TextEncoder().encode(type[`${field}Text`]);
    for (let at = 0; at < bytes.length; at += MAX_CHUNK_BYTES) {
      const key = eventKeys.eventTypeChunk(whose, name, field, chunks[field]++);
      writes.push(setRow(key, bytes.slice(at, at + MAX_CHUNK_BYTES)));
    }
  }
  const row = {
    ...form.inline ?? summaryOf(type),
    ...form.chunked && { chunks },
  };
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
  kept: Record<"schema" | "example", number>,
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
  const textOf = (some: Uint8Array[]): string => Buffer.concat(some).toString("utf8");
  return storedType(row, textOf(bytes.slice(0, row.chunks.schema)), textOf(bytes.slice(row.chunks.schema)));
}
