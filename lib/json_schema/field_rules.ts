/** The limits and values of a JSON Schema in words, for a table of fields. Pure. */
import { isText, type Schema } from "./run.ts";

const MAX_VALUE_CHARS = 120;

export const cut = (text: string, maxChars: number): string =>
  text.length <= maxChars ? text : `${text.slice(0, maxChars - 1).toWellFormed()}…`;

/** `EUR`, `"1"`, `1`, `{…}`. A string has quotes only where it could pass for something else. */
export function valueText(value: unknown): string {
  if (isText(value)) {
    const text = cut(value, MAX_VALUE_CHARS);
    return /^(?!(?:true|false|null)$)\p{L}\S*$/u.test(text) ? text : JSON.stringify(text);
  }
  if (Array.isArray(value)) return value.length === 0 ? "[]" : "[…]";
  if (typeof value === "object" && value !== null) return "{…}";
  // Parsing has rounded such a number.
  return typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER ? `≈${value}` : String(value);
}

const SIZES = { Length: "character", Items: "item", Properties: "field" };
const BOUNDS = {
  minimum: "≥",
  exclusiveMinimum: ">",
  maximum: "≤",
  exclusiveMaximum: "<",
  multipleOf: "Multiple of",
};
/** Keywords that a table cannot express. */
const CONDITIONS = ["not", "if", "contains", "dependentRequired", "dependentSchemas", "dependencies"];

/** `["1 to 64 characters", "Matches ^inv_"]` */
export function rulesOf(schema: Schema): string[] {
  const rules: string[] = schema.deprecated === true ? ["Deprecated"] : [];
  for (const [keyword, unit] of Object.entries(SIZES)) {
    const [min, max] = [schema[`min${keyword}`], schema[`max${keyword}`]].map((n) =>
      typeof n === "number" ? n : null
    );
    if (!min && max === null) continue;
    const lead = min === max ? "Exactly" : max === null ? "At least" : min ? `${min} to` : "At most";
    rules.push(`${lead} ${max ?? min} ${unit}${(max ?? min) === 1 ? "" : "s"}`);
  }
  for (const [keyword, sign] of Object.entries(BOUNDS)) {
    const bound = schema[keyword];
    // Generators give every integer the range of a double, which tells a reader nothing.
    if (typeof bound !== "number" || Math.abs(bound) === Number.MAX_SAFE_INTEGER) continue;
    const draft4 = keyword.replace("m", "exclusiveM") as keyof typeof BOUNDS;
    rules.push(`${schema[draft4] === true ? BOUNDS[draft4] : sign} ${valueText(bound)}`);
  }
  if (schema.uniqueItems === true) rules.push("Unique items");
  // A long pattern beside a format is a generator's spelling of that format.
  if (isText(schema.pattern) && !(isText(schema.format) && schema.pattern.length > MAX_VALUE_CHARS / 2)) {
    rules.push(`Matches ${cut(schema.pattern, MAX_VALUE_CHARS)}`);
  }
  if ("default" in schema) rules.push(`Default: ${valueText(schema.default)}`);
  if (CONDITIONS.some((keyword) => keyword in schema)) rules.push("The JSON Schema has more conditions");
  return rules;
}
