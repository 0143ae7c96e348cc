/** What the schemas of an endpoint's types say changes between two payload versions. One page reads a bounded amount (L1). */
import {
  documented,
  type DocumentedType,
  type VersionView,
} from "../../../../actors/event_types/documented.ts";
import { isShownTo } from "../../../../actors/event_types/labels.ts";
import { sourcesOf, typesOf } from "../../../../actors/event_types/seen_types.ts";
import { invalidRequest } from "../../../../lib/errors.ts";
import { takes } from "../../../../lib/events/match.ts";
import { typeNameProblem } from "../../../../lib/events/type_names.ts";
import type { FieldRow } from "../../../../lib/json_schema/field_table.ts";
import { PIECE_MS } from "../../../../lib/limits.ts";
import type { ConsoleContext } from "../../table.ts";
import type { EndpointProps } from "../endpoint/frame.tsx";
import { budgetOf } from "../event_type/json_field.tsx";
import { readFields } from "../event_type/schema.tsx";

const MAX_TYPES_SHOWN = 10, MAX_TYPES_READ = 200, MAX_READ_CHARS = 1_000_000, MAX_FIELDS_SHOWN = 300;

export interface FieldChange {
  /** `total.cents` */
  path: string;
  before: FieldRow | undefined;
  after: FieldRow | undefined;
}

export interface TypeChange {
  name: string;
  before: DocumentedType;
  after: DocumentedType;
  fields: FieldChange[];
  /** False: a schema is missing, or too large to compare in full. */
  complete: boolean;
}

export interface Changes {
  types: TypeChange[];
  /** The cursor of the next page: the last type that was compared. */
  next: string | null;
}

/** @throws ApiError 400 */
export async function readChanges(
  { c, endpoint }: EndpointProps,
  from: VersionView,
  to: VersionView,
): Promise<Changes> {
  const { run } = budgetOf(c),
    types: TypeChange[] = [],
    sources = await sourcesOf(c.services.kv, endpoint.place.scope);
  let last = c.query.get("cursor") || undefined, reads = 0, chars = 0, fields = 0;
  if (last && typeNameProblem(last)) {
    throw invalidRequest([{ path: "cursor", message: "is not the name of a type" }]);
  }
  for await (const { value: { row, chunks, read } } of typesOf(c.services, sources, last, true)) {
    // The schemas of versions are always in chunks.
    if (chunks === 0 || !takes(endpoint.row.events, row.name)) continue;
    if (!isShownTo(c.visitor.key, row) || row.archived && c.visitor.portal) continue;
    const isFull = types.length === MAX_TYPES_SHOWN || fields > MAX_FIELDS_SHOWN;
    if (isFull || reads++ === MAX_TYPES_READ || chars > MAX_READ_CHARS) return { types, next: last! };
    last = row.name;
    const type = await read();
    if (type === null) continue;
    chars += type.schemaText.length + type.schemasText.length + type.exampleText.length;
    const before = await run(PIECE_MS, () => documented(type, from));
    const after = await run(PIECE_MS, () => documented(type, to));
    if (before.schemaText === after.schemaText && before.exampleText === after.exampleText) continue;
    types.push({ name: row.name, before, after, ...await compare(c, before.schemaText, after.schemaText) });
    fields += types.at(-1)!.fields.length;
  }
  return { types, next: null };
}

const byPath = (rows: FieldRow[]): Map<string, FieldRow> =>
  new Map(rows.map((row) => [JSON.stringify([...row.parents, row.name]), row]));

/** The description counts, because a change of unit may show nowhere else. */
const meaningOf = (row: FieldRow): string => JSON.stringify({ ...row, values: row.values.toSorted() });

async function compare(
  c: ConsoleContext,
  oldText: string,
  newText: string,
): Promise<Pick<TypeChange, "fields" | "complete">> {
  const old = await readFields(c, oldText), next = await readFields(c, newText);
  const namesNoFields = ({ rows }: typeof old): boolean =>
    rows.length === 1 && !rows[0]!.isField && ["any", "object"].includes(rows[0]!.type);
  if ([old, next].some(namesNoFields)) return { fields: [], complete: false };
  const oldRows = byPath(old.rows), newRows = byPath(next.rows);
  const fields = [...new Map([...oldRows, ...newRows])].flatMap(([key, { parents, name }]) => {
    const before = oldRows.get(key), after = newRows.get(key);
    // A field that an incomplete table lacks may still be in its schema.
    const differs = before && after ? meaningOf(before) !== meaningOf(after) : (before ? next : old).complete;
    return differs ? { path: [...parents, name].join("."), before, after } : [];
  });
  const hasAllValues = [...old.rows, ...next.rows].every(({ moreValues }) => moreValues === 0);
  return { fields, complete: old.complete && next.complete && hasAllValues };
}
