/** A type's schema as a table of fields, and as JSON. */
import { indentJson } from "../../../../lib/json/layout.ts";
import { type FieldRow, type FieldTable, fieldTable } from "../../../../lib/json_schema/field_table.ts";
import { References } from "../../../../lib/json_schema/references.ts";
import { PIECE_MS } from "../../../../lib/limits.ts";
import { count } from "../../format.ts";
import type { ConsoleContext, Html } from "../../table.ts";
import { Card, Code, Empty, Prose, Table, Th } from "../../ui/kit.ts";
import { budgetOf } from "./json_field.tsx";

/** A longer text takes too long to lay out and to escape (L1). */
export const MAX_SHOWN_CHARS = 320_000;
const SCHEMAS_PER_PIECE = 2_000;

export async function readFields(c: ConsoleContext, schemaText: string): Promise<FieldTable> {
  const { run } = budgetOf(c);
  const schema: unknown = await run(PIECE_MS, () => JSON.parse(schemaText));
  const references = new References(schema);
  const indexPiece = (): boolean =>
    Array.from({ length: SCHEMAS_PER_PIECE }).every(() => references.indexNext());
  while (await run(PIECE_MS, indexPiece));
  return await run(PIECE_MS, () => fieldTable(schema, references));
}

export async function fieldsCard(c: ConsoleContext, schemaText: string): Promise<Html> {
  if (schemaText === "{}") {
    return (
      <Card flush>
        <Empty title="No schema">The payload can be any JSON.</Empty>
      </Card>
    );
  }
  const { run } = budgetOf(c);
  const { rows, complete } = await readFields(c, schemaText);
  const head = [<Th>Field</Th>, <Th>Description</Th>];
  const table = await run(
    PIECE_MS,
    () => Table({ label: "Fields", layout: "schema", head, children: rows.map(fieldRow) }),
  );
  const footer = complete
    ? "Fields are always present unless marked optional."
    : "Some fields are left out. The JSON Schema has them all.";
  return <Card flush footer={footer}>{table}</Card>;
}

function fieldRow(row: FieldRow): Html {
  const { name, isField, parents, type, isOptional } = row;
  const label = (
    <>
      {parents.length > 0 && <span class="sr">In {parents.at(-1)}:</span>}
      {isField
        ? (
          <b>
            <code>{name}</code>
          </b>
        )
        : name}
      <small>{type}{isOptional && " · optional"}</small>
    </>
  );
  return (
    <tr data-field={name}>
      <td>{parents.reduce((inner) => <div class="indent">{inner}</div>, label)}</td>
      <td>
        <FieldDetails {...row} />
      </td>
    </tr>
  );
}

export const FieldDetails = ({ description, values, moreValues, rules }: FieldRow): Html => (
  <>
    <Prose text={description} />
    {values.length > 0 && (
      <p>
        {values.length === 1 ? "Always" : "One of"}
        {values.map((value) => <code class="tag">{value}</code>)}
        {moreValues > 0 && ` and ${count(moreValues)} more`}
      </p>
    )}
    <small>{rules.join(" · ")}</small>
  </>
);

export function JsonCode(
  p: { id: string; json: string; label: string; note?: Html; maxChars?: number },
): Html {
  const text = indentJson(p.json, p.maxChars ?? MAX_SHOWN_CHARS);
  if (text !== null) return <Code id={p.id} label={p.label} note={p.note} text={text} json />;
  return (
    <p class="muted">
      {p.label} is too long for this page. The API returns it: <code>GET /v1/event-types/{"{name}"}</code>
    </p>
  );
}
