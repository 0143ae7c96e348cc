/**
 * A row's value as JSON, for where V8's serializer is missing. What JSON has no form for becomes a tagged object, and
 * byte arrays are kept beside the text, so that they do not grow. This is a stored format.
 *
 *   { id: "a", body: Uint8Array.of(1, 2), next: undefined }
 *   json   {"id":"a","body":{"$":"bytes","v":[0,2]},"next":{"$":"undefined"}}
 *   bytes  01 02
 */
import { concatBytes } from "../../bytes.ts";

export interface TaggedJson {
  json: string;
  /** The value's byte arrays, one after the other. Null: it has none with any content. */
  bytes: Uint8Array | null;
}

interface Tag {
  $: string;
  v?: unknown;
}

/** Inside a JSON string the quotes would be escaped, so only a tag has this text. */
const TAG_START = '{"$":';

/** @throws TypeError for a function, a symbol, or an object of a class that no row has */
export function toTaggedJson(value: unknown): TaggedJson {
  const parts: Uint8Array[] = [];
  let size = 0;
  const json = JSON.stringify(tagged(value, (part) => {
    parts.push(part);
    return (size += part.length) - part.length;
  }));
  return { json, bytes: size === 0 ? null : parts.length === 1 ? parts[0]! : concatBytes(parts) };
}

/** The result shares no memory with `bytes`. @throws SyntaxError or TypeError for what `toTaggedJson` did not write */
export function fromTaggedJson({ json, bytes }: TaggedJson): unknown {
  const value: unknown = JSON.parse(json);
  return json.includes(TAG_START) ? untagged(value, bytes ?? new Uint8Array()) : value;
}

/** Copies only what changes. @param keep takes a byte array, and returns its offset */
function tagged(value: unknown, keep: (part: Uint8Array) => number): unknown {
  switch (typeof value) {
    case "string":
    case "boolean":
      return value;
    case "number":
      if (Object.is(value, -0)) return { $: "number", v: "-0" };
      return Number.isFinite(value) ? value : { $: "number", v: String(value) };
    case "undefined":
      return { $: "undefined" };
    case "bigint":
      return { $: "bigint", v: String(value) };
    case "object":
      return value === null ? null : taggedObject(value, keep);
    default:
      throw new TypeError(`${String(value)} could not be cloned.`); // V8's words
  }
}

function taggedObject(value: object, keep: (part: Uint8Array) => number): unknown {
  if (Array.isArray(value)) {
    let copy: unknown[] | undefined;
    for (let i = 0; i < value.length; i++) {
      const item = tagged(value[i], keep);
      if (item !== value[i]) (copy ??= [...value])[i] = item;
    }
    return copy ?? value;
  }
  if (value instanceof Uint8Array) return { $: "bytes", v: [keep(value), value.length] };
  if (value instanceof Map) return { $: "map", v: tagged([...value], keep) };
  if (value instanceof Set) return { $: "set", v: tagged([...value], keep) };
  if (value instanceof Date) return { $: "date", v: tagged(value.getTime(), keep) };
  const kind = Object.prototype.toString.call(value);
  if (kind !== "[object Object]") throw new TypeError(`${kind} could not be cloned.`);
  if (Object.hasOwn(value, "$")) return { $: "object", v: tagged(Object.entries(value), keep) };
  const fields = value as Record<string, unknown>;
  let copy: Record<string, unknown> | undefined;
  for (const name of Object.keys(fields)) {
    const field = tagged(fields[name], keep);
    if (field !== fields[name]) (copy ??= { ...fields })[name] = field;
  }
  return copy ?? value;
}

/** Changes `value` in place. */
function untagged(value: unknown, bytes: Uint8Array): unknown {
  if (typeof value !== "object" || value === null) return value;
  const fields = value as Record<string, unknown>;
  for (const name of Object.keys(fields)) {
    if (typeof fields[name] === "object") fields[name] = untagged(fields[name], bytes);
  }
  return Object.hasOwn(value, "$") ? valueOf(value as Tag, bytes) : value;
}

function valueOf({ $, v }: Tag, bytes: Uint8Array): unknown {
  switch ($) {
    case "undefined":
      return undefined;
    case "number":
      return Number(v);
    case "bigint":
      return BigInt(v as string);
    case "bytes": {
      const [offset, length] = v as [number, number], part = bytes.subarray(offset, offset + length);
      if (part.length !== length) throw new TypeError("A byte array lies outside the value's bytes.");
      return new Uint8Array(part);
    }
    case "map":
      return new Map(v as [unknown, unknown][]);
    case "set":
      return new Set(v as unknown[]);
    case "date":
      return new Date(v as number);
    case "object":
      return Object.fromEntries(v as [string, unknown][]);
    default:
      throw new TypeError("The value has an unknown tag.");
  }
}
