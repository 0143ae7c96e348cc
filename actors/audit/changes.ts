/**
 * The diff behind every audit row's `changes`. It compares whole values, and records them masked and bounded. A field
 * is secret unless the caller lists it, so one that is added later shows only as changed. Pure.
 *
 *   changesOf({ name: "a", auth: { token: "x" } }, { name: "b", auth: { token: "y" } }, ["name"])
 *   →  [{ field: "name", old: "a", new: "b" }, { field: "auth.token", old: "***", new: "***", redacted: true }]
 */
import { isDeepStrictEqual } from "node:util";
import { invariant } from "../../lib/errors.ts";
import { MASK } from "../../lib/http/auth/credentials.ts";
import { MAX_VALUE_BYTES } from "../../lib/store/kv.ts";
import type { FieldChange } from "../../lib/store/rows/audit.ts";
import { isSecretName, maskText, maskUrl } from "./mask.ts";

/** Characters of JSON, in one value and in all values of a row. */
const MAX_VALUE_CHARS = 1_000, MAX_ROW_CHARS = 8_000;
const MAX_FIELD_CHARS = 80;
const MAX_CHANGES = 120;
/** An object with more changed members, such as metadata, is one change. */
const MAX_MEMBERS = 20;
const CUT = "…";
invariant(
  3 * (MAX_ROW_CHARS + MAX_CHANGES * MAX_FIELD_CHARS) < MAX_VALUE_BYTES - 12_000,
  "an audit row's changes fit one value, beside their framing and the actor",
);

/** A value that is compared as `whole`, and recorded as `shown`. */
export class PartlySecret {
  constructor(readonly whole: string, readonly shown: string) {}
}

type Fields = Record<string, unknown>;
type Difference = { field: string; values: [old: unknown, next: unknown]; isPublic: boolean };

const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof PartlySecret);

const memberOf = (fields: unknown, name: string): unknown =>
  isFields(fields) && Object.hasOwn(fields, name) ? fields[name] ?? null : null;

/**
 * @param old null for a creation, as `next` is for a deletion
 * @param publicFields those whose values are recorded: `filter` as one value, `policy.*` member by member. Booleans
 *   are always recorded.
 */
export function changesOf(
  old: object | null,
  next: object | null,
  publicFields: readonly string[],
): FieldChange[] {
  let room = MAX_ROW_CHARS;
  return differences("", [old, next], publicFields).slice(0, MAX_CHANGES).map((difference) => {
    const change = recorded(difference), size = JSON.stringify([change.old, change.new]).length;
    if (size > room) {
      return { ...change, old: replaced(change.old, CUT), new: replaced(change.new, CUT), truncated: true };
    }
    room -= size;
    return change;
  });
}

/** Lists of names, such as event types, are sets. A form may send them in another order. */
const unordered = (value: unknown): unknown =>
  Array.isArray(value) && value.every((item) => typeof item === "string") ? value.toSorted() : value;

function differences(prefix: string, sides: unknown[], publicFields: readonly string[]): Difference[] {
  const names = new Set(sides.flatMap((side) => Object.keys(side ?? {})));
  const areMembersPublic = publicFields.some((field) =>
    field.endsWith("*") && prefix.startsWith(field.slice(0, -1))
  );
  return [...names].flatMap((name): Difference[] => {
    const field = prefix + name, isListed = publicFields.includes(field);
    const values: Difference["values"] = [memberOf(sides[0], name), memberOf(sides[1], name)];
    if (isDeepStrictEqual(unordered(values[0]), unordered(values[1]))) return [];
    if (isListed || !values.every((value) => value === null || isFields(value))) {
      const isEmpty = sides.includes(null) && values.some((value) => isDeepStrictEqual(value, []));
      return isEmpty
        ? []
        : [{ field, values, isPublic: isListed || areMembersPublic && !isSecretName(name) }];
    }
    const members = differences(`${field}.`, values, publicFields);
    return members.length > MAX_MEMBERS ? [{ field, values, isPublic: false }] : members;
  });
}

const replaced = (value: unknown, text: string): unknown =>
  value === null || typeof value === "boolean" ? value : text;

/** The change for somebody who may know only that the field has changed. */
export function withoutValues({ field, old, new: next }: FieldChange): FieldChange {
  const change = { field, old: replaced(old, MASK), new: replaced(next, MASK) };
  return change.old === MASK || change.new === MASK ? { ...change, redacted: true } : change;
}

function recorded({ field: path, values, isPublic }: Difference): FieldChange {
  const field = cutText(maskText(path), MAX_FIELD_CHARS);
  if (!isPublic) return withoutValues({ field, old: values[0], new: values[1] });
  const distinct = values.some(isLong) ? withoutCommonItems(values) : values;
  const safe = distinct.map((value) => masked(value, path)), [old, next] = safe.map(shortened);
  return {
    field,
    old,
    new: next,
    ...JSON.stringify(safe).includes(MASK) && { redacted: true },
    ...(distinct !== values || safe.some(isLong)) && { truncated: true },
  };
}

function masked(value: unknown, name: string): unknown {
  if (value instanceof PartlySecret) return masked(value.shown, name);
  if (typeof value === "string") return name.endsWith("url") && value ? maskUrl(value) : maskText(value);
  if (Array.isArray(value)) return value.map((item) => masked(item, name));
  if (!isFields(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [maskText(key), isSecretName(key) ? MASK : masked(item, key)]),
  );
}

const isLong = (value: unknown): boolean => JSON.stringify(value).length > MAX_VALUE_CHARS;

/** One type that is removed from 500 must not be lost in the cut. */
function withoutCommonItems(values: unknown[]): unknown[] {
  if (!values.every(Array.isArray)) return values;
  const sets = values.map((list) => new Set(list));
  return values.map((list, side) => list.filter((item) => !sets[1 - side]!.has(item)));
}

const cutText = (text: string, chars: number): string =>
  text.length <= chars ? text : text.slice(0, chars - 1).toWellFormed() + CUT;

function shortened(value: unknown): unknown {
  if (!isLong(value)) return value;
  if (!Array.isArray(value)) {
    return cutText(typeof value === "string" ? value : JSON.stringify(value), MAX_VALUE_CHARS);
  }
  let room = MAX_VALUE_CHARS;
  return [...value.filter((item) => (room -= JSON.stringify(item).length + 1) > 0), CUT];
}
