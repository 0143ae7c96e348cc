/** Event types as a TypeScript module, for who sends events and who receives them. */
import { TypeNames } from "../../lib/json_schema/types/names.ts";
import { shapesOf } from "../../lib/json_schema/types/shape.ts";
import { comment, TypeScriptTypes } from "../../lib/json_schema/types/typescript.ts";
import { type Namer, namer } from "../../lib/text/namer.ts";
import { withDoubles } from "../files/exact_numbers.ts";
import type { Definitions } from "./definition.ts";
import { formName, identifierOf, inNamingOrder } from "./names.ts";

export function typescriptModule(types: Definitions): string {
  const nameFor = namer(["Array", "Record", "EventData", "EventType", "WebhookEvent"]),
    names = new TypeNames(nameFor);
  const named = inNamingOrder(types).map(([type, { schema, description }]) => (
    { type, description, ...names.reserve(shapesOf(withDoubles(schema)), identifierOf(type)) }
  ));
  const declarations = new TypeScriptTypes(names);
  const data = named.map((one) =>
    (one.description === "" ? "" : comment(one.description)) + declarations.declare(one)
  );
  const entries = named.map(({ type, name }) => `  ${JSON.stringify(type)}: ${name};\n`);
  return `// Made by \`pylota-webhooks types generate\`. Change the schemas, not this file.

${data.join("")}/** What each event type carries. */
export type EventData = {
${entries.join("")}};

export type EventType = keyof EventData;

/** The body of a webhook. Its \`type\` tells what \`data\` is. */
export type WebhookEvent<T extends EventType = EventType> = {
  [Type in T]: {
    id: string;
    type: Type;
    api_version: string;
    occurred_at: string;
    tenant_id: string;
    identity_id: string | null;
    owner: string | null;
    sequence: number | null;
    /** Present in a test event, whose data is an example. */
    test?: true;
    data: EventData[Type];
  };
}[T];
${versionTypes(types, names, declarations, nameFor)}`;
}

/** They are declared last, so that they take no other type's name. */
function versionTypes(
  types: Definitions,
  names: TypeNames,
  declarations: TypeScriptTypes,
  nameFor: Namer,
): string {
  let code = "", entries = "";
  for (const [type, { forms }] of inNamingOrder(types)) {
    if (forms === undefined) continue;
    entries += `  ${JSON.stringify(type)}: {\n`;
    for (const [version, schema] of forms) {
      const form = schema === undefined
        ? null
        : names.reserve(shapesOf(withDoubles(schema)), formName(identifierOf(type), version));
      if (form !== null) code += declarations.declare(form);
      entries += `    ${JSON.stringify(version)}?: ${form?.name ?? "unknown"};\n`;
    }
    entries += "  };\n";
  }
  const name = nameFor("EventVersions");
  return entries && `\n${code}/** Each type's older forms, for \`Pylota<EventData, ${name}>\`. */
export type ${name} = {\n${entries}};\n`;
}
