/** What a type loses when a definition replaces it, as warnings. */
import type { FieldError } from "../../lib/errors.ts";
import { readLargeJson } from "../../lib/json/large.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import type { StoredType } from "../../lib/store/events/type_row.ts";
import { plainOf } from "../../lib/json/json.ts";
import { shortened, type TypeDefinition, type TypeTexts } from "./custom_types.ts";

const ERASED = "is erased, because the new definition replaces the whole type and has none. " +
  "State it again to keep it";
const MAX_NAME_CHARS = 100;

/** @param old null: the type is new @param texts those of `next` */
export async function erasedFields(
  old: StoredType | null,
  next: TypeDefinition,
  texts: TypeTexts,
  budget: Budget,
): Promise<FieldError[]> {
  if (old === null) return [];
  const isErased = {
    description: old.description !== "" && !next.description,
    schema: old.schemaText !== "{}" && texts.schemaText === "{}",
    example: old.exampleText !== "null" && texts.exampleText === "null",
    group: old.group !== undefined && !next.group,
    feature_flags: old.feature_flags !== undefined && !next.feature_flags?.length,
  };
  const paths = Object.entries(isErased).flatMap(([path, erased]) => erased ? path : []);
  if (old.schemasText !== "null" && old.schemasText !== texts.schemasText) {
    const { value: before } = await readLargeJson(old.schemasText, untimed(budget).run);
    const lost = Object.keys(before as object).filter((name) =>
      !Object.hasOwn(plainOf(next.schemas) ?? {}, name)
    );
    paths.push(...lost.map((name) => `schemas.${shortened(name, MAX_NAME_CHARS)}`));
  }
  return paths.map((path) => ({ path, message: ERASED }));
}
