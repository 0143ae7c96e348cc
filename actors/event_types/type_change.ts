/** Merges a change of a type's JSON fields with what is stored. Numbers stay as they were written. */
import { JsonText, membersOf, plainOf } from "../../lib/json/json.ts";
import { cuttingMs, readLargeJson } from "../../lib/json/large.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import type { StoredType } from "../../lib/store/events/type_row.ts";
import type { TypeDefinition } from "./custom_types.ts";

/** The whole `schema`, `example` and `schemas` after the change. @param old null: the type is new */
export async function withStoredTexts(
  { name, schema, example, schemas }: TypeDefinition,
  old: StoredType | null,
  budget: Budget,
): Promise<TypeDefinition> {
  const { run } = untimed(budget);
  const stored = async (text: string | undefined): Promise<JsonText | undefined> =>
    text === undefined ? undefined : await readLargeJson(text, run);
  const versions = await stored(old?.schemasText);
  const chars = (versions?.text.length ?? 0) + (schemas instanceof JsonText ? schemas.text.length : 0);
  return {
    name,
    schema: schema === undefined ? await stored(old?.schemaText) : plainOf(schema) === null ? {} : schema,
    example: example === undefined ? await stored(old?.exampleText) : example,
    schemas: schemas === undefined ? versions : await run(cuttingMs(chars), () => merged(versions, schemas)),
  };
}

function merged(old: JsonText | undefined, change: unknown): unknown {
  const given = membersOf(change instanceof JsonText ? change : new JsonText(JSON.stringify(change), change));
  if (given === null) return change;
  const versions = [...new Map([...old && membersOf(old) || [], ...given])]
    .filter(([, { value }]) => value !== null);
  if (versions.length === 0) return null;
  const members = versions.map(([name, { text }]) => `${JSON.stringify(name)}:${text}`);
  return new JsonText(
    `{${members.join()}}`,
    Object.fromEntries(versions.map(([name, { value }]) => [name, value])),
  );
}
