/** The keywords without a sub-schema. Each makes a check of its argument, or says why it refuses it. */
import { type Check, fail, isObject, isText, isTexts, keysOf, type Run, type Schema, spend } from "../run.ts";
import { asciiHint, hasAsciiClass, javascriptTypeProblem, listed } from "./hints.ts";
import { isCount, type Keyword, NOT_A_COUNT, type Site } from "./keyword.ts";
import { areUnique, isMultiple, kindOf, KINDS, ValueSet } from "./values.ts";

const atLeast = bound("at least", (n, limit) => n >= limit);
const atMost = bound("at most", (n, limit) => n <= limit);
const moreThan = bound("more than", (n, limit) => n > limit);
const lessThan = bound("less than", (n, limit) => n < limit);

export const SIMPLE: Record<string, Keyword> = {
  type,
  nullable(argument, { node }) {
    node.nullable = argument === true;
    return typeof argument === "boolean" ? null : "must be a boolean";
  },
  const: (argument, site) => oneOfValues("const", [argument], "must be the value the schema names", site),
  enum: (argument, site) =>
    Array.isArray(argument)
      ? oneOfValues("enum", argument, "must be one of the values the schema lists", site)
      : "must be an array",
  minimum: (argument, site) => (site.schema.exclusiveMinimum === true ? moreThan : atLeast)(argument, site),
  maximum: (argument, site) => (site.schema.exclusiveMaximum === true ? lessThan : atMost)(argument, site),
  exclusiveMinimum: exclusive(moreThan),
  exclusiveMaximum: exclusive(lessThan),
  multipleOf,
  minLength: count("least", "characters", isText, codePoints),
  maxLength: count("most", "characters", isText, codePoints),
  minItems: itemCount("minItems", "least"),
  maxItems: itemCount("maxItems", "most"),
  minProperties: count("least", "properties", isObject, (object, run) => keysOf(object, run).length),
  maxProperties: count("most", "properties", isObject, (object, run) => keysOf(object, run).length),
  pattern,
  uniqueItems,
  required(argument, { node }) {
    if (!isTexts(argument)) {
      return `must be an array of names${Array.isArray(argument) ? ": put each name in quotes" : ""}`;
    }
    node.structuralChecks++;
    return required(node.required = argument);
  },
};

const isNumber = (value: unknown): value is number => typeof value === "number" && Number.isFinite(value);

function type(argument: unknown, { schema, node }: Site): Check | string {
  const names = isText(argument) ? [argument] : argument;
  if (!isTexts(names) || names.length === 0 || !names.every((name) => KINDS.has(name))) {
    if ([argument].flat().includes(null)) {
      return 'has null in place of the name of a type: write "null" in quotes';
    }
    return javascriptTypeProblem(argument) ?? `must be one of ${[...KINDS.keys()].join(", ")}`;
  }
  let kinds = 0;
  for (const name of names) kinds |= KINDS.get(name)!;
  node.kinds = kinds;
  node.structuralChecks++;
  const orNull = schema.nullable === true && !names.includes("null") ? " or null" : "";
  return (value, run) =>
    (kindOf(value) & kinds) !== 0 ||
    (run.errors !== null && fail(run, `must be of type ${[...new Set(names)].join(" or ")}${orNull}`));
}

function oneOfValues(keyword: string, values: unknown[], message: string, site: Site): Check {
  site.node.values = values;
  const fits = typeTest(site.schema), misfit = values.findIndex((value) => value !== null && !fits(value));
  if (values.length > 0 && !values.some(fits)) {
    site.warn(
      keyword,
      'has no value of the "type" beside it, so none is accepted: correct the type, or the quotes around the values',
    );
  } else if (misfit !== -1) {
    site.warn(
      keyword,
      `has a value at index ${misfit} that is not of the "type" beside it, so it is never accepted: correct the type, or the quotes around the value`,
    );
  }
  let wanted: ValueSet | undefined;
  return (value, run) =>
    (wanted ??= new ValueSet(values, run)).has(value, run) ||
    (run.errors !== null &&
      fail(run, values.length === 0 ? message : `${message}: ${listed(values, values.length, run)}`));
}

