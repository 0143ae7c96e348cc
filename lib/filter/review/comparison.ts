/** Why a comparison in a filter cannot pass for the values that a field is known to hold, and what would. Pure. */
import { distance } from "fastest-levenshtein";
import { nearest } from "../../text/nearest.ts";
import { decimalOf, isPlain } from "../operators.ts";
import { type DataShape, kindOf } from "./data_shape.ts";

export interface Mistake {
  message: string;
  /** The operator with its operand as it was probably meant. Absent: there is no guess. */
  meant?: Record<string, unknown>;
  /** The field holds another kind of value than it is compared with. */
  isImpossible?: true;
}

const RANKING = new Set(["$gt", "$gte", "$lt", "$lte"]);
const EQUALITY = new Set(["$eq", "$neq"]);
const MEMBERSHIP = new Set(["$in", "$nin"]);
const EDGES = new Set(["$startsWith", "$endsWith"]);
const MAX_EDITS_PER_CHAR = 0.4;

export const withArticle = (kind: string): string => `${kind === "object" ? "an" : "a"} ${kind}`;
export const kindsHeld = (shape: DataShape): string => shape.comparedKinds.map(withArticle).join(" or ");

export function mistakeIn(operator: string, operand: unknown, shape: DataShape): Mistake | null {
  const isList = Array.isArray(operand) && (MEMBERSHIP.has(operator) || EDGES.has(operator));
  const operands: unknown[] = isList ? operand : [operand];
  if (operator === "$in" && operands.length === 0) {
    return { message: "has an empty $in, which nothing passes" };
  }
  if (![RANKING, EQUALITY, MEMBERSHIP, EDGES].some((operators) => operators.has(operator))) return null;
  const compared = operands.filter((value) => value !== null && isPlain(value));
  const rewritten = (change: (value: unknown) => unknown): Record<string, unknown> => ({
    [operator]: isList ? operands.map((value) => value === null ? null : change(value)) : change(operand),
  });
  shape.spend((1 + compared.length) * (1 + shape.samples.length));
  const kinds = shape.comparedKinds, strings = shape.samples.filter((value) => typeof value === "string");
  const holdsDecimals = !shape.hasTextFormat &&
    strings.every((text) => text === "" || decimalOf(text) !== undefined);
  if (kinds.length === 0) {
    if (!RANKING.has(operator) || typeof operand !== "number") return null;
    return {
      message: "is compared with a number, but is not known to hold one. " +
        'A string such as "250.00" passes only inside $number, which takes both',
      meant: { $number: { [operator]: operand } },
    };
  }
  if (compared.length > 0 && !compared.some((value) => kinds.includes(kindOf(value)))) {
    const kind = kindOf(compared[0]);
    const message = `holds ${kindsHeld(shape)}, which never matches ${withArticle(kind)}`;
    if (kind === "number" && kinds.includes("string")) {
      return holdsDecimals
        ? { message, meant: { $number: { [operator]: operand } } }
        : { message, isImpossible: true };
    }
    const convertible = !EDGES.has(operator) &&
      compared.every((value) => converted(value, kinds) !== undefined);
    return convertible
      ? { message, meant: rewritten((value) => converted(value, kinds)) }
      : { message, isImpossible: true };
  }
  if (RANKING.has(operator)) {
    const number = typeof operand === "string" ? decimalOf(operand) : undefined;
    // Codes of one length, such as postcodes, are in the same order as text and as numbers.
    const misordered = number !== undefined && holdsDecimals &&
      strings.some((text) => text.length !== (operand as string).length);
    if (!misordered) return null;
    return {
      message: 'is compared as text, where "9" comes after "10"',
      meant: { $number: { [operator]: number } },
    };
  }
  if (!EQUALITY.has(operator) && !(MEMBERSHIP.has(operator) && isList)) return null;
  const listed = typeof operand === "string" ? operand.split(/\s*[,|]\s*/) : [];
  const isKnown = (value: string): boolean => shape.constants.has(value) || strings.includes(value);
  if (listed.length > 1 && !isKnown(operand as string) && listed.every(isKnown)) {
    const message = "is compared with one string, not with each value in it";
    return { message, meant: { [operator === "$eq" ? "$in" : "$nin"]: listed } };
  }
  const wrong = compared.find((value) => spelling(value, shape, strings) !== value);
  if (wrong === undefined) return null;
  const message = `is not known to hold ${JSON.stringify(wrong)}`;
  if (compared.some((value) => spelling(value, shape, strings) === null)) return { message };
  return { message, meant: rewritten((value) => spelling(value, shape, strings)) };
}

/** A value as one of these kinds: `"100"` as 100, `"true"` as true, true as `"true"`. */
function converted(value: unknown, kinds: readonly string[]): unknown {
  if (typeof value === "boolean") return kinds.includes("string") ? String(value) : undefined;
  if (kinds.includes("boolean") && /^(true|false|0|1)$/i.test(String(value))) {
    return /true|1/i.test(String(value));
  }
  return kinds.includes("number") ? decimalOf(value) : undefined;
}

/**
 * A string as the schema's constants spell it, or as samples do that differ in case alone. Null: it is none of the
 * constants, nor near one.
 */
function spelling(value: unknown, shape: DataShape, samples: readonly string[]): unknown {
  if (typeof value !== "string" || shape.constants.has(value) || samples.includes(value)) return value;
  if (shape.constants.size > 0 && !shape.hasFreeText) {
    shape.spend(10 * shape.constants.size);
    const near = nearest(value, shape.constants)!;
    const edits = distance(value.slice(0, 256).toLowerCase(), near.slice(0, 256).toLowerCase());
    return edits <= value.length * MAX_EDITS_PER_CHAR ? near : null;
  }
  const folded = value.toLowerCase();
  return samples.find((text) => text.length === value.length && text.toLowerCase() === folded) ?? value;
}
