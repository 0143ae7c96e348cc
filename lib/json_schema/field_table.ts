/**
 * A JSON Schema as the rows of a table for people. Unlike `shape.ts`, it keeps formats, limits and descriptions.
 * The schema is read breadth first within fixed limits, so a huge one loses its deepest fields first (L1). Pure.
 */
import { cut, rulesOf, valueText } from "./field_rules.ts";
import { References } from "./references.ts";
import { isObject, isText, type Schema } from "./run.ts";

export interface FieldRow {
  name: string;
  /** False: `name` is our label for the payload, an item or an option of a union. */
  isField: boolean;
  /** The names of the rows that it is nested in. */
  parents: string[];
  /** `date-time or null`, `array of string` */
  type: string;
  isOptional: boolean;
  description: string;
  /** The first values of an enum, and how many others it has. */
  values: string[];
  moreValues: number;
  rules: string[];
}

export interface FieldTable {
  rows: FieldRow[];
  /** False: some fields are left out. */
  complete: boolean;
}

export const MAX_FIELD_ROWS = 300;
const MAX_DEPTH = 8, MAX_VALUES = 20, MAX_RULES = 8, MAX_NAME_CHARS = 120, MAX_DESCRIPTION_CHARS = 500;
/** Bounds the work and the text of a table. References can make a small schema endless. */
const MAX_STEPS = 30_000;
/** A name costs one step, and so do this many characters of a reference or a row. */
const CHARS_PER_STEP = 8, STEPS_PER_SCHEMA = 20;

const ITEM = "Each item";
const STRUCTURE = [
  "properties",
  "patternProperties",
  "additionalProperties",
  "items",
  "prefixItems",
  "anyOf",
  "oneOf",
];

/** A value of the payload, with every schema that describes it. */
interface Value {
  row: FieldRow;
  schemas: unknown[];
  outer: Value[];
  inner: Value[];
  /** The schemas that say what is inside it. */
  structure: Schema[];
  types: string[];
  isOption: boolean;
}

const listOf = (value: unknown): unknown[] => Array.isArray(value) ? value : [];
const isNull = (schema: unknown): boolean =>
  isObject(schema) && (schema.type === "null" || schema.const === null);
const optionsOf = (schema: Schema): unknown[] => listOf(schema.oneOf ?? schema.anyOf);

/** @param references of this schema, if the caller has indexed them in pieces */
export function fieldTable(schema: unknown, references: References = new References(schema)): FieldTable {
  const reader = new FieldReader(references), root = reader.add(null, "Payload", [schema])!;
  for (const value of reader.queue) reader.read(value);
  for (const value of reader.queue.toReversed()) simplify(value);
  const isPlainObject = root.row.type === "object" && root.inner.length > 0 && root.row.rules.length === 0;
  return { rows: rowsOf(isPlainObject ? root.inner : [root], []), complete: reader.complete };
}

const rowsOf = (values: Value[], parents: string[]): FieldRow[] =>
  values.flatMap(({ row, inner }) => [{ ...row, parents }, ...rowsOf(inner, [...parents, row.name])]);

class FieldReader {
  readonly queue: Value[] = [];
  complete = true;
  #steps = 0;

  constructor(readonly references: References) {}

  /** Null: the table is full. */
  add(parent: Value | null, name: string, schemas: unknown[], more: Partial<FieldRow> = {}): Value | null {
    const outer = parent === null ? [] : [...parent.outer, parent];
    if (this.queue.length === MAX_FIELD_ROWS || outer.length > MAX_DEPTH) {
      this.complete = false;
      return null;
    }
    const row: FieldRow = {
      ...{ name: cut(name, MAX_NAME_CHARS), isField: false, parents: [], type: "", isOptional: false },
      ...{ description: "", values: [], moreValues: 0, rules: [], ...more },
    };
    const value: Value = { row, schemas, outer, inner: [], structure: [], types: [], isOption: false };
    parent?.inner.push(value);
    this.queue.push(value);
    return value;
  }

