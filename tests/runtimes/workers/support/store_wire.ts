/** Calls of a store between the test and workerd. It shares no code with the store's own form of values. */
import { Buffer } from "node:buffer";

function wrap(value) {
  if (value instanceof Uint8Array) return ["bytes", Buffer.from(value).toString("base64")];
  if (Array.isArray(value)) return ["array", value.map(wrap)];
  if (value instanceof Map) return ["map", wrap([...value])];
  if (value instanceof Set) return ["set", wrap([...value])];
  if (typeof value === "object" && value !== null) return ["object", wrap(Object.entries(value))];
  if (typeof value === "number") return ["number", Object.is(value, -0) ? "-0" : String(value)];
  if (typeof value === "bigint") return ["bigint", String(value)];
  if (value === undefined || typeof value === "function") return [typeof value];
  return ["json", value];
}

const UNWRAP = {
  bytes: (text) => new Uint8Array(Buffer.from(text, "base64")),
  array: (items) => items.map(unwrap),
  map: (entries) => new Map(unwrap(entries)),
  set: (items) => new Set(unwrap(items)),
  object: (entries) => Object.fromEntries(unwrap(entries)),
  number: Number,
  bigint: BigInt,
  undefined: () => undefined,
  function: () => Math.abs,
  json: (value) => value,
};
const unwrap = ([kind, content]) => UNWRAP[kind](content);

export const encode = (value): string => JSON.stringify(wrap(value));
export const decode = (text: string) => unwrap(JSON.parse(text));
