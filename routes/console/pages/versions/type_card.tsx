/** One event type in two payload versions: the fields that differ, and both examples. */
import type { FieldRow } from "../../../../lib/json_schema/field_table.ts";
import { indentJson } from "../../../../lib/json/layout.ts";
import type { Place } from "../../reach.ts";
import type { Html } from "../../table.ts";
import { Card, Code, Pill, Table, Th } from "../../ui/kit.ts";
import { FieldDetails } from "../event_type/schema.tsx";
import { typePath } from "../types.ts";
import type { FieldChange, TypeChange } from "./changes.ts";
import { withVersion } from "./choice.tsx";

/** A page has up to twenty examples (L1). */
const MAX_EXAMPLE_CHARS = 8_000;

export function typeCard(
  p: { place: Place; type: TypeChange; from: string; to: string; id: string; action: Html },
): Html {
  const { name, fields, complete, before, after } = p.type;
  const example = (version: string, json: string, id: string): Html => {
    const text = json === "null" ? "There is no example." : indentJson(json, MAX_EXAMPLE_CHARS);
    return (
      <Code
        id={id}
        label={`Example in ${version}`}
        text={text ?? "It is too long for this page. See Details."}
        json
        action={
          <a class="button ghost small" href={withVersion(typePath(p.place, name), version)}>Details</a>
        }
      />
    );
  };
  const head = ["Field", "Change", p.from, p.to].map((title) => <Th>{title}</Th>);
  return (
    <Card id={p.id} title={<code class="break">{name}</code>} hint={p.action} flush>
      {fields.length > 0 &&
        Table({ label: `Changed fields of ${name}`, head, children: fields.map(changeRow) })}
      <div class="card-body stack tight">
        {!complete && (
          <p class="muted">Not every field was compared, because a schema is missing or very large.</p>
        )}
        {complete && fields.length === 0 && <p class="muted">Both versions have the same fields.</p>}
        <div class="columns top">
          {example(p.from, before.exampleText, `${p.id}-before`)}
          {example(p.to, after.exampleText, `${p.id}-after`)}
        </div>
      </div>
    </Card>
  );
}

function changeRow({ path, before, after }: FieldChange): Html {
  const [tone, word] = !after
    ? ["bad", "Removed"] as const
    : before
    ? ["warn", "Changed"] as const
    : ["ok", "Added"] as const;
  const cell = (row: FieldRow | undefined): Html => (
    <td class="break">
      {row && (
        <>
          {row.type}
          {row.isOptional && " · optional"}
          <div class="muted schema">
            <FieldDetails {...row} />
          </div>
        </>
      )}
    </td>
  );
  return (
    <tr data-change={`${word} ${path}`}>
      <th scope="row" class="break">
        <code>{path}</code>
      </th>
      <td>
        <Pill tone={tone}>{word}</Pill>
      </td>
      {cell(before)}
      {cell(after)}
    </tr>
  );
}
