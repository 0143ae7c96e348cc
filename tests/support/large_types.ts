/** Types within the limits that no single value of a store holds. */
import { MAX_EXAMPLE_BYTES, MAX_SCHEMA_BYTES } from "../../actors/event_types/documented.ts";

export interface LargeType {
  schema: Record<string, unknown>;
  example: unknown;
  /** Data that the end of the schema refuses. */
  bad: unknown;
}

/** So many optional fields, and a last one that must be an integer. */
export function manyFields(count: number): LargeType {
  const names = Array.from({ length: count }, (_, i) => `field_${i}`);
  const fields = names.map((name) => [name, { type: ["string", "null"], maxLength: 40, title: name }]);
  return {
    schema: { type: "object", properties: { ...Object.fromEntries(fields), last: { type: "integer" } } },
    example: Object.fromEntries(names.map((name) => [name, "text"])),
    bad: { last: "text" },
  };
}

/** Exactly at both limits, in characters of three bytes, which the ends of chunks cut through. */
export function atTheLimits(): LargeType {
  const filled = <T>(bytes: number, around: (text: string) => T): T => {
    const room = bytes - JSON.stringify(around("")).length;
    return around("a".repeat(room % 3) + "語".repeat(Math.floor(room / 3)));
  };
  return {
    schema: filled(MAX_SCHEMA_BYTES, (description) => ({ description, type: "object" })),
    example: filled(MAX_EXAMPLE_BYTES, (text) => ({ text })),
    bad: [],
  };
}

const nested = (depth: number): unknown => depth === 0 ? Array(9_000).fill(1) : [nested(depth - 1)];

export const LARGE_TYPES: Readonly<Record<string, LargeType>> = {
  "500 fields": manyFields(500),
  "many small numbers, deeply nested": { schema: { type: "array" }, example: nested(60), bad: {} },
  "non-Latin text": {
    schema: { description: "Ж".repeat(30_000), type: "string" },
    example: "🎉".repeat(8_000),
    bad: 1,
  },
  "at the limits": atTheLimits(),
};
