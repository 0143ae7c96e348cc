/** Event types as a Python module (3.11 and later), for who sends events and who receives them. */
import { PARSED } from "../../lib/json_schema/types/python.ts";
import {
  docText,
  typingImport,
  unionLines,
  unionOf,
  wordsOf,
} from "../../lib/json_schema/types/python_syntax.ts";
import type { Definitions } from "./definition.ts";
import { typedClients } from "./python_clients.ts";
import { nameTypes } from "./python_names.ts";

export interface PythonOptions {
  /** Numbers with a fraction are `Decimal`, not `float`. */
  decimals?: boolean;
  /** Adds clients that send only these types. The module then needs the package `pylota`. */
  client?: boolean;
}

export function pythonModule(types: Definitions, { decimals, client }: PythonOptions = {}): string {
  const dialect = decimals ? { ...PARSED, number: ["int", "Decimal"] } : PARSED;
  const { ordered, parsed, nameFor } = nameTypes(types, dialect, client === true);
  const classes = ordered.map(({ type, description, schema, event }) => {
    const data = unionOf(parsed.add(schema, description));
    const alias = schema.root.model !== undefined && data !== schema.name
      ? `${schema.name} = ${data}\n\n\n`
      : "";
    return `${parsed.takeDefinitions()}${alias}class ${event}(TypedDict):
    """${docText(description) || `An event of the type ${type}.`}"""

    id: str
    type: Literal["${type}"]
    api_version: str
    occurred_at: str
    tenant_id: str
    identity_id: Optional[str]
    owner: Optional[str]
    sequence: Optional[int]
    # Present in a test event, whose data is an example.
    test: NotRequired[Literal[True]]
    data: ${data}


`;
  });
  const code = `${classes.join("")}EventType = Literal[
${ordered.map(({ type }) => `    "${type}",\n`).join("")}]

# The body of a webhook. Its \`type\` tells what \`data\` is.
WebhookEvent = ${unionLines(ordered.map(({ event }) => event))}
${client ? `\n\n${typedClients(ordered, parsed.names, nameFor)}` : ""}`;
  const imports = (wordsOf(code).has("Decimal") ? "from decimal import Decimal\n" : "") + typingImport(code) +
    (client ? "\nimport pylota\nfrom pylota import inputs\n" : "");
  return `"""Event types. Made by \`pylota-webhooks types generate\`: change the schemas, not this file."""

${imports}

${code}`;
}
