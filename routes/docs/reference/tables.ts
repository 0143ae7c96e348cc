/** Fields and parameters as Markdown tables. Pure. */
import type { Parameter } from "../../api/openapi/document.ts";
import { fieldsOf, noteOf, type Schema, typeOf } from "./schema.ts";

export function parameterTable(parameters: readonly Parameter[]): string {
  const lines = parameters.map(({ name, schema, required }) =>
    `| \`${name}\` | ${cell(typeOf(schema))}${required ? "" : ", optional"} | ${cell(noteOf(schema))} |`
  );
  return `| Parameter | Type | Notes |\n| --- | --- | --- |\n${lines.join("\n")}`;
}

/** Our own words in a table. */
const cell = (text: string): string =>
  text.replaceAll("|", "\\|").replace(/`[^`]*`|</g, (match) => match === "<" ? "&lt;" : match);

export const table = (schema: Schema): string => fieldTable(schema, cell);

/**
 * The fields of a schema.
 * @param shown makes Markdown of a type or a note. Words of strangers need `literal`
 */
export function fieldTable(schema: Schema, shown: (text: string) => string): string {
  const fields = fieldsOf(schema);
  if (fields.length === 0) return shown(typeOf(schema));
  const lines = fields.map(({ path, type, required, note }) =>
    `| \`${path.replace(/[`|\s]/g, " ")}\` | ${shown(type)}${required ? "" : ", optional"} | ${shown(note)} |`
  );
  return `| Field | Type | Notes |\n| --- | --- | --- |\n${lines.join("\n")}`;
}
