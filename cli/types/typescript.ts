/** Event types as a TypeScript module, for who sends events and who receives them. */
import { comment, typescriptDeclarations } from "../../lib/json_schema/typescript.ts";
import { namer } from "../../lib/namer.ts";
import { withDoubles } from "../files/exact_numbers.ts";
import type { Definitions } from "./definition.ts";
import { identifierOf, inNamingOrder } from "./names.ts";

export function typescriptModule(types: Definitions): string {
  const nameFor = namer(["Array", "Record", "EventData", "EventType", "WebhookEvent"]);
  const named = inNamingOrder(types).map(([type, definition]) => ({
    type,
    name: nameFor(identifierOf(type)),
    ...definition,
  }));
  const data = named.map(({ name, description, schema }) =>
    (description === "" ? "" : comment(description)) +
    typescriptDeclarations(withDoubles(schema), name, nameFor)
  );
  const entries = named.map(({ type, name }) => `  ${JSON.stringify(type)}: ${name};\n`);
  return `// Made by \`pmail types generate\`. Change the schemas, not this file.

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
    sequence: number | null;
    data: EventData[Type];
  };
}[T];
`;
}