  read(value: Value): void {
    if (!this.#spend(0)) return void value.types.push("not shown");
    const { row } = value, { parts, isNullable } = this.#expand(value.schemas);
    const text = (keyword: string): string | undefined => parts.map((part) => part[keyword]).find(isText);
    const listing = parts.find((part) => "const" in part || Array.isArray(part.enum));
    const values = listing === undefined ? [] : "const" in listing ? [listing.const] : listOf(listing.enum);
    row.description = cut(text("description") ?? text("title") ?? "", MAX_DESCRIPTION_CHARS);
    row.values = values.slice(0, MAX_VALUES).map(valueText);
    row.moreValues = values.length - row.values.length;
    row.rules = [...new Set(parts.flatMap(rulesOf))].slice(0, MAX_RULES);
    this.#spend([row.description, ...row.values, ...row.rules].join().length / CHARS_PER_STEP);
    value.types = values.length > 0 ? ["enum"] : typesOf(parts, text("format"));
    if (isNullable) value.types.push("null");
    const structure = value.structure = parts.filter((part) =>
      STRUCTURE.some((keyword) => typeof part[keyword] === "object") && !this.#onlyOption(part)
    );
    const same = structure.length > 0 &&
      value.outer.find((outer) =>
        outer.structure.length === structure.length &&
        outer.structure.every((part, i) => part === structure[i])
      );
    if (same) return void row.rules.push(`Same structure as ${labelOf(same)}`);
    this.#addFields(value, parts);
    for (const part of parts) this.#addUnnamed(value, part);
  }

  /** False once the steps are used up. */
  #spend(steps: number): boolean {
    const isAllowed = this.#steps < MAX_STEPS;
    this.#steps += steps;
    this.complete &&= isAllowed;
    return isAllowed;
  }

  /** `X` of the union `X or null`. */
  #onlyOption(schema: Schema): unknown {
    const options = optionsOf(schema),
      others = options.length > 2 ? [] : options.filter((one) => !isNull(one));
    return others.length === 1 ? others[0] : undefined;
  }

  /** The schemas, and those that they include. */
  #expand(schemas: unknown[]): { parts: Schema[]; isNullable: boolean } {
    const found = new Set(schemas), parts: Schema[] = [];
    let isNullable = false;
    for (const schema of found) {
      if (!isObject(schema)) continue;
      const { $ref, description } = schema, all = listOf(schema.allOf), only = this.#onlyOption(schema);
      parts.push(this.references.ignoresSiblings(schema) ? { description } : schema);
      isNullable ||= schema.nullable === true || only !== undefined && optionsOf(schema).length === 2;
      if (!this.#spend(STEPS_PER_SCHEMA + all.length + (isText($ref) ? $ref.length / CHARS_PER_STEP : 0))) {
        break;
      }
      if (isText($ref)) found.add(this.references.resolve(schema, $ref));
      for (const included of [...all.slice(0, MAX_STEPS / STEPS_PER_SCHEMA), only]) found.add(included);
    }
    return { parts, isNullable };
  }

  #entries(object: unknown): [string, unknown][] {
    if (!isObject(object) || !this.#spend(0)) return [];
    const names = Object.keys(object);
    this.#spend(names.length);
    return names.slice(0, MAX_FIELD_ROWS).map((name) => [name, object[name]]);
  }

  /** The fields of `then` and `else` are shown as optional. */
  #addFields(value: Value, parts: Schema[]): void {
    const lists = parts.map((part) => listOf(part.required));
    const required = new Set(lists.flatMap((names) => this.#spend(names.length) ? names.filter(isText) : []));
    const own = parts.flatMap((part) => this.#entries(part.properties));
    const fields = Map.groupBy(own, ([name]) => name);
    for (const branch of parts.flatMap((part) => [part.then, part.else]).filter(isObject)) {
      for (const entry of this.#entries(branch.properties)) {
        if (!fields.has(entry[0])) fields.set(entry[0], [entry]);
      }
    }
    for (const name of [...new Set(fields.keys()).union(required)]) {
      const schemas = fields.get(name)?.map(([, schema]) => schema) ?? [];
      if (schemas.includes(false)) continue;
      if (!this.add(value, name, schemas, { isField: true, isOptional: !required.has(name) })) return;
    }
  }

  #addUnnamed(value: Value, part: Schema): void {
    const add = (name: string, schema: unknown) => schema === false || this.add(value, name, [schema]);
    this.#entries(part.patternProperties).every(([pattern, schema]) =>
      add(`Fields matching ${cut(pattern, MAX_NAME_CHARS)}`, schema)
    );
    if (this.#entries(part.additionalProperties).length > 0) {
      add("Any other field", part.additionalProperties);
    }
    // Up to draft 2019-09, a tuple is a list in `items`.
    const [places, rest] = Array.isArray(part.items)
      ? [part.items, part.additionalItems]
      : [listOf(part.prefixItems), part.items];
    places.slice(0, MAX_FIELD_ROWS).every((schema, i) => add(`Item ${i + 1}`, schema));
    if (isObject(rest)) add(places.length > 0 ? "Further items" : ITEM, rest);
    if (this.#onlyOption(part) !== undefined) return;
    for (const [i, schema] of optionsOf(part).entries()) {
      const option = this.add(value, `Option ${i + 1}`, [schema]);
      if (option === null) return;
      option.isOption = true;
    }
  }
}