/** Tests whether a value has a kind that the schema's `type` takes. */
function typeTest({ type, nullable }: Schema): (value: unknown) => boolean {
  if (type === undefined) return () => true;
  const kinds = [type].flat().reduce<number>((bits, name) => bits | (KINDS.get(name as string) ?? ~0), 0);
  return (value) => (kindOf(value) & kinds) !== 0 || (value === null && nullable === true);
}

function bound(words: string, holds: (n: number, limit: number) => boolean): Keyword {
  return (argument) => {
    if (!isNumber(argument)) return "must be a number";
    const message = `must be ${words} ${argument}`;
    return (value, run) => typeof value !== "number" || holds(value, argument) || fail(run, message);
  };
}

/** In draft 4 and OpenAPI 3.0 the keyword is a flag, which `minimum` or `maximum` reads. */
function exclusive(withNumber: Keyword): Keyword {
  return (argument, site) => typeof argument === "boolean" ? null : withNumber(argument, site);
}

function multipleOf(argument: unknown): Check | string {
  if (!isNumber(argument) || argument <= 0) return "must be a number above 0";
  const message = `must be a multiple of ${argument}`;
  return (value, run) => typeof value !== "number" || isMultiple(value, argument, run) || fail(run, message);
}

function count<T>(
  end: "least" | "most",
  unit: string,
  applies: (value: unknown) => value is T,
  measure: (value: T, run: Run, limit: number) => number,
): Keyword {
  return (limit) => {
    if (!isCount(limit)) return NOT_A_COUNT;
    const message = `must have at ${end} ${limit} ${unit}`;
    return (value, run) => {
      if (!applies(value)) return true;
      const size = measure(value, run, limit);
      return (end === "least" ? size >= limit : size <= limit) || fail(run, message);
    };
  };
}

function itemCount(keyword: "minItems" | "maxItems", end: "least" | "most"): Keyword {
  const counted = count(end, "items", Array.isArray, (list) => list.length);
  return (limit, site) => {
    if (!isCount(limit)) return NOT_A_COUNT;
    site.node[keyword] = limit;
    site.node.structuralChecks++;
    return counted(limit, site);
  };
}

/** A character is one or two code units, so they are counted only where that decides the comparison. */
function codePoints(text: string, run: Run, limit: number): number {
  if (text.length < limit || text.length > 2 * limit) return text.length;
  spend(run, text.length / 8);
  let length = 0;
  for (let i = 0; i < text.length; i += text.codePointAt(i)! > 0xffff ? 2 : 1) length++;
  return length;
}

function pattern(argument: unknown, site: Site): Check | string {
  if (!isText(argument)) return "must be a string";
  const matches = site.matcherOf(argument, "pattern"), { maxLength } = site.schema;
  // `maxLength` refuses a longer text, which then need not reach the pattern.
  const most = isCount(maxLength) ? 2 * maxLength : Infinity, isAscii = hasAsciiClass(argument);
  return (value, run) =>
    !isText(value) || value.length > most || matches(value, run) ||
    fail(run, `does not match the schema's pattern${isAscii ? asciiHint(value, run) : ""}`);
}

function uniqueItems(argument: unknown): Check | string | null {
  if (typeof argument !== "boolean") return "must be a boolean";
  if (!argument) return null;
  return (value, run) =>
    !Array.isArray(value) || areUnique(value, run) || fail(run, "must not hold the same item twice");
}

export function required(names: readonly string[]): Check {
  return (value, run) => {
    if (!isObject(value)) return true;
    spend(run, names.length);
    let ok = true;
    for (const name of names) if (!Object.hasOwn(value, name)) ok = fail(run, "is required", name);
    return ok;
  };
}
