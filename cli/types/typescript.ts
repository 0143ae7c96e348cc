/** Event types as a TypeScript module, for who sends events and who receives them. */
import { TypeNames } from "../../lib/json_schema/types/names.ts";
import { shapesOf } from "../../lib/json_schema/types/shape.ts";
import { comment, TypeScriptTypes } from "../../lib/json_schema/types/typescript.ts";
import { namer } from "../../lib/text/namer.ts";
import { withDoubles } from "../files/exact_numbers.ts";
import { typescriptAliases } from "./aliases.ts";
import type { Definitions } from "./definition.ts";
import { identifierOf, inNamingOrder } from "./names.ts";

export function typescriptModule(types: Definitions): string {
  const names = new TypeNames(namer(["Array", "Record", "EventData", "EventType", "WebhookEvent"]));
  const named = inNamingOrder(types).map(([type, { schema, description }]) => (
    { type, description, ...names.reserve(shapesOf(withDoubles(schema)), identifierOf(type)) }
  ));
  const declarations = new TypeScriptTypes(names);
  const data = named.map((one) =>
    (one.description === "" ? "" : comment(one.description)) + declarations.declare(one)
  );
  const entries = named.map(({ type, name }) => `  ${JSON.stringify(type)}: ${name};\n`);
  return `// Made by \`pylota-webhooks types generate\`. Change the schemas, not this file.

${data.join("")}${typescriptAliases(types, named, declarations)}/** What each event type carries. */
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
    sequence: number | null;
    data: EventData[Type];
  };
}[T];
`;
}