function labelOf(value: Value): string {
  const named = [...value.outer, value].findLast(({ row }) => row.isField)?.row.name ?? "the payload";
  return value.row.name === ITEM ? `the items of ${named}` : named;
}

/** Many schemas leave out `type` beside `properties` or `items`. A string is called by its format. */
function typesOf(parts: Schema[], format: string | undefined): string[] {
  const stated = parts.find((part) => "type" in part)?.type;
  const has = (...keywords: string[]): boolean => parts.some((part) => keywords.some((one) => one in part));
  const implied = has("properties", "required")
    ? "object"
    : has("items", "prefixItems")
    ? "array"
    : format && "string";
  const types = Array.isArray(stated) ? stated.slice(0, MAX_RULES) : [stated ?? implied];
  return types.filter(isText).map((type) => {
    const isNumber = type === "integer" || type === "number";
    return cut(
      format && type === "string" ? format : format && isNumber ? `${type} (${format})` : type,
      MAX_NAME_CHARS,
    );
  });
}

/** Merges items and options into their parent's row where that loses nothing. Inner values are simplified first. */
function simplify(value: Value): void {
  const { row, inner } = value, options = inner.filter(({ isOption }) => isOption);
  const isBare = ({ row }: Value): boolean => row.description === "" && row.rules.length === 0;
  const isEnum = ({ row }: Value): boolean => row.values.length > 0;
  if (options.length > 0 && value.types.every((type) => type === "null")) {
    value.types = [...options.flatMap(({ types }) => types.length > 0 ? types : "any"), ...value.types];
    const areAlike = options.every(isEnum) || !options.some(isEnum);
    if (areAlike && inner.every((one) => one.isOption && isBare(one) && one.inner.length === 0)) {
      adopt(value, options);
    }
  } else if (inner.length === 1 && inner[0]!.row.name === ITEM && !inner[0]!.row.isField) {
    const [item] = inner as [Value], of = item.types.length > 1 ? `(${item.row.type})` : item.row.type;
    value.types = value.types.map((type) => type === "array" ? `array of ${of}` : type);
    if (isBare(item)) adopt(value, [item]);
  }
  value.types = [...new Set(value.types)];
  row.type = cut(value.types.join(" or "), MAX_NAME_CHARS) || "any";
}

function adopt(value: Value, merged: Value[]): void {
  const rows = [value, ...merged].map(({ row }) => row), values = rows.flatMap((row) => row.values);
  value.row.moreValues = rows.reduce((sum, row) => sum + row.moreValues, values.splice(MAX_VALUES).length);
  value.row.values = values;
  value.inner = merged.flatMap(({ inner }) => inner);
}
