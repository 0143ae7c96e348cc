/**
 * Compares the keywords about one value: its type, its allowed values and its bounds. A stricter rule can break
 * producers, whose events are refused. A looser rule can break receivers, who get data that they do not expect. Pure.
 */
import { exactCanonical, withDoubles } from "../../files/exact_numbers.ts";
import { type Keywords, listOf } from "./flatten.ts";

/** `unknown`: the change cannot be judged. */
export type Breaks = "producers" | "receivers" | "both" | "unknown";
type Finding = [breaks: Breaks, change: string];

const LOWER_BOUNDS = ["minimum", "exclusiveMinimum", "minLength", "minItems", "minProperties"];
const UPPER_BOUNDS = ["maximum", "exclusiveMaximum", "maxLength", "maxItems", "maxProperties"];
const LIMITS = [...LOWER_BOUNDS, ...UPPER_BOUNDS, "multipleOf", "pattern", "uniqueItems", "format"];
export const VALUE_KEYWORDS: readonly string[] = ["type", "enum", ...LIMITS];

const ALL_TYPES = ["null", "boolean", "number", "string", "array", "object"];
const MAX_VALUES_LISTED = 5;

const whoBreaks = (isStricter: boolean, isLooser: boolean): Breaks | null =>
  isStricter ? isLooser ? "both" : "producers" : isLooser ? "receivers" : null;

function typeOf(value: unknown): string {
  if (value === null) return "null";
  return Array.isArray(value) ? "array" : Number.isInteger(value) ? "integer" : typeof value;
}

export function typesOf({ type, enum: values }: Keywords): string[] {
  if (type === undefined && values === undefined) return ALL_TYPES;
  return [
    ...new Set(type === undefined ? listOf(withDoubles(values)).map(typeOf) : listOf(type).map(String)),
  ];
}

export function* compareValues(old: Keywords, next: Keywords): Generator<Finding> {
  const before = typesOf(old), after = typesOf(next);
  const exceeds = (some: string[], others: string[]): boolean =>
    some.some((type) => !others.includes(type) && !(type === "integer" && others.includes("number")));
  const words = (types: string[]): string => types === ALL_TYPES ? "any" : types.join(" or ") || "none";
  const breaks = whoBreaks(exceeds(before, after), exceeds(after, before));
  if (breaks) yield [breaks, `changes its type from ${words(before)} to ${words(after)}`];
  yield* compareEnums(old.enum, next.enum);
  for (const keyword of LIMITS) {
    const from = limitOf(old, keyword), to = limitOf(next, keyword);
    const breaks = exactCanonical(from) === exactCanonical(to) ? null : judgeLimit(keyword, from, to);
    const [was, is] = [from, to].map((limit) => limit === null ? "none" : JSON.stringify(limit));
    if (breaks) yield [breaks, `changes its ${keyword} from ${was} to ${is}`];
  }
}

/** Null: the keyword is absent, or has no effect. */
function limitOf(schema: Keywords, keyword: string): unknown {
  const limit = schema[keyword] ?? null;
  return limit === false || limit === 0 && /^min[A-Z]/.test(keyword) ? null : limit;
}

function judgeLimit(keyword: string, from: unknown, to: unknown): Breaks | null {
  // No event is checked against a format, but receivers parse by it.
  if (keyword === "format") return from === null ? null : "receivers";
  if (from === null || to === null) return whoBreaks(from === null, to === null);
  const a = withDoubles(from), b = withDoubles(to);
  if (typeof a !== "number" || typeof b !== "number" || a === b) return "unknown";
  if (keyword === "multipleOf") return whoBreaks(!Number.isInteger(a / b), !Number.isInteger(b / a));
  return LOWER_BOUNDS.includes(keyword) === b > a ? "producers" : "receivers";
}

function* compareEnums(old: unknown, next: unknown): Generator<Finding> {
  const removed = listExcept(old, next), added = listExcept(next, old);
  if (removed) {
    yield next === undefined
      ? ["receivers", `is no longer limited to ${removed}`]
      : ["producers", `no longer allows ${removed}`];
  }
  if (added) {
    yield old === undefined ? ["producers", `allows only ${added}`] : ["receivers", `also allows ${added}`];
  }
}

function listExcept(values: unknown, others: unknown): string {
  const known = new Set(listOf(others).map(exactCanonical));
  const rest = listOf(values).filter((value) => !known.has(exactCanonical(value)));
  const listed = rest.slice(0, MAX_VALUES_LISTED).map((value) => JSON.stringify(value)).join(", ");
  return rest.length > MAX_VALUES_LISTED ? `${listed} and ${rest.length - MAX_VALUES_LISTED} more` : listed;
}
