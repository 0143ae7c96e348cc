/** Compiles schemas for the tests of this folder, and registers their tables. */
import assert from "node:assert/strict";
import type { FieldError } from "../../../lib/errors.ts";
import { type CompiledSchema, compileSchema } from "../../../lib/json_schema/compile.ts";

export const DRAFT_4 = "http://json-schema.org/draft-04/schema#";
export const DRAFT_7 = "http://json-schema.org/draft-07/schema#";
export const DRAFT_2019 = "https://json-schema.org/draft/2019-09/schema";

export const TEXT = { type: "string" }, NUMBER = { type: "number" };

/** Enough for every check on text that is meant to finish. */
export const STEPS = 1_000_000;

export type Row = [reason: string, schema: unknown, accepted: unknown[], refused: unknown[]];

/** Through JSON, as a schema arrives: no object occurs twice in it. */
export const asParsed = (schema: unknown): unknown => JSON.parse(JSON.stringify(schema));

export const lines = (errors: FieldError[]): string[] =>
  errors.map(({ path, message }) => `${path}: ${message}`);

export function compiled(schema: unknown): CompiledSchema {
  const result = compileSchema(asParsed(schema));
  assert.ok("validate" in result, JSON.stringify(result));
  return result;
}

export function refusalsOf(schema: unknown): string[] {
  const result = compileSchema(asParsed(schema));
  return "errors" in result ? lines(result.errors) : [];
}

export const errorsOf = (schema: unknown, value: unknown): string[] =>
  lines(compiled(schema).validate(value, "data"));

/** Each row also runs under `not`, where a check stops at its first error. */
export function testRows(subject: string, rows: Row[]): void {
  for (const [reason, schema, accepted, refused] of rows) {
    Deno.test(`${subject}: ${reason}`, () => {
      assert.deepEqual(compiled(schema).warnings, []);
      const negated = { not: { $id: "negated", ...schema as object } };
      for (const value of accepted) {
        assert.deepEqual(errorsOf(schema, value), [], JSON.stringify(value));
        assert.equal(errorsOf(negated, value).length, 1, JSON.stringify(value));
      }
      for (const value of refused) {
        assert.equal(
          compiled(schema).acceptsText(STEPS, JSON.stringify(value)),
          false,
          JSON.stringify(value),
        );
        assert.notDeepEqual(errorsOf(schema, value), [], JSON.stringify(value));
        assert.deepEqual(errorsOf(negated, value), [], JSON.stringify(value));
      }
    });
  }
}
