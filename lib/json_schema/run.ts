/** What every keyword needs while a value is checked: a count of the steps, and the list of what is wrong. */
import type { FieldError } from "../errors.ts";

export const MAX_ERRORS = 10;
/** Steps of a quick look: sub-schemas, compared values and matched characters. That is at most about 1 ms. */
export const QUICK_STEPS = 10_000;
/** Steps of a full check. In the service, the deadline of a request's budget usually ends it sooner. */
export const MAX_STEPS = 4_000_000;
/**
 * Sub-schemas within each other. Data nests at most 64 deep; the rest is room for references and
 * combinations.
 */
export const MAX_DEPTH = 600;

/** What ends a check: the few steps of a quick look, a deadline from outside, or its steps alone. */
export type Bound = "quick" | "deadline" | "steps";

export interface Run {
  /** Steps that are left. */
  steps: number;
  bound: Bound;
  /** Whether `oneOf` lets a value match further branches, for null, `format` or `discriminator`, and whether it may have. */
  overlap: "refused" | "allowed" | "used";
  depth: number;
  /** Null inside `anyOf`, `not` and the like, where only yes or no counts, and once enough errors are known. */
  errors: FieldError[] | null;
  /** Where the value is in the data: `["data", "items", 3]`. */
  path: (string | number)[];
  /** The dynamic scope: the `$dynamicAnchor`s of the resources entered so far, outermost first. */
  scope: ReadonlyMap<string, Node>[];
}

/** In `Evaluated`: every property or item. */
export const ALL = -1;
/** The property names or item indexes that keywords have checked so far, for `unevaluated*`. */
export type Evaluated = Set<string | number>;

/** Whether the value holds. If not, `run.errors` says why. `evaluated` is null unless a keyword needs it. */
export type Check = (value: unknown, run: Run, evaluated: Evaluated | null) => boolean;
export type Schema = Record<string, unknown>;

/** A compiled sub-schema. It exists before its keywords are compiled, so references may form cycles. */
export class Node {
  checks: Check[] = [];
  /** `unevaluatedProperties` and `unevaluatedItems`, which run after all others. */
  leftovers: Check[] | null = null;
  /** OpenAPI's `nullable`: null passes, whatever the other keywords say. */
  nullable = false;
  dynamicAnchors: ReadonlyMap<string, Node> | null = null;

  // What a union reads to rule this node out without running it.
  kinds = ~0;
  hasFormat = false;
  required: readonly string[] | null = null;
  values: readonly unknown[] | null = null;
  properties: ReadonlyMap<string, Node> | null = null;
  /** The value must satisfy all of these: `$ref` and `allOf`. */
  parts: readonly Node[] | null = null;
  /** The value must satisfy one of these: `anyOf` or `oneOf`. */
  branches: readonly Node[] | null = null;

  // What the check on JSON text reads (`text/`), beside `kinds`, `required` and `properties`.
  /** How many of `checks` these fields describe completely. */
  structuralChecks = 0;
  otherProperties: Node | null = null;
  items: Node | null = null;
  minItems: number | null = null;
  maxItems: number | null = null;
  structure: Structure | null = null;
}

/** A name in `properties` or `required`. */
export interface Property {
  /** Where its name is in `Structure.names`. */
  from: number;
  length: number;
  /** Null: any value. */
  node: Node | null;
  isRequired: boolean;
  /** The next one in its bucket. */
  next: Property | null;
}

export interface Structure {
  /** The sub-schema has other keywords too, so its value must be parsed. */
  needsValue: boolean;
  /** The sub-schema only refers to this one. */
  target: Node | null;
  /** The names of all properties in UTF-8. */
  names: Uint8Array;
  /** A hash table by `hashed`, whose length is a power of two. */
  buckets: readonly (Property | null)[];
  requiredCount: number;
}

/** The steps are used up. So nobody knows whether the value holds. */
export class TooCostly extends Error {}
/** References lead in a circle, or deeper than the stack allows. */
export class TooDeep extends TooCostly {}

export function spend(run: Run, steps: number): void {
  run.steps -= steps;
  if (run.steps < 0) throw new TooCostly();
}

/** Applies a sub-schema to the value at `run.path`. */
export function evaluate(node: Node, value: unknown, run: Run, evaluated: Evaluated | null): boolean {
  const { checks, leftovers, dynamicAnchors } = node;
  spend(run, 1 + (checks.length >> 2));
  if (value === null && node.nullable) return true;
  if (++run.depth > MAX_DEPTH) throw new TooDeep();
  const entered = dynamicAnchors !== null && dynamicAnchors !== run.scope.at(-1);
  if (entered) run.scope.push(dynamicAnchors);
  // `unevaluated*` must not see what the keywords around its schema have checked.
  const own = leftovers === null ? evaluated : new Set<string | number>();
  let ok = true;
  for (let i = 0; i < checks.length; i++) {
    if (checks[i]!(value, run, own)) continue;
    ok = false;
    if (run.errors === null) break;
  }
  if (ok && leftovers !== null) {
    ok = leftovers.every((check) => check(value, run, own));
    merge(run, own, evaluated);
  }
  if (entered) run.scope.pop();
  run.depth--;
  return ok;
}

/** Applies a sub-schema to a property or an item. */
export function evaluateAt(node: Node, value: unknown, key: string | number, run: Run): boolean {
  run.path.push(key);
  const held = evaluate(node, value, run, null);
  run.path.pop();
  return held;
}

/** Yes or no without reasons, on the same budget. What the sub-schema has checked counts only if it holds. */
export function silently(node: Node, value: unknown, run: Run, evaluated: Evaluated | null): boolean {
  const errors = run.errors, own = evaluated === null ? null : new Set<string | number>();
  run.errors = null;
  const held = evaluate(node, value, run, own);
  run.errors = errors;
  if (held) merge(run, own, evaluated);
  return held;
}

function merge(run: Run, from: Evaluated | null, into: Evaluated | null): void {
  if (from === null) return;
  spend(run, 2 + 2 * from.size);
  if (into !== null) { for (const key of from) into.add(key); }
}

/** Records an error of the current value, or of its property `key`. */
export function fail(run: Run, message: string, key?: string): false {
  if (run.errors === null) return false;
  const path = run.path.join(".");
  run.errors.push({ path: key === undefined ? path : `${path}.${key}`, message });
  if (run.errors.length >= MAX_ERRORS) run.errors = null;
  return false;
}

/** The engine sorts the keys of a large object each time it lists them, so those cost more. */
export function keysOf(object: Schema, run: Run): string[] {
  const keys = Object.keys(object);
  spend(run, keys.length > 128 ? 4 * keys.length : keys.length);
  return keys;
}

export const isObject = (value: unknown): value is Schema =>
  typeof value === "object" && value !== null && !Array.isArray(value);
export const isText = (value: unknown): value is string => typeof value === "string";
export const isTexts = (value: unknown): value is string[] => Array.isArray(value) && value.every(isText);

/** A text that is the same for equal JSON values, whatever the order of their keys. */
export function canonical(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonical).join()}]`;
  if (!isObject(value)) return JSON.stringify(value);
  return `{${
    Object.keys(value).sort().map((key) => `${JSON.stringify(key)}:${canonical(value[key])}`).join()
  }}`;
}
